-- Groups the symptoms of a check into findings, and searches for a tested fix for each.
local search = {}

---@class preflight.Cause
---@field text string one or two sentences, without the position
---@field file? string the manifest that has the field, if the cause is a field
---@field line? integer

---@class preflight.PatchFile
---@field name string a file name in the directory of --out, such as "fix-1-statefulset-arc-reader.yaml"
---@field text string YAML: a strategic merge patch, or a whole object if `is_resource`
---@field is_resource boolean

---@class preflight.Fix
---@field text string what to change, as imperative sentences
---@field changes string[] the names of its rows in changes.lua
---@field patches preflight.PatchFile[] findings that share a fix share this table
---@field apply string shell commands, one on each line, that apply the files in the directory of --out
---@field caution? string what to do where Kubernetes refuses the change in place
---@field seeds integer the number of fresh seeds that were run in each operation of the finding
---@field failed_seeds integer how many of them still show the finding
---@field evidence string a sentence that says what was run, such as "With it, 0 of 10 fresh seeds fail."
---@field service? table the member `service` of a run after the fix: the operation and seed of the first symptom
---@field same_as? integer the rank of an earlier finding that has the same fix

---@class preflight.NoFix
---@field text string says what was tried, and whether the limit on work ended the search
---@field defect? string the release's defect, in the words of docs/reference.md
---@field is_cut_short boolean

---@class preflight.Finding
---@field id string stable, for --baseline: the kind and the workload, such as "incomplete/arc-reader"
---@field kind string that of its symptoms
---@field symptoms table[] the failing symptoms, worst first; each gains `operation`, the name of its operation
---@field sentence string the worst symptom's sentence, and the other operations that show it
---@field cause? preflight.Cause absent if no fix was found and the manifests show no cause
---@field fix? preflight.Fix
---@field no_fix? preflight.NoFix present if `fix` is not

--- Returns the findings, the most costly first.
---@param _context table
---@param _outcomes table[]
---@return preflight.Finding[]
function search.find(_context, _outcomes)
  return {}
end

return search
