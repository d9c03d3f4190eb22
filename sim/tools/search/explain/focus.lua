-- Decides what a story is about, and how much each event bears on that.
local list = require "sim.base.lua.list"
local words = require "sim.tools.search.explain.words"

local focus = {}

local ALL_TOPICS = "files start log votes members requests stop"
local TOPIC_OF_STATE = { starting = "start", walking = "start", ["walk-done"] = "start",
  stopping = "stop", down = "stop" }
--- These limits measure how long a node was missing files, and name no file.
local LIMITS_ON_MISSING = { ["stale.max"] = true, behind = true, incomplete = true }
local OVERDUE_S = 1 -- A younger file is just on its way, and is not what a wait timed out on.

---@class explain.Focus
---@field node string the node that the story follows, or ""
---@field nodes table<string, boolean> that node, and the others that the violation names
---@field path? string the file that the story follows
---@field files table<string, "subject"|"relative"> the subjects, and the files that merges connect with them
---@field topics table<explain.Topic, boolean>
---@field log_index? integer
---@field time_s number
---@field started_s number when the node last started
---@field last? explain.Event what the node did at the moment of the failure, which the checker has probably objected to
---@field last_s number the moment of `last`
---@field client? string the node that it was serving at that moment
---@field lacks_file boolean
---@field versions? table<string, table> by path and hash, the number of each version
---@field names? pod_names.Names
---@field shows_code? boolean the steps name the code in protocol/ that decided them
---@field is_loss? boolean
---@field is_faultless_limit boolean see explain.Explanation
---@field is_guess? boolean the violation names no file

--- Returns whether a node (sim/run/state.h) is running, and waits for something.
---@param state state.Node
---@return boolean
function focus.is_waiting(state)
  return state.process ~= "gone" and state.process ~= "down"
    and (not state.ready or state.missing_count > 0 or (state.registrations or 0) > 0)
end

--- Returns the item of `state.missing` with this path, or nil.
---@param state? state.Node
---@param path? string
---@return table?
function focus.find_missing(state, path)
  return list.filter(state and state.missing or {}, function(file) return file.path == path end)[1]
end

--- Returns a file whose failure was not made good: the latest of this node, or without one the first of any node.
local function find_failed_file(all, node)
  local has_arrived, first = {}, nil
  for index = #all, 1, -1 do
    local event = all[index]
    if event.path and (node == "" or event.node == node) then
      has_arrived[event.path] = has_arrived[event.path] or event.kind == "registered"
        or event.kind == "deleted" or event.kind == "present"
        or event.kind == "published" and not event.error
      if event.is_problem and not has_arrived[event.path] then first = event.path end
      if first and node ~= "" then break end
    end
  end
  return first
end

local function add_relatives(files, all)
  local function link(path, successor)
    if files[path] == "subject" then files[successor] = files[successor] or "relative" end
    if files[successor] == "subject" then files[path] = files[path] or "relative" end
  end
  for _, event in ipairs(all) do
    if event.successor then link(event.path, event.successor) end
  end
end

local function find_topics(failure, path, own)
  local is_about_files = path or failure.is_loss or failure.limit
  local names, topics = words.TOPICS[failure.property] or words.TOPICS_OF_LIMIT[failure.limit], {}
  names = names or is_about_files and "files"
  topics.start = failure.limit ~= nil -- A restart is the usual cause of a delay.
  for word in failure.place:gmatch("[^/]+") do names = names or words.TOPICS_OF_PLACE[word] end
  for topic in (names or ALL_TOPICS):gmatch("%S+") do topics[topic] = true end
  topics[TOPIC_OF_STATE[failure.place:match("^[^/]*/([^/]*)/")] or ""] = not failure.is_loss
  local missing = not failure.is_loss and focus.find_missing(own, path)
  if missing and missing.belief == "unlisted" then topics.votes, topics.log = true, true end
  return topics
end

--- Returns the first file that its writer gave up registering, and that no node saw registered.
local function find_dropped_file(all)
  local is_registered = {}
  for _, event in ipairs(all) do
    if event.kind == "registered" then is_registered[event.path] = true end
  end
  for _, event in ipairs(all) do
    local is_given_up = event.kind == "register-done" and event.is_problem
    if is_given_up and not is_registered[event.path] then return event.path end
  end
