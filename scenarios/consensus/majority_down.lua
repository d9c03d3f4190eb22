-- A power failure in one of two server rooms takes down three of five voters. The remaining nodes cannot
-- register files and must not claim to: they keep storing flushes, and answer queries from the files that they
-- have. When power returns, the cluster must recover by itself, with everything that was committed and
-- everything that was stored meanwhile.
return {
  name = "consensus-majority-down",
  about = "A majority of the voters loses power. Nothing is registered or lost meanwhile, and the cluster "
    .. "recovers by itself when they return.",
  phase = 3,
  params = { down = "30s" },
  cluster = { writers = 2, readers = 3 },
  breaks = { arc = "registers-all", phase3 = "registers-all", phase2 = "registers-all" },

  run = function(c)
    c:flush{ files = 20, bytes = "10KiB" }
    c:settle("1m")
    local before = #c:manifest()
    local rooms = { c:node("writer-1"), c:node("reader-1"), c:node("reader-2") }
    for _, n in ipairs(rooms) do n:kill{ host = true } end
    local left = c:node("writer-2")
    local paths = left:flush{ files = 10, bytes = "10KiB" }
    c:sleep(c.params.down)
    c:check(#c:manifest() == before, "something was registered without a majority")
    c:check(c:leader() == nil, "there is a leader without a majority")
    c:check(c:node("reader-3"):holds_all(), "a reader has lost files")
    for _, n in ipairs(rooms) do n:start() c:sleep("0s..5s") end
    c:settle("3m")
    c:check(#c:manifest() == before + 10, "files flushed during the outage are not in the manifest")
    for _, path in ipairs(paths) do c:check(rooms[2]:has(path), path .. " did not arrive") end
  end,
}
