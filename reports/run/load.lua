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
---@field files number
---@field backlog "steady"|"growing"|"unsettled"|"unknown"
---@field files_per_s number?
---@field bytes_per_s number?
---@field carried number?
---@field node string?
---@field limit load.Resource?
---@field hardware load.Resource?
---@field wasted number?
---@field failed number?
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
---@param quote? fun(text: string): string marks the part that may come from a user
---@return string
function load.resource(resource, quote)
  local name, size = "the " .. (quote or tostring)(load.resource_name(resource)), resource.size or 0
  if size > 0 and (KINDS[resource.kind] or {}).is_link then
    local is_gigabit = size >= 999.5e6 / 8
    return ("%s (%s %sbit/s)"):format(name, digits(size * 8 / (is_gigabit and 1e9 or 1e6)),
      is_gigabit and "G" or "M")
  end
  return size > 0 and resource.kind == "workers" and ("%s (%.0f)"):format(name, size) or name
end

--- Returns whether a resource was never idle. A steady backlog then proves little, since writes may have been refused.
---@param resource load.Resource
---@return boolean
function load.is_full(resource)
  return resource.busy >= 0.995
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

--- Returns what would raise a limit, or nil if nothing follows from the measurements.
---@param found { limit: load.Resource?, hardware: load.Resource?, wasted: number?, failed: number? }
---@param quote? fun(text: string): string
---@return string?
function load.advice(found, quote)
  local limit, hardware = found.limit, found.hardware
  if not limit then return nil end
  if (found.wasted or 0) >= 0.1 then
    return ("%s of the received bytes were discarded. If fetches time out, use fewer workers or \z
      raise replication_fetch_timeout_ms."):format(load.percent(found.wasted))
  end
  if limit.kind ~= "workers" then return (KINDS[limit.kind] or {}).advice end
  if (found.failed or 0) >= 0.1 then
    return ("%s of the fetches failed or timed out, which kept the workers busy. Look for a \z
      faulty peer or link before adding workers."):format(load.percent(found.failed))
  end
  return "Raise replication_pull_workers." .. (hardware and hardware.busy >= 0.01
    and (" That helps only until %s is full, which is %s busy.")
      :format(load.resource(hardware, quote), load.percent(hardware.busy)) or "")
end

--- Names the limit behind a growing backlog.
---@param window load.Window
---@return string
function load.limit(window)
  if window.limit then return load.resource(window.limit) end
  return "no resource was full; " .. (window.node
    and "look for faults or retries on " .. window.node or "files waited for their commit")
end

local function describe_window(window, lines)
  local subject = window.window == "" and "" or (' in the window "%s"'):format(window.window)
  local rate = load.rate(window.files_per_s or 0, window.bytes_per_s or 0)
  local function add(label, text, is_bad)
    lines[#lines + 1] = text and { label = label, text = text, is_bad = is_bad }
  end
  if window.backlog == "growing" then
    add(window.limit and "overloaded" or "behind", ("the backlog was still growing when the load \z
      ended%s; the cluster carried %s of %s")
      :format(subject, load.percent(window.carried or 0), rate), true)
    add("limit", load.limit(window))
    add("advice", load.advice(window))
  elseif window.backlog == "unsettled" then
    add("load", ("%s%s; not judged, because a node was down or catching up on a backlog")
      :format(rate, subject))
  elseif window.resources[1] then
    add("load", ("%s%s, %s; the busiest resource was %s, at %s"):format(rate, subject,
      load.is_full(window.resources[1]) and "without any room" or "sustained",
      load.resource(window.resources[1]), load.percent(window.resources[1].busy)))
  end
end

---@param recovery load.Recovery
---@return string
local function describe_recovery(recovery)
  local time = recovery.load_ended_s
    and "was not over when the load ended, after " .. format.seconds(recovery.load_ended_s)
    or recovery.seconds and "took " .. format.seconds(recovery.seconds) or "never ended"
  return ("%s had to fetch %s; the recovery %s")
    :format(recovery.node, format.bytes(recovery.bytes), time)
end

--- Returns the window by which a run is judged: "steady" if there is one, and else the whole scenario. A backlog that
--- grows only after that window is overload too, unless a recovery explains it.
---@param windows load.Window[]
---@param has_recovery boolean
---@return load.Window?
function load.choose(windows, has_recovery)
  local whole = windows[1]
  for _, window in ipairs(windows) do
    -- If "steady" has all files, the whole scenario says the same without naming a window.
    if window.window == "steady" and window.files ~= whole.files then
      return (has_recovery or whole.backlog ~= "growing") and window or whole
    end
  end
  return whole
end

--- Returns what the summary and the page of a run say.
---@param windows load.Window[]
---@param recovery load.Recovery?
---@return { label: string, text: string, is_bad: boolean? }[]
function load.lines(windows, recovery)
  local lines, window = {}, load.choose(windows, recovery ~= nil)
  if window and window.backlog ~= "unknown" then
    describe_window(window, lines)
    -- An overloaded cluster has no normal backlog to return to.
    lines[#lines + 1] = window.backlog ~= "growing" and recovery
      and { label = "recovery", text = describe_recovery(recovery) } or nil
  end
  return lines
end

return load
