-- All pods of a deployment are replaced in parallel: two new nodes join, and when they have all
-- files, all old nodes are stopped permanently at the same moment, including the leader and every
-- voter. Each asks for permission before it leaves, so the two new nodes have the votes by then,
-- and can register the next flush.
return {
  name = "stop-together",
  about = "All voters are stopped at the same moment and do not return; the two remaining nodes take over "
    .. "their votes.",
  phase = 3,
  params = { readers = 6 },
  cluster = function(p) return { writers = 1, readers = p.readers } end,

  run = function(c)
    c:flush{ files = 10, bytes = "10KiB" }
    c:settle("1m")
    local old = c:nodes{ up = true }
    c:add{ role = "writer" }
    c:add{ role = "reader" }
    c:settle("3m")
    local running, longest = #old, 0
    for _, n in ipairs(old) do
      c:go(function()
        local began = c:now()
        n:stop{ grace = "30s" }
        longest = math.max(longest, c:now() - began)
        running = running - 1
      end)
    end
    c:wait(function() return running == 0 end, "10s", "all old nodes have stopped")
    c:metric("longest stop, s", longest)
    local before = #c:manifest()
    c:flush{ files = 5, bytes = "10KiB" }
    c:settle("1m")
    c:check(#c:manifest() == before + 5, "files flushed afterwards are not registered")
  end,
}
