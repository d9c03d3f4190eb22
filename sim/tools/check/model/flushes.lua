-- Derives the new files of a cluster from its load and from the buffer settings of its writers
-- (docs/reference/check-rules.md). A remedy can change those settings, so the result belongs to one model.
local list = require "sim.base.lua.list"
local merges = require "sim.tools.check.model.merges"
local native = require "sim.tools.check.model.native"
local releases = require "sim.base.lua.releases"
local setting = require "sim.tools.import.manifest.setting"
local steps = require "sim.tools.import.manifest.steps"

local flushes = {}

--- How the clients of a scenario write, and the files that follow.
---@class preflight.Writes
---@field writes_per_s number fewer than the load has, if more would make no more files
---@field measurements integer
---@field writes_per_s_max? number
---@field rows integer in `ingest_bytes`
---@field age_min_s number overrides a shorter buffer age
---@field writer_count integer those that take writes
---@field files_per_s number

---@class preflight.Flushes: preflight.Writes
---@field file_bytes integer
---@field sparse? preflight.Writes the same bytes in far fewer files; absent if there are few anyway
---@field affordable? preflight.Writes the same bytes in as many files as a run can afford, if the load has more
---@field merges preflight.Merges
---@field unmerged_count integer
---@field walk_s number the estimated time of a catch-up or rescan that finds nothing missing

flushes.AGE, flushes.AGE_DEFAULT_S = "ARC_INGEST_MAX_BUFFER_AGE_MS", 5
local SIZE, ROWS_DEFAULT = "ARC_INGEST_MAX_BUFFER_SIZE", 50000
local QUEUE_SIZE_DEFAULT, HIGH_WATER_SHARE, WALK_FILES_MAX = 1024, 0.8, 90000000
-- A short buffer gets two writes, and the next comes just after its flush.
local SHORT_AGE_S, WRITES_PER_SHORT_AGE = 1, 1.92
local CONTINUOUS_EVERY_S = 5.25 -- A rate of bytes has a period of 5 s, rounded up to a whole byte.
local FILES_PER_S_MAX, WRITES_PER_S_MAX = 500, 1000
local DENSE_FILES_PER_S, DENSE_FACTOR = 2, 3

local function number_of(workload, variable, default)
  local number = setting.of(workload, variable).number or 0
  return number > 0 and number or default
end

--- Returns the time for which a workload's writers buffer rows, or 0 if they have no buffer.
---@param workload preflight.Workload
---@return number
function flushes.age_s(workload)
  return releases.ingest(workload.exact_release).has_buffer
    and number_of(workload, flushes.AGE, 1000 * flushes.AGE_DEFAULT_S) / 1000 or 0
end

local function is_routed_to(workload, pod)
  for _, route in ipairs(workload.write_routes or {}) do
    for _, name in ipairs(route.backends) do
      if name == workload.name or name == "pod/" .. pod.name then return true end
    end
  end
  return false
end

