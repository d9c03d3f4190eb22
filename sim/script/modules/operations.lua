-- The module "replisim.operations": the steps and waits of the scenarios that `replisim check` and `import-k8s` write
-- (docs/reference/simulation.md). It runs in the sandbox, and uses only the calls that any scenario has. Users keep
-- those scenarios, so a function here must keep its meaning.
local pace = require "replisim.pace"
local tables = require "replisim.facts"
local parse, release_facts = tables.parse, tables.release_facts

local operations = {}

local FILE_ROWS = 50000 -- the default of Arc's ingest.max_buffer_size
local BUFFER_WAIT_S = 6 -- a little more than the default of Arc's ingest.max_buffer_age_ms
local SOAK_S = 30 -- Arc's leader tries three times in this period to turn staged compaction on.
local WRITES_PER_S_MAX = 1000 -- the limit of c:clients
local JOIN_WAIT_S, PAUSE_ROUNDS = 15, 3

--- An operation on the controllers of a cluster, under the load of clients.
---@class operations.Operation
---@field c table the cluster
---@field sets table<string, table> the controllers by name; the scenario may add some
---@field options operations.Options
---@field began number the start of the metric `takes`, which omits the waits that an exact run does not have
---@field step_count integer the steps that have begun
---@field is_merge_due? boolean the only merge of the run has yet to start
---@field clients? table
---@field pace? pace.Pace
---@field is_staged? boolean the cluster has turned staged compaction on; absent unless that is watched
---@field is_queried? table<string, boolean> by controller or "pod/NAME"; absent if clients query all pods
local Operation = {}
Operation.__index = Operation

---@class operations.Options
---@field patience number the seconds without progress after which a wait fails
---@field merge? integer the inputs of the merge that accompanies each step
---@field merge_steps? integer if above 0, a run has exactly one merge, which accompanies one of this many first steps
---@field every number|string clients write `bytes` in this time; a duration, or a range of durations
---@field bytes number|string a size, or a range of sizes
---@field pieces? number the number of writes in that time; the default is 1
---@field jitter? number each time between two writes varies by up to this share, from 0 to 1
---@field file_rows? integer in `bytes`
---@field measurements? integer this and `buffer_age` are options of c:clients
---@field buffer_age? number
---@field merger? "compactor"|"writer" the role that merges; the default is the first
---@field unmerged? integer the `count` of c:assume_files
---@field registrations? number its `rate`; with 0 or by default, sorting takes no time
---@field combine? integer the writes that become one while nothing changes; it needs `registrations` and `file_size`
---@field file_size? integer

--- The controllers and pods behind the clients' Services, as in c:clients.
---@alias operations.Services { writes: (string|string[])[]?, queries: (string|string[])[]? }

--- Returns what keeps a step from completing. If the obstacle is a pod, `text` has a %s for its name.
local function obstacle(text, pod)
  return { text = pod and text:format(pod.name) or text, pod = pod and pod.name }
end

--- Returns the first result that `test` gives for a node, its pod and the name of its controller.
local function find_pod(self, test)
  for name, set in pairs(self.sets) do
    for _, node in ipairs(set:pods()) do
      local found = test(node, node:pod(), name)
      if found then return found end
    end
  end
end

-- ---- Clients ------------------------------------------------------------------------------------

--- Returns the two ends of an option in seconds or bytes. They are equal unless it is a range.
local function read_ends(options, name, kind)
  local value = options[name]
  if type(value) == "number" then return value, value end
  parse(kind, value, name) -- This rejects an invalid range as a whole.
  local low, high = value:match("^(.-)%.%.(.*)")
  return parse(kind, low or value), parse(kind, high or value)
end

--- Returns the options of c:clients that produce the load. Each write has at least one byte, and a load that needs
--- more than WRITES_PER_S_MAX arrives in fewer and larger writes.
local function client_options(options)
  local shortest_s, longest_s = read_ends(options, "every", "duration")
  local smallest, largest = read_ends(options, "bytes", "size")
  local pieces = math.min(options.pieces or 1, longest_s * WRITES_PER_S_MAX)
  local jitter = options.jitter or 0
  assert(jitter >= 0 and jitter <= 1, "jitter: expected a number from 0 to 1")
  shortest_s, longest_s = shortest_s * (1 - jitter), longest_s * (1 + jitter)
  local function piece_bytes(bytes) return math.max(math.ceil(bytes / pieces), 1) end
  return {
    rate = shortest_s == longest_s and pieces / longest_s or nil,
    every = shortest_s < longest_s
      and ("%.9f..%.9f"):format(shortest_s / pieces, longest_s / pieces) or nil,
    bytes = smallest == largest and piece_bytes(largest)
      or piece_bytes(smallest) .. ".." .. piece_bytes(largest),
    rows = math.ceil((options.file_rows or FILE_ROWS) / pieces / (options.measurements or 1)),
    measurements = options.measurements, buffer_age = options.buffer_age,
  }
