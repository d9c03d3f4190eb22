-- The cases of test_caveats.sh. Each one harms clients in a way that a plain "held" would hide.
---@type table<string, fun(c: replisim.Cluster)>
local cases = {}

--- Gives a writer three files that take minutes to copy.
---@param c replisim.Cluster
---@param writer replisim.Node
---@return replisim.Node
local function backfill(c, writer)
  c.net:link(writer, "all", { bandwidth = "1Mbit/s" })
  writer:flush{ files = 3, bytes = "16MiB" }
  c:sleep("2s")
  return writer
end

---@param c replisim.Cluster
---@param grace_s? integer
local function create_writers(c, grace_s)
  return c:statefulset{ name = "writer", role = "writer", podManagementPolicy = "Parallel",
    publishNotReadyAddresses = true, volumeClaimTemplates = { storage = "1Gi" },
    terminationGracePeriodSeconds = grace_s }
end

function cases.crash(c) backfill(c, c:node("writer-3")):replace{ grace = 0 } end

function cases.timeout(c) backfill(c, c:node("writer-3")):stop{ volume = "lost" } end

function cases.left_down(c) backfill(c, c:node("writer-3")):kill() end

function cases.scaled_in(c)
  local set = create_writers(c)
  backfill(c, c:node("writer-3"))
  set:scale(2)
end

function cases.scaled_out_again(c)
  cases.scaled_in(c)
  c.net:heal()
  c:controller("writer"):scale(3)
end

--- The grace period ends before Arc's last flush.
function cases.log_on_a_claim(c)
  local set = create_writers(c, 1)
  local clients = c:clients{ rate = "5/s", bytes = 100 }
  c:sleep("1s")
  clients:stop()
  set:scale(0)
end

function cases.behind(c)
  c.net:isolate("reader-1")
  c:flush{ bytes = 100 }
  c:sleep("20s")
end

function cases.incomplete(c)
  c:deployment{ name = "reader", role = "reader" }
  cases.behind(c)
end

function cases.uncommitted(c)
  c.net:isolate("writer-3")
  c:node("writer-3"):flush{ bytes = 100 }
  c:sleep("20s")
end

function cases.deleted(c)
  local path = c:flush{ bytes = 100 }[1]
  c:settle()
  c.net:isolate("reader-1")
  c:delete(path)
  c:sleep("25s")
end

function cases.one_writer_refuses(c)
  c:node("writer-3"):disk{ full = true }
  c:clients{ rate = "3/s", bytes = 100 }
  c:sleep("5s")
end

function cases.start_after_a_blip(c)
  c:flush{ files = 3, bytes = "4MiB" }
  c:settle()
  local reader = c:add{ role = "reader" }
  c.net:link(reader, "all", { bandwidth = "20kbit/s" })
  c.net:isolate(reader, { for_ = "1ms" })
  c:sleep("20s")
end

function cases.scaled_to_zero(c)
  local writers = create_writers(c)
  c:flush{ bytes = 100 }
  c:settle()
  for _, reader in ipairs(c:readers()) do reader:stop{ volume = "lost" } end
  writers:scale(0)
end

function cases.full(c)
  for _, node in ipairs(c:nodes()) do node:resize("100KiB") end
  c:flush{ bytes = "60KiB" }
end

function cases.no_writer(c)
  for _, writer in ipairs(c:writers()) do writer:stop() end
  c:sleep("5s")
end

--- A reader is added during faults that leave one copy within its reach.
function cases.start_during_faults(c)
  c:flush{ files = 3, bytes = "4MiB" }
  c:settle()
  c:node("writer-3"):kill()
  c:node("writer-2"):disk{ read_error = 1 }
  c:node("writer-1"):disk{ slow = "20ms" }
  c.net:isolate("reader-1")
  c.net:link(c:add{ role = "reader" }, "writer-1", { latency = "30ms", loss = 0.01 })
  c:sleep("20s")
end

function cases.sole_voter_crashes(c)
  c:flush{ bytes = 100 }
  c:node("writer-1"):kill()
  c:node("writer-1"):start()
end

return {
  name = "caveats",
  about = "Clients are harmed within the fault model.",
  params = { case = "crash", voters = 5, wal = false },
  cluster = function(params)
    return { writers = 3, readers = 2, voters = params.voters,
      config = { ["wal.enabled"] = params.wal or nil, ["ingest.max_buffer_age_ms"] = 5000 } }
  end,
  closing = "short",
  run = function(c) cases[c.params.case](c) end,
}
