-- Selects, from the events that witness.lua recorded, those that explain a failure, and describes them in words.
local list = require "sim.base.lua.list"

local evidence = {}

local LINES_MAX = 20
local OTHER_LINES_MAX = 6 -- the most lines about unrelated events, if more relevant events are shown too
local SMALL_CLUSTER_NODES = 6
local WIDESPREAD_NODES_MIN = 3

---@class explain.Event something that a node did, or a message from `node` to `peer`; unknown texts are ""
---@field number integer
---@field time_s number
---@field arrived_s? number nil unless it is a message that arrived
---@field is_message boolean
---@field is_origin? boolean the node created the file or decided to delete it
---@field is_arrival? boolean the node learned of the file or received it
---@field changes_copy? boolean the node's disk gained or lost a copy of the file
---@field is_failure? boolean a message about the file was lost or refused, or a node gave up
---@field node string
---@field peer string
---@field path string
---@field description string
---@field version integer which version of the failure's file the event concerns, from 1; 0 if none
---@field count integer equal events in a row are merged
---@field nonce? string identifies a request
---@field stamp? integer the timestamp of a request
---@field serial? integer identifies a Raft message
---@field last_s? number the time of the last of them

---@class explain.Fault one fault on one node
---@field kind string a kind of band in the diagram, or "instant"
---@field node string
---@field description string
---@field begin_s number
---@field end_s? number
---@field is_link boolean
---@field is_widespread? boolean many nodes' links degraded at once, so the fault singles out no node

---@alias explain.Relevance "file"|"property"|"other"|"routine"

---@class explain.Evidence the result of witness.lua, completed by evidence.prepare
---@field events table<explain.Relevance, explain.Event[]> the latest events, oldest first
---@field event_count integer includes the events that were not kept
---@field faults explain.Fault[]
---@field node_count integer
---@field has_several_files boolean
---@field version_count integer
---@field failure shrink.Failure
---@field run shrink.Report
---@field subject string the path of the file that the failure is about, or ""
---@field is_involved table<string, boolean> the failure names the node, or a fault hit it
---@field had_copy table<string, boolean> the node held the file at some time
---@field was_active table<string, boolean> the node did something relevant after set-up
---@field has_direct_message boolean two involved nodes exchanged a message about the file

--- Matches whole names and paths: "reader-1" is not in "reader-12".
---@param text string
---@param name string
---@return boolean
function evidence.mentions(text, name)
  if name == "" or not text:find(name, 1, true) then return false end
  return (" " .. text .. " "):find("[^%w_/-]" .. name:gsub("%p", "%%%0") .. "[^%w_/-]") ~= nil
end

--- Returns the path of the latest failed event whose file no node received or learned of afterwards, or "".
local function find_lost_file(events)
  local arrived_s = {}
  for _, event in ipairs(events) do
    if event.is_arrival then
      arrived_s[event.path] = math.max(arrived_s[event.path] or -math.huge, event.time_s)
    end
  end
  for index = #events, 1, -1 do
    local event = events[index]
    local has_recovered = (arrived_s[event.path] or -math.huge) > event.time_s
    if event.is_failure and not has_recovered then return event.path end
  end
  return ""
end