end

--- Returns the oldest of the files that a node lacks, if it was written by `latest_s`.
local function find_oldest_missing(all, own, latest_s)
  for _, event in ipairs(all) do
    if event.time_s > latest_s then break end
    if event.path and focus.find_missing(own, event.path) then return event.path end
  end
end

--- Returns the files of the violation's log entry, or else one that the node failed on or lacks. Guarantees and most
--- limits have a file of their own. A scenario's check can be about anything, so only a dropped file counts for it.
local function guess_files(found, failure, all, own)
  if LIMITS_ON_MISSING[failure.limit] then
    return { find_oldest_missing(all, own, found.time_s) }
  end
  if found.is_faultless_limit then return {} end
  if failure.place == "story/check" then return { find_dropped_file(all) } end
  if failure.property == "scenario-check" or failure.place:find("^guarantee/") then return {} end
  for _, event in ipairs(all) do
    if event.node == found.node and event.index == found.log_index and event.kind == "applied"
      and event.command and event.command[1] then
      return list.map((list.head(event.command, 3)), function(operation) return operation.path end)
    end
  end
  local age_min_s = failure.property == "liveness" and OVERDUE_S or 0
  local missing = found.topics.start and find_oldest_missing(all, own, found.time_s - age_min_s)
  if missing and not own.ready then return { missing } end
  return { find_failed_file(all, found.node) or missing or nil }
end

--- Returns the time at which an event affects the node, or nil if it does not.
local function time_on(node, event)
  return event.node == node and event.time_s or event.peer == node and event.arrived_s or nil
end

local function is_serving(found, event)
  return event.kind:find("^serve") or event.kind == "refused"
    or event.kind == "signed" and event.node ~= found.node
end

--- Sets `started_s`, `last` and `client`.
local function find_last_steps(found, all, follows_event)
  found.started_s = -math.huge
  for _, event in ipairs(all) do
    if event.kind == "started" and event.node == found.node then found.started_s = event.time_s end
    local may_be_checked = found.topics[event.topic] or found.files[event.path] or event.is_life
      or found.topics.requests
    if follows_event and may_be_checked and time_on(found.node, event) == found.last_s
      and (not found.last or event.number > found.last.number) then found.last = event end
  end
  if found.last and is_serving(found, found.last) then
    found.client = found.last.node == found.node and found.last.peer or found.last.node
  end
end

--- The subjects come from the violation. If it has none, they are what a node was waiting for.
---@param witness explain.Witness
---@param all explain.Event[] in the order of time
---@return explain.Focus
function focus.find(witness, all)
  local run, failure = witness.run, witness.failure
  local found = {
    node = witness.node or "", nodes = {}, path = witness.files[1], files = {},
    log_index = run.subjects.log_entries[1], time_s = witness.failure_s,
    is_loss = failure.is_loss or failure.limit == "avoidable_loss", last_s = witness.last_s,
    is_faultless_limit = witness.is_faultless_limit,
  }
  local own
  if failure.place == "guarantee/one-copy" then -- The cause is on a node that did not get a copy.
    local lacking = list.filter(witness.states,
      function(state) return focus.find_missing(state, found.path) ~= nil end)[1]
    found.node = lacking and lacking.node or found.node
  end
  for _, state in ipairs(witness.states) do
    if found.node == "" and failure.property == "liveness" and focus.is_waiting(state) then
      found.node = state.node
    end
    if state.node == found.node then own = state end
  end
  found.topics = find_topics(failure, found.path, own)
  local paths = witness.files
  if not found.path and found.topics.files then
    paths, found.is_guess = guess_files(found, failure, all, own), not failure.limit
    found.path = paths[1]
  end
  for _, node in ipairs(run.subjects.nodes) do found.nodes[node] = true end
  found.nodes[found.node] = true
  for _, path in ipairs(paths) do found.files[path] = "subject" end
  add_relatives(found.files, all)
  find_last_steps(found, all, not (found.is_loss or failure.place:find("/rest/")))
  found.lacks_file = focus.find_missing(own, found.path) ~= nil
  return found
end

