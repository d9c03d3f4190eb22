-- A stretch of time in which a container alternately runs and waits for its restart. The kubelet's back-off sets the
-- waits: none for the first restart, and then 10 s, doubling up to 5 min.
local model = require "sim.import.incident.model"

---@class import.Anchor One end of a stretch: a start or an exit.
---@field time_s integer
---@field is_start boolean?

---@class import.Stretch It is immutable.
---@field from import.Anchor
---@field to import.Anchor
---@field start_count integer the starts between the anchors
---@field pause_s integer? if set, each wait takes this long instead of doubling
local Stretch = {}
Stretch.__index = Stretch

---@param from import.Anchor
---@param to import.Anchor
---@param start_count integer
---@return import.Stretch
function Stretch.new(from, to, start_count)
  assert(start_count >= 0)
  return setmetatable({ from = from, to = to, start_count = start_count }, Stretch)
end

--- Returns a copy in which some fields differ.
---@param changes table
---@return import.Stretch
function Stretch:with(changes)
  local copy = Stretch.new(changes.from or self.from, changes.to or self.to,
    changes.start_count or self.start_count)
  copy.pause_s = changes.pause_s
  return copy
end

--- Returns the wait before a restart. The level is -1 for the first restart, and grows with each one.
---@param level integer
---@return integer
function Stretch.back_off_s(level)
  if level < 0 then return 0 end
  return math.min(model.BACK_OFF_S << math.min(level, 16), model.BACK_OFF_MAX_S)
end

---@return integer
function Stretch:span_s()
  return self.to.time_s - self.from.time_s
end

---@return integer
function Stretch:wait_count()
  return self.start_count + (self.to.is_start and 1 or 0)
end

---@return integer
function Stretch:run_count()
  return self.start_count + (self.from.is_start and 1 or 0)
end

--- Returns the sum of all waits.
---@param level integer that of the first wait
---@return integer
function Stretch:waits_s(level)
  local sum_s, count = 0, self:wait_count()
  if self.pause_s then return count * self.pause_s end
  while count > 0 and Stretch.back_off_s(level) < model.BACK_OFF_MAX_S do
    sum_s, level, count = sum_s + Stretch.back_off_s(level), level + 1, count - 1
  end
  return sum_s + count * model.BACK_OFF_MAX_S
end

--- Returns the time that is left for waits if each run takes one second.
---@return integer
function Stretch:room_s()
  return self:span_s() - self:run_count()
end

---@param level integer
---@return boolean
function Stretch:fits(level)
  return self:waits_s(level) <= self:room_s()
end

--- Returns the highest number of starts, up to `count_max`, whose waits fit.
---@param level integer
---@param count_max integer
---@return integer
function Stretch:most_starts(level, count_max)
  local low, high = 0, count_max
  while low < high do
    local middle = (low + high + 1) // 2
    if self:with { start_count = middle }:fits(level) then low = middle else high = middle - 1 end
  end
  return low
end

return Stretch
