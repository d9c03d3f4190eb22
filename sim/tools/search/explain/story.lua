-- Selects the events that explain a failure, ranks them, and lays out as many as fit into a number of lines.
local events = require "sim.tools.search.explain.events"
local expected = require "sim.tools.search.explain.expected"
local faults = require "sim.tools.search.explain.faults"
local focus = require "sim.tools.search.explain.focus"
local format = require "sim.base.lua.format"
local list = require "sim.base.lua.list"
local pod_names = require "reports.run.pod_names"
local state = require "sim.run.state"
local words = require "sim.tools.search.explain.words"

local story = {}

local STEPS_MAX = 80
local WEIGHT_MIN = 2.5
local PARTS_OF_PULL = { dial = true, ack = true, ["fetch-end"] = true } -- These name no version.
local NODE_FIELDS = { peer = true, sender = true, subject = true }
local COLUMNS_MAX = 160 -- A line takes further steps of its node while it stays this short.

---@class explain.Step an event in words
---@field rank integer 1 for the most important step
---@field time_s number
---@field node string
---@field text string
---@field where? string see explain.Event
---@field key string equal for repetitions
---@field earlier_count integer the repetitions before this one
---@field first_s number the time of the first of them
---@field peer? string the recipient of a message
---@field arrived_s? number nil if the message was lost
---@field is_fault? boolean

---@class explain.Story
---@field steps explain.Step[] in the order of time
---@field time_s number that of the failure
---@field path? string the file that the steps call "the file"
---@field shows_code boolean see explain.Focus
---@field endings string[] what the nodes were waiting for, and what they had not done
---@field slowest? table see worst_sample.lua
---@field is_mostly_buffered? boolean without a fault, that write spent most of its delay in the buffer
---@field has_full_disk boolean some step failed for lack of space
---@field event_count integer includes the events that are not steps
---@field faults explain.Fault[]
---@field node_count integer
---@field pods table<string, string> by node id

--- Numbers the versions of each file that has several, from 1.
local function number_versions(all, found)
  local versions, pulled = {}, {}
  for _, event in ipairs(all) do
    if found.files[event.path] and event.kind == "pull-begin" then
      pulled[event.node .. event.path] = event.sha256
    elseif found.files[event.path] and PARTS_OF_PULL[event.kind] then
      event.sha256 = pulled[event.node .. event.path]
    end
    if found.files[event.path] and event.sha256 then
      local of_file = versions[event.path] or { count = 0 }
      versions[event.path] = of_file
      of_file.count = of_file.count + (of_file[event.sha256] and 0 or 1)
      of_file[event.sha256] = of_file[event.sha256] or of_file.count
    end
  end
  return versions
end

local function file_name(found, path, hash)
  local of_file = found.versions[path]
  local version = of_file and of_file.count > 1 and of_file[hash]
  if path == found.path then return version and "version " .. version or "the file" end
  return path:match("[^/]*/?$"):sub(-80) .. (version and " version " .. version or "")
end

--- Returns the text of an event, and where it was decided. With `is_general`, all other files have the same name.
local function describe(found, event, is_general)
  local text, where, fields = event.text, event.where, event
  if event.command or text:find("$command", 1, true) then
    local phrase, applied_in, operation = words.command(event.command, found.path)
    text = text:gsub("%$command", { ["$command"] = phrase })
    where = event.kind == "applied" and applied_in or where
    fields = setmetatable(operation or {}, { __index = function(_, name)
      return (event.command or {})[name] or event[name]
    end })
  end
  text = text:gsub("%$([%l_]+) (%l%l+)s%f[%L]", function(name, noun) -- "1 bytes"
    return fields[name] == 1 and not is_general and "1 " .. noun or nil
  end)
  text = text:gsub("%$([%l_]+)", function(name)
    local value = fields[name == "file" and "path" or name == "number" and "amount" or name]
    if value == nil then return name == "peer" and "a peer" or "?" end
    if name == "reason" then value = format.fetch_failure(value) end
    local is_file = name == "file" or name == "successor"
    local is_subject = found.files[value] or name == "index" and value == found.log_index
    if is_general and (math.type(value) or is_file) and not is_subject then return "" end
    return is_file and file_name(found, value, name == "file" and fields.sha256)
      or tostring(NODE_FIELDS[name] and found.names[value] or value):sub(1, 120)
  end)
  text = text .. (event.error and " (" .. event.error:lower():gsub("_", " ") .. ")" or "")
  return text, found.shows_code and where or nil
