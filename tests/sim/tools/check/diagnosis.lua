-- Tests sim/tools/check/diagnosis with made-up remedies and runs.
local Runner = require "sim.tools.check.runs.runner"
local candidate = require "sim.tools.check.remedies.candidate"
local changes = require "sim.tools.check.remedies.changes"
local findings = require "sim.tools.check.diagnosis.findings"
local flushes = require "sim.tools.check.model.flushes"
local judge = require "sim.tools.check.runs.judge"
local list = require "sim.base.lua.list"
local native = require "sim.tools.check.model.native"
local releases = require "sim.base.lua.releases"
local scenario = require "sim.tools.check.runs.scenario"

local LIMIT_S = 10
local ANY = "lost stuck incomplete no_reader"

--- Returns a number from 0 to 1 that depends on all arguments, as the timing of a run does on its scenario and seed.
local function luck(...)
  local hash = 0
  for _, byte in ipairs { table.concat({ ... }, " "):byte(1, -1) } do
    hash = (hash ~ byte) * 0x9e3779b97f4a7c15
    hash = hash ~ (hash >> 29)
  end
  return (hash >> 40) / 2 ^ 24
end

-- The remedies are "a" to "c" by ascending size and the tuning "t", and the defects are "w" to "z". `run` gets the set of
-- the remedies that are applied and of the defects that are removed, and returns the symptoms as {seconds, files}.
-- `expected` has one entry for each finding: its part, symptoms, fix and defects.
local CASES = {
  { name = "a useless remedy is left out", expected = "manifests one/lost [b]",
    run = function(has) return { lost = not has.b and { files = 3 } } end },
  { name = "two mistakes hide each other", expected = "manifests one/stuck [a c]",
    run = function(has) return { stuck = not (has.a and has.c) and {} } end },
  { name = "the smaller of two remedies is chosen", expected = "manifests one/stuck [a]",
    run = function(has) return { stuck = not (has.a or has.c) and {} } end },
  { name = "each remedy gets its own symptom",
    expected = "manifests one/lost [c], manifests one/no_reader [a]",
    run = function(has)
      return { lost = not has.c and { files = 1 }, no_reader = not has.a and { seconds = 60 } }
    end },
  { name = "a fix counts although a defect leaves a rest", expected = "manifests one/no_reader [a]",
    run = function(has) return { no_reader = { seconds = has.a and 12 or 300 } } end },
  { name = "a defect does not hide a pod that answers while it is empty",
    expected = "manifests one/incomplete [b]",
    run = function(has) return { incomplete = { seconds = 400, files = has.b and 2 or 60 } } end },
  { name = "tuning is tried for what remains", expected = "manifests one/no_reader [t]",
    run = function(has) return { no_reader = not has.t and { seconds = 60 } } end },
  { name = "tuning that dodges a defect is only a workaround", expected = "release one/lost <x>",
    advice = true, run = function(has) return { lost = not (has.t or has.x) and { files = 1 } } end },
  { name = "a defect is named", expected = "release one/lost <y>",
    run = function(has) return { lost = not has.y and { files = 1 } } end },
  { name = "two defects are named", expected = "release one/lost <x z>",
    run = function(has) return { lost = not (has.x and has.z) and { files = 1 } } end },
  { name = "a defect that only shifts the timing is not named", expected = "release one/lost <x>",
    run = function(has) return { lost = not (has.x and has.w) and { files = 1 } } end },
  { name = "what nothing explains is not judged", expected = "release one/stuck",
    unjudged = "cause/one/stuck", run = function() return { stuck = {} } end },
  { name = "a loss that nothing explains stays undecided", expected = "undecided one/lost",
    run = function() return { lost = { files = 1 } } end },
  { name = "a rare loss stays undecided", expected = "undecided one/lost",
    run = function(has, run) return { lost = run.seed == 1 and not has.a and { files = 1 } } end },
  { name = "a symptom that needs all the data gets it", expected = "manifests one/stuck [b]",
    run = function(has, run) return { stuck = run.file_count > 4000 and not has.b and {} } end },
  { name = "a symptom that needs the true rate gets it", expected = "manifests one/stuck [b]",
    sparse = {},
    run = function(has, run) return { stuck = not (run.is_sparse or has.b) and {} } end },
  { name = "a remedy must hold at the true rate", expected = "manifests one/stuck [c]", sparse = {},
    run = function(has, run) return { stuck = not (has.c or has.a and run.is_sparse) and {} } end },
  { name = "a remedy that loses data in an omitted operation is rejected",
    expected = "release one/no_reader <x>", has_two = true,
    run = function(has, run)
      if run.operation == "two" then return { lost = has.a and { files = 1 } } end
      return { no_reader = not (has.a or has.x) and { seconds = 60 } }
    end },
  { name = "--only cannot weigh that harm", expected = "undecided one/no_reader <x>",
    has_two = true, only = { "one" }, trade_off = "a",
    run = function(has, run)
      if run.operation == "two" then return { lost = has.a and { files = 1 } } end
      return { no_reader = not (has.a or has.x) and { seconds = 60 } }
    end },
  { name = "a slight outage rejects no remedy", expected = "manifests one/no_reader [a]",
    run = function(has)
      return { no_reader = not has.a and { seconds = 60 },
        incomplete = has.a and { seconds = 15, files = 1 } }
    end },
  { name = "making a defect rarer is only a workaround", expected = "release one/stuck <x>",
    advice = true,
    run = function(has, run)
      return { stuck = not has.x and run.seed % (has.a and 16 or 2) == (has.a and 7 or 1) and {} }
    end },
  { name = "another remedy replaces a harmful one", expected = "manifests one/no_reader [c]",
    has_two = true,
    run = function(has, run)
      if run.operation == "two" then return { lost = has.a and { files = 1 } } end
      return { no_reader = not (has.a or has.c) and { seconds = 60 } }
    end },
  { name = "another remedy prevents the harm", expected = "manifests one/incomplete [a c]",
    run = function(has)
      return { incomplete = not has.a and { seconds = 60, files = 1 },
        no_reader = has.a and not has.c and { seconds = 60 } }
    end },
  { name = "a remedy for the harm must not undo the fix", expected = "manifests one/lost [a]",
    run = function(has)
      return { lost = (not has.a or has.g) and { files = 1 },
        no_reader = has.a and not has.g and { seconds = 60 } }
    end, guard = "g" },
  { name = "a lesser harm is accepted", expected = "manifests one/lost [a]",
    run = function(has)
      return { lost = not has.a and { files = 1 }, no_reader = has.a and { seconds = 60 } }
    end },
  { name = "the limit on work blames nothing on the release", expected = "undecided one/no_reader",
    events = 1e9,
    run = function(has) return { no_reader = not (has.a or has.x) and { seconds = 15 } } end },
  { name = "--no-fixes decides nothing", expected = "undecided one/lost", no_fixes = true,
    run = function(has) return { lost = not has.b and { files = 3 } } end },
  { name = "--fail-on manifests needs the experiments", expected = "manifests one/lost [b]",
    no_fixes = true, fail_on = "manifests",
    run = function(has) return { lost = not has.b and { files = 3 } } end },
}

