-- Tests a client alone (`--client`, wire.md 12.8). Starts the command for each test file in a new folder, and again in
-- the same folder until it has the file. Passes what each process has left to the judge.
local Origin = require("sim.tools.peer.origin")
local client = require("sim.tools.peer.client")
local events = require("sim.tools.peer.events")
local native = require("sim.tools.peer.native")
local launcher = {}

local SECOND = client.SECOND
local POLL_NS, SAMPLE_NS = SECOND // 200, SECOND // 10
local LATE_POLLS = 10
local START_NS = 15 * SECOND -- until the first request of a process
local IDLE_NS = 7 * SECOND -- after a fetch; wire.md allows 5 s
local PROMPT_NS = SECOND -- shorter than any time limit of the client or of the judge
local STARTING_MAX = 3 -- processes that have not sent a request yet, and compete for the CPU
local FETCHES_MAX, GAVE_UP = 10, 75
local MEMORY_BYTES_MAX = 512 << 20

---@class peer.Job the processes of one test file
---@field folder string
---@field start_count integer
---@field process? userdata nil between two starts
---@field fetch_count integer of this process
---@field sampled_ns integer when its memory was last read
---@field started_ns? integer
---@field is_delayed? boolean a process has taken PROMPT_NS
---@field is_killed? boolean
---@field former_fault? string that of the file when the process started

---@class peer.Launcher: peer.Origin
local Launcher = {}
local jobs = {} ---@type table<peer.Probe, peer.Job>
local root ---@type string

local function final_path(file) return jobs[file].folder .. "/" .. file.path end

local function start(self, file, job)
  -- A watch creates the parent folders. Cases without flaws leave that to the client.
  if file.case.answers[1] and not native.watch_folder(final_path(file):match("(.*)/")) then
    self.is_cancelled = true
    return
  end
  job.started_ns, file.is_prompt = native.now_ns(), false
  job.process = native.start_client(job.folder,
    { self.address, file.path, tostring(file.size_bytes), file.sha256, job.folder },
    { "REPLISIM_PEER_ID=" .. self.node.sender,
      "ARC_CLUSTER_REPLICATION_FETCH_TIMEOUT_MS=" .. native.options.fetch_timeout_ms })
  job.start_count, job.fetch_count, job.is_killed = job.start_count + 1, 0, false
  job.sampled_ns, job.former_fault, file.active_ns = native.now_ns(), file.fault, native.now_ns()
  self.is_cancelled = self.is_cancelled or not job.process
end

