-- Finds leaks of a local node (wire.md 6.4), from what /proc shows of its processes.
--
-- The use of each resource is sampled between cases. Cases after which it rose and did not fall again are suspects.
-- Once it has risen enough, the usual cases are tried, and then the suspects are bisected and reduced by sending them
-- again. The cause is confirmed in three steps:
--
--   1. Repeating it raises the use steadily, by more than a pool, a cache or a garbage collector's heap would take.
--   2. The use stays after a pause that outlasts the node's time limits.
--   3. It then rises again, so the node does not reuse what it has kept.
--
-- Limits: a leak of less than 4 KiB a case is not told from the memory of nonces. The slow cases are not repeated, so a
-- leak at one of the node's time limits is not found. A leak in a heap that grows in large steps, as Java's does, may
-- be missed.
local client = require("sim.tools.peer.client")
local native = require("sim.tools.peer.native")
local run = require("sim.tools.peer.fuzz.run")
local server_cases = require("sim.tools.peer.fuzz.server_cases")
local steps = require("sim.tools.peer.steps")
local leaks = {}

local SECOND, MILLISECOND, MIB = client.SECOND, client.SECOND // 1000, 1 << 20
local SAMPLE_INTERVAL_NS = 50 * MILLISECOND
local PAUSE_NS, FORWARD_PAUSE_NS = 12 * SECOND, 32 * SECOND -- wire.md 6
local INVESTIGATION_NS, REDUCTION_NS = 90 * SECOND, 10 * SECOND
local REST_FACTOR = 50 -- Sampling and false alarms each take at most about 1/50 of the time.
local BATCH_COUNT_MAX = 32 -- limits the rise between two samples if a leak is faster than it seemed
local WARM_UP_COUNT = 128
local SUSPECT_SAMPLES_MAX, REPEAT_COUNT, ROUND_COUNT, HIGH_EFFORT = 8, 8, 8, 5
-- One case for each usual way in which a request ends. Repeated alone, each shows a leak more clearly than a mixture.
local USUAL_CASES = {
  { "fetch" }, { "fetch", "abandon" }, { "fetch", "set byte_offset 1" },
  { "fetch", "set byte_offset " .. (1 << 30) }, { "fetch", "set byte_offset -1" },
  { "fetch", client.ABSENT }, { "fetch", "set path ../a" }, { "fetch", "flip hmac 0" },
  { "fetch", "age 400" }, { "fetch", "replace 0 x" }, { "fetch", "truncate 20" },
  { "fetch", "type 127" }, { "fetch", "length 0" }, { "fetch", "truncate 20", "reset" },
  { "fetch", "pad 262144", "truncate 200000" }, { "fetch", "pad 262144", client.ABSENT },
  { "fetch", "stall 2", "abandon" },
}

---@class fuzz.Resource
---@field key string in peer.Usage
---@field name string
---@field alarm integer a rise that is investigated at once; at the end of the run, `unit` suffices
---@field unit integer the smallest rise that a measurement trusts
---@field rate_min number the smallest rise for each case that counts as a leak
---@field target integer the rise that step 1 needs
---@field kept number the share of that rise which step 2 needs; connections that close late may cause the rest
---@field span_ns integer a measurement repeats cases for at most this long
---@field quiet_ns integer the time that the node needs to release the resource; 0 if it may keep it
---@field [string] any

-- Java starts a thread for each task until its pool is full, so the target for threads exceeds usual pools.
---@type fuzz.Resource[]
local RESOURCES = {
  { key = "descriptors", name = "descriptors", alarm = 32, unit = 1, rate_min = 0.05,
    target = 128, kept = 0.25, span_ns = 30 * MILLISECOND, quiet_ns = 100 * MILLISECOND },
  { key = "threads", name = "threads", alarm = 32, unit = 1, rate_min = 0.05,
    target = 1400, kept = 0.75, span_ns = 30 * MILLISECOND, quiet_ns = 100 * MILLISECOND },
  { key = "memory_bytes", name = "memory", alarm = 32 * MIB, unit = 4 * MIB, rate_min = 4096,
    target = 192 * MIB, kept = 0.75, span_ns = 200 * MILLISECOND, quiet_ns = 0 },
}
local MEMORY, MEMORY_TARGET_MAX = RESOURCES[3], 768 * MIB
local NO_USAGE = { descriptors = 0, threads = 0, memory_bytes = 0, committed_bytes = 0 }

local send ---@type (fun(list: string[]): boolean)? nil unless the node is watched
local close_connections ---@type fun()
local recent, sample_due_ns = {}, 0 -- the cases since the last sample
local deadline_ns = 0 -- of the current investigation

