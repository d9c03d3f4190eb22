-- Reads the check.json of an earlier check. It is a file of the user, so every value is validated before use.
--
-- This module also migrates the files of earlier releases: it supplies what they lack, so no other module needs to know
-- which release wrote a baseline.
local json = require "sim.base.lua.json"
local list = require "sim.base.lua.list"

local stored = {}

stored.VERSION = 1
stored.VISIBLE_DEFINITION = 2 -- absent up to 0.4.0

---@class preflight.Listed a failure that the baseline accepts
---@field full_ids table<string|table, true> has stored.ANY if the baseline has no full ids
---@field part? string
---@field defects? table[]

---@class preflight.StoredSymptom
---@field is_failure boolean
---@field mean preflight.Amounts the first baselines have the sizes of the worst run instead
---@field small_share number the share of the runs with less data that fail by it

---@class preflight.StoredOperation
---@field has_run boolean
---@field seeds integer[]
---@field limits_s table<string, number>
---@field scenario? string
---@field small_scenario? string
---@field small_file_count? integer
---@field symptoms table<string, preflight.StoredSymptom> by id

---@class preflight.Baseline
---@field listed table<string, preflight.Listed> by the id of the symptom
---@field operations table<string, preflight.StoredOperation> by name
---@field load? preflight.Load only the members that options decide
---@field seeds? integer[]
---@field limits table<string, preflight.Limit>
---@field counts table<string, integer>
---@field missing_safeguards table<string, string> see safeguards.list_missing
---@field is_exact boolean
---@field unjudged table<string, preflight.KnownItem> by name
---@field mentions_zones? boolean
---@field release_titles string[] of its manifests, and of those of --to
---@field workloads string[] their names
---@field renamed? table<string, string> the present names of workloads; see baseline.follow_renames

stored.ANY = {}

local ADVICE = "; a baseline is the output of `replisim check --json`, or check.json of --out"
local AMOUNT_MAX, SEED_COUNT_MAX = 1 << 53, 1000
local PARTS = { manifests = true, release = true, undecided = true }
local TYPES = {
  object = json.is_object, list = json.is_array,
  text = function(value) return type(value) == "string" end,
  number = function(value) return math.type(value) and value >= 0 and value <= AMOUNT_MAX end,
  count = function(value)
    return math.type(value) == "integer" and value >= 0 and value <= AMOUNT_MAX
  end,
}

local function refuse(template, ...) error({ refusal = template:format(...) }) end

--- Returns a member, which must have the given type or be absent.
local function get(object, key, kind)
  local value = object[key]
  if value ~= nil and not TYPES[kind](value) then refuse("`%s` is not a valid %s", key, kind) end
  return value
end

local function need(object, key, kind)
  return get(object, key, kind) or refuse("`%s` is missing", key)
end

--- Returns a list whose elements all have the given type, or an empty one if it is absent.
local function get_list(object, key, kind)
  local items = get(object, key, "list") or {}
  for _, item in ipairs(items) do
    if not TYPES[kind](item) then refuse("an element of `%s` is not a valid %s", key, kind) end
  end
  return items
end

--- Returns a copy of an object whose members all have the given type. An empty object may be stored as a list.
local function get_map(object, key, kind)
  local members, map = json.is_array(object[key]) and {} or get(object, key, "object") or {}, {}
  for name in pairs(members) do map[name] = get(members, name, kind) end
  return map
end

local function read_findings(document)
  local listed = {}
  for index, finding in ipairs(document.findings) do
    if not json.is_object(finding) or not json.is_array(finding.symptoms) then
      refuse("finding %d has no list of ids in `symptoms`", index)
    end
    local full_ids = get_list(finding, "full_ids", "text")
    local defects = list.map(get_list(finding, "defects", "object"), function(defect)
      return { name = need(defect, "name", "text"), text = need(defect, "text", "text"),
        scenario = get(defect, "scenario", "text"), fixed_in = get(defect, "fixed_in", "text"),
        fixed_in_preview = get(defect, "fixed_in_preview", "text"),
        releases = defect.releases and list.map(get_list(defect, "releases", "object"),
          function(release)
            return { name = need(release, "name", "text"), title = need(release, "title", "text") }
          end) }
    end)
    for position, id in ipairs(get_list(finding, "symptoms", "text")) do
      listed[id] = listed[id]
        or { full_ids = {}, part = PARTS[finding.part] and finding.part, defects = defects }
      listed[id].full_ids[full_ids[position] or stored.ANY] = true
    end
  end
  return listed
end

--- Estimates the size of a symptom's files, for a baseline whose means have no bytes. A stored scenario measures them
--- again if they seem to have grown, so it gets the lower estimate.
local function estimate_file_bytes(symptom, operation, load)
  local bytes, files = get(symptom, "bytes", "number"), get(symptom, "files", "number") or 0
  if bytes and files > 0 then return bytes / files end
  if not load then return 0 end
  return (operation.scenario and math.min or math.max)(load.file_bytes, load.ingest_bytes)
end

