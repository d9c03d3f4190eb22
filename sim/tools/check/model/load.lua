-- The data, the ingest rate and the hardware under which `replisim check` runs its operations.
local flushes = require "sim.tools.check.model.flushes"
local format = require "sim.base.lua.format"
local hardware = require "sim.tools.import.manifest.hardware"
local native = require "sim.tools.check.model.native"
local words = require "reports.lag.words"

---@class preflight.Load
---@field data_bytes integer what every writer and reader holds when an operation begins
---@field file_bytes integer the size of each of those files
---@field file_count integer
---@field ingest_every_s number the time in which clients write `ingest_bytes` to the whole cluster
---@field ingest_bytes integer
---@field writes_per_s? number absent if they write continuously
---@field measurements integer
---@field fixed_model preflight.Model the manifests to which remedies apply, without any remedy
---@field disk_bytes_per_s integer
---@field network_bytes_per_s integer
---@field disk_iops integer 0 if there is no limit
---@field cache_bytes integer
---@field window_bytes integer
---@field store_bytes_per_s integer the disk's rate for files of `file_bytes`
---@field copy_bytes_per_s integer the rate at which a pod can fetch these
---@field defaults table<string, boolean> by the names in OPTIONS; true if the option was not given
---@field texts table<string, string> the same options as the user wrote them, and the defaults of the hardware

local load = {}

local KIB, MIB, GIB, TIB = 1 << 10, 1 << 20, 1 << 30, 1 << 40

local IOPS_MIN, IOPS_MAX, WINDOW_MIN, WINDOW_MAX = 100, 100000000, 16 * KIB, 64 * MIB
local OPERATION_BYTES = 256 * KIB
local FLUSH_EVERY_S = 5 -- Arc's default for the age of a write buffer
local FILE_BYTES_DEFAULT = 20 * MIB
local DATA_BYTES_DEFAULT = 20 * GIB -- applies if no volume has a size

-- The default file size shrinks for small volumes, so that the ingest does not fill them during an operation. It grows
-- for very large ones, because the cost of a run grows with its files.
local DEFAULT_FILES_MIN, DEFAULT_FILES_MAX = 1000, 50000

-- The first two limits are the simulator's. The others keep a run within minutes and a few GiB of memory.
local FILES_MAX, FILE_BYTES_MAX = 1000000, TIB
local COPIES_MAX, COPY_MAX_S = 5000000, 24 * 3600
local INGEST_EVERY_MIN_S, INGEST_EVERY_MAX_S = 0.05, 300
local MEASUREMENTS_MAX = 1000

--- Each option with the members of a load that it decides.
local OPTIONS = {
  { "data", "data_bytes" }, { "file_size", "file_bytes" },
  { "ingest", "ingest_every_s", "ingest_bytes" }, { "disk", "disk_bytes_per_s" },
  { "network", "network_bytes_per_s" }, { "iops", "disk_iops" }, { "cache", "cache_bytes" },
  { "window", "window_bytes" }, { "writes", "writes_per_s" }, { "measurements", "measurements" },
}

local EXAMPLES = {
  size = "a size with a unit, such as 500GiB, 500Gi or 2TB",
  rate = "a rate with a unit, such as 125MB/s (bytes) or 1Gbit/s (bits)",
}
local PERIODS = {
  sec = "s", second = "s", seconds = "s", min = "m", minute = "m", minutes = "m",
  hr = "h", hour = "h", hours = "h", day = "d", days = "d",
}

--- Ends load.choose with a message for the user.
local function refuse(template, ...) error({ refusal = template:format(...) }) end

--- Returns a size or a rate, or nil. A fraction of a byte is rounded up, as Kubernetes does.
local function parse_bytes(kind, text)
  local number, unit = text:match("^%s*(%d*%.%d+)(%s*%a.*)$")
  local unit_bytes = number and native.parse_quantity(kind, "1" .. unit)
  return native.parse_quantity(kind, text)
    or unit_bytes and math.tointeger(math.ceil(tonumber(number) * unit_bytes))
end

--- Returns nil if the text is nil. A number without a unit is refused, since nobody means 500 bytes by "--data 500".
local function parse(option, kind, text)
  if not text then return nil end
  local amount = text:find("%a") and parse_bytes(kind, text)
  if not amount or amount == 0 then refuse("%s %s: expected %s", option, text, EXAMPLES[kind]) end
  return amount
end

