-- Describes the members `load` and `recovery` of a result: whether the cluster kept up, its limit, and what helps.
local format = require "sim.base.lua.format"
local list = require "sim.base.lua.list"

local load = {}

---@class load.Resource
---@field kind string
---@field name string of a node, a zone or a route
---@field title string? `name` with the names of pods in place of node ids
---@field size number? bytes or operations a second, or a number of workers
---@field busy number? the share of it that was in use

---@class load.Finding What lies behind a backlog.
---@field cause "capacity"|"failures"|"fault"|"stall"|nil absent in older results
---@field limit load.Resource?
---@field slow_disk string? the node on whose disk calls the workers spent most of their time
---@field failing number? the share of the workers' time that went into failed attempts
---@field node string?
---@field hardware load.Resource?
---@field wasted number?
---@field failed number?

---@class load.Burst: load.Finding
---@field seconds number
---@field drain_s number

---@class load.Window: load.Finding A member of `load` (docs/reference/fields.md).
---@field window string
---@field files number
---@field backlog "steady"|"growing"|"unsettled"|"unknown"
---@field disturbed boolean? a fault or a stopped node may explain the backlog
---@field files_per_s number
---@field bytes_per_s number
---@field carried number?
---@field offered number
---@field resources load.Resource[]
---@field zone_bytes_per_s number
---@field bursts number
---@field burst load.Burst?
---@field machine table<string, number>?

---@class load.Recovery
---@field node string
---@field bytes number
---@field seconds number? nil if the cluster never recovered
---@field load_ended_s number?
---@field at_least_s number?

load.HELD_UP = "held up by" -- labels the resource behind late writes, unless it is overloaded

local DRAIN_MIN_S = 5 -- A burst that drains sooner is not worth a line.
local IDLE_SHARE = 0.005 -- A load that uses less of every resource is not worth one either.
local TEXT_COLUMNS = 84 -- beside the label of a line
local LINUX_WINDOW_BYTES = 4 << 20
local FULL_SHARE = 0.9 -- as in sim/lag/usage_limit.c

local FASTER_LINK = "Add bandwidth to that link, or send fewer copies over it."

