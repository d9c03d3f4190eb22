-- Reads the runs of result databases (docs/reference/results.md) and sorts them into groups. Seconds are virtual, and
-- math.huge means "never". Any value may be unknown, since older results do not record everything. Strings are
-- printable lines.
local completeness = require "reports.lag.completeness"
local details = require "reports.lag.details"
local list = require "sim.base.lua.list"
local native = require "reports.lag.native"
local settings = require "reports.lag.settings"
local words = require "reports.lag.words"

local read = {}

---@class lag.Run
---@field seed integer unsigned
---@field group lag.Group
---@field values table<string, number> the known metrics
---@field ceilings table<string, number> for those that are lower bounds (measurement.lua)
---@field copies integer the copies behind the lag quantiles, arrived or missing
---@field lags lag.Histogram? without the copies that replace a lost file
---@field visible lag.Run? the same members for the time until writes were visible, if the run measured it
---@field per_node lag.Run? likewise for the samples of each node, which only results of version 1 have
---@field has_former_visible boolean? it has `per_node` instead of `visible`
---@field reservations lag.Reservation[]?
---@field [string] any

---@class lag.Varied
---@field name string
---@field value string as it was typed after --vary
---@field is_unset boolean? The group comes from a sweep that did not set the key, and `value` is "not set".

---@class lag.Group The runs of one scenario file with equal parameters.
---@field varied lag.Varied[] one for each of the results' `varied`
---@field params string "files=10 release=arc", without the varied keys
---@field value string? the value of the parameter that --by names
---@field settings lag.Setting[] those of the first run
---@field runs lag.Run[] sorted by seed
---@field without_result { runs: integer, seed: integer, repeat: string?, endings: string[] }? crashes, timeouts and
--- errors
---@field [string] any

---@class lag.Results
---@field groups lag.Group[] sorted by path and parameters, and then in the order in which the values were typed
---@field varied string[] the keys of --vary in the order of the options, and then that of --by
---@field is_swept table<string, true> the keys of --vary
---@field digests table the digests of --manifests in the order of reading, and the position of each
---@field runs lag.Run[] in the order of reading
---@field windows string[] the names of c:window in each database
---@field has_writes table<string, true> the windows in which some run has timed a write
---@field unfinished string[] the paths of the databases whose sweep lacks runs or shards
---@field is_traced boolean Some runs come from traces, and have names instead of seeds.
---@field [string] any

local printable = native.printable

-- With --vary, `path` is the key of the runs, and `file` and `sets` are its parts.
local PLANNED = [[
  SELECT sweep.id, json_extract(planned.value, '$.path'), json_extract(planned.value, '$.digest'),
    json_extract(planned.value, '$.file'), planned.key, own.value
  FROM sweep, json_each(sweep.scenarios) AS planned
  LEFT JOIN json_each(planned.value, '$.sets') AS own
  WHERE sweep.id IN (SELECT sweep FROM run) ORDER BY sweep.id, planned.key, own.key]]

-- Selects the options of a sweep that affect results.
local SETS = [[
  SELECT value FROM sweep, json_each(sweep.params) WHERE sweep.id = ?1
    AND value NOT LIKE '--memory %' AND value NOT LIKE '--without %' AND value <> '--no-loss'
    AND value NOT LIKE '--at-most %' AND value <> '--measure-only']]

-- Selects the first run of each scenario in each sweep. `--by label` groups sweeps by their label, or else by version,
-- and orders them by commit time.
local GROUPS = [[
  SELECT sweep.id, run.path, run.id, run.scenario, sweep.program,
    CASE ?1 WHEN 'label' THEN coalesce(label, nullif(sweep.program, '')) END,
    CASE ?1 WHEN 'label' THEN commit_time END,
    (SELECT json_extract(result, '$.about') FROM document WHERE document.run = run.id)
  FROM (SELECT coalesce(min(id) FILTER (WHERE end IN ('pass', 'fail')), min(id)) AS id FROM run
    GROUP BY sweep, path) AS first
  JOIN run ON run.id = first.id JOIN sweep ON sweep.id = run.sweep ORDER BY run.id]]

