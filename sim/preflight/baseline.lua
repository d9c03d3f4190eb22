-- Accepts the findings of an earlier check, so that only new ones fail.
--
-- Symptoms are compared, because the search for fixes may group them differently each time. The id of a symptom names
-- its operation, kind and workload, so a change in any of these makes a new failure.
local json = require "sim.base.lua.json"
local report = require "sim.preflight.report"

local baseline = {}

--- An older baseline has no full ids, so it accepts every symptom with a known id.
local ANY = {}

local ADVICE = "; a baseline is the output of `replisim check --json`, or check.json of --out"

--- Returns the set of full ids for each id that failed an earlier check, or nil and what is wrong with its document.
---@param document any the parsed file of --baseline
---@return table<string, table>?, string?
function baseline.read(document)
  if not json.is_object(document) or not json.is_array(document.findings) then
    return nil, "the file has no list `findings`" .. ADVICE
  end
  if document.version ~= report.VERSION then
    return nil, "`version` is not " .. report.VERSION .. ADVICE
  end
  local known = {}
  for index, finding in ipairs(document.findings) do
    local damaged = ("finding %d has no list of ids in `symptoms`"):format(index) .. ADVICE
    if not json.is_object(finding) or not json.is_array(finding.symptoms) then
      return nil, damaged
    end
    local full_ids = json.is_array(finding.full_ids) and finding.full_ids or {}
    for position, id in ipairs(finding.symptoms) do
      if type(id) ~= "string" then return nil, damaged end
      known[id] = known[id] or {}
      known[id][full_ids[position] or ANY] = true
    end
  end
  return known
end

--- Sets `is_accepted` on each failing symptom whose id is known. Sets `resolved` on each outcome that has a verdict.
---@param known table<string, table>
---@param outcomes preflight.Outcome[]
function baseline.accept(known, outcomes)
  for _, outcome in ipairs(outcomes) do
    local is_failing = {}
    for _, symptom in ipairs(outcome.symptoms) do
      is_failing[symptom.id] = is_failing[symptom.id] or symptom.is_failure
      local full_ids = known[symptom.id]
      symptom.is_accepted = symptom.is_failure and full_ids
        and (full_ids[ANY] or full_ids[symptom.full_id or symptom.id])
    end
    if outcome.verdict == "pass" or outcome.verdict == "fail" then
      outcome.resolved = {}
      for id in pairs(known) do
        if id:match("^[^/]*") == outcome.name and not is_failing[id] then
          table.insert(outcome.resolved, id)
        end
      end
    end
  end
end

return baseline
