-- The module "replisim.pace", with which replisim.operations makes a load of many small files affordable. Clients write
-- at their true rate from shortly before a step for as long as the cluster changes. While it only waits, for example
-- for a rescan, they send the same bytes in fewer writes.
local pace = {}

local LEAD_S = 3 -- at the true rate before a step
local QUIET_S = 8 -- likewise after the last change
-- A backlog moves if it changes in each period by this many copies, and by the files of half a second.
local PERIOD_S, CHANGE_MIN = 3, 6
local OUTAGE_MAX_S = 120 -- A pod that stays down, or a cluster that stays leaderless, counts as a change for this long.

---@class pace.Pace
---@field c table the cluster
---@field sets table<string, table> its controllers
---@field clients table
---@field options operations.Options
---@field pods string describes the pods and the leader
---@field pods_changed_s number
---@field backlogs integer[] one sample for each second, the newest first
---@field busy_until_s number
local Pace = {}
Pace.__index = Pace

--- Returns a description of the pods and the leader, and whether all of them are there.
local function describe_pods(self)
  local leader, up_count = self.c:leader(), #self.c:nodes{ up = true }
  local text, is_whole = ("%s %d"):format(leader and leader.id, up_count), leader ~= nil
  for _, set in pairs(self.sets) do
    local status = set:status()
    text = ("%s %d/%d"):format(text, status.readyReplicas, status.updatedReplicas)
    is_whole, up_count = is_whole and status.readyReplicas == status.replicas,
      up_count - status.replicas
  end
  return text, is_whole and up_count == 0
end

--- Returns true if the backlog has risen or fallen through the last three periods. Each counts with its lowest sample,
--- since the files that are on their way come in waves.
local function has_backlog_moved(self)
  local backlog, counts = self.c:backlog(), self.backlogs
  table.insert(counts, 1, backlog.copies + backlog.uncommitted)
  counts[3 * PERIOD_S + 1] = nil
  if backlog.recovering then return true end -- New files compete with a refill for its queue.
  if not counts[3 * PERIOD_S] then return false end
  local function lowest(age) return math.min(table.unpack(counts, age + 1, age + PERIOD_S)) end
  local last, before = lowest(0) - lowest(PERIOD_S), lowest(PERIOD_S) - lowest(2 * PERIOD_S)
  local change_min = math.max(CHANGE_MIN, self.options.registrations / 2)
  return math.min(last, before) >= change_min or math.max(last, before) <= -change_min
end

local function adjust(self)
  local now_s = self.c:now()
  local pods, is_whole = describe_pods(self)
  if pods ~= self.pods then self.pods, self.pods_changed_s = pods, now_s end
  if has_backlog_moved(self) or now_s <= self.pods_changed_s + (is_whole and 0 or OUTAGE_MAX_S) then
    self.busy_until_s = math.max(self.busy_until_s, now_s + QUIET_S)
  end
  self.clients:combine{ writes = now_s < self.busy_until_s and 1 or self.options.combine }
end

--- Returns when the clients have written at their true rate for a while.
---@param delay_s number the longest time from then until the step
---@return number waited_s
function Pace:prepare_step(delay_s)
  self.busy_until_s = self.c:now() + LEAD_S + delay_s + QUIET_S
  adjust(self)
  self.c:sleep(LEAD_S)
  return LEAD_S
end

---@param c table
---@param sets table<string, table>
---@param clients table
---@param options operations.Options
---@return pace.Pace
function pace.start(c, sets, clients, options)
  local self = setmetatable({ c = c, sets = sets, clients = clients, options = options,
    pods_changed_s = -OUTAGE_MAX_S, backlogs = {}, busy_until_s = 0 }, Pace)
  self.pods = describe_pods(self)
  c:every(1, function() adjust(self) end)
  return self
end

return pace
