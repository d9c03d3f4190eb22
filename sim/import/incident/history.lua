-- Turns the times of one pod or Node into steps, within the limits of an incident. It also collects the known starts
-- and exits of the node's container, from which restarts.lua estimates the others.
local Job = require "sim.import.job"
local list = require "sim.import.list"
local model = require "sim.import.incident.model"

local REPETITIONS_MAX = 1000000

---@class import.Point A start or an exit whose time is known.
---@field time_s integer
---@field hidden_count integer the occurrences between the previous point and this one; -1 if unknown
---@field record import.Record

---@class import.History
---@field incident import.Incident
---@field object import.Object
---@field starts import.Point[]
---@field exits import.Point[]
---@field loops import.Record[] the exits with a count above one, by first time
local History = { STEPS_MAX = 20000 }
History.__index = History

---@param incident import.Incident
---@param object import.Object
---@return import.History
function History.new(incident, object)
  return setmetatable({ incident = incident, object = object, starts = {}, exits = {}, loops = {} },
    History)
end

---@param incident import.Incident
---@param record import.Record
---@return import.Place
function History.place_of(incident, record)
  local file = record.is_from_status and incident.pods_file or incident.place.file
  return { file = file, line = record.line }
end

--- Returns true for a BackOff that may have been reported before for the same crash.
---@param point import.Point
---@return boolean
function History.is_late(point)
  return point.record.type == "back_off" and point.hidden_count > 0
end

local function check_room(incident, items)
  if #items < History.STEPS_MAX then return end
  Job.fail(incident.place, "the scenario would have more than %d events; take a part with \z
    --since, --until or --select", History.STEPS_MAX)
end

--- Adds a step for the object, if its time lies within the incident.
---@param time_s integer
---@param event { type: import.EventType, reason: string, is_from_status: boolean? }
---@param is_estimated boolean?
---@param is_late boolean?
function History:add_step(time_s, event, is_estimated, is_late)
  local incident = self.incident
  if time_s < incident.since_s or time_s > incident.until_s then return end
  check_room(incident, incident.steps)
  model.add_step(incident, {
    time_s = time_s, type = event.type, reason = event.reason, object = self.object,
    is_from_status = event.is_from_status, is_estimated = is_estimated, is_late = is_late,
  })
end

--- Records a time that the input states. The step of a start is added later, along with the estimated ones.
---@param time_s integer
---@param hidden_count integer
---@param record import.Record
function History:add_known(time_s, hidden_count, record)
  local point = { time_s = time_s, hidden_count = hidden_count, record = record }
  local points = record.type == "started" and self.starts
    or model.IS_EXIT[record.type] and self.exits
  if points then
    check_room(self.incident, points)
    list.add(points, point)
  end
  if record.type ~= "started" then self:add_step(time_s, record, false, History.is_late(point)) end
end

--- Counts repetitions of an event against the limit for one import.
---@param record import.Record
---@param count integer
function History:count_repetitions(record, count)
  local incident = self.incident
  incident.repetition_count = incident.repetition_count + count
  if incident.repetition_count > REPETITIONS_MAX then
    Job.fail(History.place_of(incident, record),
      "%s has the count %d; all events together may have %d",
      record.reason, record.count, REPETITIONS_MAX)
  end
end

return History
