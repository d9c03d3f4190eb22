-- Builds control runs, which show whether a scenario's own check still fails for the original reason.
--
-- A scenario's check can also fail because the shrinker removed a step that the check needs. It then fails even without
-- faults, or on a correct implementation. Control runs test these cases: each control run of a shrunk candidate must
-- end no worse than the same control run of the original scenario (trials.lua). A violation by one of Arc's
-- releases is controlled by `current` too.
local edit = require "sim.tools.search.shrink.edit"
local list = require "sim.base.lua.list"
local lua_tree = require "sim.tools.search.shrink.lua_tree"
local native = require "sim.tools.search.shrink.native"
local units = require "sim.tools.search.shrink.units"

local control = {}

local function is_assigned_literal(text, literal)
  local at = edit.skip_back(text, literal.first - 1, "[ \t\n]")
  return text:sub(at - 1, at):find("^[^=~<>]=$") ~= nil
end

--- Replaces each Arc release name that the scenario assigns with the release name "current".
---@param text string
---@return string
function control.as_current(text)
  local tree = units.analyze(text)
  return edit.apply(text, list.map(tree.nodes, function(node)
    return node.kind == "string" and native.is_arc_release(lua_tree.source(tree, node):sub(2, -2))
      and is_assigned_literal(text, node) and edit.replacement(node, '"current"')
  end))
end

---@param text string
---@return string
function control.without_faults(text)
  return edit.apply(text, units.faults(units.analyze(text)))
end

return control
