-- A leader dies while every disk takes 300 ms for each operation. Each voter has to persist its vote before it sends
-- it, so these writes delay the election, and log writes delay each commit.
return {
  name = "storage-voters-on-slow-disks",
  about = "The leader dies while every disk is slow. A new leader is elected within seconds, and each commit "
    .. "waits for the disks.",
  phase = 3,
  params = { slow = "300ms" },
  cluster = { writers = 2, readers = 3 },
  closing = "short",

  run = function(c)
    c:flush{ files = 5 }
    c:settle("1m")
    for _, node in ipairs(c:nodes{}) do node:disk{ slow = c.params.slow } end
    local old = c:leader()
    old:kill{}
    c:wait(function() return c:leader() and c:leader() ~= old end, "20s", "another node is the leader")
    c:nodes{ role = "writer", up = true }[1]:flush{ path = "db/slow.parquet", bytes = "1KiB" }
    local began_s = c:now() -- the file is stored; the remaining time is spent on the log
    c:wait(function() return #c:manifest() == 6 end, "1m", "a file is registered on slow disks")
    c:check(c:now() - began_s >= 0.3, "committed after " .. c:now() - began_s .. " s: the log did not wait for its disk")
    old:start()
    c:settle("5m")
  end,
}