end

--- Starts the clients, or moves them to other Services. A file's bytes and rows arrive in `pieces` writes, so that
--- Arc's write buffers are rarely empty.
---@param services operations.Services
function Operation:connect(services)
  if self.clients then
    self.clients:move(services)
  else
    local options = client_options(self.options)
    options.writes, options.queries = services.writes, services.queries
    self.clients = self.c:clients(options)
  end
  self.is_queried = services.queries and {}
  for _, item in ipairs(services.queries or {}) do
    for _, name in ipairs(type(item) == "table" and item or { item }) do
      self.is_queried[name] = true
    end
  end
end

-- ---- Waits --------------------------------------------------------------------------------------

--- Waits until `find_obstacle` returns nothing. The run fails after `patience` without progress: no more pods are
--- updated or available, and no pod copies files faster than they are written. `is_waiting`, if given, is a cheaper
--- test of whether there is an obstacle.
local function await(self, find_obstacle, is_waiting)
  local c, patience = self.c, self.options.patience
  local best, deadline = {}, c:now() + patience
  local function note(key, value)
    if best[key] and value <= best[key] then return end
    best[key], deadline = value, c:now() + patience
  end
  while (is_waiting or find_obstacle)(self) do
    local written = self.clients:status().files
    for name, set in pairs(self.sets) do
      local status = set:status()
      note(name .. " updated", status.updatedReplicas)
      note(name .. " available", status.availableReplicas)
      for _, node in ipairs(set:pods()) do note(node, node:stats().pulled - written) end
    end
    local found = c:now() >= deadline and find_obstacle(self)
    if found then c:wait(function() return false end, 0, found.text, { pod = found.pod }) end
    c:sleep(1)
  end
end

local function unready_pod(self)
  local found = find_pod(self, function(_, pod)
    local state = pod.state == "Running" and "Running but not ready" or "in state " .. pod.state
    return (pod.state ~= "Running" or not pod.ready) and obstacle("pod %s stays " .. state, pod)
  end)
  for name, set in pairs(self.sets) do
    found = found
      or not set:status().complete and obstacle(name .. " does not complete its rollout")
  end
  if found and not self.c:leader() then found.text = found.text .. ", and there is no leader" end
  return found
end

--- Returns the obstacle of the first pod that answers wrongly. With `only`, no other pod is queried.
local function wrong_answer(self, only)
  return find_pod(self, function(node, pod, name)
    if only and pod.name ~= only then return nil end
    local is_queried = node.role ~= "compactor" and (not self.is_queried or self.is_queried[name]
      or self.is_queried["pod/" .. pod.name])
    local answer = is_queried and node:query() or {}
    return answer.gated and obstacle("pod %s keeps refusing queries", pod)
      or (answer.duplicated or 0) > 0 and obstacle("pod %s keeps reading rows twice", pod)
  end)
end

--- Records when Kubernetes last began to stop a pod, and when that pod started again.
local function record_last_stop(self)
  local stop, start
  for _, set in pairs(self.sets) do
    for _, event in ipairs(set:events()) do
      if event.reason == "Terminating" and (not stop or event.time >= stop.time) then
        stop, start = event, nil
      elseif event.reason == "Started" and stop and event.pod == stop.pod then
        start = event
      end
    end
  end
  if stop then self.c:metric("last_stop_at/" .. stop.pod, stop.time) end
  if start then self.c:metric("last_start_at", start.time) end
end

--- Waits until all pods are ready, and one of them leads.
local function await_pods(self, metric)
  local c = self.c
  c:sleep(1) -- Kubernetes notices what the step did.
  await(self, function()
    local found = unready_pod(self)
    if metric and not found then
      c:metric(metric, c:now())
      if self.is_staged == false then record_last_stop(self) end
      metric = nil
    end
    return found or not c:leader() and obstacle("no pod becomes the leader")
  end)