end

--- Appends the faults as weighed events. In a reduced run each of them matters.
local function weigh_faults(witness, found, weighed)
  local is_involved, since_s = {}, found.time_s
  for _, event in ipairs(weighed) do
    if event.weight >= 7 then
      is_involved[event.node], since_s = true, math.min(since_s, event.time_s)
    end
  end
  local link_s -- Links that degrade together are shown once.
  for index, fault in ipairs(witness.faults) do
    local weight = found.nodes[fault.node] and 7 or witness.is_reduced and not fault.is_link and 7
      or (is_involved[fault.node] or found.node == "") and 4 or 0
    local has_ended = fault.kind == "instant" or fault.end_s and fault.end_s < since_s
    local is_void = fault.kind == "down" and fault.description ~= "killed"
      or fault.is_link and (fault.begin_s == link_s or fault.begin_s == fault.end_s)
    if weight > 0 and not is_void then
      link_s = fault.is_link and fault.begin_s
      weighed[#weighed + 1] = {
        kind = "fault", time_s = fault.begin_s, order = index - #witness.faults, node = fault.node,
        text = "FAULT: $fault", fault = fault.description, until_s = fault.end_s, mark = fault.mark,
        weight = weight + (witness.is_reduced and 2 or has_ended and -4 or 1)
          - (fault.is_link and 2 or 0),
      }
    end
  end
end

