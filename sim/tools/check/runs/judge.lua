-- Judges the runs of an operation by what users notice.
local format = require "sim.base.lua.format"
local harm = require "reports.check.harm"
local list = require "sim.base.lua.list"
local loss = require "sim.tools.check.model.loss"
local patch = require "sim.tools.check.model.patch"
local service_limit = require "sim.result.service_limit"
local words = require "reports.lag.words"

local map = list.map
local judge = {}

---@alias preflight.SymptomKind
---| "lost" # no disk has an acknowledged file any more, or the rows of a write buffer never reached one
---| "unregistered" # an acknowledged file never reached the file manifest
---| "incomplete" # a pod that clients query answered queries with rows missing or doubled
---| "no_reader" # no ready pod answered queries
---| "no_writer" # no pod accepted writes, or one that clients use refused them at its fence
---| "no_leader"
---| "visible" # acknowledged rows reached queries later than --at-most allows
---| "stuck" # a rollout, a drain or the cluster never recovered
---| "cannot_start" # pods would not start as configured
---| "no_room" # the data does not fit a volume
---| "refused" # Kubernetes refuses a change of --to
---| "locked_out" # a pod runs a release that the cluster no longer accepts

---@class preflight.Symptom
---@field id string "OPERATION/KIND/WORKLOAD", or without the workload; cannot_start adds the problem
---@field full_id? string of cannot_start: the problem's id before it was cut
---@field operation string the operation's name
---@field kind preflight.SymptomKind
---@field is_failure boolean false if it is only reported: it is within its limit, or the operation forces it
---@field workload? string the name of the StatefulSet or Deployment
---@field pod? string the pod of the worst run
---@field seconds? number the duration in the worst run
---@field files? integer the number of files in the worst run
---@field bytes? integer their size, if they are lost or unregistered
---@field wrong_bytes? integer their size, if queries miss them or read them twice
---@field defect_name? string the defect that the worst run shows to be the cause, without any experiment
---@field scaled? string the workload that the operation "scale" changed in the worst run
---@field has_doubled_rows? boolean the pod of an "incomplete" symptom mostly doubles rows, instead of missing them
---@field is_closed_gate? boolean a "stuck" pod refuses queries because a registered file is lost
---@field is_after_start? boolean the rows are "lost" because their writer still used its first log file
---@field is_gated? boolean the query gate causes most of a "no_reader" outage
---@field limit_s? number the limit on `seconds`
---@field percentile? string of "visible", such as "p99"
---@field failed_seeds integer[] the seeds in which it fails the check, or in which it occurs if it is no failure
---@field small_failed_seeds? integer[] likewise among the runs with less data, if the operation had any
---@field seed? integer the worst run; absent if the manifests alone show the symptom
---@field service? table the member `service` of that run's result
---@field sentence string for users, with a full stop and without the number of seeds
---@field file? string with `line`, the place in the manifests, if they alone show the symptom
---@field line? integer
---@field cause? string what is wrong at that place, if the sentence does not say so
---@field advice? string what to do if the finding has no patch
---@field command? string the shell command that `advice` describes
---@field change? table the row of changes.lua that restores a safeguard that the manifests have lost
---@field is_orphan? boolean the "lost" files still exist at the end of the run
---@field item? import.Unjudged the item whose certain failure it is
---@field is_small_only? boolean only runs with less data fail by it; `seed` and the metrics are those of one of them
---@field mean? preflight.Amounts over all runs, also those within the limit; absent if the manifests alone show it
---@field largest? preflight.Amounts likewise, the largest of each
---@field is_from_buffer? boolean the worst run loses only write buffers, or is stuck on a writer's last flush
---@field typical? number the median of `bytes`, or else of `seconds`, over the runs of `failed_seeds`
---@field is_unconfirmed? boolean the check was stopped before it could compare this with the old manifests
---@field baseline? preflight.BaselineResult how it compares with the baseline or the old manifests
---@field comparison? preflight.Comparison the runs that decided that
---@field is_regression? boolean runs have shown that the change since the baseline caused or enlarged it
---@field defects? table[] those of its finding in the baseline
---@field part? "manifests"|"release"|"undecided" that of its finding

