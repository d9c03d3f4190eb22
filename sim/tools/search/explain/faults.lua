-- Records each fault of a run as a time interval on a node (explain.Fault), and each lost file copy as an event.
local events = require "sim.tools.search.explain.events"
local list = require "sim.base.lua.list"

local faults = {}

---@class explain.Fault one fault on one node
---@field mark string see KINDS
---@field kind string a kind of band in the diagram, or "instant"
---@field node string
---@field description string
---@field peers? string[] the nodes that complete the description
---@field begin_s number
---@field end_s? number
---@field is_link boolean
---@field is_widespread? boolean many nodes' links degraded at once, so the fault singles out no node

local FAULTS_MAX = 512 -- The oldest are forgotten.
--- Maps the marks of sim/engine/fault_record.h to a description, and to a kind of band in the diagram.
local KINDS = {
  isolate = { "cut off from all others", "cut" },
  inbound = { "accepts no incoming connections", "cut" },
  link = { "a slow or lossy link to", "cut" },
  firewall = { "a firewall drops its idle connections:", "cut" },
  disk = { "its disk is faulty", "disk" },
  clock = { "its clock is wrong", "clock" },
  pause = { "is paused", "paused" },
  hostile = { "sends forged data", "hostile" },
  memory = { "is low on memory", "disk" },
  remove = { "external deletion of", "instant" },
  corrupt = { "external corruption of", "instant" },
}
local LOSSES = {
  volume = "loses $file with its volume", power = "loses $file, which was not synced",
  damaged = "has $file corrupted", removed = "has $file deleted externally",
}

--- The restarts of the final checks are not faults.
local function begin_interval(witness, interval, description)
  if witness.is_in_final_checks then return end
  if #witness.faults == FAULTS_MAX then table.remove(witness.faults, 1) end
  interval.description, interval.is_link = description:sub(1, 159), interval.mark == "link"
  table.insert(witness.faults, interval)
end

local function end_intervals(witness, mark, node, time_s)
  for _, fault in ipairs(witness.faults) do
    if fault.mark == mark and fault.node == node then fault.end_s = fault.end_s or time_s end
  end
end

--- Starts an interval for each node on the smaller side.
local function begin_partition(witness, record)
  local smaller, larger, verb = record.first_side, record.second_side, "cannot reach"
  if #smaller > #larger then smaller, larger, verb = larger, smaller, "receives nothing from" end
  for _, node in ipairs(smaller) do
    begin_interval(witness, {
      mark = "partition", kind = "cut", node = node, begin_s = record.time_s,
      partition = record.id ~= 0 and record.id, peers = larger,
    }, record.is_oneway and verb or "cut off from")
  end
end

--- Adds a degraded link to the interval of the node's other links, if they all degraded at the same time.
local function merge_link(witness, record)
  for index = #witness.faults, 1, -1 do
    local fault = witness.faults[index]
    if fault.begin_s ~= record.time_s then return false end
    if fault.is_link and fault.node == record.node then
      fault.link_count, fault.peers = (fault.link_count or 1) + 1, nil
      fault.description = ("slow or lossy links to %d nodes"):format(fault.link_count)
      return true
    end
  end
end

local function describe_settings(record)
  if #record == 0 and record.text ~= "" then return " " .. record.text:sub(1, 120) end
  local settings = {}
  for index = 1, #record, 2 do
    local key, value = record[index], record[index + 1]
    if value ~= "" then settings[#settings + 1] = key .. " = " .. value end
  end
  return settings[1] and ": " .. table.concat(settings, ", ") or ""
end

---@param witness explain.Witness
---@param record explain.Record its items are the keys and values of the settings; `mark` is "" when the network heals
function faults.add(witness, record)
  local mark, kind = record.mark, KINDS[record.mark]
  if mark == "partition" and not record.is_end then
    begin_partition(witness, record)
  elseif mark == "partition" or mark == "" then
    for _, fault in ipairs(witness.faults) do
      local is_healed = fault.partition and (mark == "" or fault.partition == record.id)
      if is_healed and not fault.end_s then
        fault.end_s, fault.healed_in = record.event_s, record.event_number
      end
    end
  end
  -- If the failure is about a file, faults.copy_lost reports the instant faults that hit it.
  if not kind or kind[2] == "instant" and witness.files[1] then return end
  local node, time_s = record.node, record.time_s
  if record.is_end then
    end_intervals(witness, mark, node, time_s)
  elseif not (mark == "link" and merge_link(witness, record)) then
    if mark == "disk" then end_intervals(witness, mark, node, time_s) end -- It has all settings.
    local interval = { mark = mark, kind = kind[2], node = node, begin_s = time_s }
    interval.peers = mark == "link" and { record.text } or nil
    begin_interval(witness, interval,
      kind[1] .. (interval.peers and "" or describe_settings(record)))
  end
end

--- Completes the descriptions of partitions and links, once the pods of all nodes are known.
---@param witness explain.Witness
---@param names pod_names.Names
function faults.describe_peers(witness, names)
  for _, fault in ipairs(list.filter(witness.faults, function(each) return each.peers end)) do
    local peers = table.concat(list.map(fault.peers, function(id) return names[id] end), ", ")
    fault.description = ("%s %.90s%s"):format(fault.description, peers, #peers > 90 and "..." or "")
  end
end

---@param witness explain.Witness
---@param note explain.Record its text is the node
function faults.process_changed(witness, note)
  if note.name == "begins" then
    end_intervals(witness, "down", note.text, note.time_s)
    end_intervals(witness, "pause", note.text, note.time_s)
  elseif note.name == "killed" or note.name == "stopped" then
    local interval = { mark = "down", kind = "down", node = note.text, begin_s = note.time_s }
    begin_interval(witness, interval, note.name)
  end
end

--- Adds an event when a fault takes a copy of a file from a disk.
---@param witness explain.Witness
---@param mark explain.Record its name is the cause, and its text the path
function faults.copy_lost(witness, mark)
  if not LOSSES[mark.name] then return end
  mark.kind, mark.topic, mark.path, mark.text = "copy-lost", "files", mark.text, LOSSES[mark.name]
  events.add(witness, mark)
end

return faults