--- Returns the events that bear on the failure, with their weights. The set-up matters only if it failed.
local function weigh_events(witness, found, all)
  local weighed = {}
  for _, event in ipairs(all) do
    event.weight = (event.time_s >= 0 or found.time_s <= 0) and focus.weigh(found, event) or 0
    weighed[#weighed + 1] = event.weight > 0 and event or nil
  end
  weigh_faults(witness, found, weighed)
  return list.sort_by(weighed, function(event) return event.time_s, event.order end)
end

--- An event counts less the more others follow it, and much less if it is repeated later.
local function rank_events(found, weighed)
  local groups, ranked = {}, {}
  for _, event in ipairs(weighed) do
    event.key = ("%s %s %s %s"):format(event.is_one_of_many or event.node,
      event.mark or describe(found, event, true),
      event.is_message and event.peer, event.is_lost)
    local group = groups[event.key] or { count = 0, first_s = event.time_s }
    groups[event.key], event.group, event.earlier_count = group, group, group.count
    group.count = group.count + 1
  end
  for index = #weighed, 1, -1 do
    local event = weighed[index]
    local later_count = event.group.count - event.earlier_count - 1
    event.score = event.weight - math.log(1 + #ranked / 8, 2)
      - later_count * (event.group.count > 4 and 5 or 2.5)
    if event.score >= WEIGHT_MIN then ranked[#ranked + 1] = event end
  end
  list.sort_by(ranked, function(event) return -event.score end)
  ranked = list.head(ranked, STEPS_MAX)
  for rank, event in ipairs(ranked) do event.rank = rank end
  return list.filter(weighed, function(event) return event.rank ~= nil end)
end

local function make_step(found, event)
  local text, where = describe(found, event)
  local is_checked = event.kind ~= "signed" or found.topics.requests and not found.topics.files
  return {
    rank = event.rank, time_s = event.time_s, node = event.node, key = event.key,
    text = text .. (event.until_s and (", until %.3f s"):format(event.until_s) or ""),
    where = is_checked and where or nil, is_fault = event.kind == "fault",
    earlier_count = event.earlier_count, first_s = event.group.first_s,
    peer = event.is_message and event.peer or nil, arrived_s = event.arrived_s,
  }
end

--- Returns " [FUNCTION FILE, ...]". A file is named only once for each function of a story.
local function place(where, named)
  return where and " [" .. where:gsub("([%w_]+) ([%w_.:]+)", function(name, file)
    local was_named = named[name] == file
    named[name] = file
    return was_named and name or nil
  end) .. "]" or ""
end

local function find_endings(witness, found, all)
  local endings = {}
  list.sort_by(witness.states, function(node) return node.node == found.node and 0 or 1 end)
  for _, node in ipairs(witness.states) do
    local is_shown = node.node == found.node or found.nodes[node.node] and #endings < 2
      or found.node == "" and #endings < 2 and focus.is_waiting(node)
        and (not found.path or focus.find_missing(node, found.path))
    list.sort_by(node.missing, function(file) return file.path == found.path and 0 or 1 end)
    state.name_pods(node, found.names)
    local voters = found.topics.votes and node.voters and node.voters[1]
      and "; voters: " .. table.concat(node.voters, ", ")
    if is_shown then
      endings[#endings + 1] = "by then: " .. state.sentence(node) .. (voters or "")
    end
  end
  for _, duty in ipairs((list.head(expected.find(all, found, found.node), 2))) do
    local text, where = describe(found, duty)
    endings[#endings + 1] = ("still due since %.3f s: %s has to %s%s"):format(duty.time_s,
      found.names[duty.node], text, place(where, {}))
  end
  return endings
end

---@param witness explain.Witness
---@return explain.Story
function story.select(witness)
  local all = {}
  for _, ring in pairs(witness.rings) do events.kept(ring, all) end
  table.sort(all, function(left, right)
    if left.time_s ~= right.time_s then return left.time_s < right.time_s end
    if left.order ~= right.order then return left.order < right.order end
    return left.number < right.number
  end)
  local found = focus.find(witness, all)
  local pods = state.pods(witness.states)
  found.versions, found.names = number_versions(all, found), pod_names.of(pods)
  found.shows_code = witness.shows_code
  faults.describe_peers(witness, found.names)
  local ranked = rank_events(found, weigh_events(witness, found, all))
  return {
    steps = list.map(ranked, function(event) return make_step(found, event) end),
    time_s = found.time_s, path = found.path, shows_code = found.shows_code,
    endings = found.is_loss and {} or find_endings(witness, found, all),
    slowest = witness.slowest, is_mostly_buffered = witness.is_mostly_buffered,
    has_full_disk = #list.filter(ranked, function(event) return event.error == "NO_SPACE" end) > 0,
    event_count = witness.number,
    faults = witness.faults, node_count = witness.node_count, pods = pods,
  }
end

--- Returns the text of a step. The first of equal steps that is shown stands for those before it.
---@param step explain.Step
---@param is_shown table<string, boolean> the keys of the steps before it; this function adds one
---@return string
function story.label(step, is_shown)
  local is_folded = step.earlier_count > 0 and not is_shown[step.key]
  is_shown[step.key] = true
  return step.text .. (is_folded
    and (" (and %d like it since %.3f s)"):format(step.earlier_count, step.first_s) or "")
end

local function lay_out(account, rank_max)
  local lines, is_shown, named, before, names = {}, {}, {}, nil, pod_names.of(account.pods)
  for _, step in ipairs(account.steps) do
    if step.rank <= rank_max then
      local text = story.label(step, is_shown) .. (step.peer and " -> " .. names[step.peer]
        .. (step.arrived_s and (" (arrives at %.3f s)"):format(step.arrived_s) or " (lost)") or "")
        .. place(step.where, named)
      local time = ("%.3f s"):format(step.time_s)
      local joined = before and before.node == step.node and not (before.is_fault or step.is_fault)
        and ("%s; %s%s"):format(lines[#lines],
          ("%.3f s"):format(before.time_s) == time and "" or "at " .. time .. " ", text)
      if joined and #joined <= COLUMNS_MAX then
        lines[#lines] = joined
      else
        lines[#lines + 1] = ("%s %s %s"):format(time, names[step.node], text)
      end
      before = step
    end
  end
  return lines
end

--- Returns the most important steps in at most `lines_max` lines, and the number of events that they omit.
---@param account explain.Story
---@param lines_max integer
---@return string[], integer
function story.lines(account, lines_max)
  local count = #account.steps
  while count > 0 and #lay_out(account, count) > lines_max do count = count - 1 end
  return lay_out(account, count), math.max(account.event_count - count, 0)
end

return story