---- Measuring ----

local function usage() return native.peer_usage() or NO_USAGE end

local function must_stop() return native.is_interrupted() or run.is_overdue(run.LONG_OVERTIME_S) end

local function can_continue()
  return native.now_ns() < deadline_ns and not must_stop()
end

-- Waits until the use is down to `floor`, or has not fallen for `quiet_ns`. Returns the use.
local function settle(resource, floor, quiet_ns)
  local began_ns, level = native.now_ns(), usage()[resource.key]
  local fell_ns = began_ns
  while level > floor and native.now_ns() - fell_ns < quiet_ns and not must_stop() do
    native.pause(math.min(MILLISECOND + (native.now_ns() - began_ns) // 4, 100 * MILLISECOND))
    local latest = usage()[resource.key]
    if latest < level then level, fell_ns = latest, native.now_ns() end
  end
  if resource ~= MEMORY then
    local needed_ns = math.min((fell_ns - began_ns) * 5 // 4, PAUSE_NS)
    resource.quiet_ns = math.max(resource.quiet_ns, needed_ns)
  end
  return level
end

-- Fetches are backdated so that their nonces expire soon, which allows a higher rate. A later `age` overrides that.
local function backdate(list)
  local aged = {}
  for _, step in ipairs(list) do
    aged[#aged + 1] = step
    if step == "fetch" then aged[#aged + 1] = "age " .. server_cases.USUAL_AGE_S end
  end
  return aged
end

-- Sends each case equally often, at least `count` in all. Returns their number. A failed node ends the investigation.
local function repeat_cases(cases, count)
  count = math.ceil(count / #cases) * #cases
  for index = 0, count - 1 do
    if not (send and can_continue()) then break end
    if not send(backdate(cases[index % #cases + 1])) then deadline_ns = 0 end
  end
  return count
end

-- Returns by how much the cases raise the use: for each case, and in all. Slow cases are repeated less often.
local function measure(resource, cases, effort)
  local before, began_ns, count = usage()[resource.key], native.now_ns(), 0
  repeat
    count = count + repeat_cases(cases, 1)
    local is_late = native.now_ns() - began_ns >= resource.span_ns * effort or not can_continue()
  until is_late
    or count >= REPEAT_COUNT * effort
    and (resource ~= MEMORY or usage().memory_bytes >= before + MEMORY.unit)
  local rise = settle(resource, before, resource.quiet_ns) - before
  return rise / count, rise
end

---- Finding the cause ----

-- Returns the half of the cases that raises the use more, or nil if neither does.
local function choose_half(resource, cases, effort)
  local half = table.move(cases, #cases // 2 + 1, #cases, 1, {})
  local rate, rise = measure(resource, half, effort)
  if rise < resource.unit then
    local other = table.move(cases, 1, #cases // 2, 1, {})
    local other_rate, other_rise = measure(resource, other, effort)
    if other_rate > rate then half, rise = other, other_rise end
  end
  return rise >= resource.unit / 4 and half or nil
end

-- Returns the one case that raises the use most, or nil. A rise that was seen gets a second, longer try, since a leak
-- may depend on timing, or first fill the allocator's free memory.
local function bisect(resource, all)
  local cases = all
  while #cases > 1 and can_continue() do
    local half = choose_half(resource, cases, 1)
      or cases ~= all and choose_half(resource, cases, HIGH_EFFORT)
    if not half then return nil end
    cases = half
  end
  return cases[1] and measure(resource, cases, HIGH_EFFORT) >= resource.rate_min and cases[1] or nil
end

-- Raises the use by `amount`, in rounds. Returns the rise for each case, or nil if the use levels off. A heap that only
-- expands has long plateaus, while one with a leak has short ones, in which it reuses its garbage.
local function drive(resource, list, rate, amount)
  local before, count, step = usage()[resource.key], 0, amount / ROUND_COUNT
  local level, fastest = before, rate
  while level < before + amount do
    local goal, count_max = level + step, count * 3 / 2 + 3 * step / fastest
    repeat
      if count >= count_max or not can_continue() then return nil end
      count = count + repeat_cases({ list }, math.min(step / fastest / 4, BATCH_COUNT_MAX))
      level = usage()[resource.key]
    until level >= goal
    rate = (level - before) / count
    fastest = math.max(fastest, rate)
    if rate < resource.rate_min then return nil end
  end
  return rate
end

-- Returns the rise for each case if the steps leak, or nil.
local function confirm(resource, list, rate)
  local before, target = usage(), resource.target
  -- A runtime may fill all the memory that it has committed, before it collects garbage.
  if resource == MEMORY then
    target = math.min(math.max(target, before.committed_bytes), MEMORY_TARGET_MAX)
  end
  local driven = rate >= resource.rate_min and drive(resource, list, rate, target)
  if not driven
    or resource == MEMORY and usage().committed_bytes < before.committed_bytes + target / 2 then
    return nil
  end
  close_connections()
  local base = before[resource.key]
  local pause_ns = table.concat(list):find("ForwardApply") and FORWARD_PAUSE_NS or PAUSE_NS
  deadline_ns = deadline_ns + pause_ns
  local has_stayed = settle(resource, base + target / 8, pause_ns) >= base + target * resource.kept
  if not has_stayed or not drive(resource, list, driven, target / 2) then return nil end
  return resource == MEMORY and driven or rate -- `driven` also counts connections that close late.
end

-- Returns true if a usual case raises the use twice in a row.
local function is_suspect(resource, list)
  -- A leak first fills the allocator's free memory, and on a busy host a measurement ends before that is used up.
  local is_padded = (list[2] or ""):find("^pad ")
  if resource == MEMORY and is_padded then repeat_cases({ list }, WARM_UP_COUNT) end
  return measure(resource, { list }, 1) >= 2 * resource.rate_min
    and measure(resource, { list }, 2) >= 2 * resource.rate_min
end

-- Returns the first usual case that leaks and the rise for each case, or nil. A suspect may only have filled a cache
-- or a heap, so one that is not confirmed does not end the search.
local function try_usual_cases(resource)
  for _, list in ipairs(USUAL_CASES) do
    if not can_continue() then return nil end
    local rate = is_suspect(resource, list)
      and confirm(resource, list, (measure(resource, { list }, HIGH_EFFORT)))
    if rate then return list, rate end
  end
end

-- Returns the steps that leak and the rise for each case, or nil.
local function find_cause(resource, cases)
  if not native.options.is_replay then
    local usual, usual_rate = try_usual_cases(resource)
    if usual then return usual, usual_rate end
  end
  local list = bisect(resource, cases)
  local rate = list and measure(resource, { list }, HIGH_EFFORT) or 0
  if not list or rate < resource.rate_min then return nil end
  if not native.options.is_replay then
    local until_ns = native.now_ns() + REDUCTION_NS
    list = run.reduce(list, function(shorter)
      return native.now_ns() < until_ns and can_continue()
        and measure(resource, { shorter }, 2) >= math.max(rate / 8, resource.rate_min)
    end)
    rate = measure(resource, { list }, HIGH_EFFORT)
  end
  return list, confirm(resource, list, rate)
end

local function restart_watch(resource, current)
  resource.base, resource.suspects = current, {}
end

-- Returns the outcome and the steps of a leak, or nothing.
local function investigate(resource, cases)
  local began_ns = native.now_ns()
  deadline_ns = began_ns + INVESTIGATION_NS
  local list, rate = find_cause(resource, cases)
  if not rate then
    if deadline_ns > 0 and native.now_ns() > deadline_ns then
      table.insert(run.notes, ("The node's use of %s grew, but too slowly to confirm a leak.")
        :format(resource.name))
    end
    return nil
  end
  resource.is_reported = true
  local amount = resource == MEMORY and ("%.0f KiB"):format(rate / 1024) or ("%.2g"):format(rate)
  return {
    kind = "leak", rule = "leak", detail = resource.name,
    expected = ("the node frees the %s of connections that have ended"):format(resource.name),
    observed = amount .. " more for each repetition of the steps, even after a pause",
  }, list
end

---- Watching ----

-- A garbage-collected heap is committed in advance, so filling it raises only the resident memory.
local function has_risen(resource, current, amount)
  return current[resource.key] > resource.base[resource.key] + amount
    and (resource ~= MEMORY or current.committed_bytes > resource.base.committed_bytes + amount)
end

-- Many connections at once raise the use for a moment, which must not cost an investigation.
local function stays_risen(resource, amount)
  local until_ns = native.now_ns() + 100 * MILLISECOND
  while has_risen(resource, usage(), amount) do
    if resource == MEMORY or native.now_ns() > until_ns then return true end
    native.pause(2 * MILLISECOND)
  end
  return false
end

-- Investigates the suspects of each resource whose use has risen. Returns the results of `investigate`.
local function check(current, is_last)
  for _, resource in ipairs(RESOURCES) do
    local began_ns, amount = native.now_ns(), is_last and 2 * resource.unit or resource.alarm
    if not resource.is_reported and (is_last or began_ns >= resource.due_ns)
      and has_risen(resource, current, amount) and stays_risen(resource, amount) then
      if resource ~= MEMORY then close_connections() end
      local cases, floor = {}, resource.base[resource.key] + 2 * resource.unit
      if resource ~= MEMORY or has_risen(MEMORY, current, MEMORY.alarm) then -- Less is too noisy.
        for index, suspect in ipairs(resource.suspects) do cases[index] = suspect.cases end
      end
      local outcome, list
      if settle(resource, floor, resource.quiet_ns) > floor then
        outcome, list = investigate(resource, steps.join(cases))
      end
      current = usage()
      restart_watch(resource, current)
      local spent_ns = native.now_ns() - began_ns
      resource.due_ns = native.now_ns() + spent_ns * REST_FACTOR
      run.extra_ns = run.extra_ns + spent_ns
      if outcome then return outcome, list end
    end
  end
end

-- Each suspect holds the cases between two samples, and the use that they left. One whose rise is gone is dropped.
local function update_suspects(resource, current)
  local suspects, level = resource.suspects, current[resource.key]
  while #suspects > 0 and level <= suspects[#suspects].before do table.remove(suspects) end
  if level < resource.base[resource.key] and resource ~= MEMORY then resource.base = current end
  local last = suspects[#suspects]
  local before = last and last.after or resource.base[resource.key]
  if level > before then
    table.insert(suspects, { before = before, after = level, cases = recent })
    if #suspects > SUSPECT_SAMPLES_MAX then table.remove(suspects, 1) end
  elseif last then
    last.after = level
  end
end

-- Returns true if new connections show in the watched processes. Those of `docker run` or a wrong --pid lack them.
local function holds_connections()
  native.pause(10 * MILLISECOND) -- Earlier connections are still closing.
  local before, until_ns, connections = usage().descriptors, native.now_ns() + 2 * SECOND, {}
  for _ = 1, REPEAT_COUNT do
    local connection = native.dial(1)
    if connection then native.send(1, connection, "\0") end
    connections[#connections + 1] = connection
  end
  while usage().descriptors <= before and native.now_ns() < until_ns do
    native.pause(MILLISECOND)
  end
  local has_more = usage().descriptors > before
  for _, connection in ipairs(connections) do native.hang_up(1, connection) end
  return has_more
end

--- Starts to watch, and adds a note on what is watched. Returns a problem with --pid, or nil.
---@param try fun(list: string[]): boolean sends a case, and returns false if the node has died or hangs
---@param close fun() closes the connections that the fuzzer keeps between cases
---@return string?
function leaks.begin(try, close)
  local options, note = native.options, "Leaks were not watched: give --pid, or `-- COMMAND`."
  local current = usage()
  if (options.pid or options.has_command) and holds_connections() then
    send, close_connections = try, close
    note = "Descriptors, threads and memory were watched for leaks."
    for _, resource in ipairs(RESOURCES) do
      resource.due_ns = 0
      restart_watch(resource, current)
    end
  elseif options.pid then
    return ("--pid %d: %s"):format(options.pid, current == NO_USAGE
      and "no such process, or it belongs to another user"
      or "neither this process nor its children accept the connections to " .. options.peer)
  elseif options.has_command then
    note = "Leaks were not watched: the node is not a readable child process of the command."
  end
  table.insert(run.notes, note)
end

--- Call this function after each case, with its connections closed.
---@param list string[]
---@return fuzz.Outcome?
---@return string[]? steps
function leaks.observe(list)
  if not send then return nil end
  recent[#recent + 1] = list
  if native.now_ns() < sample_due_ns then return nil end
  native.pause(MILLISECOND // 4) -- The node has to notice that the last connection has ended.
  local began_ns, current = native.now_ns(), usage()
  local interval_ns = math.max(SAMPLE_INTERVAL_NS, (native.now_ns() - began_ns) * REST_FACTOR)
  for _, resource in ipairs(RESOURCES) do update_suspects(resource, current) end
  local outcome, cause = check(current, false)
  recent, sample_due_ns = {}, native.now_ns() + interval_ns
  return outcome, cause
end

--- Investigates smaller rises at the end of a search, or the steps of a replayed leak.
---@param replay? string[]
---@return fuzz.Outcome?
---@return string[]? steps
function leaks.finish(replay)
  if not send then return nil end
  local current = usage()
  if current == NO_USAGE then table.insert(run.notes, "The watched process ended early.") end
  for _, resource in ipairs(RESOURCES) do
    update_suspects(resource, current)
    local outcome = replay and investigate(resource, { replay })
    if outcome then return outcome, replay end
  end
  if not replay then return check(current, true) end
end

return leaks