--- Returns the path that the explanation is about: the file that the failure names, or else the file of the failing
--- node's last event.
local function find_subject(events, node)
  if #events.file > 0 then return events.file[#events.file].path end
  if node == "" then return find_lost_file(events.property) end
  local last = events.property[#events.property]
  return last and (last.node == node or last.peer == node) and last.path or ""
end

local function find_involved_nodes(faults, run)
  local degraded_count = {} -- by the time at which the links degraded
  local is_involved = setmetatable({ [run.node] = true }, {
    __index = function(_, node) return evidence.mentions(run.detail, node) end,
  })
  for _, fault in ipairs(faults) do
    local count = degraded_count[fault.begin_s] or 0
    if fault.is_link then degraded_count[fault.begin_s] = count + 1 end
  end
  for _, fault in ipairs(faults) do
    fault.is_widespread = fault.is_link and degraded_count[fault.begin_s] >= WIDESPREAD_NODES_MIN
    if not fault.is_widespread then is_involved[fault.node] = true end
  end
  return is_involved
end

--- Adds to `seen` the fields that are derived from the failure.
---@param seen explain.Evidence
---@param small shrink.Small
function evidence.prepare(seen, small)
  local is_involved = find_involved_nodes(seen.faults, small.last)
  seen.failure, seen.run, seen.is_involved = small.failure, small.last, is_involved
  seen.subject, seen.had_copy, seen.was_active = find_subject(seen.events, small.last.node), {}, {}
  for _, event in ipairs(seen.events.file) do
    if event.changes_copy then seen.had_copy[event.node] = true end
    if event.is_message and is_involved[event.node] and is_involved[event.peer] then
      seen.has_direct_message = true
    end
  end
  for _, relevance in ipairs { "file", "property", "other" } do
    for _, event in ipairs(seen.events[relevance]) do
      if event.time_s >= 0 then seen.was_active[event.node] = true end
    end
  end
end

local function is_about_subject_file(seen, event)
  return seen.subject ~= "" and event.path == seen.subject
end

--- Returns whether the event concerns a node that is involved in the failure. In a large cluster, both the sender and
--- the recipient of a message must be involved, provided that any such message exists.
local function involves(seen, event)
  local is_sender = seen.is_involved[event.node]
  if not event.is_message or event.peer == "" then return is_sender end
  if seen.has_direct_message and seen.node_count > SMALL_CLUSTER_NODES then
    return is_sender and seen.is_involved[event.peer]
  end
  return is_sender or seen.is_involved[event.peer]
end

local function is_worth_showing(seen, relevance, event)
  if seen.failure.is_loss then
    return relevance == "file" and seen.had_copy[event.node]
      and (not event.is_message or event.peer == "" or seen.had_copy[event.peer])
  end
  if relevance == "file" then
    return event.is_origin or seen.node_count <= SMALL_CLUSTER_NODES or involves(seen, event)
  end
  -- Show a node's set-up events only if the node has done nothing relevant since set-up.
  local is_setup = event.time_s < 0 and seen.run.time_s >= 0
  if is_setup and (event.is_message or seen.was_active[event.node]) then return false end
  if is_about_subject_file(seen, event) then
    return event.is_origin or event.is_failure or involves(seen, event)
  end
  return (seen.subject == "" or event.path == "") and involves(seen, event)
end

--- Returns whether to show the event in preference to more recent ones: it is a failed operation on a file, the origin
--- of the file being explained, or a change to the copies of a lost file.
local function is_priority_event(seen, relevance, event)
  return event.is_failure or seen.failure.is_loss and event.changes_copy
    or event.is_origin and relevance ~= "file" and is_about_subject_file(seen, event) or false
end

--- Returns the decisive events and then the latest ones, up to `count_max`, in the order of time.
---@param seen explain.Evidence
---@param relevance explain.Relevance
---@param count_max integer
---@return explain.Event[]
function evidence.choose(seen, relevance, count_max)
  local events, chosen = seen.events[relevance], {}
  for _, wants_decisive in ipairs { true, false } do
    for index = #events, 1, -1 do
      if #chosen >= count_max then break end
      local event = events[index]
      if is_priority_event(seen, relevance, event) == wants_decisive
        and is_worth_showing(seen, relevance, event) then
        chosen[#chosen + 1] = event
      end
    end
  end
  return list.sort_by(chosen, function(event) return event.time_s, event.number end)
end

--- Describes an event in words. If several files or file versions occur, the description names the one concerned.
---@param seen explain.Evidence
---@param event explain.Event
---@return string
function evidence.describe(seen, event)
  local name = seen.has_several_files and event.path ~= "" and event.path:match("[^/]*$")
    or seen.version_count > 1 and event.version > 0 and "version " .. event.version
  return event.description:gsub("the file", { ["the file"] = name }, 1):sub(1, 127)
end

local function format_event_line(seen, event, has_path)
  local text = ("%.6f s %s %s"):format(event.time_s, event.node, evidence.describe(seen, event))
  if event.is_message and event.peer ~= "" then text = text .. " -> " .. event.peer end
  if has_path and event.path ~= "" then text = text .. ": " .. event.path end
  if event.arrived_s then text = ("%s (arrives at %.6f s)"):format(text, event.arrived_s) end
  if event.is_message and not event.arrived_s then text = text .. " (lost)" end
  if event.count == 1 then return text end
  return ("%s (%d times, last at %.6f s)"):format(text, event.count, event.last_s)
end

--- Returns the most relevant events, grouped under headings, and the number of events that are not shown.
---@param seen explain.Evidence
---@return {heading: string, lines: string[]}[], integer
function evidence.sections(seen)
  local sections, shown_count = {}, 0
  local function add(relevance, heading, count_max)
    local lines = list.map(evidence.choose(seen, relevance, count_max), function(event)
      return format_event_line(seen, event, relevance ~= "file")
    end)
    if #lines > 0 then sections[#sections + 1] = { heading = heading, lines = lines } end
    shown_count = shown_count + #lines
  end
  -- The first two sections reserve some of LINES_MAX for later ones. For a lost file, only the first has events.
  add("file", "about the file", seen.failure.is_loss and LINES_MAX or LINES_MAX - 8)
  add("property", "about the property, on the nodes involved", LINES_MAX - 4 - shown_count)
  add("other", "other events on these nodes",
    shown_count > 0 and math.min(LINES_MAX - shown_count, OTHER_LINES_MAX) or LINES_MAX)
  if shown_count == 0 then add("routine", "events on these nodes", LINES_MAX) end
  return sections, seen.event_count - shown_count
end

return evidence
