-- Builds the commands that repeat an undecided gate with more seeds.
--
-- Each sweep writes a new database, and begins with the seeds that have already run. The last command reads the old and
-- the new databases together, so it refuses them if a scenario or the program has changed in the meantime.
local format = require "sim.base.lua.format"
local list = require "sim.base.lua.list"
local native = require "reports.lag.native"
local read = require "reports.lag.read"

local more_seeds = {}

local function join(arguments) return table.concat(list.map(arguments, format.shell_word), " ") end

--- Returns the file and the options that sweep a group, or nil if its runs are traces.
local function describe_sweep(group, first_seed, seed_count)
  local run = group.runs[1]
  local arguments = native.parse_command(run["repeat"])
  if group.is_traced or not (arguments and arguments.options) then return nil end
  local options = {}
  for _, option in ipairs(arguments.options) do
    if option[1] ~= "--seed" then list.extend(options, option) end
  end
  local seeds = read.shown_seed(first_seed) .. ".." .. read.shown_seed(first_seed + seed_count - 1)
  return { path = arguments.path, source = run.source,
    options = join(list.extend(options, { "--seeds", seeds, "--no-verdict" })) }
end

--- Adds the sweeps of one side to `commands`, and returns their databases. Scenarios with equal options share one.
local function add_sweeps(commands, label, sweeps, seed_count)
  local by_options = list.group(sweeps, function(sweep) return sweep.options end)
  return list.map(by_options, function(alike)
    local stem = alike[1].source:gsub("/+$", ""):gsub("%.db$", ""):gsub("^%-", "./-")
    local database = ("%s-%d-%d.db"):format(stem, seed_count, #commands + 1)
    local paths = list.map(alike, function(sweep) return sweep.path end)
    table.insert(commands, { label = label, text = ("replisim sweep %s %s --db %s")
      :format(join(paths), alike[1].options, format.shell_word(database)) })
    return database
  end)
end

--- Returns the number of seeds that would probably decide the gate of a scenario, or 0 if seeds are not what it lacks.
local function advise_seeds(compared)
  local seed_count = 0
  for _, row in ipairs(compared.rows) do
    local is_hopeless = row.verdict == "not compared" or row.is_newly_open and not row.seeds_needed
    if row.is_undecided and not is_hopeless then
      local needed = row.seeds_needed or 0
      seed_count = math.max(seed_count, needed > compared.seeds and needed or 2 * compared.seeds)
    end
  end
  return seed_count
end

--- Returns no commands if more seeds cannot decide any row.
---@param comparisons table[] the result of comparison.tables
---@param groups lag.Group[] the new ones, with their `baseline`
---@param request lag.Request
---@return { label: string, text: string }[]
function more_seeds.commands(comparisons, groups, request)
  local open = list.filter(comparisons, function(each) return advise_seeds(each) > 0 end)
  local seed_count, new_sweeps, old_sweeps = 0, {}, {}
  for _, each in ipairs(open) do seed_count = math.max(seed_count, advise_seeds(each)) end
  for index, each in ipairs(open) do
    local new = groups[each.index]
    local old_first = (request.is_unpaired and new.baseline or new).runs[1].seed
    new_sweeps[index] = describe_sweep(new, new.runs[1].seed, seed_count)
    old_sweeps[index] = describe_sweep(new.baseline, old_first, seed_count)
    if not (new_sweeps[index] and old_sweeps[index]) then return {} end
  end
  if not open[1] then return {} end
  local commands = {}
  local inputs = add_sweeps(commands, "more seeds", new_sweeps, seed_count)
  for _, database in ipairs(
    add_sweeps(commands, "more seeds, with the baseline's files", old_sweeps, seed_count)) do
    list.extend(inputs, { "--against", database })
  end
  local report = "replisim report " .. join(list.extend(inputs, request.arguments))
  return list.extend(commands, { { label = "then", text = report } })
end

return more_seeds
