-- Turns observations and decisions into events, and keeps the latest ones. The events of the violation's files, those
-- of other files, those without a file, and routine ones have separate rings, so that none displaces another.
local words = require "sim.tools.search.explain.words"

local events = {}

--- The topic of a decision about no file follows from the folder or the file that made it.
local DECISION_TOPICS = { raft = "votes", membership = "members", life = "stop", propose = "start" }
local GOOD_OUTCOMES = { queued = true, ok = true, pulled = true, present = true, done = true,
  duplicate = true, self = true }

---@alias explain.Record table what explain.c passes on; it always has `time_s`
---@alias explain.Ring { capacity: integer, count: integer, [integer]: table } keeps the latest of `count` items

---@class explain.Event something that a node did, or a message from `node` to `peer`. It has the fields of its record.
---@field number number orders events by their end
---@field order number orders them by their beginning
---@field time_s number
---@field node string
---@field kind string that of an observation, or "decision", "raft", "copy-lost" or "fault"
---@field topic explain.Topic
---@field text string see explain.Words
---@field where? string the code that decided it, as "FUNCTION FILE, ..."
---@field path? string
---@field peer? string
---@field is_problem? boolean something failed, or was refused or lost
---@field is_replay? boolean
---@field is_message? boolean
---@field arrived_s? number
---@field [string] any

---@param ring explain.Ring
---@param item table
function events.push(ring, item)
  ring[ring.count % ring.capacity + 1], ring.count = item, ring.count + 1
end

--- Appends the items of a ring to a list, oldest first, and returns the list.
---@param ring explain.Ring
---@param items table[]
---@return table[]
function events.kept(ring, items)
  for count = math.max(ring.count - ring.capacity, 0), ring.count - 1 do
    items[#items + 1] = ring[count % ring.capacity + 1]
  end
  return items
end

---@param witness explain.Witness
---@param event explain.Event
function events.add(witness, event)
  local command, rings = event.command, witness.rings
  for index, operation in ipairs(command or {}) do
    if index == 1 or witness.is_subject[operation.path] then event.path = operation.path end
  end
  if command and not event.path then event.peer = event.peer or command.subject end
  witness.number = witness.number + 1
  event.number, event.order = witness.number, event.order or witness.number
  events.push(event.topic == "routine" and rings.routine or not event.path and rings.nodes
    or witness.is_subject[event.path] and rings.subjects or rings.files, event)
end

--- Completes an observation to an event.
---@param witness explain.Witness
---@param seen explain.Record
---@return explain.Event
function events.of_observation(witness, seen)
  local row = words.KINDS[seen.kind]
  local text, where = row[2], row[3]
  seen.topic, seen.text = row[1], type(text) == "function" and text(seen) or text
  seen.where = type(where) == "table" and (where[tostring(seen[row.by])] or where[""]) or where
  seen.is_minor, seen.is_shared, seen.is_life = row.is_minor, row.is_shared, row.is_life
  seen.is_problem = seen.error ~= nil or seen.is_damaged or seen.kind == "refused"
    or seen.path and seen.outcome and not GOOD_OUTCOMES[seen.outcome]
  if seen.kind == "refused" and seen.request == "fetch" then
    seen.where = words.FETCH_REFUSALS[seen.reason] or seen.where
  end
  if seen.kind == "leader" then seen.is_shared = seen.own_term ~= 0 end
  if seen.kind == "heartbeat" and seen.error then seen.topic, seen.is_minor = "members", true end
  if seen.request == "heartbeat" and not seen.error then seen.topic = "routine" end
  if seen.path and witness.causes[seen.kind] then
    local causes, key = witness.causes[seen.kind], seen.node .. " " .. seen.path
    local cause = causes[key]
    seen.where = cause and seen.where ~= "" and cause .. ", " .. seen.where or cause or seen.where
    causes[key] = nil
  end
  if seen.where == "" then seen.where = nil end
  return seen
end

--- A decision is an event, or the position of a later observation. Of nested calls, the outer two are kept.
---@param witness explain.Witness
---@param decision explain.Record
function events.add_decision(witness, decision)
  local folder, file = decision.file:match("([^/]*)/([^/]*)$")
  decision.where = ("%s %s:%d"):format(decision["function"], file, decision.line)
  if decision.explains == "applied" or decision.explains == "restored" then
    decision.kind, decision.index = decision.explains, decision.command and decision.amount
    witness.applying[decision.node] = events.of_observation(witness, decision)
  elseif decision.explains == "accepted" then
    witness.accepted_connection = decision.amount
    return
  elseif decision.explains then
    local key, causes = decision.node .. " " .. (decision.path or ""), witness.causes
    causes[decision.explains] = causes[decision.explains] or {}
    local is_nested = witness.last_cause == key .. decision.explains .. witness.number
    local outer = is_nested and causes[decision.explains][key] .. ", " or ""
    if not outer:find(",.*,") then causes[decision.explains][key] = outer .. decision.where end
    witness.last_cause = key .. decision.explains .. witness.number
    return
  else
    if folder == "cluster" then folder, decision.where = "raft", words.RAFT_VOTER end
    decision.kind, decision.is_problem = "decision", decision.error ~= nil
    decision.topic = (decision.path or decision.command and decision.command[1]) and "files"
      or DECISION_TOPICS[folder] or "files"
    decision.is_shared = folder == "raft" or folder == "maintenance" or decision.command ~= nil
    if decision.command then witness.proposing[decision.node] = decision.command end
  end
  events.add(witness, decision)
end

return events