---@class preflight.Violation an internal property that runs violated
---@field property string
---@field runs integer
---@field seed integer the first of these runs
---@field detail string

--- What a run of an upgrade observed. Times are in seconds since the new manifests were applied.
---@class preflight.Milestones
---@field seed integer
---@field rolled_out_s? number Kubernetes reported all rollouts as complete
---@field soaked_s? number the first rollout had been at rest for a while, and the next step began
---@field staging_s? number the cluster turned staged compaction on
---@field last_pod? string the last pod that Kubernetes began to stop before that, which it did at `last_stop_s`
---@field last_stop_s? number
---@field last_start_s? number when that pod started again, if it did so before `staging_s`
---@field paused_s? number the rollout was at rest with one old pod, and staged compaction was still off
---@field still_open_s? number a trial reached its end without locking a pod out
---@field locked_out_s? number a pod ran the old release although staged compaction was on
---@field refused_s? number the leader refused such a pod's request to join

---@class preflight.Outcome
---@field name string
---@field title string
---@field operation preflight.Operation
---@field verdict "pass"|"fail"|"error"|"skipped"|"one_way" with the last, a pod was locked out as expected
---@field reason? string the error, or why the operation was skipped
---@field error_seed? integer the first run that ended with an error
---@field seeds integer[] the seeds that ran at full size
---@field exploration? preflight.Exploration
---@field screen? preflight.Outcome that of all seeds with few new files
---@field cheap? preflight.Outcome that of all seeds with few new files, or else with less data
---@field is_cut_short? boolean the check was stopped before all runs had ended
---@field amounts table<integer, table<string, number>> by seed: the metrics of each run that contrast.lua compares
---@field failed_seeds integer[]
---@field lost_files integer this and the following metrics are those of the worst run
---@field lost_buffers integer
---@field unregistered_files integer
---@field lost_bytes integer
---@field unregistered_bytes integer
---@field incomplete_s number
---@field incomplete_pod? string
---@field no_reader_s number
---@field no_writer_s number
---@field no_leader_s number
---@field visible_s table<string, number|false> by percentile; false if those rows never became visible
---@field takes_s? number the duration of the operation; absent if no run completed it
---@field milestones preflight.Milestones[] of each run
---@field violations preflight.Violation[] these do not decide the verdict
---@field resolved? string[] the ids in --baseline that no longer fail
---@field symptoms preflight.Symptom[] failures first, and the gravest kind first

local PERCENTILES = { { "p50", "half of all" }, { "p90", "10 % of the" }, { "p99", "1 % of the" },
  { "max", "some" } }

local MANY_FILES = 20 -- as a factor

--- The most costly kind of symptom has the lowest number.
judge.COSTS = {
  refused = 0, locked_out = 1, cannot_start = 2, no_room = 3, lost = 4, unregistered = 5, stuck = 6,
  incomplete = 7, no_reader = 8, no_writer = 9, no_leader = 10, visible = 11,
}

--- One run, with the failures that its scenario's `expect` found. The verdict of a check rests on those alone, so that
--- `replisim run` gives the same one.
---@class preflight.Run
---@field result table without the files that are stranded on claims
---@field stranded? { count: integer, bytes: integer, pod: string? } those files
---@field service table
---@field exceeds table<string, boolean> by measure
---@field obstacle? table the violation with which the scenario gave up
---@field workloads preflight.Workload[]
---@field pods table<string, table> the elements of `service.pods` by name

--- Returns what users call a pod, in a table and in a sentence. A Deployment gives its pods random
--- names, so the simulated ones mean nothing.
local function title_of(context, pod)
  local _, old = patch.find(context.model.workloads, "name", pod.controller)
  local _, new = patch.find((context.target or context.model).workloads, "name", pod.controller)
  if (old or new or {}).kind ~= "Deployment" then return pod.name, pod.name end
  local lead = old and patch.find(old.pods, "id", pod.node) and "a pod of " or "a new pod of "
  return lead .. pod.controller, ('%sDeployment "%s"'):format(lead, pod.controller)
end

