-- Judges the runs of an operation by what users notice.
local judge = {}

---@alias preflight.SymptomKind
---| "lost" # no disk has an acknowledged file any more
---| "unregistered" # an acknowledged file never reached the file manifest
---| "incomplete" # a ready pod answered queries with rows missing or doubled
---| "no_reader" # no ready pod answered queries
---| "no_leader"
---| "stuck" # a rollout, a drain or the cluster never recovered
---| "cannot_start" # pods would not start as configured
---| "no_room" # the data does not fit a volume

---@class preflight.Symptom
---@field id string "OPERATION/KIND/WORKLOAD", or "OPERATION/KIND" without a workload
---@field operation string the operation's name
---@field kind preflight.SymptomKind
---@field is_failure boolean false if it is only reported: it is within its limit, or the operation forces it
---@field workload? string the name of the StatefulSet or Deployment
---@field pod? string the pod of the worst run
---@field seconds? number the duration in the worst run
---@field files? integer the number of files in the worst run
---@field limit_s? number the limit on `seconds`
---@field failed_seeds integer[] the seeds in which it fails the check, or in which it occurs if it is no failure
---@field seed? integer the worst run; absent if the manifests alone show the symptom
---@field service? table the member `service` of that run's result
---@field sentence string for users, with a full stop and without the number of seeds
---@field file? string with `line`, the place in the manifests, if they alone show the symptom
---@field line? integer

---@class preflight.Violation an internal property that runs violated
---@field property string
---@field runs integer
---@field seed integer the first of these runs
---@field detail string

---@class preflight.Outcome
---@field name string
---@field title string
---@field operation preflight.Operation
---@field verdict "pass"|"fail"|"error"|"skipped"
---@field reason? string the error, or why the operation was skipped
---@field error_seed? integer the first run that ended with an error
---@field seeds integer[] the seeds that ran
---@field failed_seeds integer[]
---@field lost_files integer this and the following metrics are those of the worst run
---@field unregistered_files integer
---@field incomplete_s number
---@field incomplete_pod? string
---@field no_reader_s number
---@field no_leader_s number
---@field takes_s? number the duration of the operation; absent if no run completed it
---@field violations preflight.Violation[] these do not decide the verdict
---@field symptoms preflight.Symptom[] failures first, and the gravest kind first

---@param context table a preflight.Context
---@param operation preflight.Operation
---@param results table[] the result of each run; empty if the operation is skipped
---@return preflight.Outcome
function judge.judge(context, operation, results)
  error(("not implemented: %s %s %s"):format(context, operation, results))
end

return judge