local function parse_iops(text)
  local count = math.tointeger(tonumber(text:match("^%d+$") or ""))
  if not count or count ~= 0 and (count < IOPS_MIN or count > IOPS_MAX) then
    refuse("--iops %s: expected a whole number from %d to %d, or 0 for no limit", text, IOPS_MIN,
      IOPS_MAX)
  end
  return count
end

local function parse_cache(text)
  return (text == "0" or text == "0MiB") and 0 or parse("--cache", "size", text)
end

local function parse_window(text)
  local bytes = parse("--window", "size", text)
  if bytes < WINDOW_MIN or bytes > WINDOW_MAX then
    refuse("--window %s: expected a size from 16KiB to 64MiB", text)
  end
  return bytes
end

--- Returns the seconds of a period such as "min", "5s" or "2 hours", or nil.
local function parse_period(text)
  local count, unit = text:match("^([%d.]*)%s*(%a+)$")
  local duration = count and (count == "" and "1" or count) .. (PERIODS[unit] or unit) or text
  local period_ns = text:find("%a") and native.parse_quantity("duration", duration)
  return period_ns and period_ns > 0 and period_ns / 1e9 or nil
end

--- Returns the seconds between new files, and their size. A rate of bytes arrives as one file for each flush, or as
--- more files if that one would be larger than `file_bytes`.
local function parse_ingest(text, file_bytes)
  local amount, period = text:gsub("%s+per%s+", "/"):match("^%s*(.-)%s*/%s*(.-)%s*$")
  local period_s = period and parse_period(period)
  local count = period_s and tonumber(amount:gsub("%s*files?$", ""):match("^[%d.]+$") or "")
  if count and count > 0 then return period_s / count, file_bytes end
  local bytes = period_s and parse_bytes("rate", amount .. "/s")
  local bytes_per_s = bytes and bytes / period_s
    or text:find("%a") and parse_bytes("rate", text)
  if not bytes_per_s or bytes_per_s == 0 then
    refuse("--ingest %s: expected a rate above 0 of files or bytes, "
      .. "such as 12/min, 1/5s or 30GB/day", text)
  end
  local size = math.ceil(math.min(bytes_per_s * FLUSH_EVERY_S, file_bytes))
  return size / bytes_per_s, size
end

--- Returns the events a second of a text such as "200/s", or 0 if it is invalid.
---@param text string
---@return number
function load.parse_frequency(text)
  local count, period = text:gsub("%s+per%s+", "/"):match("^%s*([%d.]+)%s*/%s*(.-)%s*$")
  local period_s = period and parse_period(period)
  return period_s and (tonumber(count) or 0) / period_s or 0
end

