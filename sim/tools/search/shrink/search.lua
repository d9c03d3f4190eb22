-- Searches for the smallest scenario that fails like the original. trials.lua runs the candidates.
--
-- The search starts from the recorded run, rewritten call by call. If that does not fail in the same way, for example
-- because the failure is a check of the script, it starts from the flattened source. It then removes statements,
-- table fields and nodes, and reduces amounts, until nothing changes. No step makes the scenario harsher (units.lua).
local control = require "sim.tools.search.shrink.control"
local edit = require "sim.tools.search.shrink.edit"
local flatten = require "sim.tools.search.shrink.flatten"
local fold = require "sim.tools.search.shrink.fold"
local guards = require "sim.tools.search.shrink.guards"
local list = require "sim.base.lua.list"
local lua_tree = require "sim.tools.search.shrink.lua_tree"
local native = require "sim.tools.search.shrink.native"
local nodes = require "sim.tools.search.shrink.nodes"
local recording = require "sim.tools.search.shrink.recording"
local reduce = require "sim.tools.search.shrink.reduce"
local report = require "sim.tools.search.shrink.report"
local retell = require "sim.tools.search.shrink.retell"
local tidy = require "sim.tools.search.shrink.tidy"
local units = require "sim.tools.search.shrink.units"
local weaken = require "sim.tools.search.shrink.weaken"

local search = {}

local DEPTH_MAX = 12
local PLACES_MAX = 400
local ROUNDS_MAX = 4

--- The state of a search: `trials` runs the candidates, and `tree` is the smallest failing scenario so far.
local Search = {}
Search.__index = Search

function Search:keep(text)
  self.tree = units.analyze(text)
  self.trials.fault_count = #units.faults(self.tree)
end

--- Keeps the first candidate that fails. Returns false if none does.
function Search:try(candidates)
  if self.tree and self.trials:is_over() then return false end
  local text = candidates[self.trials:first_failing(candidates)]
  if text then self:keep(text) end
  return text ~= nil
end