local function read_operation(operation, load)
  local small = get(operation, "small", "object") or {}
  local runs, symptoms = get(operation, "runs", "count") or 0, {}
  for _, symptom in ipairs(get_list(operation, "symptoms", "object")) do
    local mean = get(symptom, "mean", "object") or symptom
    local files = get(mean, "files", "number") or 0
    symptoms[need(symptom, "id", "text")] = {
      is_failure = symptom.is_failure == true,
      small_share = #get_list(symptom, "small_failed_seeds", "count")
        / math.max(get(operation, "screened_runs", "count") or get(small, "runs", "count") or 0, 1),
      mean = { seconds = mean.seconds and get(mean, "seconds", "number") or 0, files = files,
        bytes = get(mean, "bytes", "number")
          or (files + 0.0) * estimate_file_bytes(symptom, operation, load),
        failures = get(mean, "failures", "number")
          or #get_list(symptom, "failed_seeds", "count") / math.max(runs, 1) },
    }
  end
  return {
    has_run = runs > 0, seeds = get_list(operation, "seeds", "count"), symptoms = symptoms,
    limits_s = get_map(operation, "limits_s", "number"),
    scenario = get(operation, "scenario", "text"), small_scenario = get(small, "scenario", "text"),
    small_file_count = get(small, "file_count", "count"),
  }
end

local function read_load(source)
  local load = { texts = get_map(source, "texts", "text"), defaults = {},
    ingest_every_s = need(source, "ingest_every_s", "number"),
    writes_per_s = get(source, "writes_per_s", "number"),
    measurements = get(source, "measurements", "count") or 1 }
  if (load.writes_per_s or 1) < 1e-3 or load.measurements == 0 then
    refuse("`writes_per_s` or `measurements` is too small")
  end
  for key in ("data_bytes file_bytes ingest_bytes disk_bytes_per_s network_bytes_per_s")
    :gmatch("%S+") do
    load[key] = need(source, key, "count")
    if load[key] == 0 then refuse("`%s` is 0", key) end
  end
  -- A baseline without these members was simulated with the values that stand here.
  for _, row in ipairs { { "iops", "disk_iops", 0, "0" }, { "cache", "cache_bytes", 0, "0" },
    { "window", "window_bytes", 512 << 10, "512KiB" } } do
    load[row[2]] = get(source, row[2], "count") or row[3]
    load.texts[row[1]] = load.texts[row[1]] or row[4]
  end
  for name, is_default in pairs(get(source, "defaults", "object") or {}) do
    load.defaults[name] = is_default == true
  end
  return load
end

--- Returns true if a release listed an item as not judged where a check now reports a finding. Up to 0.4.0, that
--- applies to a Service that selects no pod. In a baseline from before zones and digests, it can apply to any item.
local function has_become_finding(document, item)
  if document.visible_definition then return false end
  local has_digests = (document.placement or {}).mentions_zones ~= nil
  return not has_digests or item.name:find("^service%-selector/") ~= nil
end

local function read(document)
  if not json.is_object(document) or not json.is_array(document.findings) then
    refuse("the file has no list `findings`")
  end
  if document.version ~= stored.VERSION then refuse("`version` is not %d", stored.VERSION) end
  if document.stopped_by ~= nil then refuse("its check was stopped, and is incomplete") end
  if document.is_light or (get(document, "cap", "object") or {}).data_bytes then
    refuse("its operations had less than the true load; check the manifests without --from")
  end
  local seeds = get_list(document, "seeds", "count")
  local placement = get(document, "placement", "object") or {}
  local baseline = {
    listed = read_findings(document), operations = {},
    load = document.load ~= nil and read_load(need(document, "load", "object")) or nil,
    seeds = seeds[1] and seeds, limits = {}, counts = get_map(document, "counts", "count"),
    is_exact = document.is_exact == true,
    missing_safeguards = get_map(document, "missing_safeguards", "text"),
    unjudged = {}, mentions_zones = placement.mentions_zones,
    release_titles = { get(document, "release_title", "text"),
      get(get(document, "target", "object") or {}, "release_title", "text") },
    workloads = list.map(get_list(placement, "workloads", "object"),
      function(workload) return need(workload, "name", "text") end),
  }
  for _, item in ipairs(get_list(document, "not_judged", "object")) do
    baseline.unjudged[need(item, "name", "text")] = { digest = get(item, "digest", "text"),
      losses = item.losses and get_list(item, "losses", "text"),
      is_failure = has_become_finding(document, item) }
  end
  for index, seed in ipairs(seeds) do
    if index > SEED_COUNT_MAX or seed ~= seeds[1] + index - 1 then
      refuse("`seeds` is not a range of at most %d seeds", SEED_COUNT_MAX)
    end
  end
  for _, limit in ipairs(get_list(document, "at_most", "object")) do
    baseline.limits[need(limit, "measure", "text")] =
      { amount = need(limit, "amount", "number"), text = need(limit, "text", "text") }
  end
  for _, operation in ipairs(get_list(document, "operations", "object")) do
    baseline.operations[need(operation, "name", "text")] = read_operation(operation, baseline.load)
  end
  return baseline
end

--- Returns the baseline, or nil and what is wrong with its document.
---@param document any the parsed file of --baseline
---@return preflight.Baseline?, string?
function stored.read(document)
  local is_read, result = pcall(read, document)
  if is_read then return result end
  if type(result) ~= "table" then error(result, 0) end
  return nil, result.refusal .. ADVICE
end

return stored
