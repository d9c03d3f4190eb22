-- Translates the load of a check into the parameters of a scenario that uses sim/script/modules/load.lua.
local cap = require "sim.tools.check.model.cap"
local flushes = require "sim.tools.check.model.flushes"
local format = require "sim.base.lua.format"
local list = require "sim.base.lua.list"
local load = require "sim.tools.check.model.load"
local native = require "sim.tools.check.model.native"
local words = require "reports.lag.words"

local scenario_load = {}

local WRITES_PER_S_MAX = 1000 -- the limit of c:clients
local PARTS_PER_S_MAX = 2500 -- A write has a part for each measurement, and each part counts as a write.
local VOLUME_SHARE, INGEST_S = 0.9, 1800 -- The data leaves room for the ingest of this time.
local UNMERGED_MAX = 90000000 -- within the limit of c:assume_files
local WALK_SHARE = 0.5 -- A refill begins with a walk, which may add this share of its time.
local WALK_NOTABLE_S = 60 -- Any timeout has room for a shorter walk.
local LONG_REFILL = "since a longer refill would have too many writes"
local UNITS = { { "GiB", 1 << 30 }, { "GB", 1000000000 }, { "MiB", 1 << 20 }, { "MB", 1000000 },
  { "KiB", 1 << 10 }, { "B", 1 } }

---@class preflight.ScenarioLoad
---@field sets string[] each "NAME=VALUE", as after --set
---@field text string the load that was asked for
---@field reduction? string in what the runs have less than that
---@field shortfall preflight.Shortfall
---@field cost number the writes a second of a run, where each measurement counts as one
---@field unmerged_count integer
---@field file_count integer
---@field file_reason? string why `file_count` is below that of the load

--- The reductions that become reservations of a run (sim/result/reservations.h).
---@class preflight.Shortfall
---@field data? { text: string, true_refill_s: number, writes_per_s: number? } `run_load` adds the last member
---@field excess? string says that the stated data does not fit a volume, so that no window is true to it
---@field has_refills boolean a pod that restarts reads or copies all data
---@field files? string says that the runs have fewer new files than the load makes

--- Returns a size exactly, in the largest unit that divides it.
local function exact_size(bytes)
  local unit = list.filter(UNITS, function(each) return bytes % each[2] == 0 end)[1]
  return bytes // unit[2] .. unit[1]
end

local function describe_rate(per_s, noun)
  local unit, count = "s", per_s
  if per_s < 1 then unit, count = "min", 60 * per_s end
  return ("%.6g%s/%s"):format(count, noun or "", unit)
end

local function describe_writes(writes)
  return describe_rate(writes.writes_per_s, " writes")
    .. (writes.measurements > 1 and (" to %d measurements"):format(writes.measurements) or "")
end