local function parse_writes(text)
  local rate = load.parse_frequency(text)
  if rate * INGEST_EVERY_MAX_S < 1 or rate > 1e9 then
    refuse("--writes %s: expected a rate of requests such as 200/s or 6/min, and at least 1/5min; \z
      omit the option for continuous writes", text)
  end
  return rate
end

local function parse_measurements(text)
  local count = math.tointeger(tonumber(text:match("^%d+$") or "")) or 0
  if count < 1 or count > MEASUREMENTS_MAX then
    refuse("--measurements %s: expected a whole number from 1 to %d", text, MEASUREMENTS_MAX)
  end
  return count
end

--- Returns a third of the smallest volume claim, or else of the smallest other volume that has a size.
local function default_data_bytes(model)
  local claim_bytes, other_bytes
  for _, workload in ipairs(model.workloads) do
    local bytes = workload.replicas > 0 and workload.volume.bytes
    if bytes and workload.volume.kind:find("Claim") then
      claim_bytes = math.min(claim_bytes or bytes, bytes)
    elseif bytes then
      other_bytes = math.min(other_bytes or bytes, bytes)
    end
  end
  local smallest = claim_bytes or other_bytes
  return smallest and math.max(smallest // 3, 1) or DATA_BYTES_DEFAULT
end

local function default_file_bytes(data_bytes, room_bytes)
  local bytes = math.min(FILE_BYTES_DEFAULT, math.max(data_bytes, room_bytes) // DEFAULT_FILES_MIN)
  bytes = math.max(bytes, data_bytes // DEFAULT_FILES_MAX)
  local unit = bytes >= MIB and MIB or KIB
  return math.min(math.max(bytes // unit, 1) * unit, data_bytes, FILE_BYTES_MAX)
end

--- Returns the rate at which a disk stores or reads the files. Each file costs two operations besides its bytes.
---@param chosen preflight.Load
---@return integer
local function disk_rate(chosen)
  local files_per_s = chosen.disk_iops / (2 + chosen.file_bytes / OPERATION_BYTES)
  return chosen.disk_iops == 0 and chosen.disk_bytes_per_s
    or math.min(chosen.disk_bytes_per_s, math.ceil(files_per_s * chosen.file_bytes))
end

local function check_limits(chosen, pods)
  local data, size = format.bytes(chosen.data_bytes), format.bytes(chosen.file_bytes)
  local ingest_max = chosen.copy_bytes_per_s
  local copy_s = chosen.data_bytes / chosen.copy_bytes_per_s
  local files_max = math.min(FILES_MAX, COPIES_MAX // pods)
  if chosen.file_bytes > FILE_BYTES_MAX or chosen.file_bytes > chosen.data_bytes then
    refuse("--file-size: a file of %s is larger than the data (%s) or than 1 TiB", size, data)
  elseif chosen.file_count > files_max then
    refuse("%s in files of %s are %d files, and at most %d can be simulated with %d pods; "
      .. "give a larger --file-size or less --data", data, size, chosen.file_count, files_max, pods)
  elseif copy_s > COPY_MAX_S then
    refuse("copying %s to one pod would take %s, and at most 24 h can be simulated; "
      .. "give less --data, or a faster --disk and --network", data, format.seconds(copy_s))
  elseif chosen.ingest_every_s < INGEST_EVERY_MIN_S then
    refuse("--ingest: at most 20 new files a second can be simulated; "
      .. "give a lower rate, or a rate of bytes with a larger --file-size")
  elseif chosen.ingest_every_s > INGEST_EVERY_MAX_S then
    refuse("--ingest: with less than one file in 5 min, an operation would run without load; "
      .. "give the rate of your busiest hour")
  elseif chosen.ingest_bytes / chosen.ingest_every_s >= ingest_max then
    refuse("--ingest: %s/s is more than a pod can copy, %s/s, so no pod could ever catch up; "
      .. "check --ingest, --file-size, --disk, --iops and --network",
      format.bytes(chosen.ingest_bytes / chosen.ingest_every_s), format.bytes(ingest_max))
  elseif chosen.file_count + copy_s / chosen.ingest_every_s > files_max then
    refuse("with the files that arrive while a pod catches up, more than %d would be simulated; "
      .. "give less --ingest or --data, or a larger --file-size", files_max)
  end
end

local function choose(given, model, target, stored)
  local room_bytes = default_data_bytes(model)
  local data_bytes = parse("--data", "size", given.data) or stored and stored.data_bytes
    or room_bytes
  local file_bytes = parse("--file-size", "size", given.file_size)
  -- A stored default need not suit other data.
  local usual_bytes = stored and (stored.data_bytes == data_bytes or not stored.defaults.file_size)
    and stored.file_bytes or default_file_bytes(data_bytes, room_bytes)
  local disk_bytes_per_s = parse("--disk", "rate", given.disk or hardware.DISK)
  -- The default must not keep a fast disk from reaching its rate with large files.
  local iops = math.min(math.max(hardware.IOPS, disk_bytes_per_s // OPERATION_BYTES * 2), IOPS_MAX)
  local cache = given.cache or hardware.cache(model.workloads)
  local chosen = {
    data_bytes = data_bytes,
    ingest_every_s = FLUSH_EVERY_S,
    ingest_bytes = file_bytes or math.min(usual_bytes, FILE_BYTES_DEFAULT),
    disk_bytes_per_s = disk_bytes_per_s,
    network_bytes_per_s = parse("--network", "rate", given.network or hardware.NETWORK),
    disk_iops = given.iops and parse_iops(given.iops) or iops,
    cache_bytes = parse_cache(cache),
    window_bytes = parse_window(given.window or hardware.WINDOW),
    writes_per_s = given.writes and parse_writes(given.writes),
    measurements = parse_measurements(given.measurements or "1"), fixed_model = target or model,
    defaults = {},
    texts = { disk = hardware.DISK, network = hardware.NETWORK, iops = tostring(iops),
      cache = cache, window = hardware.WINDOW },
  }
  if stored and not (file_bytes or stored.defaults.file_size) then
    chosen.ingest_bytes = usual_bytes
  end
  if given.ingest then
    chosen.ingest_every_s, chosen.ingest_bytes = parse_ingest(given.ingest, chosen.ingest_bytes)
  end
  for _, option in ipairs(OPTIONS) do
    local name = option[1]
    chosen.defaults[name] = given[name] == nil
    chosen.texts[name] = given[name] or chosen.texts[name]
    if stored and not given[name] then
      chosen.defaults[name] = stored.defaults[name] ~= false
      chosen.texts[name] = stored.texts[name] or chosen.texts[name]
      for index = 2, #option do chosen[option[index]] = stored[option[index]] end
    end
  end
  chosen.file_bytes = file_bytes or usual_bytes
  chosen.file_count = math.floor(data_bytes / chosen.file_bytes + 0.5)
  chosen.store_bytes_per_s = disk_rate(chosen)
  chosen.copy_bytes_per_s = math.min(chosen.store_bytes_per_s, chosen.network_bytes_per_s)
  check_limits(chosen, math.max(model.pod_count, (target or model).pod_count))
  return chosen
end

local function catch_refusal(...)
  local is_chosen, result = pcall(...)
  if is_chosen then return result end
  if type(result) ~= "table" then error(result, 0) end
  return nil, result.refusal
end

local PARSERS = {
  data = function(text) return parse("--data", "size", text) end,
  ["file-size"] = function(text) return parse("--file-size", "size", text) end,
  ingest = function(text) return parse_ingest(text, FILE_BYTES_DEFAULT) end,
  disk = function(text) return parse("--disk", "rate", text) end,
  network = function(text) return parse("--network", "rate", text) end,
  cache = parse_cache, iops = parse_iops, window = parse_window, writes = parse_writes,
  measurements = parse_measurements,
}

--- Returns the value of one option, or nil and a message.
---@param name string the option without its dashes
---@param text string
---@return number?, string?
function load.parse_option(name, text) return catch_refusal(PARSERS[name], text) end

--- Returns the load, or nil and a message that names the option to change.
---@param given table<string, string> the texts of the options, under the names of `Load.defaults`
---@param model preflight.Model
---@param target? preflight.Model
---@param stored? preflight.Load that of a baseline, which replaces the defaults
---@return preflight.Load?, string?
function load.choose(given, model, target, stored)
  return catch_refusal(choose, given, model, target, stored)
end

--- Returns an item for the list of what was not judged, if the runs cannot afford the true load.
---@param context preflight.Context
---@return import.Unjudged?
function load.describe_excess(context)
  local plan = flushes.during(context, true)
  local count = math.floor(plan.files_per_s + 0.5)
  return plan.affordable and { name = "true-load", content = count,
    text = ("The load makes %s files a second. The runs had its bytes in only %.0f files a \z
      second, so a real cluster may do worse.")
      :format(words.count(count), plan.affordable.files_per_s) }
end

--- Returns sentences about files that nobody merges, and about a load that is unlikely to be the pods'.
---@param chosen preflight.Load
---@return string[]
function load.list_warnings(chosen)
  local model, texts = chosen.fixed_model, {}
  local actual = flushes.of(model, chosen)
  texts[1] = actual.merges.obstacle and ("No pod merges files, because %s. Each day adds %s files \z
    to every volume and to the file manifest; one day's are assumed.")
    :format(actual.merges.obstacle, words.count(actual.unmerged_count))
  texts[#texts + 1] = model.is_arc and not chosen.writes_per_s
    and actual.writes_per_s * flushes.AGE_DEFAULT_S < 1 and ("This --ingest is taken as one \z
    write request every %s. Give --writes if there are more, since each can make a file.")
    :format(format.rough_seconds(chosen.ingest_every_s)) or nil
  local _, memory_limit_bytes = hardware.cache(model.workloads)
  texts[#texts + 1] = chosen.cache_bytes > memory_limit_bytes
    and "The simulated page cache exceeds a pod's memory limit, so give a smaller --cache." or nil
  return texts
end

--- Returns the given options that differ from the load of a baseline, with their values, and the omitted options.
---@param given table<string, string>
---@param chosen preflight.Load
---@param stored preflight.Load
---@return string[], string[]
function load.compare(given, chosen, stored)
  local different, omitted = {}, {}
  for _, option in ipairs(OPTIONS) do
    local text, flag, is_equal = given[option[1]], "--" .. option[1]:gsub("_", "-"), true
    for index = 2, #option do
      -- JSON keeps 15 digits of a period.
      is_equal = is_equal
        and math.abs((chosen[option[index]] or 0) - (stored[option[index]] or 0)) < 1e-9
    end
    different[#different + 1] = text and not is_equal and flag .. " " .. format.shell_word(text)
      or nil
    omitted[#omitted + 1] = not text and stored[option[2]] and flag or nil
  end
  return different, omitted
end

return load