-- Every change redraws the timing here, and none helps.
for draw = 1, 100 do
  CASES[#CASES + 1] = { name = "luck is no fix, draw " .. draw, is_luck = true,
    run = function(_, run)
      local fails = run.seed == 1 or luck(draw, run.text, run.seed) < 0.2 + draw * 0.006
      return { lost = fails and { files = 1 } }
    end }
end

local function new_candidate(context, steps)
  local names = list.map(steps, function(step) return step.change.name end)
  local operations = {}
  for _, name in ipairs { "one", "two" } do
    operations[name] = { name = name, text = table.concat(names, " "), variants = 1, symptoms = {},
      draft = { cluster_keys = names } }
  end
  return { context = context, operations = operations, steps = steps, texts = {} }
end

local function simulate(case, operation, text, seed)
  local has, symptoms = {}, {}
  for name in text:gmatch("%f[%w]%l%f[%W]") do has[name] = true end
  local run = { operation = operation, text = text, seed = seed, is_sparse = text:find("sparse"),
    file_count = tonumber(text:match("^%d+")) }
  for kind, size in pairs((operation == "one" or case.has_two) and case.run(has, run) or {}) do
    symptoms[#symptoms + 1] = size and { id = operation .. "/" .. kind, operation = operation,
      kind = kind, seconds = size.seconds, files = size.files, limit_s = size.seconds and LIMIT_S,
      is_failure = true, seed = seed, failed_seeds = { seed }, sentence = "It fails." } or nil
  end
  return { symptoms = symptoms, events = case.events }
