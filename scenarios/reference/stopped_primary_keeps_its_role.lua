-- The primary writer leads, and stops gracefully. Only a leader acts on a leave notice, so the manifest goes on naming
-- the stopped writer. Where only the primary takes writes, the others refuse them until the new leader's third check.
return {
  name = "reference-stopped-primary-keeps-its-role",
  about = "A primary writer that leads does not hand over at a stop, so Arc 27.01 refuses all writes for 10 to 15 s.",
  params = {},
  cluster = { writers = 3, readers = 1, config = { failover_enabled = true } },
  closing = "short",
  expect = { at_most = { no_writer = "5s" } },
  breaks = { ["arc-27.01.."] = "scenario-check" },
  source = "New in 27.01: coordinator.go, Stop and handleLeaveNotify; writer_failover.go, checkPrimaryHealth.",

  run = function(c)
    c:clients{ rate = 0.000001, bytes = "10KiB" } -- They hardly write, so that no file is at stake.
    local primary = c:leader()
    c:check(primary == (c:primary() or primary), "the primary leads")
    c:sleep("1s..6s")
    primary:stop()
    c:sleep("30s")
    primary:start()
    c:sleep("10s")
  end,
}