-- The first lost file comes from the result JSON, because views in the database are not allowed to call functions.
local RUNS = [[
  SELECT id, sweep, path, seed, end, fingerprint, repeat, wall_seconds, bytes_replicated,
    lag_count, lag_unbounded, lag_p50, lag_p90, lag_p99, lag_max, lost_files,
    CASE WHEN lost_files > 0 THEN (SELECT json_extract(result, '$.lost.files[0].path') || ': '
      || json_extract(result, '$.lost.files[0].reason') FROM document
      WHERE document.run = run.id) END,
    id IN (SELECT run FROM visible)
  FROM run]]

--- Returns the key and the value of "KEY=VALUE" or "--config KEY=VALUE". Any other option has the key "".
local function split_set(set)
  local name, value = set:gsub("^%-%-config ", ""):match("^([^=]*)=(.*)")
  return name or "", value
end

--- Returns the scenarios that the sweeps of the current database planned, by sweep and path. Notes the varied keys.
local function read_plans(results)
  local plans = {}
  for sweep, path, digest, file, place, set in native.rows("ittsis", PLANNED) do
    local plan = plans[sweep .. " " .. path] or { digest = digest, file = file, place = place }
    plans[sweep .. " " .. path], plan[#plan + 1] = plan, printable(set)
    local name = set and split_set(printable(set) --[[@as string]])
    if name and not results.is_swept[name] then
      results.is_swept[name], results.varied[#results.varied + 1] = true, name
    end
  end
  return plans
end

--- Gives a group its sorted `sets`, without that of --by, and the last value of each key as `typed`.
--- Manifests are numbered in the order of their sweeps, except with --by, whose key can change their digest.
local function read_sets(group, sweep, plan, by, digests)
  local sets = {}
  for set in native.rows("t", SETS, sweep) do
    if not set:find("^%-%-manifests ") then
      sets[#sets + 1] = printable(set)
    elseif not by then
      if not digests[set] then digests[#digests + 1], digests[set] = set, #digests + 1 end
      sets[#sets + 1] = digests[set] == 1 and "--manifests" or "--manifests #" .. digests[set]
    end
  end
  group.sets, group.typed = {}, {}
  for _, set in ipairs(table.move(plan, 1, #plan, #sets + 1, sets)) do
    local name, value = split_set(set)
    group.typed[name], group.sets[#group.sets + 1] = value, name ~= by and set or nil
  end
  table.sort(group.sets)
end

--- Adds the groups of the current database. Returns them by sweep and path, and the first of them. It does not matter
--- whether --set or --vary gave a value.
local function read_groups(results, by)
  local plans, groups, first = read_plans(results), {}, nil
  for sweep, path, run_id, scenario, program, label, commit_time, about in
    native.rows("ittttsss", GROUPS, by) do
    local plan = plans[sweep .. " " .. path] or {}
    local file = plan.file or path
    local group = details.new_group {
      path = printable(file), scenario = printable(scenario), program = printable(program),
      commit_time = printable(commit_time), is_traced = false, place = plan[1] and plan.place,
      settings = settings.read(run_id, file, plan.digest), runs = {}, by_seed = {}, notes = {},
      about = printable(about),
    }
    read_sets(group, sweep, plan, by, results.digests)
    group.value = printable(label) or results.is_swept[by] and group.typed[by]
      or by and settings.value(group, by)
    local key = table.concat({ group.path, table.concat(group.sets, " "),
      settings.value(group, "manifests") or "", group.value }, "\n")
    if not results.by_key[key] then
      results.by_key[key], group.key = group, key
      table.insert(results.groups, group)
    end
    groups[sweep .. " " .. path] = results.by_key[key]
    first = first or results.by_key[key]
  end
  return groups, first
end

local function count_run_without_result(group, seed, command, ending)
  local found = group.without_result or { runs = 0, endings = {} }
  table.insert(found.endings, ending)
  if found.runs == 0 or math.ult(seed, found.seed) then
    found.seed, found["repeat"] = seed, printable(command)
  end
  group.without_result, found.runs = found, found.runs + 1
end

--- Returns a seed as a number, or as a string of digits if it exceeds the greatest signed integer.
---@param seed integer
---@return integer|string
function read.shown_seed(seed)
  local tens = (seed >> 1) // 5
  return seed >= 0 and seed or ("%d%d"):format(tens, seed - 10 * tens)
end

--- Adds a run unless an earlier database had it, and returns whether it did. Equal events do not make two runs equal if
--- only one has measured `visible`.
local function add_run(results, run)
  local known = run.group.by_seed[run.seed]
  if known and (known.fingerprint ~= run.fingerprint or known.has_visible ~= run.has_visible) then
    native.refuse(("%s and %s have two results of %s with seed %s; --against compares two programs")
      :format(known.source, run.source, run.group.path, read.shown_seed(run.seed)))
  end
  if known then return false end
  run.group.by_seed[run.seed] = run
  table.insert(run.group.runs, run)
  table.insert(results.runs, run)
  return true
end

--- Adds the runs of the current database, and returns the new ones by id.
local function read_runs(results, source, groups, window)
  local runs, highest = {}, 0
  for id, sweep, path, seed, ending, fingerprint, command, wall_s, bytes, copies, missing,
    p50, p90, p99, max, lost, loss, has_visible in native.rows("iituttsnnnnnnnnnsi", RUNS) do
    local group = groups[sweep .. " " .. path] -- A damaged database may lack the run's sweep.
    if group and ending ~= "pass" and ending ~= "fail" then
      count_run_without_result(group, seed, command, ending)
    elseif group then
      local run = {
        group = group, source = source, seed = seed, fingerprint = fingerprint,
        is_failed = ending == "fail", ["repeat"] = printable(command), loss = printable(loss),
        values = { lost = lost, lost_files = lost }, ceilings = {}, copies = 0,
        wall_s = wall_s or 0, has_visible = has_visible, window = window,
      }
      if not window then
        run.copies, run.values.bytes, run.values.missing = details.whole(copies), bytes, missing
        details.set_quantiles(run, { p50, p90, p99, max })
      end
      if add_run(results, run) then runs[id], highest = run, math.max(highest, id) end
    end
  end
  -- Sweeps and merges number runs without large gaps.
  if highest > 100 * #results.runs + 1000000 then
    native.refuse(("%s: the database is damaged: it has a run with id %d"):format(source, highest))
  end
  return runs
end

--- Reads the caveats about traces. A note that several runs share is kept once.
local function read_trace_notes(notes)
  for note in native.rows("t", [[SELECT value FROM document, json_each(result, '$.notes')
    GROUP BY value ORDER BY min(run), min(key)]]) do
    notes[#notes + 1] = printable(note)
  end
  for _, within_s in native.rows("in",
    "SELECT 1, max(json_extract(result, '$.clocks_within_s')) FROM document") do
    notes[#notes + 1] = within_s and words.clocks_agree(within_s)
  end
end

local function read_database(results, path, request, depth)
  local is_traced = native.open(path)
  local groups, first = read_groups(results, request.by)
  details.read(read_runs(results, path, groups, request.window), request, depth)
  for name in native.rows("t", "SELECT name FROM stretch GROUP BY name ORDER BY min(number)") do
    results.windows[#results.windows + 1] = name ~= "" and name or nil
  end
  for name in native.rows("t", [[SELECT DISTINCT stretch FROM visible_part
    WHERE arrived + after_story + missing > 0]]) do
    results.has_writes[name] = true
  end
  if is_traced and first then -- All traced runs of a database form one group.
    results.is_traced, first.is_traced = true, true
    read_trace_notes(first.notes)
  end
  completeness.read(results.sweeps, printable(path) --[[@as string]])
end

--- Returns the distinct names that fit into an error message, or nil if there are none.
local function name_list(names)
  local text, is_listed = nil, { [""] = true }
  for _, name in ipairs(names) do
    local longer = (text and text .. ", " or "") .. name:sub(1, 40)
    if not is_listed[name] and #longer < 254 then text, is_listed[name] = longer, true end
  end
  return text
end

local function check_by(results, by)
  local names = {}
  for _, group in ipairs(results.groups) do
    if group.value then return end
    for _, setting in ipairs(group.settings) do
      local is_key = setting.kind ~= "file" and setting.kind ~= "unchecked"
      names[#names + 1] = is_key and setting.name or nil
    end
  end
  local valid = name_list(names)
  native.refuse(("--by %.60s: no parameter of that name; there %s"):format(by,
    valid and "are: " .. valid or "is none"))
end

local function check_window(results, window)
  for _, run in ipairs(results.runs) do
    local writes = run.visible or run.per_node
    if run.lags and next(run.lags.counts) or writes and writes.copies > 0 then return end
  end
  local valid = name_list(results.windows)
  native.refuse(("--window %.60s: %s"):format(window,
    valid and "nothing was committed in a window of that name; there are: " .. valid
    or "the scenarios name no windows (c:window)"))
end

--- Divides the sets of each group into `varied` and `params`.
local function separate_varied(results, by)
  if by and not results.is_swept[by] then table.insert(results.varied, by) end
  for _, group in ipairs(results.groups) do
    group.params = table.concat(
      list.filter(group.sets, function(set) return not results.is_swept[split_set(set)] end), " ")
    group.varied = list.map(results.varied, function(name)
      local value = name == by and group.value or group.typed[name]
      return { name = name, value = value or "not set", is_unset = not value or nil }
    end)
  end
end

--- Sorts the groups. Values keep the order of --vary if all sweeps of a scenario agree on it, and are sorted otherwise.
local function sort_groups(results)
  local function swept_key(group)
    return table.concat(list.map(group.varied, function(varied)
      return results.is_swept[varied.name] and details.natural_key(varied.value)
    end), "\1")
  end
  local key_at, is_mixed = {}, {}
  for _, group in ipairs(results.groups) do
    local at = ("%s\n%s"):format(group.path, group.place)
    key_at[at] = key_at[at] or swept_key(group)
    is_mixed[group.path] = is_mixed[group.path] or not group.place or key_at[at] ~= swept_key(group)
  end
  list.sort_by(results.groups, function(group)
    return table.concat({ group.path, details.natural_key(group.params),
      is_mixed[group.path] and swept_key(group) or ("%20d"):format(group.place),
      group.commit_time or "", details.natural_key(group.value or "") }, "\1")
  end)
end

--- Returns whether replisim or its host kept a run from reaching a result, and not only a wrong scenario.
---@param groups lag.Group[]
---@return boolean
function read.has_broken_run(groups)
  for _, group in ipairs(groups) do
    for _, ending in ipairs((group.without_result or {}).endings or {}) do
      if ending ~= "error" then return true end
    end
  end
  return false
end

--- Reads all databases. A run that several hold counts once, and their order does not matter. Only a side of a
--- comparison may consist of runs without a result.
---@param paths string[]
---@param request lag.Request
---@param depth lag.Depth
---@return lag.Results
function read.results(paths, request, depth)
  local results = { groups = {}, by_key = {}, runs = {}, windows = {}, varied = {}, is_swept = {},
    has_writes = {}, digests = {}, sweeps = {}, is_traced = false }
  for _, path in ipairs(paths) do read_database(results, path, request, depth) end
  results.unfinished = completeness.list_unfinished(results.sweeps)
  if #results.runs == 0 and not (request.against[1] and results.groups[1]) then
    native.refuse(paths[1] .. ": no run has finished with a result yet",
      read.has_broken_run(results.groups))
  end
  if request.by then check_by(results, request.by) end
  if request.window then check_window(results, request.window) end
  separate_varied(results, request.by)
  sort_groups(results)
  for _, group in ipairs(results.groups) do
    table.sort(group.runs, function(a, b) return math.ult(a.seed, b.seed) end)
    details.sort(group)
  end
  return results
end

return read
