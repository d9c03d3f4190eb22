-- Gives the load of a check to the scenarios of `run`, `sweep` and `lag` (sim/cli/commands/load_options.h).
local cap = require "sim.tools.check.model.cap"
local flushes = require "sim.tools.check.model.flushes"
local format = require "sim.base.lua.format"
local list = require "sim.base.lua.list"
local load = require "sim.tools.check.model.load"
local native = require "sim.tools.check.model.native"
local scenario_load = require "sim.tools.check.model.scenario_load"
local words = require "reports.lag.words"

local run_load = {}

---@alias run_load.Scenario { name: string, params: table? } one that cannot be read has no `params`

---@class run_load.Request
---@field options table<string, string> the load options, by the names of `Load.defaults`
---@field scenarios run_load.Scenario[]
---@field combinations? string[][] the sets of each combination of --vary
---@field models table[] the importer's document for each combination; empty without manifests
---@field sets string[] those of all runs

---@class run_load.Run
---@field sets string[]
---@field replaced table<string, true> the sets of --vary that are load options, and so do not reach the run
---@field options string[][] the load options with which `replisim run` reproduces the run
---@field implied table<string, true> the sets that follow from these options
---@field shortfall preflight.Shortfall

---@class run_load.Plan
---@field runs (run_load.Run|false)[][] by scenario and combination
---@field lines lag.Line[]
---@field options string[] each "--NAME VALUE"; they are a part of a sweep's identity
---@field seeds integer as many as `replisim lag` can afford
---@field excess string? says that the stated data exceeds a volume

local NO_MANIFESTS = { workloads = {}, pod_count = 1, is_arc = false }
-- The default timeout of `check` decides how long a refill may be.
local DEFAULT_REQUEST = { timeout_s = 600 } ---@type table
local CAP = cap.choose(DEFAULT_REQUEST, false)
-- These options can be varied. The others are parameters too, and are varied as such.
local VARIABLE = list.set_of("writes data ingest file-size measurements")
local DESCRIBED = list.set_of("files file_size rate bytes measurements unmerged")
local WRITES_PER_S_MAX = 1000 -- A higher rate is simulated as this one.
local SEEDS_MIN, SEEDS_MAX = 2, 10
-- A run costs about as much for each write a second as for this many stored files.
local FILES_PER_COST, COST_MAX = 100, 3200

local function takes_load(scenario) return (scenario.params or {}).check_load == true end