-- Any file that holds a beginning of the test file counts as a partial file.
local function resize_partial_files(file, paths, size_bytes)
  for _, path in ipairs(paths) do
    local bytes = native.read_file(path, file.size_bytes) or ""
    if bytes ~= "" and bytes == file.content:sub(1, #bytes) then
      native.resize_file(path, size_bytes)
      file.clean_bytes_min = math.min(file.clean_bytes_min, #bytes)
      file.staged_bytes_max = math.max(file.staged_bytes_max, size_bytes)
    end
  end
end

-- Judges a process that has left no file. Returns true if another start can show more.
local function on_missing(file, job, code)
  if code == 0 then file:fail("false_success") end
  if file.must_have_file then file:fail("gave_up", file.is_unusual) end
  if file.asked_count == 0 and not file.case.hash_digit then file:fail("no_request") end
  if code == 0 or file.asked_count == 0 or file.case.hash_digit then return false end
  if file:is_overdue(job.start_count) then
    file:fail("stuck")
    return false
  end
  local paths = native.list_files(job.folder)
  if file.flaws.part_bytes > 0 then resize_partial_files(file, paths, file.flaws.part_bytes) end
  file.flaws.persist, file.flaws.part_bytes, file.must_have_file = nil, 0, false
  -- An honest answer to a client without any file would repeat the simplest case. A kill may leave a lock, though.
  return #paths > 0 or job.is_killed or job.fetch_count == 0
    or file.answer_index < #file.case.answers
end

-- Ends a process, and judges what it has left. `fault` is the limit that it has exceeded, if any.
local function finish(file, job, fault)
  local code, exit, output = native.stop_client(job.process)
  local bytes = native.read_file(final_path(file), file.size_bytes + 1)
  job.is_delayed = job.is_delayed or native.now_ns() >= job.started_ns + PROMPT_NS
  job.process, file.is_prompt = nil, not job.is_delayed
  file:fail(fault)
  if not (fault or job.is_killed or code == 0 or code == GAVE_UP) then file:fail("crashed") end
  if bytes and file:on_published(bytes) and code == GAVE_UP then file:fail("gave_up") end
  local may_continue = not bytes and on_missing(file, job, code) and not fault
  if native.was_changed(file.path:match("[^/]*$")) and file.size_bytes > 0 then
    file:fail("published_early")
  end
  if file.fault ~= job.former_fault then
    file.exit, file.output = not (fault or job.is_killed) and exit or nil, output
  end
  if not may_continue then file:conclude() end
end

-- Returns the limit that a running process has exceeded, or nil.
local function exceeded_limit(file, job)
  local now_ns = native.now_ns()
  if now_ns > job.sampled_ns + SAMPLE_NS then
    job.sampled_ns = now_ns
    if native.client_memory(job.process) > MEMORY_BYTES_MAX then return "memory" end
  end
  if job.fetch_count > FETCHES_MAX then return "endless" end
  if job.fetch_count == 0 then return now_ns > file.active_ns + START_NS and "not_asked" or nil end
  return file.open_count == 0 and now_ns > file.active_ns + IDLE_NS and "no_exit" or nil
end

local function poll(self)
  local starting_count, waiting = 0, {}
  for _, file in ipairs(self.probes) do
    local job = file.stage == "registered" and jobs[file]
    if job and job.process then
      local has_ended = native.poll_client(job.process)
      local fault = not has_ended and exceeded_limit(file, job) or nil
      if fault or has_ended and file.open_count == 0 then finish(file, job, fault) end
      if job.process and job.fetch_count == 0 then starting_count = starting_count + 1 end
    end
    if job and not job.process and not file.is_judged then waiting[#waiting + 1] = file end
  end
  for index = 1, math.min(#waiting, STARTING_MAX - starting_count) do
    if not self.is_cancelled then start(self, waiting[index], jobs[waiting[index]]) end
  end
  events.arm(jobs, POLL_NS, function() poll(self) end)
end

---@param file peer.Probe
function Launcher.on_requested(_, file)
  jobs[file].fetch_count, file.active_ns = jobs[file].fetch_count + 1, native.now_ns()
end

---@param file peer.Probe
function Launcher.on_answered(_, file) file.active_ns = native.now_ns() end

---@param file peer.Probe
function Launcher.kill(_, file)
  jobs[file].is_killed = true
  if jobs[file].process then native.stop_client(jobs[file].process) end
end

---@return peer.Failure?
function Launcher:commit()
  for _, file in ipairs(self.probes) do
    if file.stage == "offered" then
      local folder = root .. "/" .. native.nonce():sub(1, 16)
      jobs[file] = { folder = folder, start_count = 0, fetch_count = 0, sampled_ns = 0 }
      file.stage = "registered"
    elseif file.stage == "withdrawn" then
      self:kill(file)
      native.remove_folder(jobs[file].folder)
      jobs[file] = nil
    end
  end
  self:remove_probes(function(file) return file.stage == "withdrawn" end)
end

-- Returns false after printing an error if the command does not even connect, which is a mistake of usage.
local function check_command(self)
  local file = self:offer("control", { size_bytes = 1000, answers = {}, steps = { "file 1000" } })
  self:commit()
  while not (self.has_accepted or file.is_judged) and self:wait(POLL_NS) do end
  -- The exit of a quick client can be noticed before its connection.
  for _ = 1, LATE_POLLS do
    if self.has_accepted or not self:wait(POLL_NS) then break end
  end
  self:withdraw(file)
  if self.has_accepted or self.is_cancelled then return not self.is_cancelled end
  native.warn(("%s %s without connecting; it gets the arguments ADDRESS PATH SIZE SHA256 FOLDER "
    .. "(wire.md 12.8)%s"):format(client.printable(native.options.program),
    file.exit or "ran for 15 s",
    file.output and ". Its last output:\n  " .. file.output:gsub("\n", "\n  ") or ""))
  return false
end

--- Listens on loopback, and calls `test`. No process and no folder outlives the Lua state.
---@param test fun(origin: peer.Origin): peer.Status
---@return peer.Status
function launcher.run(test)
  local port, folder = native.listen("127.0.0.1:0"), native.open_workspace()
  if not (port and folder) then return "incomplete" end
  root = folder
  local self = Origin.new(Launcher, "127.0.0.1:" .. port)
  poll(self)
  local status = check_command(self) and test(self) or "invalid"
  for _, link in next, events.links do events.close(link, true) end
  return native.is_interrupted() and "interrupted" or self.is_cancelled and "incomplete" or status
end

return launcher
