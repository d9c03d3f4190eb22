-- Describes one run of a sweep. A stored result is untrusted: the members that summary.c copies may hold anything.
local clients = require "reports.run.clients"
local load = require "reports.run.load"
local result = require "reports.run.result"
local violations = require "reports.run.violations"

local runs = {}

---@class summary.Violation one that fails its run
---@field property string
---@field place string
---@field message string the general form of the message of a scenario's own check (cause.h), or ""
---@field node string
---@field pod? string
---@field detail string
---@field time_s number
---@field final_checks boolean
---@field is_own_check boolean
---@field wait string the kind of a wait that timed out, or ""
---@field file string with `line`, the position of a failed c:check, or ""
---@field line integer
---@field rank string
---@field known_in? string
---@field is_expected? boolean
---@field is_leaderless? boolean its run ended unable to elect a leader

---@alias summary.Run table see run_json in summary.c

--- Orders the reasons of runs by their exit codes. That of a higher number explains the verdict better.
runs.GRAVITY = { [0] = 0, [2] = 1, [3] = 2, [1] = 3 }

local function table_or_empty(value) return type(value) == "table" and value or {} end
local function text_or_empty(value) return type(value) == "string" and value or "" end
local function count(value) return math.type(value) == "integer" and math.max(value, 0) or 0 end
local function real(value, default) return type(value) == "number" and value + 0.0 or default end

--- Returns at most `limit` bytes, without a partial character at the end.
local function cut(text, limit)
  return #text <= limit and text or text:sub(1, utf8.offset(text, 0, limit + 1) - 1)
end

---@alias summary.Time { p50: number, p99: number, max: number, missing: integer, is_lower_bound: boolean?,
--- open_from: integer? } the last is the lowest percentile that is only a lower bound

--- Returns the quantiles of a delay, or nil if it has no samples. A missing sample has an infinite delay.
local function delay(totals)
  local samples = totals.arrived
      and count(totals.arrived) + count(totals.after_story) + count(totals.missing)
    or count(totals.count) -- Older databases have only this member.
  local missing = count(totals.unbounded)
  return samples > 0 and {
    p50 = real(totals.p50, math.huge), p99 = real(totals.p99, math.huge), missing = missing,
    max = missing == 0 and real(totals.max) or math.huge,
  } or nil
end

--- Returns the total time of an outage, or a number of files, as a single sample. Returns nil if that is 0.
local function outage(totals)
  local value = real(totals.seconds) or count(totals.count)
  return value > 0 and { p50 = value, p99 = value, max = value, missing = 0 } or nil
end

local TIMES = {
  visible = delay, lag = delay, refill = delay,
  incomplete = outage, no_reader = outage, no_writer = outage, unregistered = outage,
}

--- Returns the delays and outages that the run had, by their names in a sweep's summary.
---@param run summary.Run
---@return table<string, summary.Time>
function runs.times(run)
  local times = {}
  for name, read in next, TIMES do times[name] = read(table_or_empty(run[name])) end
  local bounds = table_or_empty(run.lower_bounds)
  for name, time in next, times do
    time.is_lower_bound = bounds[name .. ".max"] ~= nil or clients.is_open(run[name])
    time.open_from = bounds[name .. ".p50"] and 50 or bounds[name .. ".p99"] and 99
  end
  return times
end

--- Returns nil unless the load made the backlog grow. `limit` names the bottleneck.
---@param run summary.Run
---@return { limit: string }?
function runs.overload(run)
  local names = result.names(run)
  local window =
    load.choose(result.load(run.load, names), result.recovery(run.recovery, names) ~= nil)
  if not window or not load.is_overloaded(window) then return nil end
  return { limit = window.limit and load.resource(window.limit) or "the time of failed fetches" }
end

--- Returns how much the run lost, and its first lost file. Returns nil if it lost nothing.
---@param run summary.Run
---@return table?
function runs.loss(run)
  local lost = table_or_empty(run.lost)
  if count(lost.count) == 0 then return nil end
  local first = table_or_empty(table_or_empty(lost.files)[1])
  return {
    seed = run.seed, ["repeat"] = run["repeat"], files = lost.count, bytes = count(lost.bytes),
    path = text_or_empty(first.path), reason = text_or_empty(first.reason),
    time_s = real(first.time_s, 0.0), writes = count(run.lost_writes),
  }
end

--- Returns ", fault_at=..." for a run of --each-step, or "".
local function fault_suffix(run)
  for _, option in ipairs(run.arguments and run.arguments.options or {}) do
    if (option[2] or ""):find("^fault_at=") then return ", " .. cut(option[2], 120) end
  end
  return ""
end

--- Sets `totals.reason` to the reason of the first run with the worst exit code and, among those, the worst leading
--- cause. `totals.cause` is that cause, if the run has one.
---@param totals { reason: string?, gravity: integer?, cause: summary.Violation? }
---@param run summary.Run
function runs.keep_worst_reason(totals, run)
  local cause = violations.by_rank(run.violations)[1]
  local gravity = runs.GRAVITY[run.exit_code]
  if gravity == 0 and (run.doubt or not runs.loss(run)) then return end
  local is_worse = gravity > (totals.gravity or -1)
  if gravity == totals.gravity and cause and totals.cause then
    is_worse = violations.by_rank({ totals.cause, cause })[1] == cause
  end
  local text = run.reason ~= "" and run.reason or run.error
  if is_worse and text ~= "" then
    totals.gravity, totals.cause = gravity, cause
    totals.reason = ("%s (%s, seed %s%s)"):format(cut(text:match("[^\n]*"), 1024),
      cut(run.scenario, 200), run.seed, fault_suffix(run))
  end
end

local LIMIT_RANKS = { met = 1, untested = 2, undecided = 3, exceeded = 4 }

--- Keeps the worst status that each limit has had in any run.
---@param statuses table<string, string> by the name of each limit
---@param run summary.Run
function runs.keep_worst_limits(statuses, run)
  for name, status in pairs(table_or_empty(run.limits)) do
    local worst_rank = LIMIT_RANKS[statuses[name]] or 0
    if (LIMIT_RANKS[status] or 0) > worst_rank then statuses[name] = status end
  end
end

--- Returns how a run without a violation ended, with the first line of its error.
---@param run summary.Run
---@return string
function runs.describe_end(run)
  return run["end"] .. (run.error == "" and "" or ": " .. cut(run.error:match("[^\r\n]*"), 400))
end

--- Returns the first violation of each cause, in order.
---@param run summary.Run
---@return summary.Violation[]
function runs.causes(run)
  local causes, is_known = {}, {}
  for _, violation in ipairs(run.violations) do
    local key = table.concat({ violation.property, violation.place, violation.message }, "\0")
    if not is_known[key] then causes[#causes + 1], is_known[key] = violation, true end
  end
  return causes
end

return runs