--- Returns { "--name", value } for each option, sorted by name.
local function list_pairs(options)
  local found = {}
  for name, text in pairs(options) do found[#found + 1] = { "--" .. name:gsub("_", "-"), text } end
  return list.sort_by(found, function(pair) return pair[1] end)
end

local function list_options(options)
  return list.map(list_pairs(options), function(pair) return table.concat(pair, " ") end)
end

--- Returns the load options among the sets of a combination, as { name, text, set }.
local function list_varied(scenario, combination)
  return list.map(combination, function(set)
    local name, text = set:match("^([^=]*)=(.*)")
    local is_own = scenario.params[name] ~= nil and name ~= "measurements"
    return VARIABLE[name] and not is_own and { name = name, text = text, set = set }
  end)
end

--- Checks one option of the settings file.
---@param option string[] its name without dashes, and its value
---@return { refusal: string? }
function run_load.validate(option)
  return { refusal = select(2, load.parse_option(option[1], option[2])) }
end

--- Finds whether some scenario takes a load, and whether one needs it even without a load option. Refuses an
--- option that a scenario would ignore.
---@param request run_load.Request
---@return { refusal: string?, takes_load: boolean?, needs_load: boolean? }
function run_load.survey(request)
  local found, option = {}, list_options(request.options)[1]
  local is_load_set =
    list.filter(request.sets, function(set) return set == "assumed_load=false" end)[1]
  for _, scenario in ipairs(request.scenarios) do
    if takes_load(scenario) then
      local varied = list.filter(list_varied(scenario, (request.combinations or {})[1] or {}),
        function(each) return scenario.params[each.name] == nil end)
      found.takes_load = true
      found.needs_load = found.needs_load or varied[1] ~= nil
        or scenario.params.assumed_load and not is_load_set
    elseif scenario.params and option then
      return { refusal = ("%s: the scenario %s has its own load, since it does not use \z
        replisim.load; remove the option, and give its parameters with --set")
        :format(option, scenario.name) }
    end
  end
  return found
end

--- Returns the options of one combination and the factor of its ingest, or nil and a message. Varied writes keep the
--- size that they have in the first combination.
local function combine_options(request, varied, first_varied)
  local options, factor = list.copy(request.options), 1
  for index, each in ipairs(varied) do
    local key = each.name:gsub("-", "_")
    if options[key] then
      return nil, ("--vary %s: the key is also given with --%s; remove one of them")
        :format(each.name, each.name)
    end
    local value, cause = load.parse_option(each.name, each.text)
    if not value then return nil, "--vary: " .. cause end
    options[key] = each.text
    if key == "writes" then factor = value / load.parse_frequency(first_varied[index].text) end
  end
  return options, factor
end

local function translate(scenario, model, chosen)
  local context = { model = model, load = chosen, cap = CAP }
  local assumed_per_s = scenario.params.assumed_load and model.workloads[1]
    and flushes.during(context).writes_per_s
  return list.copy(assert(scenario_load.of(context, scenario.params, assumed_per_s or nil)))
end

--- Returns the highest whole number of writes a second, or else a minute, at which a run has all its data. Returns nil
--- if there is none.
local function find_lower_rate(scenario, model, chosen)
  local function rate_of(step) return step < 60 and step / 60 or step - 59 end
  local low, high = 0, 59 + WRITES_PER_S_MAX
  while low < high do
    local step = (low + high + 1) // 2
    local lower = translate(scenario, model, list.copy(chosen, { writes_per_s = rate_of(step) }))
    if lower.shortfall.data then high = step - 1 else low = step end
  end
  return low > 0 and rate_of(low) or nil
end

--- Returns a run_load.Run with further members for the plan, or nil and a message.
local function plan_run(request, scenario, index, model)
  local combinations = request.combinations or { {} }
  local varied = list_varied(scenario, combinations[index])
  local options, factor = combine_options(request, varied, list_varied(scenario, combinations[1]))
  if not options then return nil, factor end
  local chosen, cause = load.choose(options, model)
  if not chosen then return nil, cause end
  local implied = translate(scenario, model, chosen).sets
  chosen.ingest_bytes = math.ceil(chosen.ingest_bytes * factor)
  local run = list.copy(translate(scenario, model, chosen), { replaced = {}, index = index,
    scenario = scenario.name, options = list_pairs(options),
    implied = list.set_of(table.concat(implied, " ")) })
  -- A parameter that only the factor has brought back to its default must override the options too.
  local is_listed = list.set_of((table.concat(run.sets, " "):gsub("=%S*", "")))
  for _, set in ipairs(implied) do
    local name = set:match("^[^=]*")
    run.sets[#run.sets + 1] = not is_listed[name] and name .. "=" .. scenario.params[name] or nil
  end
  run.cost = run.cost + chosen.file_count / FILES_PER_COST
  for _, each in ipairs(varied) do run.replaced[each.set] = true end
  local is_set, overridden = {}, {}
  for _, set in ipairs(list.extend(list.copy(request.sets), combinations[index])) do
    local name = run.replaced[set] and "" or set:match("^[^=]*")
    overridden[#overridden + 1] = DESCRIBED[name] and name or nil
    is_set[name] = set:match("=(.*)") or true
  end
  if (tonumber(is_set.files) or 0) >= chosen.file_count then run.shortfall.data = nil end
  if run.shortfall.data then
    run.shortfall.data.writes_per_s = find_lower_rate(scenario, model, chosen)
  end
  if run.shortfall.data and run.shortfall.has_refills then
    run.reduction = ("%s; the true refill of a pod takes at least %s")
      :format(run.reduction, format.rough_seconds(run.shortfall.data.true_refill_s))
  end
  run.sets = list.filter(run.sets, function(set) return not is_set[set:match("^[^=]*")] end)
  local parts = { run.text,
    format.bytes(chosen.ingest_bytes / chosen.ingest_every_s) .. "/s of ingest" }
  parts[#parts + 1] = run.unmerged_count > 0
    and words.counted(run.unmerged_count, "unmerged file") or nil
  run.text = table.concat(parts, ", ")
    .. (overridden[1] and "; parameters override its " .. table.concat(overridden, ", ") or "")
  return run
end

--- Returns the load of the first run, and where any run has less than its load.
local function describe(request, runs)
  local function where(run)
    local names = { request.scenarios[2] and run.scenario }
    list.extend(names, list.map((request.combinations or {})[run.index] or {},
      function(set) return (set:gsub("^%-%-config ", "")) end))
    return table.concat(names, " ")
  end
  local function line(label, member)
    local found = list.filter(runs, function(run) return run[member] end)
    local is_common = #list.group(runs, function(run) return run[member] or "" end) == 1
    local others = label == "reduced" and found[2] and (" and %d more"):format(#found - 1) or ""
    return found[1] and { label = label, text =
      (is_common and "" or ("with %s%s: "):format(where(found[1]), others)) .. found[1][member] }
  end
  local lines = { line("load", "text") }
  lines[#lines + 1] = line("reduced", "reduction")
  local own = list.map(request.scenarios,
    function(scenario) return not takes_load(scenario) and scenario.name end)
  lines[#lines + 1] = own[1] and { label = "unused", text = ("the load, in %s with a load of \z
    their own, such as %s"):format(words.counted(#own, "scenario"), own[1]) }
  return lines
end

---@param request run_load.Request
---@return run_load.Plan|{ refusal: string }
function run_load.plan(request)
  local models = list.map(request.models, native.complete_model)
  local plan, all, cost = { runs = {}, options = list_options(request.options) }, {}, 0
  for at, scenario in ipairs(request.scenarios) do
    plan.runs[at] = {}
    for index = 1, takes_load(scenario) and #(request.combinations or { {} }) or 0 do
      local run, cause = plan_run(request, scenario, index, models[index] or NO_MANIFESTS)
      if not run then return { refusal = cause } end
      cost = cost + run.cost
      plan.runs[at][index], all[#all + 1] = run, run
      plan.excess = plan.excess or run.shortfall.excess
    end
  end
  plan.lines = describe(request, all)
  plan.seeds = math.max(math.min(math.floor(COST_MAX / cost), SEEDS_MAX), SEEDS_MIN)
  return plan
end

return run_load