local function weigh_file_event(found, event, is_here)
  local relation = found.files[event.path]
  if not relation then -- Other files matter only if no file is to blame.
    local is_open = found.is_guess or not found.path
    if is_open and found.node == "" and found.topics.files and event.is_problem then return 3 end
    return is_here and is_open and found.topics[event.topic] and (event.is_minor and 1 or 3) or 0
  end
  local is_plain_entry = event.kind == "applied" and not (found.topics.log or event.error)
  if event.topic == "routine" or is_plain_entry then return 0 end
  -- Most nodes get and remove a copy, which matters if the question is who had one.
  local is_copy = event.kind == "published" and not event.is_own or event.kind == "removed"
  local is_bystander = not (found.nodes[event.node] or found.is_loss or found.topics.stop)
  local is_telling = event.is_shared or event.kind == "copy-lost"
  local weight = is_here and (event.is_minor and 6 or 9)
    or is_telling and (event.is_own and 9 or 7)
    or found.node == "" and (event.is_minor and 4 or 7)
    or found.nodes[event.node] and (event.is_minor and 3 or 5)
    or event.peer == found.node and event.kind == "refused" and 6 or 0
  if is_here and is_serving(found, event) then
    local is_meant = found.client and (event.node == found.client or event.peer == found.client)
    weight = is_meant and weight + 2 or weight - 5
  elseif is_copy and is_bystander then
    weight, event.is_one_of_many = found.lacks_file and 5 or 0, true
  elseif found.is_loss and not (is_telling or event.is_problem) then
    weight = weight - 5
  end
  local is_of_log = event.command or event.index or event.is_shared
  if not found.topics.files and not found.topics[event.topic]
    or found.log_index and found.is_guess and not is_of_log then
    weight = weight - 4 -- The file only says which request or log entry is meant.
  end
  return weight - (relation == "relative" and 2 or 0) - (found.is_guess and 1 or 0)
end

local function weigh_node_event(found, event, is_here)
  if found.is_loss and not (is_here and event.topic == "stop") then return 0 end
  if not found.topics[event.topic] then
    return is_here and event.is_life and 6
      or event.topic == "routine" and found.topics.members and not found.topics.requests
        and found.nodes[event.node] and found.nodes[event.peer] and 4 or 0
  end
  local weight = is_here and 8 or found.nodes[event.peer] and 7 or found.nodes[event.node] and 6
    or event.is_shared and (event.topic == "votes" and not found.path and 8 or 5)
    or found.node == "" and 3 or 0
  local is_between_subjects = event.peer and found.nodes[event.peer] and found.nodes[event.node]
  local is_frequent = event.kind == "peer" or event.kind == "applied" or event.is_message
  local is_background = event.is_minor or is_frequent and not is_between_subjects
    or event.topic == "files" and found.path and not found.is_guess
  return weight - (is_background and 3 or 0)
end

--- Returns how much an event bears on the failure: about 9 for a main step, and 0 or less for none.
---@param found explain.Focus
---@param event explain.Event
---@return number
function focus.weigh(found, event)
  -- Without a fault, other files and the periodic work of the nodes are ordinary traffic.
  local is_ordinary = not (found.files[event.path] or event.is_life or found.topics.votes)
  if found.is_faultless_limit and is_ordinary then return 0 end
  local is_here = event.node == found.node or event.is_message and event.peer == found.node
  local weight = (event.path and weigh_file_event or weigh_node_event)(found, event, is_here)
  if is_here and found.log_index and event.index == found.log_index then
    weight = math.max(weight, event.kind == "applied" and 12 or 7)
  end
  -- A replay may have harmed a node other than its recipient.
  if event.is_replay and found.topics.requests then weight = math.max(weight, 7) end
  if event == found.last then return 20 end
  if found.last and time_on(found.node, event) == found.last_s then
    local is_cause = event.kind == "applied" and event.index == found.last.index
      or event.kind == "restored"
    weight = is_cause and 15 or weight > 0 and weight + 2 or event.path and 0 or 3
  elseif is_here and event.time_s < found.started_s and not event.is_shared then
    weight = weight - 2 -- An earlier process has left only its disk.
  end
  return weight > 0 and event.is_problem and weight + (event.is_minor and 2 or 1) or weight
end

return focus
