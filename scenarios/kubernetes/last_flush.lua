-- Clients stay connected to a terminating writer, so Arc's writer has rows in its buffer when it stops. From 26.09.3 on
-- it registers that last file, and leaves without waiting for a copy. Readers then miss the rows until their next
-- rescan. Earlier versions never register the file. `current` acknowledges a write after its flush, and hands the
-- file over.
--
-- Try --set release=arc-26.09, and then also --set on_sigterm=leave for a balancer that moves the clients away.
--
-- Verdicts, with seeds 1 to 20:
--   current    passes
--   arc-27.01  violates scenario-check; may violate last-copy: writes are refused while the primary is replaced
--   arc-26.09  violates last-copy, scenario-check; may violate registers-all: readers miss the last files for minutes
--   arc        violates registers-all, nothing-forgotten: the last files are never registered
--   phase3     violates registers-all, nothing-forgotten: likewise
--   phase2     violates registers-all, nothing-forgotten; may violate liveness: likewise
return {
  name = "kubernetes-last-flush",
  about = "Writers are replaced in turn while clients write, and readers keep returning complete results.",
  params = { rate = "3/s", on_sigterm = "stay" },
  cluster = {
    writers = 3, readers = 2, advertise = "name",
    seeds = { "writer-1", "writer-2", "writer-3" }, bootstrap = { "writer-1" },
    -- With the 100 ms of Arc's image, a buffer would rarely have rows at this rate.
    config = { ["ingest.max_buffer_age_ms"] = 5000, failover_enabled = true },
  },
  closing = "short",
  expect = { lost = 0, at_most = { incomplete = "10s" } },
  breaks = { ["phase2..arc"] = "registers-all", ["arc-26.09.."] = "last-copy" },
  source = "Stays in 27.01: registration_outbox.go, Stop, waits only for the registration; "
    .. "coordinator.go, Stop.",

  run = function(c)
    local function statefulset(role)
      return c:statefulset{
        name = role, role = role, volumeClaimTemplates = {}, publishNotReadyAddresses = true,
        readinessProbe = { path = "/ready", periodSeconds = 5 },
      }
    end
    local writers, readers = statefulset("writer"), statefulset("reader")
    local clients = c:clients{
      rate = c.params.rate, bytes = "4KiB", on_sigterm = c.params.on_sigterm,
      writes = writers, queries = readers,
    }
    c:sleep("5s")
    writers:rollout{}
    clients:stop()
    c:check(clients:status().refused == 0, "a write was refused")
    c:settle("6m")
  end,
}