end

--- Waits until all pods are ready, have all files and answer correctly.
---@param metric? string gets the time at which Kubernetes first reports all pods as ready and updated
function Operation:recover(metric)
  local c, is_settled = self.c, false
  await_pods(self, metric)
  c:go(function() is_settled = c:settle("30d") end)
  await(self, function()
    return unready_pod(self) or find_pod(self, function(node, pod)
      return not node:holds_all() and obstacle("pod %s does not get all files", pod)
    end) or obstacle("the pods do not finish registering and copying files")
  end, function() return not is_settled end)
  -- A query visits all files, so the other pods are queried only once the last obstacle is gone.
  local last
  await(self, wrong_answer, function()
    last = last and wrong_answer(self, last.pod) or wrong_answer(self)
    return last
  end)
end

-- ---- Steps --------------------------------------------------------------------------------------

--- Returns the running pods that merge, or nil unless there are some and all have caught up.
local function find_mergers(self)
  local nodes = self.c:nodes{ role = self.options.merger or "compactor", up = true }
  for _, node in ipairs(nodes) do
    if not node:ready() then return nil end
  end
  return nodes[1] and nodes
end

--- Starts a merge within 20 s. If no pod is able to make it then, it is skipped, unless it is the only one of the run.
local function schedule_merge(self)
  local c, inputs = self.c, self.options.merge or 0
  c:go(function()
    c:sleep("0s..20s")
    while self.is_merge_due and not find_mergers(self) do c:sleep(1) end
    self.is_merge_due = false
    local mergers = inputs > 1 and find_mergers(self)
    if not mergers then return end
    for _, node in ipairs(mergers) do
      if #node:files{ limit = 2 * inputs + 1 } <= 2 * inputs then return end
    end
    c:compact{ inputs = inputs }
  end)
end

