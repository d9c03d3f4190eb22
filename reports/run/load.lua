-- Describes the members `load` and `recovery` of a result: whether the cluster kept up, its limit, and what helps.
local format = require "sim.base.lua.format"

local load = {}

---@class load.Resource
---@field kind string
---@field name string of a node, a zone or a route
---@field size number? the bytes a second of a link, or a number of workers
---@field busy number? the share of it that was in use

---@class load.Window A member of `load` (docs/fields.md).
---@field window string
---@field backlog "steady"|"growing"|"unknown"
---@field files_per_s number?
---@field bytes_per_s number?
---@field carried number?
---@field node string?
---@field limit load.Resource?
---@field hardware load.Resource?
---@field resources load.Resource[]

---@class load.Recovery
---@field node string
---@field bytes number
---@field seconds number? nil if the cluster never recovered
---@field load_ended_s number?

local FASTER_LINK = "Add bandwidth to that link, or send fewer copies over it. \z
  More workers do not help."

local KINDS = {
  ["link-out"] = { "outgoing link of %s", is_link = true, advice = FASTER_LINK, of_node = true },
  ["link-in"] = { "incoming link of %s", is_link = true, of_node = true,
    advice = "Add bandwidth to that node. More workers do not help." },
  link = { "link from %s", is_link = true, advice = FASTER_LINK },
  ["shared-link"] = { "shared link from %s", is_link = true, advice = FASTER_LINK },
  ["zone-out"] = { "link out of %s", is_link = true, advice = FASTER_LINK },
  ["zone-in"] = { "link into %s", is_link = true, advice = FASTER_LINK },
  disk = { "disk of %s", of_node = true,
    advice = "Give that node a faster disk. More workers do not help." },
  hash = { "hashing on %s", of_node = true,
    advice = "Give that node a faster CPU. More workers do not help." },
  workers = { "pull workers of %s", of_node = true },
  registrar = { "registrations of %s in the leader's log", of_node = true,
    advice = "Each file waits for a commit. Flush fewer and larger files, or shorten the commit \z
      with faster syncs or closer voters. More workers do not help." },
  log = { "log of the leader %s", of_node = true,
    advice = "Flush fewer and larger files, or give the voters faster disks." },
}

---@param resource load.Resource
---@return string
function load.resource_name(resource)
  local kind = KINDS[resource.kind]
  return kind and kind[1]:format(resource.name) or resource.kind .. " " .. resource.name
end

--- Returns the node that a resource belongs to, or nil.
---@param resource load.Resource
---@return string?
function load.node_of(resource)
  return (KINDS[resource.kind] or {}).of_node and resource.name or nil
end

--- Returns a number with three significant digits, and without an exponent.
local function digits(number)
  return (number >= 999.5 and "%.0f" or "%.3g"):format(number)
end

--- Returns the name of a resource with its size, as in "the link out of zone-1 (1 Gbit/s)".
---@param resource load.Resource
---@return string
function load.resource(resource)
  local name, size = "the " .. load.resource_name(resource), resource.size or 0
  if size > 0 and (KINDS[resource.kind] or {}).is_link then
    local is_gigabit = size >= 999.5e6 / 8
    return ("%s (%s %sbit/s)"):format(name, digits(size * 8 / (is_gigabit and 1e9 or 1e6)),
      is_gigabit and "G" or "M")
  end
  return size > 0 and resource.kind == "workers" and ("%s (%.0f)"):format(name, size) or name
end

---@param share number
---@return string
function load.percent(share)
  return ("%.0f %%"):format(100 * share)
end

--- Returns a load as in "36 files/min (18.0 MiB/s)".
---@param files_per_s number
---@param bytes_per_s number
---@return string
function load.rate(files_per_s, bytes_per_s)
  return ("%s files/min (%s/s)"):format(digits(60 * files_per_s), format.bytes(bytes_per_s))
end

--- Returns what would raise a limit. More workers are advised only as far as the hardware has room for their work.
---@param limit load.Resource
---@param hardware load.Resource? the busiest link or disk
---@return string?
function load.advice(limit, hardware)
  if limit.kind ~= "workers" then return (KINDS[limit.kind] or {}).advice end
  if not hardware or hardware.busy <= 0 then return "Raise replication_pull_workers." end
  if hardware.busy > 0.8 then
    return ("More workers would add at most %s, because %s is %s busy."):format(
      load.percent(1 / hardware.busy - 1), load.resource(hardware), load.percent(hardware.busy))
  end
  return ("Raise replication_pull_workers. The next limit is %s, at %s times this throughput.")
    :format(load.resource(hardware), digits(1 / hardware.busy))
end

--- Names the limit behind a growing backlog.
---@param window load.Window
---@return string
function load.limit(window)
  if window.limit then return load.resource(window.limit) end
  return "no resource was full; " .. (window.node
    and "look for faults or retries on " .. window.node or "files waited for their commit")
end

---@param recovery load.Recovery
---@return string
function load.recovery_time(recovery)
  if recovery.load_ended_s then return "over " .. format.seconds(recovery.load_ended_s) end
  return format.seconds(recovery.seconds or math.huge)
end

local function describe_window(window, lines)
  local subject = window.window == "" and "" or (' in the window "%s"'):format(window.window)
  local rate = load.rate(window.files_per_s or 0, window.bytes_per_s or 0)
  local function add(label, text, is_bad)
    lines[#lines + 1] = text and { label = label, text = text, is_bad = is_bad }
  end
  if window.backlog == "growing" then
    add("overloaded", ("the backlog was still growing when the load ended%s; the cluster carried \z
      %s of %s"):format(subject, load.percent(window.carried or 0), rate), true)
    add("limit", load.limit(window))
    add("advice", window.limit and load.advice(window.limit, window.hardware))
  elseif window.resources[1] then
    add("load", ("%s%s, sustained; the busiest resource was %s, at %s"):format(rate, subject,
      load.resource(window.resources[1]), load.percent(window.resources[1].busy)))
  end
end

---@param recovery load.Recovery
local function describe_recovery(recovery)
  local time = recovery.load_ended_s
    and "was not over when the load ended, after " .. format.seconds(recovery.load_ended_s)
    or recovery.seconds and "took " .. format.seconds(recovery.seconds) or "never ended"
  return ("%s had to fetch %s; the recovery %s")
    :format(recovery.node, format.bytes(recovery.bytes), time)
end

--- Returns the window that describes a constant load: the one named, else "steady", else the whole scenario.
---@param windows load.Window[]
---@param name string?
---@return load.Window?
function load.choose(windows, name)
  for _, window in ipairs(windows) do
    if window.window == (name or "steady") then return window end
  end
  return not name and windows[1] or nil
end

--- Returns what the summary and the page of a run say. A backlog that grows at the end is always named.
---@param windows load.Window[]
---@param recovery load.Recovery?
---@return { label: string, text: string, is_bad: boolean? }[]
function load.lines(windows, recovery)
  local lines, whole, steady = {}, windows[1], load.choose(windows)
  if not steady then return lines end
  -- Name a window only if the verdict or the load is not that of the whole scenario.
  local is_whole = #windows == 2 and whole.backlog == steady.backlog
    or steady.backlog ~= "growing" and whole.backlog == "growing"
  local window = is_whole and whole or steady
  describe_window(window, lines)
  if recovery and window.backlog ~= "unknown" then
    lines[#lines + 1] = { label = "recovery", text = describe_recovery(recovery) }
  end
  return lines
end

return load