--- Returns the writes that a run can afford. `plan` has the fewest writes that make all of its files.
local function choose_writes(asked, plan)
  local enough_per_s = math.max(math.ceil(plan.writes_per_s), PARTS_PER_S_MAX // plan.measurements)
  return { measurements = plan.measurements, writes_per_s =
    math.min(asked.writes_per_s, plan.writes_per_s_max or enough_per_s, WRITES_PER_S_MAX) }
end

--- Returns the number of unmerged files that a pod walks in at most this time, and that time.
local function count_unmerged(model, plan, count, file_count, walk_max_s)
  local walk_s = flushes.walk_s(model, count + file_count, plan.files_per_s)
  if walk_s <= walk_max_s or count == 0 then return count, walk_s end
  return count_unmerged(model, plan, count * 3 // 4, file_count, walk_max_s)
end

--- Returns the number of files that are simulated, and the reason if the load has more.
local function count_files(context, refill_s)
  local chosen = context.load
  local count, reason = chosen.file_count, nil
  local function limit(bytes, text)
    local count_max = math.max(math.floor(math.min(bytes / chosen.file_bytes, count)), 1)
    if count_max < count then count, reason = count_max, text end
  end
  local ingest_bytes_per_s = chosen.ingest_bytes / chosen.ingest_every_s
  for _, workload in ipairs(context.model.workloads) do
    local bytes = workload.replicas > 0 and workload.volume.bytes
    if bytes then -- The default data is a third of a volume, rounded to whole files.
      local room_bytes = VOLUME_SHARE * bytes - INGEST_S * ingest_bytes_per_s
      limit(math.max(room_bytes, bytes / 2), "to fit the volumes of " .. workload.name)
    end
  end
  if refill_s < math.huge then limit(refill_s * cap.refill_rate(chosen), LONG_REFILL) end
  return count, reason
end

--- Returns the sets for the values that differ from the scenario's defaults.
---@param params table<string, any>
---@param values { [1]: string, [2]: number|string|false, [3]: "size"|"rate"|nil }[] name, value and kind
---@return string[]
local function list_sets(params, values)
  return list.map(values, function(each)
    local name, value, kind = table.unpack(each, 1, 3)
    local default = kind and native.parse_quantity(kind, tostring(params[name])) or params[name]
    if not value or value == default then return nil end
    return name .. "=" .. (kind and exact_size(value) or value) .. (kind == "rate" and "/s" or "")
  end)
end

--- Returns a sentence if the simulated writes make fewer files than the load. Without manifests, each may make one.
local function describe_fewer_files(context, plan, writes)
  local files_per_s = (plan.affordable or plan).files_per_s
  if not context.model.workloads[1] then files_per_s = writes.writes_per_s * writes.measurements end
  return files_per_s < plan.files_per_s and ("The run had only %.0f of the %.0f new files a \z
    second that the load makes."):format(files_per_s, plan.files_per_s) or nil
end

local function describe_excess(context)
  local small = list.filter(context.model.workloads, function(workload)
    return workload.replicas > 0 and context.load.data_bytes > (workload.volume.bytes or math.huge)
  end)[1]
  return small and ("--data %s: the volumes of %s hold only %s; state less data, or enlarge them")
    :format(context.load.texts.data, small.name, format.bytes(small.volume.bytes))
end

--- Returns nil if the scenario keeps its own load. The result depends only on the arguments.
---@param context preflight.Context of one side
---@param params table<string, any> the defaults that the scenario declares
---@param writes_per_s? number replaces the scenario's own rate, which applies without --writes
---@param other? preflight.ScenarioLoad that of a side to compare with, whose data is not exceeded
---@return preflight.ScenarioLoad?
function scenario_load.of(context, params, writes_per_s, other)
  if params.check_load ~= true or not params.refills then return nil end
  local chosen = context.load
  local asked = list.copy(chosen, {
    writes_per_s = chosen.writes_per_s or writes_per_s or load.parse_frequency(params.rate),
    measurements = not chosen.defaults.measurements and chosen.measurements or params.measurements,
  })
  if asked.writes_per_s == 0 then return nil end -- The runs report the invalid rate.
  local plan = context.model.workloads[1] and flushes.of(context.model, asked)
    or flushes.without_manifests(asked)
  local writes = choose_writes(asked, plan.affordable or plan)
  local writes_per_ingest = writes.writes_per_s * chosen.ingest_every_s
  local refills = params.refills
    + (params.replaces_pods ~= false and cap.count_refills(context.model) or 0)
  local refill_s = cap.refill_s(context, writes, refills)
  local file_count, reason = count_files(context, refill_s)
  if other and other.file_count < file_count then
    file_count, reason = other.file_count, other.file_reason
  end
  local all_unmerged = math.min(plan.unmerged_count + chosen.file_count - file_count, UNMERGED_MAX)
  local unmerged_count, walk_s =
    count_unmerged(context.model, plan, all_unmerged, file_count, WALK_SHARE * refill_s)
  local amounts = { reason and format.bytes(file_count * chosen.file_bytes) }
  amounts[#amounts + 1] = unmerged_count < all_unmerged
    and words.count(unmerged_count) .. " unmerged files" or nil
  local less_data = amounts[1]
    and ("only %s, %s"):format(table.concat(amounts, " and "), reason or LONG_REFILL)
  local reductions = { less_data }
  local true_refill_s = chosen.data_bytes / cap.refill_rate(chosen)
  if describe_writes(writes) ~= describe_writes(asked) then
    table.insert(reductions, "only " .. describe_writes(writes) .. ", with the same bytes")
  end
  local has_own_rate = writes.writes_per_s == load.parse_frequency(params.rate)
  return {
    sets = list_sets(params, {
      { "assumed_load", params.assumed_load and "false" }, -- These sets are the whole load.
      { "files", file_count }, { "file_size", chosen.file_bytes, "size" },
      { "rate", not has_own_rate and describe_rate(writes.writes_per_s) },
      { "bytes", math.ceil(chosen.ingest_bytes / writes_per_ingest), "size" },
      { "rows", math.ceil(plan.rows / writes_per_ingest / writes.measurements) },
      { "measurements", writes.measurements }, { "refills", refills },
      { "unmerged", context.model.is_arc and unmerged_count },
      { "walk_seconds", refills > 0 and walk_s > WALK_NOTABLE_S and math.ceil(walk_s) },
      { "registrations", context.model.is_arc and tonumber(("%.4g"):format(plan.files_per_s)) },
      { "disk", chosen.disk_bytes_per_s, "rate" }, { "iops", chosen.disk_iops },
      { "cache", not chosen.defaults.cache and chosen.cache_bytes, "size" },
      { "network", chosen.network_bytes_per_s, "rate" }, { "window", chosen.window_bytes, "size" },
    }),
    text = format.bytes(chosen.data_bytes) .. ", " .. describe_writes(asked),
    reduction = reductions[1] and table.concat(reductions, "; "),
    shortfall = { has_refills = refills > 0, files = describe_fewer_files(context, plan, writes),
      excess = describe_excess(context),
      data = less_data and { true_refill_s = true_refill_s,
        text = ("The run had %s. A pod needs at least %s to refill all %s."):format(less_data,
          format.rough_seconds(true_refill_s), format.bytes(chosen.data_bytes)) } },
    cost = writes.writes_per_s * writes.measurements,
    unmerged_count = context.model.is_arc and unmerged_count or 0,
    file_count = file_count, file_reason = reason,
  }
end

return scenario_load