--- Returns the workload of each pod that takes writes, beginning with the shortest buffer.
---@param model preflight.Model
---@return preflight.Workload[]
local function list_writers(model)
  local all, routed = {}, {}
  for _, workload in ipairs(model.workloads) do
    for _, pod in ipairs(workload.pods) do
      all[#all + 1] = pod.role == "writer" and workload or nil
      routed[#routed + 1] = pod.role == "writer" and is_routed_to(workload, pod) and workload or nil
    end
  end
  local writers = list.sort_by(routed[1] and routed or all, flushes.age_s)
  local first = writers[1] or model.workloads[1] ---@type preflight.Workload
  local is_fenced = releases.ingest(first.exact_release).fences_writes
    and setting.of(first, "ARC_CLUSTER_ROLE").text ~= "standalone"
  return (is_fenced or not writers[1]) and { first } or writers
end

--- Completes `writes`. A buffer's age counts from its first write, and it is flushed early when it has enough rows.
local function plan_writes(model, load, writes)
  local writers, every_s = list_writers(model), load.ingest_every_s
  local own_s = flushes.age_s(writers[1])
  local shortest_s = math.max(own_s, writes.age_min_s)
  local is_busy = load.writes_per_s or every_s < CONTINUOUS_EVERY_S
  local busy_every_s = is_busy and math.min(every_s, flushes.AGE_DEFAULT_S) or every_s
  local pieces = steps.pieces(model.workloads, busy_every_s, writes.age_min_s)
  local enough_per_s = pieces / busy_every_s
  if shortest_s < SHORT_AGE_S and own_s == 0 then
    enough_per_s = load.writes_per_s or enough_per_s
  elseif shortest_s < SHORT_AGE_S and pieces > 1 then
    enough_per_s = #writers * WRITES_PER_SHORT_AGE / shortest_s
  end
  if is_busy and own_s > 0 then -- No write may have more rows than a file.
    enough_per_s = math.max(enough_per_s,
      writes.rows / every_s / writes.measurements / number_of(writers[1], SIZE, ROWS_DEFAULT))
  end
  writes.writes_per_s = math.min(load.writes_per_s or enough_per_s, enough_per_s,
    writes.writes_per_s_max or math.huge)
  writes.writer_count, writes.files_per_s = #writers, 0
  local gap_s = #writers / writes.writes_per_s
  local rows = math.ceil(writes.rows / every_s / writes.writes_per_s / writes.measurements)
  for _, writer in ipairs(writers) do
    local age_s = flushes.age_s(writer)
    local writes_per_file = age_s == 0 and 1
      or math.min(math.max(age_s, writes.age_min_s) / gap_s,
        number_of(writer, SIZE, ROWS_DEFAULT) / rows)
    writes.files_per_s = writes.files_per_s
      + writes.measurements / gap_s / math.max(math.ceil(writes_per_file - 1e-6), 1)
  end
  return writes
end

--- Returns fewer measurements, and if necessary fewer writes. Returns nil if a run can afford them all.
local function reduce_writes(model, load, all)
  local writes = all
  while writes.files_per_s > FILES_PER_S_MAX or writes.writes_per_s > WRITES_PER_S_MAX do
    local drops_one = writes.measurements > 1 and writes.files_per_s > FILES_PER_S_MAX
    writes = plan_writes(model, load, list.copy(writes,
      drops_one and { measurements = writes.measurements - 1 }
        or { writes_per_s_max = 0.9 * writes.writes_per_s }))
  end
  return writes ~= all and writes or nil
end

--- Returns the estimated seconds in which the slowest pod walks this many files.
---@param model preflight.Model
---@param file_count integer
---@param files_per_s number
---@return number
function flushes.walk_s(model, file_count, files_per_s)
  local longest_s = 0
  for _, workload in ipairs(model.is_arc and model.workloads or {}) do
    local size = number_of(workload, "ARC_CLUSTER_REPLICATION_QUEUE_SIZE", QUEUE_SIZE_DEFAULT)
    local share = number_of(workload, "ARC_CLUSTER_REPLICATION_CATCHUP_QUEUE_HIGH_WATER", 1)
    local mark = math.max(math.floor(size * (share < 1 and share or HIGH_WATER_SHARE)), 1)
    longest_s = math.max(longest_s, native.walk_seconds(workload.exact_release,
      math.min(file_count, WALK_FILES_MAX), files_per_s, mark))
  end
  return longest_s
end

---@param model preflight.Model
---@param load preflight.Load
---@param age_min_s? number gives the result as if no writer had a shorter buffer age
---@return preflight.Flushes
function flushes.of(model, load, age_min_s)
  local plan = plan_writes(model, load,
    { measurements = load.measurements, rows = ROWS_DEFAULT, age_min_s = age_min_s or 0 })
  local sparse = plan_writes(model, load,
    { measurements = 1, rows = ROWS_DEFAULT, age_min_s = flushes.AGE_DEFAULT_S })
  plan.sparse = plan.files_per_s > math.max(DENSE_FILES_PER_S, DENSE_FACTOR * sparse.files_per_s)
    and sparse or nil
  plan.merges = merges.of(model)
  plan.affordable = reduce_writes(model, load, plan)
  plan.file_bytes = math.ceil(load.ingest_bytes / load.ingest_every_s / plan.files_per_s - 1e-3)
  plan.unmerged_count =
    math.min(math.floor(plan.files_per_s * plan.merges.wait_s + 0.5), WALK_FILES_MAX)
  plan.walk_s = flushes.walk_s(model, load.file_count + plan.unmerged_count, plan.files_per_s)
  return plan
end

--- Returns what is known without the settings of the writers: each write may make a file, and all files are merged.
---@param load preflight.Load with `writes_per_s`
---@return table
function flushes.without_manifests(load)
  return { writes_per_s = load.writes_per_s, measurements = load.measurements, rows = ROWS_DEFAULT,
    files_per_s = load.writes_per_s * load.measurements, unmerged_count = 0 }
end

--- Returns the flushes of an operation. In an upgrade, the clients keep the busier of the two sets of writers busy.
---@param context preflight.Context
---@param is_upgrade? boolean
---@return preflight.Flushes
function flushes.during(context, is_upgrade)
  local old = flushes.of(context.model, context.load)
  local new = is_upgrade and context.target and flushes.of(context.target, context.load) or old
  local busier = new.files_per_s > old.files_per_s and new or old
  busier.merges, busier.unmerged_count, busier.walk_s = old.merges, old.unmerged_count,
    math.max(old.walk_s, new.walk_s)
  return busier
end

return flushes
