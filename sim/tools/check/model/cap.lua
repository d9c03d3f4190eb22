-- Limits the work of a check by reducing its load (docs/reference/check-rules.md, "The cap on the load").
local flushes = require "sim.tools.check.model.flushes"
local format = require "sim.base.lua.format"
local limits = require "sim.tools.import.workload.limits"
local list = require "sim.base.lua.list"
local native = require "sim.tools.check.model.native"
local releases = require "sim.base.lua.releases"
local value = require "sim.tools.import.value"

local cap = {}

--- The most that a run simulates. Only a change has the first three members.
---@class preflight.Cap
---@field data_bytes? integer
---@field writes_per_s? number
---@field measurements? integer
---@field refill_writes number in all refills of a run; a write counts once for each measurement

---@type preflight.Cap
local CHANGE = { data_bytes = 10 << 30, writes_per_s = 5, measurements = 2, refill_writes = 60000 }
---@type preflight.Cap
local LIGHT = { data_bytes = 0, writes_per_s = 1, measurements = 1, refill_writes = 15000 }
local WRITES_PER_TIMEOUT_S = 1000 -- A core simulates about three times as many.
local REFILL_WRITES_MAX = 2400000 -- A refill that takes twice as long stays within the 5 million writes of a run.
local PROGRESS_DEADLINE_S = 600 -- the default of Kubernetes

---@param request preflight.Request
---@param is_exact boolean
---@return preflight.Cap
function cap.choose(request, is_exact)
  if request.is_change and not is_exact then return request.is_light and LIGHT or CHANGE end
  local has_timeout = not is_exact and (request.timeout_s or 0) > 0
  return { refill_writes = math.min(REFILL_WRITES_MAX,
    has_timeout and WRITES_PER_TIMEOUT_S * request.timeout_s or math.huge) }
end

--- Returns a context whose operations have the true load, apart from long refills.
---@param context preflight.Context
---@return preflight.Context
function cap.lift(context)
  return list.copy(context, { cap = { refill_writes = context.cap.refill_writes } })
end

-- ---- Refills ------------------------------------------------------------------------------------

local function keeps_volume(workload) return workload.volume.kind:find("Claim") ~= nil end

--- Returns how many pods of one workload read all data in turn when they are replaced.
---@param model preflight.Model
---@return integer
function cap.count_refills(model)
  local count = 0
  for _, workload in ipairs(model.workloads) do
    if not keeps_volume(workload) or releases.by_name[workload.release].verifies_files then
      count = math.max(count, workload.replicas)
    end
  end
  return count
end

--- Returns the rate at which the missing data of a pod shrinks, at best.
---@param load preflight.Load
---@return number bytes_per_s
function cap.refill_rate(load)
  return load.copy_bytes_per_s - load.ingest_bytes / load.ingest_every_s
end

--- Returns how long each of some refills may take, or math.huge if there are none.
---@param context preflight.Context
---@param writes { writes_per_s: number, measurements: integer }
---@param refills number
---@return number seconds
function cap.refill_s(context, writes, refills)
  return context.cap.refill_writes / writes.writes_per_s / writes.measurements / refills
end

-- ---- Operations ---------------------------------------------------------------------------------

--- Returns the load of an operation.
---@param context preflight.Context
---@param operation preflight.Operation
---@param files_min integer with fewer old files, the operation would take another course
---@return preflight.Load
function cap.load_of(context, operation, files_min)
  local load, most = list.copy(context.load), context.cap
  local function limit_files(count)
    if count >= load.file_count then return end
    load.file_count = math.max(math.floor(count), 1)
    load.data_bytes = load.file_count * load.file_bytes
  end
  if most.data_bytes and operation.name ~= "upgrade" then
    local writes_per_s =
      load.writes_per_s or flushes.during(context, operation.is_upgrade).writes_per_s
    if writes_per_s > most.writes_per_s then load.writes_per_s = most.writes_per_s end
    load.measurements = math.min(load.measurements, most.measurements)
    limit_files(math.max(most.data_bytes / load.file_bytes, files_min))
  end
  local plan = flushes.during(list.copy(context, { load = load }), operation.is_upgrade)
  limit_files(cap.refill_s(context, plan.affordable or plan, operation.refills)
    * cap.refill_rate(load) / load.file_bytes)
  return load
end

