-- A cluster grows and shrinks again: ten readers join, and are stopped permanently in quick succession. Some of them
-- vote. The remaining nodes must keep a quorum, although ten of twelve are gone and none comes back: a voter leaves
-- only when the others can do without it.
--
-- An orchestrator waits longer between two pods; `--set gap=2s` models that.
return {
  name = "scale-down",
  about = "Ten of twelve nodes are stopped permanently in quick succession. The remaining two keep a quorum "
    .. "and register new files.",
  phase = 3,
  params = { readers = 10, gap = "0s" },
  cluster = { writers = 1, readers = 1 },

  run = function(c)
    c:flush{ files = 10, bytes = "10KiB" }
    local guests = {}
    for i = 1, c.params.readers do guests[i] = c:add{ role = "reader" } end
    c:settle("3m")
    local longest = 0
    for _, n in ipairs(guests) do
      local began = c:now()
      n:stop{ grace = "30s" }
      longest = math.max(longest, c:now() - began)
      c:sleep(c.params.gap)
    end
    c:metric("longest stop, s", longest)
    c:check(longest <= 9, "a shutdown exceeded its time limit")
    c:wait(function() return c:leader() ~= nil end, "1m", "the remaining nodes have a leader")
    local before = #c:manifest()
    c:flush{ files = 5, bytes = "10KiB" }
    c:settle("2m")
    c:check(#c:manifest() == before + 5, "files flushed afterwards are not registered")
  end,
}
