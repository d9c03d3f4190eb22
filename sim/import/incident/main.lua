-- Imports Kubernetes events as an incident. model.lua describes the stages.
local Job = require "sim.import.job"
local actions = require "sim.import.incident.actions"
local members = require "sim.import.incident.members"
local nodes = require "sim.import.incident.nodes"
local notes = require "sim.import.incident.notes"
local read = require "sim.import.incident.read"
local setups = require "sim.import.incident.setups"
local unfold = require "sim.import.incident.unfold"
local write = require "sim.import.incident.write"

local main = {}

---@param options import.Options
---@return string scenario
---@return string summary
function main.import(options)
  local incident = read.files(Job.new(options))
  members.find(incident)
  setups.read(incident)
  unfold.all(incident)
  nodes.prepare(incident)
  actions.decide(incident)
  nodes.assign_ids(incident)
  notes.add(incident)
  return write.scenario(incident), write.summary(incident)
end

return main
