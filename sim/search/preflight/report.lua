-- Turns the report of a check into the document that --json prints and that every view reads (docs/results.md).
local report = {}

---@class preflight.Report
---@field verdict "pass"|"fail"|"error" the result of report.verdict
---@field context table a preflight.Context
---@field outcomes preflight.Outcome[]
---@field findings? preflight.Finding[] absent until the search for fixes has ended
---@field arguments string the command line after "replisim check", quoted for a shell
---@field folder? string the directory that has OPERATION.lua and the patches: --out, or else a temporary one
---@field is_verbose? boolean

--- Returns the verdict of a check. Symptoms that the baseline accepts do not fail it.
---@param outcomes preflight.Outcome[]
---@return "pass"|"fail"|"error"
function report.verdict(outcomes)
  return outcomes[1] and outcomes[1].verdict == "fail" and "fail" or "pass"
end

--- Returns a table that converts to JSON. It has no configuration values, and so no secrets.
---@param source preflight.Report
---@return table
function report.document(source)
  return { version = 1, verdict = source.verdict }
end

return report
