-- Imports Kubernetes manifests as a rollout.
local Job = require "sim.import.job"
local read = require "sim.import.manifest.read"
local rollout = require "sim.import.manifest.rollout"

local main = {}

---@param options import.Options
---@return string scenario
---@return string summary
function main.import(options)
  local job = Job.new(options)
  local model = read.model(job, rollout.check)
  local heading = ("%s: %s\n"):format(model.file_names, Job.plural(model.object_count, "object"))
  return rollout.write(job, model), heading .. job:notes_text()
end

return main
