-- A busy run of everything.lua has two nemeses that roll out revisions. If one of them came between
-- the other's broken revision and its undo, that undo would return to the broken revision.
local revision = require "sim.nemesis.actions".by_name.revision

-- Returns the context of a nemesis whose next revision is broken, or is not.
local function nemesis(c, is_broken)
  return { c = c, native = { controllers = function() return { "db" } end },
    rng = { chance = function() return is_broken end, pick = function(_, list) return list[1] end },
    period = function() return 10 end,
    draw_config = function() return {} end,
    await = function(_, patience_s, holds)
      c:sleep(patience_s)
      return holds()
    end }
end

return {
  name = "regression-overlapping-revisions",
  about = "Concurrent nemeses leave no broken revision in place.",
  cluster = { writers = 3, readers = 0 },
  closing = "short",
  run = function(c)
    local set = c:statefulset{ name = "db", nodes = c:nodes(), podManagementPolicy = "Parallel",
      publishNotReadyAddresses = true, volumeClaimTemplates = {} }
    c:go(function() revision.run(nemesis(c, true)) end)
    c:sleep("500ms")
    c:check(not set:status().complete, "the broken revision is being rolled out")
    revision.run(nemesis(c, false))
    c:sleep("2m")
    for _, node in ipairs(c:nodes()) do
      c:check(node:pod().restarts == 0, "no pod runs the broken revision")
    end
    set:wait()
  end,
}