--- Returns the number of the step that the only merge accompanies. Consecutive seeds try all steps. Their order shifts
--- in each round, so that each step also meets each element of op:choose.
local function choose_merge_step(self)
  local index, count = self.c.seed - 1, self.options.merge_steps
  return (index + index // count) % count + 1
end

--- A step closely follows a flush, so that it meets copies under way, and may coincide with a merge. The harm of merges
--- adds up, so `merge_steps` keeps their number independent of how soon pods stop and recover.
local function begin_step(self)
  local c = self.c
  self.step_count = self.step_count + 1
  if self.pace then self.began = self.began + self.pace:prepare_step(BUFFER_WAIT_S) end
  local file_count, deadline = self.clients:status().files, c:now() + BUFFER_WAIT_S
  self.clients:write()
  while self.clients:status().files == file_count and c:now() < deadline do c:sleep("50ms") end
  if (self.options.merge_steps or 0) == 0 then
    schedule_merge(self)
  elseif self.step_count == choose_merge_step(self) then
    self.is_merge_due = (self.options.merge or 0) > 1
    schedule_merge(self)
  end
  c:sleep("0s..2s")
  -- A piece for each writer ensures that the step also meets rows in its buffer.
  local has_pieces = (self.options.pieces or 1) > 1
  for _ in ipairs(has_pieces and c:nodes{ role = "writer", up = true } or {}) do
    self.clients:write()
  end
end

--- Lets the cluster recover, and begins another step.
function Operation:next_step()
  self:recover()
  begin_step(self)
end

--- Returns the node of a pod that is given as { CONTROLLER, ORDINAL }.
---@param target { [1]: string, [2]: integer }
---@return table
function Operation:pod(target) return self.sets[target[1]]:pod(target[2]) end

--- Returns the element that the seed selects, so that consecutive seeds try all of them.
---@generic T
---@param choices T[]
---@return T
function Operation:choose(choices) return choices[(self.c.seed - 1) % #choices + 1] end

--- Replaces the pods of a StatefulSet with OnDelete as an operator does: one at a time, from the highest ordinal.
---@param set table
---@param replicas integer
function Operation:delete_pods(set, replicas)
  for ordinal = replicas - 1, 0, -1 do
    await(self, unready_pod)
    self.c:step("delete", set:pod(ordinal))
    assert(set:pod(ordinal):delete_pod())
  end
end

--- Releases the pods that `partition` holds back, once the others are ready.
---@param set table
function Operation:release_partition(set)
  await(self, unready_pod)
  self.c:step("set partition to 0")
  set:patch{ updateStrategy = { rollingUpdate = { partition = 0 } } }
end

--- Drains each Node as soon as the one before it is empty.
---@param names string[]
---@param reboot_s number how long a pod that can run nowhere else waits for its Node
function Operation:drain_nodes(names, reboot_s)
  local c = self.c
  for _, name in ipairs(names) do
    c:step("drain " .. name)
    c:machine(name):drain{ wait = false, timeout = 0 }
    await(self, function()
      local stays = find_pod(self, function(_, pod) return pod.machine == name and pod end)
      return stays
        and (unready_pod(self) or obstacle("a disruption budget forbids evicting pod %s", stays))
    end)
    if find_pod(self, function(_, pod) return pod.state == "Pending" end) then c:sleep(reboot_s) end
    c:machine(name):uncordon()
  end
end

--- Like drain_nodes, but the evicted pods of all controllers share the given new Nodes.
---@param names string[]
---@param new_names string[]
---@param reboot_s number
function Operation:drain(names, new_names, reboot_s)
  for _, set in pairs(self.sets) do set:patch{ machines = new_names } end
  self:drain_nodes(names, reboot_s)
end

--- Cuts the power of some Nodes, such as those of a zone, and restores it after a while.
---@param label string
---@param names string[]
---@param down_s number
function Operation:cut_power(label, names, down_s)
  local c = self.c
  c:step("power off " .. label)
  for _, name in ipairs(names) do c:machine(name):power_off() end
  c:sleep(down_s)
  c:step("power on " .. label)
  for _, name in ipairs(names) do c:machine(name):recover() end
end

local function power_off_and_wait(c, name, down_s)
  c:step("power off " .. name)
  c:machine(name):power_off()
  c:sleep(down_s)
  c:step("replace " .. name)
end

--- Cuts the power of a Node, and after a while removes it with its local disks. Its pods move to other Nodes.
---@param name string
---@param down_s number
function Operation:replace_node(name, down_s)
  power_off_and_wait(self.c, name, down_s)
  self.c:machine(name):destroy()
end

--- Cuts the power of a pod's Node, and after a while replaces the Node and its local disks.
---@param node table
---@param down_s number
function Operation:lose_node(node, down_s)
  local machine = assert(self.c:machine(node))
  power_off_and_wait(self.c, node:pod().machine, down_s)
  for _, set in pairs(self.sets) do set:patch{ machines = { "new-node" } } end
  machine:destroy()
end

local function has_lost_file(c)
  local nodes = c:nodes{ up = true }
  for _, node in ipairs(nodes) do
    if node:holds_all() then return false end
  end
  for _, file in ipairs(c:manifest()) do
    local has_copy = false
    for _, node in ipairs(nodes) do has_copy = has_copy or node:has(file.path) end
    if not has_copy then return true end
  end
  return false
end

--- Lets the cluster recover. If a registered file was lost, it then replaces a pod of the controller, which shows
--- whether pods can still start.
---@param set table
function Operation:restart_after_loss(set)
  self:recover()
  if not has_lost_file(self.c) then return end
  self.c:step("delete", set:pods()[1])
  assert(set:pods()[1]:delete_pod())
end

-- ---- Changes of the release ---------------------------------------------------------------------

--- Waits until the rollouts have gone as far as their partitions allow, and lets the cluster run for a while.
---@param metric? string gets the time at which that has ended
function Operation:soak(metric)
  await_pods(self)
  self.c:sleep(SOAK_S)
  if metric then self.c:metric(metric, self.c:now()) end
end

--- Disrupts the leader's pod or Node, and waits until all pods are ready again.
---@param fault "power-off"|"crash"|"drain"
---@param down_s number
function Operation:disrupt_leader(fault, down_s)
  await_pods(self)
  local leader = self.c:leader()
  local pod = leader:pod()
  begin_step(self)
  if fault == "crash" then
    self.c:step("kill", leader)
    leader:kill{ host = false }
  elseif fault == "drain" then
    self:drain_nodes({ pod.machine }, down_s)
  else
    self:cut_power("the Node of " .. pod.name, { pod.machine }, down_s)
  end
  self:soak()
end

--- Records when the cluster turns staged compaction on, and which pod was stopped last. The call returns immediately.
function Operation:watch_staging()
  local c = self.c
  self.is_staged = false
  c:go(function()
    c:wait_event("staging-enabled", { timeout = "30d" })
    self.is_staged = true
    c:step("staged compaction is on")
    c:metric("staging_at", c:now())
    record_last_stop(self)
  end)
end

local function stages_compaction(node) return release_facts[node.release].stages_compaction end

local function locked_out_pod(self)
  return self.is_staged and find_pod(self, function(node, pod)
    return pod.state == "Running" and not stages_compaction(node) and node
  end)
end

--- Fails the run once a pod runs a release without staged compaction while that is on. The call returns immediately.
---@param is_staged? boolean it is on already; otherwise op:watch_staging must observe that
function Operation:watch_old_pods(is_staged)
  local c, name = self.c, nil
  self.is_staged = is_staged or self.is_staged
  c:every(1, function()
    local node = not name and locked_out_pod(self)
    if not node then return end
    name = node:pod().name
    c:metric("locked_out_at", c:now())
    -- A leader of the older release admits the pod.
    if c:wait_event("join-refused", { node = node, timeout = JOIN_WAIT_S }) then
      c:metric("refused_at", c:now())
    end
    c:wait(function() return false end, 0,
      ("pod %s lacks staged compaction, which the cluster has turned on"):format(name),
      { pod = name })
  end)
end

--- Deletes the new pods one at a time, except for the leader. An old leader does not record that a joining pod can
--- stage compaction, so that stays off until the pod joins again.
function Operation:restart_pods()
  for _, set in pairs(self.sets) do
    for _, node in ipairs(set:pods()) do
      if stages_compaction(node) and node ~= self.c:leader() then
        self.c:step("delete", node)
        assert(node:delete_pod())
        await_pods(self)
      end
    end
  end
  self.c:sleep(SOAK_S)
end

--- Tests whether the only old pod keeps staged compaction off: first as it is, and then when it and the others restart.
---@param set table its partition keeps the first pod on the old release
function Operation:test_pause(set)
  local c = self.c
  if self.is_staged then return end
  c:metric("paused_at", c:now())
  for round = 1, PAUSE_ROUNDS do
    c:step("delete", set:pod(0))
    assert(set:pod(0):delete_pod())
    self:soak()
    if round < PAUSE_ROUNDS and not self.is_staged then self:restart_pods() end
  end
  if not self.is_staged then c:metric("still_open_at", c:now()) end
end

-- ---- Beginning and end --------------------------------------------------------------------------

--- Lets the cluster recover, and records the metrics `rolled_out_at` and `takes`. The files of the next `tail_s`
--- seconds must reach all pods, too.
---@param tail_s number
function Operation:finish(tail_s)
  self:recover("rolled_out_at")
  self.c:metric("takes", self.c:now() - self.began)
  local deadline = self.c:now() + self.options.patience
  while self.is_merge_due and self.c:now() < deadline do self.c:sleep(1) end
  self.c:sleep(tail_s)
  self:recover()
end

--- Returns the number of files with which the pods begin.
---@param params { data: number, file_size: number }
---@return integer
function operations.count_files(params) return math.floor(params.data / params.file_size + 0.5) end

--- Removes the initial files from a controller's pods, except from the first writer, which wrote them.
---@param set table
function operations.remove_copies(set)
  for _, node in ipairs(set:pods()) do
    for _, path in ipairs(node.id ~= "writer-1" and node:files() or {}) do node:remove(path) end
  end
end

--- Starts the clients, lets them write for a while, and begins the first step.
---@param c table
---@param sets table<string, table>
---@param options operations.Options
---@param services? operations.Services
---@return operations.Operation
function operations.begin(c, sets, options, services)
  local self = setmetatable({ c = c, sets = sets, options = options, step_count = 0 }, Operation)
  self:connect(services or {})
  if (options.registrations or 0) > 0 then
    c:assume_files{ count = options.unmerged, rate = options.registrations }
  end
  self.pace = (options.combine or 1) > 1 and pace.start(c, sets, self.clients, options) or nil
  c:sleep("15s..20s")
  self.began = c:now()
  begin_step(self)
  return self
end

return operations
