-- Files that only one node has cannot be fetched while that node is unreachable. Each takes three attempts, and the
-- last one waits for a timeout. If these pulls held all workers that long, and returned with every rescan, the new
-- files of all other writers would be minutes late for as long as that one pod is away.
return {
  name = "fetch-unreachable-writer",
  about = "Pulls from an unreachable writer keep failing. They do not occupy all workers, so files from "
    .. "other writers arrive within seconds.",
  phase = 3,
  params = { lost = 100, files = 12, seconds = 0.5 },
  cluster = { writers = 3, readers = 1 },
  closing = "short",
  limit = "1h",

  run = function(c)
    local away, reader, writer = c:node("writer-2"), c:node("reader-1"), c:node("writer-1")
    c.net:blackhole(away)
    away:flush{ files = c.params.lost, bytes = "1KiB" }
    c:wait(function() return #c:manifest() >= c.params.lost end, "10m", "the unreachable writer's files are registered")
    c:sleep("15s") -- one dial has to time out before the writer is known to be unreachable
    local worst = 0
    for _ = 1, c.params.files do
      local path = writer:flush{ files = 1, bytes = "1KiB" }[1]
      local written = c:now()
      c:wait(function() return reader:has(path) end, "10m", "a new file from a healthy writer arrives")
      worst = math.max(worst, c:now() - written)
      c:sleep("10s")
    end
    c:check(worst < c.params.seconds, "a new file of a healthy writer took " .. worst .. " s")
    c:check(reader:stats().failed > 0, "no pull failed, so the run proves nothing")
    c.net:blackhole(away, false)
    c:settle("30m")
  end,
}