--- Returns the run of a result, and sets `title` and `subject` in each pod of its `service`.
local function read_run(context, result, operation)
  local run = { service = result.service, exceeds = {}, pods = {},
    model = context.model, workloads = context.model.workloads }
  run.result, run.stranded = loss.separate_stranded(result)
  for _, pod in ipairs(result.service.pods) do
    run.pods[pod.name], pod.title, pod.subject = pod, title_of(context, pod)
  end
  for _, violation in ipairs(result.violations) do
    local measure = violation.measure or violation.place:match("^expect/(lost)%-")
    if measure then
      run.exceeds[measure] = true
    elseif not violation.tolerated then
      run.obstacle = run.obstacle or violation
    end
  end
  for _, measure in ipairs { "incomplete", "no_reader", "no_writer", "no_leader" } do
    -- How long the final checks wait for a stuck cluster says nothing about the manifests.
    local outage = result.service[measure]
    local own_s = outage.seconds - (outage.after_s or 0)
    if not run.exceeds[measure] or own_s > (operation.limits[measure] or 0) then
      outage.seconds, outage.after_s = own_s, 0
    end
  end
  -- Standalone pods have no leader and no file manifest; only their simulation does. The scenario of an older baseline
  -- may still fail by these measures.
  if operation.is_standalone and not (run.exceeds.no_leader or run.exceeds.unregistered) then
    run.service.no_leader, run.service.leaders = { seconds = 0 }, false
    run.service.unregistered, run.service.unregistered_times = { count = 0, bytes = 0 }, {}
  end
  return run
end

local function workload_of_pod(run, name) return (run.pods[name] or {}).controller end

local function find_workload(run, pod_name)
  return select(2, patch.find(run.workloads, "name", workload_of_pod(run, pod_name)))
end

local function subject_of_pod(run, name) return (run.pods[name] or {}).subject or name end

local function workload_of_role(run, role)
  local _, pod = patch.find(run.service.pods, "role", role)
  return pod and pod.controller
end

local function duration_text(seconds, is_lasting)
  return format.bounded(format.rough_seconds(seconds), seconds, is_lasting)
end

--- Returns true if the lost buffers were all in a deleted first log file, and a later file would have survived.
local function is_first_log_lost(run, operation)
  for _, buffer in ipairs((loss.split(run.result))) do
    if buffer.cause ~= "wal-discarded" then return false end
  end
  return loss.is_preventable(run.model, operation.name ~= "pod-crash")
end

local function find_lost(run, add, operation)
  local lost, avoidable = run.result.lost, run.service.avoidable_loss
  if lost.count == 0 then return end
  local pod = avoidable.pod or (lost.files[1] or {}).pod
  local clause, advice =
    loss.describe(run.result, subject_of_pod(run, pod), find_workload(run, pod))
  local defect_name = not operation.is_planned
    and loss.find_defect(run.result, find_workload(run, pod)) or nil
  local is_after_start = defect_name and is_first_log_lost(run, operation) or nil
  if is_after_start then
    clause = clause .. ". The defect ends when the writer begins its second log file, by default \z
      after its first hour or 100 MiB"
  end
  add("lost", run.exceeds.lost or run.exceeds.avoidable_loss,
    { pod = pod, files = lost.count, bytes = lost.bytes, advice = advice,
      defect_name = defect_name, is_after_start = is_after_start,
      is_from_buffer = select(2, loss.split(run.result)) == 0 }, clause)
end

