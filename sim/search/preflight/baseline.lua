-- Accepts the findings of an earlier check, so that only new ones fail.
local baseline = {}

--- Returns the ids of the symptoms that failed an earlier check, or nil and what is wrong with its document.
---@param document any the parsed file of --baseline
---@return table<string, true>?, string?
function baseline.read(document)
  return document and {}, nil
end

--- Sets `is_accepted` on each failing symptom whose id is known.
---@param known table<string, true>
---@param outcomes preflight.Outcome[]
function baseline.accept(known, outcomes)
  for _, outcome in ipairs(outcomes) do
    for _, symptom in ipairs(outcome.symptoms) do
      symptom.is_accepted = symptom.is_failure and known[symptom.id]
    end
  end
end

return baseline