--- Removes as many of the units as possible, and returns the indexes of those that remain. With `by_name` all units of
--- one name go together, such as all queries or all `bytes` options. `is_thorough` also tries pairs (reduce.lua).
--- `keeps_events` removes only what has no effect on the events of the run.
---@param removable shrink.Unit[]
---@param how? {by_name?: boolean, is_thorough?: boolean, keeps_events?: boolean}
---@return integer[]
function Search:remove(removable, how)
  how = how or {}
  local text, groups, group_of, first_named = self.tree.text, {}, {}, {}
  for index, unit in ipairs(removable) do
    local name = how.by_name and (unit.node.name or unit.node.method) or index
    first_named[name] = first_named[name] or index
    group_of[index] = first_named[name]
    if group_of[index] == index then groups[#groups + 1] = index end
  end
  local function keeping(kept)
    local is_kept, edits = {}, {}
    for _, group in ipairs(kept) do is_kept[group] = true end
    for index, unit in ipairs(removable) do
      if not is_kept[group_of[index]] then edits[#edits + 1] = unit end
    end
    return edit.apply(text, edits)
  end
  local course = how.keeps_events and assert(self.trials.known[native.hash(text)]) or nil
  local kept = reduce(groups, function(parts)
    return self.trials:first_failing(list.map(parts, keeping), course)
  end, function() return self.trials:is_over() end, not how.is_thorough)
  if #kept < #groups then self:keep(keeping(kept)) end
  return kept
end

function Search:remove_faults(how)
  self.trials:show("removing faults")
  return self:remove(units.faults(self.tree), how)
end

function Search:weaken_each(variants_at)
  for number = 1, PLACES_MAX do
    local variants = not self.trials:is_over() and variants_at(self.tree, number)
    if not variants then return end
    self:try(variants)
  end
end

--- Tries the scenario with this `closing` field in place of its own. An empty text selects the full final checks.
function Search:try_closing(text)
  local tree = self.tree
  local field = lua_tree.returned_field(tree, "closing")
  local edits = { field and edit.removal(tree.text, field.first, field.last) }
  if tree.returned then
    local brace = tree.returned.first
    table.insert(edits, 1, { first = brace + 1, last = brace, text = text })
  end
  return self:try { edit.apply(tree.text, edits) }
end

--- Removes the milder units at each depth, and then those others that have no effect.
function Search:remove_units(find_units, how)
  for depth = 0, DEPTH_MAX - 1 do
    if self.trials:is_over() then return end
    self:remove(list.filter(find_units(self.tree, depth), function(unit)
      return unit.is_milder
    end), how)
    self:remove(list.filter(find_units(self.tree, depth), function(unit)
      return not unit.is_milder
    end), { by_name = how and how.by_name, keeps_events = true })
  end
end

function Search:remove_calls(how)
  self.trials:show("removing calls")
  self:remove_units(units.statements, how)
  self:try { fold.sleeps(self.tree) }
end

function Search:remove_settings()
  self.trials:show("removing nodes")
  repeat until self.trials:is_over() or not self:try(nodes.fewer(self.tree))
  self.trials:show("removing settings")
  self:remove_units(units.fields, { by_name = true })
  self:remove_units(units.fields)
end

function Search:weaken_values()
  self.trials:show("removing guards")
  if not self:try { guards.unwrap(self.tree) } then self:weaken_each(weaken.guard) end
  self.trials:show("trying smaller numbers")
  self:try(weaken.all_times(self.tree))
  self:weaken_each(weaken.literal)
end

--- Repeats a pass until it changes nothing.
function Search:repeat_pass(pass)
  for _ = 1, ROUNDS_MAX do
    local before = self.tree.text
    if not self.trials:is_over() then pass() end
    if self.tree.text == before then return end
  end
end

function Search:minimize(closing)
  -- Coarse steps come first, because they make all later runs cheaper.
  self:try_closing('\n  closing = "short",')
  self:remove_calls { by_name = true }
  self:repeat_pass(function()
    self:repeat_pass(function()
      self:remove_calls()
      self:remove_settings()
    end)
    self:weaken_values()
  end)
  -- The full final checks restart nodes, which can trigger the failure in place of an injected fault.
  if closing ~= '"short"' then self:try_closing("") end
  local before = self.tree.text
  self:remove_faults { is_thorough = true }
  if self.tree.text ~= before then self:remove_calls() end
end

--- Removes faults only, and returns a shrink.Replay. The calls that are scheduled after the violation go first, so that
--- the remaining faults cause that violation and not a later one.
function Search:find_sufficient_faults(violation_ns)
  local tree, index_at, blanks = self.tree, {}, {}
  for index, fault in ipairs(units.faults(tree)) do index_at[fault.node.first] = index end
  local run = (lua_tree.returned_field(tree, "run") or {})[1]
  for _, statement in ipairs(run and run.kind == "function" and run[1] or {}) do
    local time = statement[1] and statement[1][1]
    if time and (units.scheduled_ns(tree, time) or 0) > violation_ns then
      local spaces = (" "):rep(statement.last - statement.first + 1) -- Positions must not move.
      blanks[#blanks + 1] = edit.replacement(statement, spaces)
    end
  end
  self:try { edit.apply(tree.text, blanks) }
  local faults, kept = units.faults(self.tree), self:remove_faults { is_thorough = true }
  for position, index in ipairs(kept) do kept[position] = index_at[faults[index].node.first] end
  return { text = tree.text, kept = kept }
end

--- Gives the new scenario its own name and description, and the limits under which the run failed.
local function set_name_about_and_expect(sections, failure, first)
  if #(sections.name or "") > 2 then sections.name = sections.name:sub(1, -2) .. '-small"' end
  sections.about = failure.is_crash and '"Crashes the program."'
    or ('"Violates %s at %s."'):format(failure.property, failure.place)
  -- Any loss will do, so that the search can remove writes.
  local limits, fields = list.copy(first.limits, failure.is_loss and { lost = "0" } or {}), {}
  for name, value in pairs(limits) do
    local key = name:find(".", 1, true) and ("[%q]"):format(name) or name
    fields[#fields + 1] = ("%s = %s"):format(key, value:match("^%d+$") or ("%q"):format(value))
  end
  sections.limits = table.concat(fields, ", ")
end

--- Returns whether only the script's source can show how the run ends without a fault. A recording lacks the script's
--- checks, and the steps after a wait that timed out. A script that draws its steps would draw other ones, however.
local function needs_source(record, source)
  local draws = source:find("%f[%w]rng%f[%W]") or source:find("math%.random")
  for _, violation in ipairs(record.violations) do
    if violation.property == "scenario-check" then return true end
    if violation.place:find("^story/") and not draws then return true end
  end
  return false
end

--- Returns the scenarios from which the search can start, the most promising first. For `explain` they must cover the
--- whole run; for `shrink` they may end at the violation.
local function initial_candidates(request, record)
  local violation, candidates = recording.find_violation(record, request.failure), {}
  local is_early = violation and violation.time_ns < (record.end_ns or math.maxinteger)
  local styles = { {}, { is_exact = true }, { is_absolute = true }, { keeps_ranges = true } }
  for _, options in ipairs(styles) do
    options.has_violation = violation ~= nil
    local whole = retell.scenario(record, options)
    if violation and is_early and not request.is_faults_only then
      options.cut_ns = violation.time_ns + 1
      table.insert(candidates, (retell.scenario(record, options)))
    end
    table.insert(candidates, whole)
  end
  local source = flatten(request.path, record, false)
  local position = request.is_faults_only and needs_source(record, source) and 1 or #candidates + 1
  table.insert(candidates, position, source)
  table.insert(candidates, position, (flatten(request.path, record, true)))
  return candidates
end

--- Returns equivalent source texts of the shrunk scenario, the most readable first.
local function equivalent_final_texts(tree)
  local live = fold.drop_dead_calls(tree)
  local bare = guards.unwrap(units.analyze(live))
  return { fold.loops(tidy(bare, true)), fold.loops(tidy(bare, false)), fold.loops(live) }
end

--- Runs the search, and stores its result in the request. Returns an error, or nil.
---@param request shrink.Small
---@param trials shrink.Trials
---@return string?
function search.run(request, trials)
  local record, state = recording.read(request.record), setmetatable({ trials = trials }, Search)
  set_name_about_and_expect(record.sections, request.failure, request.first)
  if not request.has_manifests then
    record.sections.cluster = nodes.with_reader_count(record.sections.cluster)
  end
  trials.fault_count = record.fault_count
  trials:show("rewriting the run as a list of calls")
  local starts = initial_candidates(request, record)
  trials.stage = "start"
  if not (state:try(starts) or trials:accept_any_file() and state:try(starts)) then
    return "found no self-contained scenario that fails in the same way"
      .. (trials.rejected_count > 0 and " and passes with " .. request.passes_with or "")
  end
  trials:show("searching for the cause of the failure")
  if request.failure.check ~= "" then -- The scenario's own check can fail for unrelated reasons too.
    trials:add_controls(state.tree.text, { control.as_current, control.without_faults })
  elseif request.first.is_of_arc and not request.is_faults_only then
    trials:add_controls(state.tree.text, { control.as_current })
  end
  trials.stage = "search"
  local violation = recording.find_violation(record, request.failure)
  if request.is_faults_only then
    local violation_ns = violation and violation.time_ns or math.maxinteger
    request.replay = state:find_sufficient_faults(violation_ns)
  else
    state:minimize(record.sections.closing)
  end
  request.fault_count, request.is_cut_short = record.fault_count, trials:is_over()
  trials:show("running the result")
  trials.stage = "result" -- The result is worthless without these runs.
  local forms = request.is_faults_only and {} or equivalent_final_texts(state.tree)
  local tries, text = trials.try_count, forms[trials:first_failing(forms)] or state.tree.text
  if not request.is_faults_only then
    text = guards.wrap_failing_steps(units.analyze(text), function(probe)
      return recording.read(select(2, trials:record(probe))).warnings
    end)
  end
  local last, last_record = trials:record(text, true)
  if not report.is_alike(last, request.failure) or (last.ending or "fail") ~= "fail" then
    return "the minimal scenario does not fail when it is rerun"
  end
  request.text, request.last, request.message = text, last, last.message
  request.kept_count, trials.try_count = recording.read(last_record).fault_count, tries
  return nil
end

return search
