-- Searches for the smallest scenario that fails like the original. shrink.c runs the candidates.
--
-- The search starts from the recorded run, rewritten call by call. If that does not fail in the same way, for example
-- because the failure is a check of the script, it starts from the flattened source. It then removes faults, other
-- statements, table fields and nodes, and weakens numbers, until nothing changes.
local edit = require "sim.search.shrink.edit"
local flatten = require "sim.search.shrink.flatten"
local fold = require "sim.search.shrink.fold"
local guards = require "sim.search.shrink.guards"
local lua_tree = require "sim.search.shrink.lua_tree"
local nodes = require "sim.search.shrink.nodes"
local recording = require "sim.search.shrink.recording"
local reduce = require "sim.search.shrink.reduce"
local retell = require "sim.search.shrink.retell"
local tidy = require "sim.search.shrink.tidy"
local units = require "sim.search.shrink.units"
local weaken = require "sim.search.shrink.weaken"

local search = {}

local DEPTH_MAX = 12
local PLACES_MAX = 400
local ROUNDS_MAX = 4

---@class shrink.Trials
---@field first_failing fun(texts: string[]): integer? returns the first text that fails like the original
---@field is_over fun(): boolean returns true after an interrupt, or when time or tries have run out
---@field begin_phase fun(name: string)
---@field set_fault_count fun(count: integer) updates the progress line
---@field accept_any_file fun(): boolean returns true if the failure required the loss of one file until now
---@field add_controls fun(text: string)
---@field confirm fun(text: string): string? runs a text to its end, and returns the record if it fails alike

--- The state of a search: `trials` runs the candidates, and `tree` is the smallest failing scenario so far.
local Search = {}
Search.__index = Search

function Search:keep(text)
  self.tree = units.analyze(text)
  self.trials.set_fault_count(#units.faults(self.tree))
end

--- Keeps the first candidate that fails. Returns false if none does.
function Search:try(candidates)
  local text = candidates[self.trials.first_failing(candidates)]
  if text then self:keep(text) end
  return text ~= nil
end

--- Removes as many of the parts that `find_units` lists as possible. Returns the indexes of those that remain.
function Search:remove(find_units, depth)
  local text, removable, indexes = self.tree.text, find_units(self.tree, depth), {}
  for index = 1, #removable do indexes[index] = index end
  local function keeping(kept)
    local is_kept, edits = {}, {}
    for _, index in ipairs(kept) do is_kept[index] = true end
    for index, unit in ipairs(removable) do
      if not is_kept[index] then edits[#edits + 1] = unit end
    end
    return edit.apply(text, edits)
  end
  local kept = reduce(indexes, function(parts)
    local candidates = {}
    for index, part in ipairs(parts) do candidates[index] = keeping(part) end
    return self.trials.first_failing(candidates)
  end, self.trials.is_over)
  if #kept < #removable then self:keep(keeping(kept)) end
  return kept
end

function Search:remove_faults()
  self.trials.begin_phase("leaving out faults")
  return self:remove(units.faults)
end

function Search:weaken_each(variants_at)
  for number = 1, PLACES_MAX do
    local variants = not self.trials.is_over() and variants_at(self.tree, number)
    if not variants then return end
    self:try(variants)
  end
end

function Search:try_short_final_checks()
  local tree = self.tree
  if tree.returned and not lua_tree.returned_field(tree, "closing") then
    local brace = tree.returned.first
    local insertion = { first = brace + 1, last = brace, text = '\n  closing = "short",' }
    self:try { edit.apply(tree.text, { insertion }) }
  end
end

function Search:round()
  local begin_phase = self.trials.begin_phase
  begin_phase("leaving out other calls")
  for depth = 0, DEPTH_MAX - 1 do self:remove(units.statements, depth) end
  self:try { fold.sleeps(self.tree) }
  begin_phase("leaving out parameters")
  for depth = 0, DEPTH_MAX - 1 do self:remove(units.fields, depth) end
  begin_phase("leaving out nodes")
  repeat until self.trials.is_over() or not self:try(nodes.fewer(self.tree))
  begin_phase("leaving out guards")
  local unguarded = guards.unwrap(self.tree)
  if unguarded ~= self.tree.text and not self:try { unguarded } then
    self:weaken_each(weaken.guard)
  end
  begin_phase("trying smaller numbers")
  self:weaken_each(weaken.literal)
  begin_phase("trying earlier times")
  self:weaken_each(weaken.gap)
end

function Search:minimize(request)
  if request.failure.check ~= "" then -- The scenario's own check can fail for unrelated reasons too.
    self.trials.begin_phase("looking for what the failure needs")
    self.trials.add_controls(self.tree.text)
  end
  if request.is_faults_only then
    self.replay = { text = self.tree.text }
    self.replay.kept = self:remove_faults()
    return
  end
  self:remove_faults()
  -- Shorten the final checks only after removing faults. The full checks restart nodes, which can trigger the failure
  -- in place of an injected fault.
  self:try_short_final_checks()
  for _ = 1, ROUNDS_MAX do
    local before = self.tree.text
    self:round()
    if self.tree.text == before or self.trials.is_over() then return end
    self:remove_faults()
  end
end

--- Gives the new scenario its own name and description, and the expectation that makes it fail.
local function set_name_about_and_expect(sections, failure, report)
  if #(sections.name or "") > 2 then sections.name = sections.name:sub(1, -2) .. '-small"' end
  sections.about = failure.is_crash and '"Crashes the program."'
    or ('"Violates %s at %s."'):format(failure.property, failure.place)
  if failure.is_loss then
    sections.required = "lost = 0"
  elseif report.at_most ~= "" then
    sections.required = ("at_most = { %s }"):format(report.at_most)
  end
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
  for _, options in ipairs { {}, { is_absolute = true }, { keeps_ranges = true } } do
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
  return { fold.loops(tidy(guards.unwrap(units.analyze(live)))), fold.loops(live), tree.text }
end

--- Runs the search. Returns the shrunk scenario, or an error.
---@param request shrink.Small
---@param trials shrink.Trials
---@return {text?: string, fault_count?: integer, kept_count?: integer, is_cut_short?: boolean, replay?: shrink.Replay,
---  error?: string}
function search.run(request, trials)
  local record, state = recording.read(request.record), setmetatable({ trials = trials }, Search)
  set_name_about_and_expect(record.sections, request.failure, request.first)
  record.sections.cluster = nodes.with_reader_count(record.sections.cluster)
  trials.set_fault_count(record.fault_count)
  trials.begin_phase("telling the run call by call")
  local starts = initial_candidates(request, record)
  if not (state:try(starts) or trials.accept_any_file() and state:try(starts)) then
    return { error = "no scenario that stands alone was found to fail in the same way" }
  end
  state:minimize(request)
  local result = { fault_count = record.fault_count, is_cut_short = trials.is_over() }
  result.replay = state.replay
  trials.begin_phase("running the result")
  local forms = request.is_faults_only and { state.tree.text } or equivalent_final_texts(state.tree)
  for _, text in ipairs(forms) do
    local last_record = trials.confirm(text)
    if last_record then
      result.text, result.kept_count = text, recording.read(last_record).fault_count
      return result
    end
  end
  return { error = "the small scenario does not fail again" }
end

return search