local function find_unregistered(run, add)
  local files = run.service.unregistered
  if files.count == 0 then return end
  local has_others = false
  for _, file in ipairs(run.service.unregistered_times or {}) do
    has_others = has_others or file.pod ~= files.pod
  end
  add("unregistered", run.exceeds.unregistered,
    { pod = files.pod, files = files.count, bytes = files.bytes },
    ("%s %s that the cluster never registers, so no other pod gets the rows")
      :format(has_others and "the writers acknowledge"
        or (subject_of_pod(run, files.pod) or "a writer") .. " acknowledges",
        words.counted(files.count, "file")))
  if run.result.lost.count > 0 or not loss.deletes_orphans(find_workload(run, files.pod)) then
    return
  end
  add("lost", run.exceeds.unregistered,
    { pod = files.pod, files = files.count, bytes = files.bytes, is_orphan = true },
    ("%s will be lost. Reconciliation deletes such a file, the only copy, after its grace window \z
      (24 h by default)"):format(words.counted(files.count, "unregistered file")))
end

--- Stranded files usually show as "stuck" or "unregistered". This reports them if no such failure does.
local function find_stranded(run, add, count_max)
  local files = run.stranded
  if not files or run.obstacle or run.exceeds.unregistered then return end
  add("unregistered", (run.exceeds.lost or run.exceeds.avoidable_loss) and files.count > count_max,
    { pod = files.pod, files = files.count, bytes = files.bytes },
    ("%s of acknowledged rows stay on the retained claim of %s, so no other pod gets them")
      :format(format.bytes(files.bytes), subject_of_pod(run, files.pod) or "a writer"))
end

local function find_stuck(run, add)
  if not run.obstacle then return end
  local pod = run.pods[run.obstacle.blocking_pod]
  local clause, advice
  if pod then clause, advice = loss.describe_closed_gate(run.result, pod) end
  if pod and clause then
    return add("stuck", true, { pod = pod.name, advice = advice, is_closed_gate = true }, clause)
  end
  local text = run.obstacle.message or run.obstacle.detail
  if pod and pod.title ~= pod.name then -- Hide the random name, as title_of does.
    text = text:gsub("pod " .. pod.name:gsub("%p", "%%%0"), function() return pod.subject end, 1)
  end
  local is_from_buffer = patch.find(run.result.violations, "property", "last-copy") ~= nil
  add("stuck", true, { pod = pod and pod.name, is_from_buffer = is_from_buffer },
    "the operation never completes: " .. text)
end

--- The run ends at this point, so its other symptoms would be incomplete, and no remedy could remove them.
local function find_locked_out(run, add)
  local pod = run.obstacle and run.obstacle.blocking_pod
  add("locked_out", true, { pod = pod }, ("%s starts with the older release, %s"):format(
    subject_of_pod(run, pod), run.result.metrics.refused_at
      and "and the cluster refuses its request to join"
      or "which cannot apply the cluster's log"))
end

--- Returns true if the run is stuck because a removed writer took its last file along, and a pod misses only that
--- file. The symptom "stuck" covers this. As "incomplete" it would hide the causes that a setting can remove.
local function is_stuck_on_last_flush(run, missing_files)
  return run.obstacle ~= nil and missing_files == 1
    and patch.find(run.result.violations, "property", "last-copy") ~= nil
end

--- Adds a symptom for the worst pod of each workload. If the pods of no workload exceed the limit by themselves, the
--- failure is that of the workload with the worst pod.
local function find_incomplete(run, add, limit_s)
  local outage, total_s = run.service.incomplete, {}
  local pods = map(run.service.pods, function(pod) return pod.queried and pod end)
  for _, pod in ipairs(pods) do
    total_s[pod.controller] = (total_s[pod.controller] or 0) + pod.incomplete_s
  end
  for _, pod in ipairs(service_limit.worst_pods(pods)) do
    local name = pod.controller
    local clause, files, is_doubled = service_limit.wrong_answers(pod, pod.subject)
    local seconds = math.min(total_s[name], outage.seconds)
    local is_failure = run.exceeds.incomplete
      and (seconds > limit_s or name == workload_of_pod(run, outage.pod))
    local last_state = pod.lane[#pod.lane].state
    local is_lasting = outage.at_end and (last_state == "missing" or last_state == "doubled")
    local others = format.rough_seconds(outage.seconds) == format.rough_seconds(pod.incomplete_s)
      and "" or ". Across all pods, results are incomplete for "
      .. format.rough_seconds(outage.seconds)
    if not (is_lasting and not is_doubled and is_stuck_on_last_flush(run, files)) then
      add("incomplete", is_failure,
        { pod = pod.name, files = files, seconds = seconds, has_doubled_rows = is_doubled,
          wrong_bytes = pod.wrong_bytes_max },
        ("%s for %s%s"):format(clause, duration_text(pod.incomplete_s, is_lasting), others))
    end
  end
end

--- Returns true if a ready reader's query gate refused queries for most of the time in which no reader answered.
local function is_due_to_gate(service)
  local gated_s = 0
  for _, period in ipairs(service.no_reader_periods or {}) do
    local longest_s = 0
    for _, pod in ipairs(service.pods) do
      for _, span in ipairs(pod.queried and pod.lane or {}) do
        local common_s = math.min(span.to_s, period.to_s) - math.max(span.from_s, period.from_s)
        longest_s = math.max(longest_s, span.state == "refusing" and common_s or 0)
      end
    end
    gated_s = gated_s + longest_s
  end
  return 2 * gated_s > service.no_reader.seconds
end

local function find_outages(run, add)
  local reader, writer = workload_of_role(run, "reader"), workload_of_role(run, "writer")
  for _, row in ipairs({
    { "no_reader", reader or writer,
      ("no %s answers queries"):format(reader and "reader" or "pod") },
    { "no_writer", writer, "writes are refused" },
    { "no_leader", writer, "the cluster has no leader to register new files" },
  }) do
    local outage = run.service[row[1]]
    if outage.seconds > 0 then
      local is_gated = row[1] == "no_reader" and is_due_to_gate(run.service) or nil
      add(row[1], run.exceeds[row[1]],
        { workload = row[2], seconds = outage.seconds, is_gated = is_gated },
        ("%s for %s%s"):format(row[3], duration_text(outage.seconds, outage.at_end),
          is_gated and harm.GATED or ""))
    end
  end
end

--- Adds one symptom, for the highest percentile that exceeds its limit.
local function find_invisible(run, add, limits)
  for index = #PERCENTILES, 1, -1 do
    local key, share = table.unpack(PERCENTILES[index])
    local seconds, limit_s = run.result.visible_seconds[key], limits["visible." .. key]
    if run.exceeds["visible." .. key] then
      return add("visible", true, { seconds = seconds, limit_s = limit_s, percentile = key },
        ("%s acknowledged writes %s (visible.%s)"):format(share, seconds
          and ("take %s or more to become visible"):format(format.rough_seconds(seconds))
          or "never become visible on a pod that clients query", key))
    end
  end
end

local function is_worse(symptom, known)
  if symptom.is_failure ~= known.is_failure then return symptom.is_failure end
  -- A pod that answers while it is empty is worse than one that misses a few files for longer.
  local more, fewer = symptom.files or 0, known.files or 0
  local ratio = math.max(more, fewer) / math.max(math.min(more, fewer), 1)
  if symptom.seconds and ratio > MANY_FILES then return more > fewer end
  return (symptom.seconds or symptom.bytes or more) > (known.seconds or known.bytes or fewer)
end

--- Gives a symptom the `mean` and `largest` of the earlier runs, and adds its own. The mean is still a total.
local function add_amounts(symptom, known)
  local amounts = { failures = symptom.is_failure and 1 or 0, seconds = symptom.seconds or 0,
    files = symptom.files or 0, bytes = symptom.bytes or symptom.wrong_bytes or 0 }
  symptom.mean, symptom.largest = known and known.mean or {}, known and known.largest or {}
  for measure, amount in pairs(amounts) do
    symptom.mean[measure] = (symptom.mean[measure] or 0) + amount
    symptom.largest[measure] = math.max(symptom.largest[measure] or 0, amount)
  end
end

--- Adds the symptoms of a run to `symptoms`, which keeps the worst occurrence of each id. Returns "fail" if one of them
--- is a failure, and otherwise "pass".
local function add_symptoms(operation, run, seed, symptoms)
  local verdict, scaled = "pass", (operation.draft or {}).scaled
  local function add(kind, is_failure, symptom, clause)
    if is_failure then verdict = "fail" end
    symptom.workload = symptom.workload or workload_of_pod(run, symptom.pod)
    symptom.id = table.concat({ operation.name, kind, symptom.workload }, "/")
    symptom.operation, symptom.kind = operation.name, kind
    symptom.is_failure = is_failure or false
    symptom.seed, symptom.service = seed, run.service
    symptom.limit_s = symptom.limit_s or operation.limits[kind]
    symptom.scaled = scaled and scaled[(seed - 1) % #scaled + 1]
    symptom.sentence = ("%s, %s."):format(operation.opening:format(symptom.scaled), clause)
    local known = symptoms[symptom.id]
    local is_alike = known and known.is_failure == symptom.is_failure
    symptom.failed_seeds = is_alike and known.failed_seeds or {}
    table.insert(symptom.failed_seeds, seed)
    symptom.sizes = is_alike and known.sizes or {}
    table.insert(symptom.sizes, symptom.bytes or symptom.seconds or 0)
    add_amounts(symptom, known)
    if not known or is_worse(symptom, known) then symptoms[symptom.id] = symptom end
  end
  if run.result.metrics.locked_out_at then
    find_locked_out(run, add)
    return verdict
  end
  find_lost(run, add, operation)
  find_unregistered(run, add)
  find_stranded(run, add, operation.file_limits.unregistered or 0)
  find_stuck(run, add)
  find_incomplete(run, add, operation.limits.incomplete)
  find_outages(run, add)
  find_invisible(run, add, operation.limits)
  return verdict
end

local function add_metrics(outcome, run)
  local service, takes = run.service, run.result.metrics.takes
  if service.incomplete.seconds > outcome.incomplete_s then
    outcome.incomplete_s = service.incomplete.seconds
    outcome.incomplete_pod = run.pods[service.incomplete.pod].title
  end
  local buffers, file_count = loss.split(run.result)
  outcome.lost_files = math.max(outcome.lost_files, file_count)
  outcome.lost_buffers = math.max(outcome.lost_buffers, #buffers)
  outcome.unregistered_files = math.max(outcome.unregistered_files, service.unregistered.count)
  outcome.lost_bytes = math.max(outcome.lost_bytes, run.result.lost.bytes)
  outcome.unregistered_bytes = math.max(outcome.unregistered_bytes, service.unregistered.bytes)
  outcome.no_reader_s = math.max(outcome.no_reader_s, service.no_reader.seconds)
  outcome.no_writer_s = math.max(outcome.no_writer_s, service.no_writer.seconds)
  for _, row in ipairs(run.result.visible_seconds.count > 0 and PERCENTILES or {}) do
    local seconds, worst = run.result.visible_seconds[row[1]], outcome.visible_s[row[1]]
    outcome.visible_s[row[1]] =
      seconds and worst ~= false and math.max(seconds, worst or 0) or false
  end
  outcome.no_leader_s = math.max(outcome.no_leader_s, service.no_leader.seconds)
  outcome.takes_s = takes and math.max(outcome.takes_s or 0, takes.last) or outcome.takes_s
end

local function read_amounts(run)
  local service, visible = run.service, run.result.visible_seconds
  local amounts = { lost = run.result.lost.bytes, unregistered = service.unregistered.bytes,
    stuck = run.obstacle and 1 or 0 }
  for _, kind in ipairs { "incomplete", "no_reader", "no_writer", "no_leader" } do
    amounts[kind] = service[kind].seconds
  end
  for _, row in ipairs(PERCENTILES) do
    amounts["visible." .. row[1]] = visible.count == 0 and 0 or visible[row[1]] or math.huge
  end
  return amounts
end

--- Returns the preflight.Milestones of a run, from the metrics of sim/script/modules/operations.lua.
local function read_milestones(run, seed)
  local milestones, first_step = { seed = seed }, (run.service.steps or {})[1]
  for name, metric in pairs(first_step and run.result.metrics or {}) do
    local key, pod = name:match("^(.*)_at/?(.*)$")
    if key then milestones[key .. "_s"] = metric.last - first_step.at_s end
    if pod and pod ~= "" then milestones.last_pod = (run.pods[pod] or {}).title or pod end
  end
  return milestones
end

local function add_violations(result, seed, violations)
  local is_counted = {}
  for _, violation in ipairs(result.violations) do
    local property = violation.property
    if violation.tolerated and not is_counted[property] then
      violations[property] = violations[property]
        or { property = property, rank = violation.rank, runs = 0, seed = seed,
          detail = violation.detail }
      violations[property].runs, is_counted[property] = violations[property].runs + 1, true
    end
  end
end

local function is_graver(left, right)
  if left.is_failure ~= right.is_failure then return left.is_failure end
  if left.kind ~= right.kind then return judge.COSTS[left.kind] < judge.COSTS[right.kind] end
  if is_worse(left, right) or is_worse(right, left) then return is_worse(left, right) end
  return left.id .. left.sentence < right.id .. right.sentence
end

--- Returns the name of a limit of --at-most that some run has not decided, or nil.
local function find_open_limit(context, results)
  for name in pairs(context.limits) do
    for _, result in ipairs(results) do
      local status = result.limits[name]
      if status == "undecided" or status == "untested" then return name end
    end
  end
end

--- An operation does not pass if a run has locked a pod out, if a trial has not reached its end, or if a limit is open.
local function qualify_pass(context, outcome, results)
  local open_limit = not outcome.operation.is_trial and find_open_limit(context, results)
  local function count(key) return #map(outcome.milestones, function(run) return run[key] end) end
  if count("locked_out_s") > 0 then
    outcome.verdict = "one_way"
  elseif outcome.operation.is_trial and count("still_open_s") < #outcome.seeds then
    outcome.verdict, outcome.reason = "skipped", "the rollout did not get far enough to tell"
  elseif open_limit then
    outcome.verdict = "undecided"
    outcome.reason = "a run has not decided the limit on " .. open_limit
  end
end

---@param context preflight.Context
---@param operation preflight.Operation
---@param results table[] the result of each run; empty if the operation has no scenario
---@return preflight.Outcome
function judge.judge(context, operation, results)
  local outcome = {
    name = operation.name, title = operation.title, operation = operation,
    reason = operation.skipped, symptoms = { table.unpack(operation.symptoms) },
    seeds = {}, failed_seeds = {}, violations = {}, milestones = {}, amounts = {},
    lost_files = 0, lost_buffers = 0, unregistered_files = 0, incomplete_s = 0, no_reader_s = 0,
    no_writer_s = 0, no_leader_s = 0, visible_s = {}, lost_bytes = 0, unregistered_bytes = 0,
  }
  local symptoms, violations = {}, {}
  for index, result in ipairs(results) do
    local seed = result.seed or context.seeds[index]
    outcome.seeds[index] = seed
    local run = result.verdict ~= "error" and result.service
      and read_run(context, result, operation)
    outcome.milestones[#outcome.milestones + 1] = run and read_milestones(run, seed) or nil
    local is_exempt = run and (operation.is_trial
      or (operation.draft or {}).may_lock_out and result.metrics.locked_out_at)
    -- A verdict that no symptom explains is an error, since a baseline could otherwise hide it. Only stranded files
    -- can fail a run but not the check, whose limit for them is `unregistered`.
    local verdict = run and not is_exempt and add_symptoms(operation, run, seed, symptoms)
    local is_undecided = result.verdict == "undecided"
    if run and (verdict == (is_undecided and "pass" or result.verdict)
      or verdict == "pass" and run.stranded) then
      if verdict == "fail" then table.insert(outcome.failed_seeds, seed) end
      add_metrics(outcome, run)
      outcome.amounts[seed] = read_amounts(run)
      add_violations(result, seed, violations)
    elseif not (is_exempt or outcome.error_seed) then
      outcome.error_seed, outcome.reason = seed, result.error or "the run could not be judged"
    end
  end
  for _, symptom in pairs(symptoms) do
    for measure, total in pairs(#results > 1 and symptom.mean or {}) do
      symptom.mean[measure] = total / #results
    end
    table.sort(symptom.sizes)
    symptom.typical = symptom.sizes[(#symptom.sizes + 1) // 2]
    table.insert(outcome.symptoms, symptom)
  end
  for _, violation in pairs(violations) do table.insert(outcome.violations, violation) end
  table.sort(outcome.symptoms, is_graver)
  local is_failed = #outcome.failed_seeds > 0 or #operation.symptoms > 0
  outcome.verdict = outcome.error_seed and "error" or is_failed and "fail"
    or #results == 0 and "skipped" or "pass"
  if outcome.verdict == "pass" then qualify_pass(context, outcome, results) end
  return outcome
end

return judge