local KINDS = {
  ["link-out"] = { "outgoing link of %s", is_link = true, advice = FASTER_LINK, of_node = true },
  ["link-in"] = { "incoming link of %s", is_link = true, of_node = true,
    advice = "Add bandwidth to that node." },
  link = { "link from %s", is_link = true, advice = FASTER_LINK },
  ["shared-link"] = { "shared link from %s", is_link = true, advice = FASTER_LINK },
  ["zone-out"] = { "link out of %s", short = "link of a zone", is_link = true,
    advice = FASTER_LINK },
  ["zone-in"] = { "link into %s", short = "link of a zone", is_link = true,
    advice = FASTER_LINK },
  disk = { "disk of %s", of_node = true,
    advice = "Every node stores every file, so give all of them disks with more throughput." },
  ["disk-operations"] = { "disk operations of %s", of_node = true, unit = " a second",
    advice = "Give all nodes disks with more operations a second, or flush fewer and larger \z
      files." },
  hash = { "hashing on %s", of_node = true,
    advice = "Give that node a faster CPU." },
  workers = { "pull workers of %s", of_node = true, unit = "" },
  registrar = { "registrations of %s in the leader's log", of_node = true,
    advice = "Each file waits for a commit. Flush fewer and larger files, or shorten the commit \z
      with faster syncs or closer voters." },
  log = { "log of the leader %s", short = "leader's log", of_node = true,
    advice = "Flush fewer and larger files, or give the voters faster disks." },
}

---@param resource load.Resource
---@return string
function load.resource_name(resource)
  local kind, name = KINDS[resource.kind], resource.title or resource.name
  return kind and kind[1]:format(name) or resource.kind .. " " .. name
end

--- Returns "outgoing link" for the outgoing link of any node.
---@param resource load.Resource
---@return string
function load.kind_name(resource)
  local kind = KINDS[resource.kind]
  return kind and (kind.short or kind[1]:match("^(.-) %l+ %%s")) or resource.kind
end

--- Returns the node that a resource belongs to, or nil.
---@param resource load.Resource
---@return string?
function load.node_of(resource)
  return (KINDS[resource.kind] or {}).of_node and resource.name or nil
end

--- Returns a number with three significant digits, and without an exponent.
local function digits(number)
  if number > 0 and number < 0.001 then return "under 0.001" end
  return (number >= 999.5 and "%.0f" or "%.3g"):format(number)
end

local function bandwidth(bytes_per_s)
  local is_gigabit = bytes_per_s >= 999.5e6 / 8
  return ("%s %sbit/s"):format(digits(bytes_per_s * 8 / (is_gigabit and 1e9 or 1e6)),
    is_gigabit and "G" or "M")
end

--- Returns the name of a resource with its size, as in "the link out of zone-1 (1 Gbit/s)".
---@param resource load.Resource
---@param quote? fun(text: string): string marks the part that may come from a user
---@return string
function load.resource(resource, quote)
  local name, size = "the " .. (quote or tostring)(load.resource_name(resource)), resource.size or 0
  local kind = size > 0 and KINDS[resource.kind] or {}
  if kind.is_link then return ("%s (%s)"):format(name, bandwidth(size)) end
  return kind.unit and ("%s (%.0f%s)"):format(name, size, kind.unit) or name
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

--- Returns what would raise a limit, or nil if capacity is not the cause.
---@param found load.Finding
---@param quote? fun(text: string): string
---@return string?
function load.advice(found, quote)
  local limit, hardware = found.limit, found.hardware
  -- Older results name a full resource also if failed fetches have filled it.
  local may_have_failed = not found.cause and math.max(found.wasted or 0, found.failed or 0) >= 0.1
  if not limit or may_have_failed then return nil end
  if limit.kind == "registrar" and found.node then
    return "Each file waits for round trips and syncs, in its commit and again in its copy. Flush \z
      fewer and larger files, or shorten those waits. More workers alone are not enough."
  end
  local kind = KINDS[limit.kind] or {}
  if limit.kind ~= "workers" then
    local has_room = (limit.busy or 1) < FULL_SHARE and limit.kind ~= "registrar"
    return kind.advice
      and kind.advice .. (has_room and " More workers gain less." or " More workers do not help.")
  end
  return "Raise replication_pull_workers." .. (hardware and hardware.busy >= 0.01
    and (" The next bottleneck is %s, at %s.")
      :format(load.resource(hardware, quote), load.percent(hardware.busy)) or "")
end

--- Names the limit behind a backlog, or says why capacity is not its cause.
---@param found load.Finding
---@param quote? fun(text: string): string
---@return string
function load.limit(found, quote)
  quote = quote or tostring
  local disk = found.slow_disk and "slow calls to the disk of " .. quote(found.slow_disk)
  if found.limit then
    local is_waiting = found.cause and found.limit.kind == "workers"
    return load.resource(found.limit, quote)
      .. (is_waiting and ", which wait for " .. (disk or "round trips") or "")
  elseif found.cause == "failures" then
    return ("attempts that fail, in %s of the workers' time; see replication_fetch_timeout_ms")
      :format(load.percent(found.failing or 0))
  elseif found.cause == "fault" then
    return "a fault, not a lack of capacity" .. (disk and ": the workers wait for " .. disk or "")
  end
  return "not a lack of capacity; look for retries or dropped files"
end

local function whole_number(number) return ("%.0f"):format(number) end

-- Each row has a member of `machine`, how to show it, and what to say if it is 0.
local MACHINE = {
  { "writers", "writers %s", whole_number }, { "readers", "readers %s", whole_number },
  { "workers", "pull workers %s", whole_number }, { "link", "links %s", bandwidth },
  { "zone_link", "zone links %s", bandwidth },
  { "round_trip", "longest round trip %s", format.seconds },
  { "window", "TCP window %s", format.bytes }, { "write", "disk writes %s/s", format.bytes },
  { "read", "reads %s/s", format.bytes }, { "iops", "%s IOPS", whole_number, "unlimited IOPS" },
  { "sync", "sync %s", format.seconds }, { "hash", "hashing %s/s", format.bytes },
  { "cache", "page cache %s", format.bytes, "no page cache" },
}

--- Returns the phrases that say which files and hardware a figure rests on.
---@param found { files_per_s: number?, bytes_per_s: number?, machine: table<string, number>? }
---@return string[]
function load.basis(found)
  local machine = found.machine
  local phrases = list.map(MACHINE, function(row)
    local value = machine and machine[row[1]]
    return value and (value > 0 and row[2]:format(row[3](value)) or row[4])
  end)
  if (found.files_per_s or 0) > 0 then
    local file_bytes = (found.bytes_per_s / found.files_per_s + 0.5) // 1
    table.insert(phrases, 1, "files of " .. format.bytes(file_bytes))
  end
  return phrases
end

-- The member of `machine` that has the usual size of each kind of resource.
local USUAL_SIZES = { ["link-out"] = "link", ["link-in"] = "link", ["zone-out"] = "zone_link",
  ["zone-in"] = "zone_link", ["disk-operations"] = "iops", workers = "workers" }

--- Returns phrases for what limited the load or was busiest, unless load.basis describes it.
---@param found table a load.Finding with its `machine`
---@param quote fun(text: string): string
---@return string[]
function load.other_hardware(found, quote)
  local resource, phrases = found.limit or found.hardware, {}
  local usual_size = resource and (found.machine or {})[USUAL_SIZES[resource.kind]]
  if resource and (resource.size or 0) > 0 and resource.size ~= usual_size then
    phrases[1] = load.resource(resource, quote)
  end
  phrases[#phrases + 1] = found.slow_disk and "slow calls to the disk of " .. quote(found.slow_disk)
  return phrases
end

--- Returns a rate of traffic as in "20.0 MiB/s (1.65 TiB a day)".
local function traffic(bytes_per_s)
  return ("%s/s (%s a day)"):format(format.bytes(bytes_per_s), format.bytes(86400 * bytes_per_s))
end

--- Returns a caution if a default of the simulator that real machines lack may have made the limit.
---@param window load.Window
---@return string?
local function describe_doubt(window)
  local machine, kind = window.machine, window.limit and window.limit.kind
  if machine and kind == "disk" and machine.cache == 0 then
    return "Real nodes serve new files from memory. Set storage.cache to simulate that."
  end
  return machine and kind == "workers" and not window.slow_disk
    and machine.window < math.min(LINUX_WINDOW_BYTES, window.bytes_per_s / window.files_per_s)
    and "Linux allows a window of 4 MiB, which needs fewer round trips. See network.window." or nil
end

--- Returns whether the backlog of a window says anything about the load that the cluster can carry.
---@param window load.Window
---@return boolean
function load.is_judged(window)
  local is_compared = window.backlog == "steady" or window.backlog == "growing"
  return is_compared and not window.disturbed and window.cause ~= "fault"
end

--- Returns whether the load made the backlog grow. Without a fault, attempts fail because fetches time out.
---@param window load.Window
---@return boolean
function load.is_overloaded(window)
  return load.is_judged(window) and window.backlog == "growing"
    and (window.limit ~= nil or window.cause == "failures")
end

---@param window load.Window
---@param lines table[]
local function describe_window(window, lines)
  local subject = window.window == "" and "" or (' in the window "%s"'):format(window.window)
  local rate, burst = load.rate(window.files_per_s, window.bytes_per_s), window.burst
  local offered, busiest = math.max(window.offered, 1e-9), window.resources[1]
  if math.abs(offered - 1) > 0.1 then
    rate = load.rate(offered * window.files_per_s, offered * window.bytes_per_s) .. " at the end"
  end
  local function add(label, text, is_overload)
    lines[#lines + 1] = text and { label = label, text = text, is_overload = is_overload }
      or nil
  end
  if window.backlog == "growing" then
    add(window.limit and "overloaded" or "behind", window.limit
      and ("the backlog grew; the cluster carried %s of %s%s")
        :format(load.percent((window.carried or 0) / offered), rate, subject)
      or ("the backlog of %s grew at %s%s")
        :format(window.node or "uncommitted or refused files", rate, subject), true)
    add("bottleneck", load.limit(window))
    add("advice", load.advice(window))
    add("caution", describe_doubt(window))
  elseif busiest and busiest.busy >= IDLE_SHARE then
    add("load", ("%s%s, %s"):format(rate, subject,
      load.is_full(busiest) and "without any room" or "sustained"))
    add("busiest", ("%s, at %s"):format(load.resource(busiest), load.percent(busiest.busy)))
    if window.cause then
      add("bottleneck", load.limit(window))
    elseif burst and burst.limit and burst.drain_s >= DRAIN_MIN_S then
      add("burst", ("a burst or round of merges lasted %s, and its backlog drained in %s")
        :format(format.seconds(burst.seconds), format.seconds(burst.drain_s)))
      add("bottleneck", load.limit(burst))
    end
  else
    return
  end
  add("zones", window.zone_bytes_per_s > 0
    and traffic(window.zone_bytes_per_s) .. " went from one zone to another")
  local phrases = list.extend(load.basis(window), load.other_hardware(window, tostring))
  for index, phrase in ipairs(window.machine and phrases or {}) do
    local last = lines[#lines]
    if index > 1 and #last.text + #", " + #phrase <= TEXT_COLUMNS then
      last.text = last.text .. ", " .. phrase
    else
      add(index == 1 and "simulated" or "", phrase)
    end
  end
end

---@param recovery load.Recovery
---@return string
local function describe_recovery(recovery)
  local time = recovery.seconds and "took " .. format.seconds(recovery.seconds) or "never ended"
  if recovery.load_ended_s then
    time = "was not over when the load ended, after " .. format.seconds(recovery.load_ended_s)
  elseif recovery.at_least_s then
    time = "took " .. format.bounded(format.seconds(recovery.at_least_s), recovery.at_least_s, true)
  end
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
      return (has_recovery or whole.backlog ~= "growing" or not load.is_judged(whole))
        and window or whole
    end
  end
  return whole
end

--- Returns what the summary and the page of a run say.
---@param windows load.Window[]
---@param recovery load.Recovery?
---@param held_up load.Finding? that member of the outcome
---@return { label: string, text: string, is_overload: boolean? }[]
function load.lines(windows, recovery, held_up)
  local lines, window = {}, load.choose(windows, recovery ~= nil)
  if window and window.backlog ~= "unknown" then
    if load.is_judged(window) then describe_window(window, lines) end
    -- An overloaded cluster has no normal backlog to return to.
    lines[#lines + 1] = window.backlog ~= "growing" and recovery
      and { label = "recovery", text = describe_recovery(recovery) } or nil
  end
  local found = held_up and list.filter({ held_up, window },
    function(each) return each.slow_disk or each.limit end)[1]
  if found and not (lines[1] and lines[1].is_overload) then
    local disk = found.slow_disk and "slow calls to the disk of " .. found.slow_disk
    table.insert(lines, 1, { label = load.HELD_UP, text = disk or load.resource(found.limit) })
  end
  return lines
end

return load