end

local function install(case)
  for index = #changes, 1, -1 do changes[index] = nil end
  for index, name in ipairs { "a", "t", "b", "c" } do
    changes[index] = { name = name, size = 1, helps = ANY, is_tuning = name == "t", propose = error }
  end
  changes[#changes + 1] =
    case.guard and { name = case.guard, size = 1, helps = "no_reader", propose = error }
  rawset(candidate, "new", function(context) return new_candidate(context, {}) end)
  rawset(candidate, "with", function(base, change)
    local steps = { table.unpack(base.steps) }
    steps[#steps + 1] = { change = change,
      proposals = { { text = "Fix.", cause = "Cause.", workload = "db",
        trade_off = change.name == case.trade_off and change.name or nil } } }
    return new_candidate(base.context, steps)
  end)
  rawset(releases, "defects", function()
    return list.map({ "w", "x", "y", "z" }, function(name)
      return { name = name, text = name, explains = name == "w" and "visible" or ANY }
    end)
  end)
  rawset(scenario, "write", function(_, operation, draft, file_count, is_sparse)
    return ("%d %s %s%s"):format(file_count, operation.name, table.concat(draft.cluster_keys, " "),
      is_sparse and case.sparse and " sparse" or "")
  end)
  rawset(flushes, "during", function() return { sparse = case.sparse } end)
  rawset(judge, "judge", function(_, _, results) return results[1] end)
  rawset(native, "show_progress", function() end)
  rawset(native, "run", function(take, finish)
    for task in take do finish(task, simulate(case, task.name, task.text, task.seed)) end
  end)
end

local function describe(finding)
  local ids = list.map(finding.symptoms, function(symptom) return symptom.id end)
  local defects = list.map(finding.defects or {}, function(defect) return defect.name end)
  return ("%s %s%s%s"):format(finding.part, table.concat(ids, " "),
    finding.fix and (" [%s]"):format(table.concat(finding.fix.changes, " ")) or "",
    defects[1] and (" <%s>"):format(table.concat(defects, " ")) or "")
end

local lucky_count = 0
for _, case in ipairs(CASES) do
  install(case)
  ---@type any
  local context = { seeds = { 1 }, load = { file_count = 5000 }, unjudged = {},
    runner = Runner.new(false), omitted_fixes = {},
    no_fixes = case.no_fixes, fail_on = case.fail_on, only = case.only,
    model = { workloads = { {} }, release_title = "Arc" } }
  ---@type any
  local outcome = simulate(case, "one", "5000", 1)
  outcome.name, outcome.seeds, outcome.operation = "one", { 1 }, { variants = 1 }
  local found = table.concat(list.map(findings.list(context, { outcome }), describe), ", ")
  if case.is_luck then
    lucky_count = lucky_count + (found:find("^manifests") and 1 or 0)
  else
    assert(found == case.expected, ("%s: %s"):format(case.name, found))
    assert((outcome.symptoms[1].advice ~= nil) == (case.advice or false), case.name .. ": advice")
    assert((context.unjudged[1] or {}).name == case.unjudged, case.name .. ": what is not judged")
  end
end
assert(lucky_count <= 2, lucky_count .. " of 100 useless sets of remedies are recommended")