--- What the runs had instead of the true load. It is the member `cap` of the answer.
---@class preflight.Reduction
---@field data_bytes? integer the most in any operation but the rollout; absent if they all had the true load
---@field writes_per_s? number present if they had fewer
---@field measurements? integer likewise
---@field refill_bytes? integer the data of the shortest refill; absent if no refill was shortened
---@field true_refill_s? number the time that a refill of all data takes at least

--- Returns nil if all operations have the true load.
---@param context preflight.Context
---@param plan preflight.Operation[]
---@return preflight.Reduction?
function cap.describe(context, plan)
  local true_load, found = context.load, {}
  for _, operation in ipairs(list.filter(plan, function(each) return each.load end)) do
    local load = assert(operation.load)
    local has_less_data = load.file_count < true_load.file_count
    if has_less_data and operation.refills > 0 then
      found.refill_bytes = math.min(found.refill_bytes or load.data_bytes, load.data_bytes)
      found.true_refill_s = true_load.data_bytes / cap.refill_rate(true_load)
    end
    if load.writes_per_s ~= true_load.writes_per_s then found.writes_per_s = load.writes_per_s end
    if load.measurements < true_load.measurements then found.measurements = load.measurements end
    local is_capped = context.cap.data_bytes and operation.name ~= "upgrade"
    if is_capped and (has_less_data or found.writes_per_s or found.measurements) then
      found.data_bytes = math.max(found.data_bytes or 0, load.data_bytes)
    end
  end
  return next(found) and found
end

-- ---- What a shortened refill cannot judge -------------------------------------------------------

--- Returns the time after which a probe kills a pod that is not ready, or nil if it does not test readiness.
local function probe_patience_s(container, name)
  local path = value.at(container, name .. ".httpGet.path")
  if type(path) ~= "string" or not path:find("^/ready") then return nil end
  return limits.start_allowance_s { startupProbe = container[name] }
end

local function is_ready_before_catch_up(workload)
  return list.filter(releases.defects(workload.exact_release),
    function(defect) return defect.name == "ready-before-catch-up" end)[1] ~= nil
end

--- Returns the times that a workload allows a pod for its refill, by field.
---@param model preflight.Model
---@param workload preflight.Workload
---@return table<string, number>
local function list_allowances(model, workload)
  local spec, times = model.objects[workload.object].value.spec, {}
  local container = spec.template.spec.containers[workload.container_index]
  if not is_ready_before_catch_up(workload) then
    times.startupProbe = probe_patience_s(container, "startupProbe")
    times.livenessProbe = probe_patience_s(container, "livenessProbe")
  end
  if not keeps_volume(workload) then
    times.minReadySeconds = tonumber(spec.minReadySeconds) or 0
    times.progressDeadlineSeconds = workload.kind == "Deployment"
      and (tonumber(spec.progressDeadlineSeconds) or PROGRESS_DEADLINE_S) or nil
  end
  return times
end

--- Returns an item for each time that a true refill exceeds, although the simulated one may not. With `old`, only a
--- time that the change has shortened counts.
---@param context preflight.Context
---@param reduction? preflight.Reduction
---@param old? preflight.Model
---@return import.Unjudged[]
function cap.list_unjudged(context, reduction, old)
  local found, true_s = {}, (reduction or {}).true_refill_s
  if not (reduction and true_s) then return found end
  local simulated_s = reduction.refill_bytes / cap.refill_rate(context.load)
  for _, workload in ipairs(context.model.workloads) do
    local before = list.filter(old and old.workloads or {},
      function(each) return each.name == workload.name end)[1]
    local old_times = old and before and list_allowances(old, before) or {}
    for field, seconds in pairs(list_allowances(context.model, workload)) do
      local old_s = old_times[field] or math.huge
      local was_enough = old_times[field] and old_s > simulated_s or seconds > simulated_s
      local object = context.model.objects[workload.object]
      local path = field:find("Probe$") and ("spec.template.spec.containers.%d.%s")
        :format(workload.container_index, field) or "spec." .. field
      found[#found + 1] = was_enough and seconds < math.min(old_s, true_s) and {
        name = ("refill/%s/%s"):format(workload.name, field), content = math.floor(seconds),
        file = object.file, line = native.line_of(object, path),
        text = ("The %s of %s allows a new pod %s, but copying all data takes at least %s. The \z
          runs had less data, so --exact must judge this."):format(field, workload.name,
          format.seconds(seconds), format.seconds(true_s)) } or nil
    end
  end
  return found
end

return cap
