-- Runs the functions of a driver for the C code of this folder (docs/reference/live.md, "Write a driver").
--
-- All of a driver's code runs in coroutines, so that its errors are caught and get a file and a line. This module has a
-- Lua state of its own, with all standard libraries.
-- luacheck: read globals coroutine debug io os
local native = ...
local faketime = native.load_module("sim.tools.live.driver.faketime")()
local runtime = {}

local REQUEST, RETURNED, FAILED, DRIVER_ERROR = 1, 2, 3, 4 -- enum step_outcome in process.c
local INSTRUCTIONS_MAX = 200000000
local FAILED_REPORTS_MAX = 600 -- at least 30 s
local SECRET_BYTES_MIN = 16 -- a shorter one may occur in any text
local INHERITED = { "PATH", "ASAN_OPTIONS", "UBSAN_OPTIONS", "LLVM_PROFILE_FILE" }

local driver, chunk_name, file_name, has_reported

-- ---- Errors ----------------------------------------------------------------------------------------

--- Ends the running function as if it had returned nil and this reason.
local function fail(reason)
  coroutine.yield(FAILED, reason)
end

--- Raises an error at the first line of the driver's function `name`.
local function expect(is_valid, name, format, ...)
  if not is_valid then
    local line = debug.getinfo(driver[name], "S").linedefined
    error(("%s:%d: %s " .. format):format(file_name, line, name, ...), 0)
  end
end

--- Makes a message begin with the driver's file, and with its innermost line on the thread's stack.
local function locate(thread, message)
  message = type(message) == "string" and message or "error without a message"
  if message:sub(1, #file_name + 1) == file_name .. ":" then return message end
  message = message:gsub("^%S+:%d+: ", "")
  for level = 0, 200 do
    local frame = debug.getinfo(thread, level, "Sl")
    if frame and frame.source == chunk_name then
      return ("%s:%d: %s"):format(file_name, frame.currentline, message)
    end
  end
  return file_name .. ": " .. message
end

--- Returns a function that runs `body` until it waits for a response or ends, and returns an outcome and a value.
local function stepper(body)
  local thread = coroutine.create(function() return RETURNED, body() end)
  debug.sethook(thread, function() error("the function does not end", 0) end, "", INSTRUCTIONS_MAX)
  local kept -- C borrows the request while it sends it
  return function(...)
    local is_alive, outcome, value = coroutine.resume(thread, ...)
    if not is_alive then return DRIVER_ERROR, locate(thread, outcome) end
    kept = value
    return outcome, kept
  end
end

--- Runs a function that cannot wait. Returns its result, or nil and an error.
---@param body function
---@return any, string?
local function run_at_once(body)
  local outcome, value = stepper(body)()
  if outcome == RETURNED then return value end
  if outcome == REQUEST then value = "start cannot send a request" end
  return nil, outcome == DRIVER_ERROR and value or file_name .. ": " .. value
end

local function check_result(name, result, ...)
  if not result then
    local reason = ...
    expect(type(reason) == "string", name, "must return a result, or nil and a reason")
    fail(reason)
  end
  return result, ...
end

local function invoke(name, ...)
  return check_result(name, driver[name](...))
end

local function kind_of(value)
  return math.type(value) == "integer" and "integer" or type(value)
end

--- Tests a value against a kind such as "string", or "string?" if it is optional.
local function is_of_kind(value, kind)
  if value == nil then return kind:sub(-1) == "?" end
  local actual = kind_of(value)
  return actual == kind or actual .. "?" == kind
end

--- Copies the fields that `kinds` lists, and checks their types.
local function copy_fields(name, source, kinds)
  expect(type(source) == "table", name, "has returned a %s where a table belongs", type(source))
  local copy = {}
  for key, kind in pairs(kinds) do
    local value = source[key]
    if not is_of_kind(value, kind) then
      expect(false, name, "has returned %s for `%s`, expected %s", kind_of(value), key,
        kind:match("%a+"))
    end
    copy[key] = value
  end
  return copy
end

-- ---- Functions for drivers -------------------------------------------------------------------------

local host = {
  sha256 = native.sha256, hmac = native.hmac, nonce = native.nonce,
  program = native.program, getenv = os.getenv,
}

local function json(text)
  local value, reason = native.json(text)
  if reason then fail("invalid JSON: " .. reason) end
  return value
end
host.json = json

local HEX = {}
for byte = 0, 255 do HEX[string.char(byte)] = ("%02x"):format(byte) end

local function hex(bytes)
  return (bytes:gsub(".", HEX))
end
host.hex = hex

local function escape(path)
  return (path:gsub("[^%w._~/-]", function(byte) return ("%%%02X"):format(byte:byte()) end))
end
host.escape = escape

local function request(node, method, target, body, headers)
  assert(not (method .. target):find("[%s%c]"), "a method or target contains white space")
  local lines = { ("%s %s HTTP/1.0"):format(method, target), "Host: " .. node.control }
  if body or method ~= "GET" then lines[3] = "Content-Length: " .. #(body or "") end
  for name, value in pairs(headers or {}) do
    lines[#lines + 1] = name .. ": " .. value
    assert(not lines[#lines]:find("%c"), "a header contains a control character")
  end
  local message = table.concat(lines, "\r\n") .. "\r\n\r\n" .. (body or "")
  local reason, response = coroutine.yield(REQUEST, message)
  if reason then fail("no answer: " .. reason) end
  local status, head, start = response:match("^HTTP/1%.%d (%d%d%d)(.-)\r\n\r\n()")
  local length = head and tonumber(head:lower():match("\r\ncontent%-length: *(%d+)") or 0)
  if not status or #response - start + 1 < length then
    fail("no answer: the response is incomplete, or is not HTTP")
  end
  return tonumber(status), response:sub(start)
end

--- Replaces a file atomically. Returns an error, or nil.
local function write_file(path, text)
  local file, reason = io.open(path .. ".new", "wb")
  if not file then return reason end
  local is_written = file:write(text)
  if not (file:close() and is_written and os.rename(path .. ".new", path)) then
    return "cannot write " .. path
  end
end

local function write(node, name, text)
  assert(name:find("^%w[%w._-]*$"), "a file name may have only letters, digits and ._-")
  local reason = write_file(node.scratch .. "/" .. name, text)
  assert(not reason, reason)
  return node.scratch .. "/" .. name
end

-- ---- Loading ---------------------------------------------------------------------------------------

local FIELDS = {
  releases = "table", files = "string", start = "function", report = "function",
  manifest = "function", flush = "function",
  delete = "function?", scrub = "function?", is_data_file = "function?",
}

local function check_driver(loaded, release_bits)
  assert(type(loaded) == "table", "a driver must return a table")
  for key in pairs(loaded) do assert(FIELDS[key], ("unknown field `%s`"):format(key)) end
  for key, kind in pairs(FIELDS) do
    local message = ("the field `%s` must be a %s"):format(key, kind:match("%a+"))
    assert(is_of_kind(loaded[key], kind), message)
  end
  local is_below = loaded.files:find("^[%w_]") and not loaded.files:find("..", 1, true)
  assert(is_below, "`files` must be a folder below the volume")
  local releases = 0
  for _, name in ipairs(loaded.releases) do
    local bits = release_bits(tostring(name))
    assert(bits ~= 0, ("unknown release `%s`"):format(name))
    releases = releases | bits
  end
  assert(releases ~= 0, "`releases` is empty")
  driver = loaded
  return releases
end

--- Loads a driver. Returns its table, its folder of files and its releases, or nil and an error.
---@param release_bits fun(range: string): integer
---@param name string
---@param source string? nil for a bundled driver
---@return table?, string?, integer?
function runtime.load(release_bits, name, source)
  local is_found, chunk, reason
  if source then
    chunk, reason = load(source, "@" .. name, "t")
  else
    is_found, chunk = pcall(native.load_module, "sim.tools.live.drivers." .. name)
    reason = ("there is no bundled driver %s; a file's name ends in .lua"):format(name)
    if not is_found then chunk = nil end
  end
  if not chunk then return nil, reason end
  local globals = {}
  for global in ([[assert error getmetatable ipairs math next pairs pcall rawequal rawget rawlen
      rawset select setmetatable string table tonumber tostring type utf8]]):gmatch("%w+") do
    globals[global] = _G[global]
  end
  debug.setupvalue(chunk, 1, globals)
  local about = debug.getinfo(chunk, "S")
  chunk_name, file_name = about.source, about.short_src
  local releases, message = run_at_once(function()
    return check_driver(chunk(host), release_bits)
  end)
  if not releases then return nil, message end
  return driver, driver.files, releases
end

---@param path string
---@return boolean?, string?
function runtime.is_data_file(path)
  if not driver.is_data_file then
    return path:find("%.parquet$") ~= nil and not ("/" .. path):find("/.", 1, true)
  end
  return run_at_once(function() return driver.is_data_file(path) and true or false end)
end

-- ---- Processes -------------------------------------------------------------------------------------

local function arc_variables(node)
  local tls = node.tls or {}
  local keys = {
    node_id = node.id, role = node.role, cluster_name = node.cluster_name, seeds = node.seeds,
    coordinator_addr = node.peer, advertise_addr = node.advertised_peer,
    raft_bind_addr = node.raft, raft_advertise_addr = node.advertised_raft,
    raft_bootstrap = tostring(node.bootstrap), raft_data_dir = node.volume .. "/raft",
    shared_secret = node.secret, second_shared_secret = node.second_secret,
    tls_enabled = node.tls and "true",
    tls_cert_file = tls.cert, tls_key_file = tls.key, tls_ca_file = tls.ca,
    ["storage.local_path"] = node.volume .. "/" .. driver.files,
  }
  for key, value in pairs(node.config) do keys[key] = value end
  local variables = {}
  for key, value in pairs(keys) do
    local name = key:find(".", 1, true) and key:gsub("%.", "_") or "cluster_" .. key
    variables["ARC_" .. name:upper()] = value
  end
  return variables
end

--- Sets the offset of the process's wall clock. Returns an error, or nil.
---@param process table
---@param offset_ns integer
---@return string?
function runtime.set_clock(process, offset_ns)
  process.offset_s = offset_ns / 1e9
  if process.clock_file then
    return write_file(process.clock_file, ("%+.3f\n"):format(process.offset_s))
  end
  return offset_ns ~= 0 and "the process was started without libfaketime" or nil
end

--- Returns an error if libfaketime has no effect on a running process, or nil.
---@param process table
---@param pid integer
---@return string?
function runtime.check_clock(process, pid)
  local obstacle = process.clock_file and faketime.find_obstacle(pid)
  return obstacle and "clock faults are not possible: the driver's program ignores libfaketime, "
    .. "because " .. obstacle
end

local function check_string(value, what)
  local is_text = type(value) == "number" or type(value) == "string" and not value:find("\0")
  expect(is_text, "start", "has returned a %s for %s, expected a string", type(value), what)
  return tostring(value)
end

--- Returns the arguments and the variables that the driver wants for a node.
local function describe_command(node)
  local command, wanted = invoke("start", node)
  local is_valid = type(command) == "table" and #command > 0 and type(wanted or {}) == "table"
  expect(is_valid, "start", "must return a list of arguments and a table of variables")
  local arguments, variables = {}, { TMPDIR = node.scratch }
  for index = 1, #command do
    arguments[index] = check_string(command[index], "argument " .. index)
    local has_secret = #node.secret >= SECRET_BYTES_MIN
      and arguments[index]:find(node.secret, 1, true)
    expect(not has_secret, "start", "passes the secret as an argument, which all users can read")
  end
  for _, name in ipairs(INHERITED) do variables[name] = os.getenv(name) end
  for name, value in pairs(wanted or {}) do
    variables[check_string(name, "a variable's name")] = check_string(value, name)
  end
  return { arguments, variables }
end

--- Prepares a process. Returns its table, its arguments and the changes to its environment, or nil and an error.
---@param node table
---@param volume string
---@param scratch string
---@param library string? libfaketime, if it is to be preloaded
---@param offset_ns integer
---@return table?, string[]|string?, string[]?
function runtime.start(node, volume, scratch, library, offset_ns)
  local process = {
    node = node, log_file = scratch .. "/output.log", clock_file = library and scratch .. "/clock",
    files_version = 0, failure_count = 0,
  }
  local log <close> = io.open(process.log_file, "rb")
  process.log_start = log and log:seek("end") or 0 -- earlier processes share the file
  node.volume, node.scratch = volume, scratch
  node.environment, node.request, node.write = arc_variables(node), request, write
  node.time = function() return math.floor(native.time() + process.offset_s) end
  local clock_error = runtime.set_clock(process, offset_ns)
  local command, message = run_at_once(function() return describe_command(node) end)
  if clock_error or not command then return nil, clock_error or message end
  if library then faketime.add_variables(command[2], library, process.clock_file) end
  local changes = { "" } -- the empty prefix removes all inherited variables
  for name, value in pairs(command[2]) do changes[#changes + 1] = name .. "=" .. value end
  process.program = command[1][1]
  return process, command[1], changes
end

--- Returns ": " and the last line that the process has written, or "".
local function last_output(process)
  local file <close> = io.open(process.log_file, "rb")
  if not file then return "" end
  file:seek("set", math.max(process.log_start, file:seek("end") - 1024))
  local line = (file:read("a") or ""):match("([^\n]*%S)%s*$")
  if not line then return "" end
  for _, secret in ipairs({ process.node.secret, process.node.second_secret }) do
    if #secret >= SECRET_BYTES_MIN then line = line:gsub(secret:gsub("%p", "%%%0"), "SECRET") end
  end
  local is_decoded, record = pcall(native.json, line) -- structured logs have the text in one field
  local text = is_decoded and type(record) == "table" and (record.text or record.message)
  return ": " .. tostring(text or line):gsub("%c", " ")
end

--- Returns why a process has ended, and an error if its program could not be run at all.
---@param process table
---@param code integer
---@return string, string?
function runtime.describe_exit(process, code)
  local output = last_output(process)
  local has_not_run = (code == 126 or code == 127) and not process.files
  return ("exit code %d%s"):format(code, output),
    has_not_run and ("%s: cannot run %s%s"):format(file_name, process.program, output) or nil
end

-- ---- Reports and calls -----------------------------------------------------------------------------

local REPORT = {
  ready = "boolean", query_gated = "boolean?", busy = "boolean?", has_registrations = "boolean?",
  is_leader = "boolean?", term = "integer?", applied_index = "integer?",
  leader_id = "string?", primary_id = "string?", alias = "string?",
  members = "table?", status = "table?", stats = "table?",
}
local ENTRY = {
  path = "string", sha256 = "string", size_bytes = "integer",
  origin_node_id = "string?", lsn = "integer?",
}

local function is_same_list(left, right)
  if not left or #left ~= #right then return false end
  for index, entry in ipairs(left) do
    for key in pairs(ENTRY) do
      if entry[key] ~= right[index][key] then return false end
    end
  end
  return true
end

--- Fetches the manifest. Returns the applied index to which it belongs, if the driver knows that.
local function update_manifest(process)
  process.polled = "manifest"
  local entries, applied_index = invoke("manifest", process.node)
  local is_valid = type(entries) == "table" and (#entries > 0 or next(entries) == nil)
  expect(is_valid and kind_of(applied_index or 0) == "integer", "manifest",
    "must return a list, and optionally an integer")
  local files, is_sorted = {}, true
  for index, entry in ipairs(entries) do
    files[index] = copy_fields("manifest", entry, ENTRY)
    is_sorted = is_sorted and (index == 1 or files[index - 1].path < entry.path)
  end
  if not is_sorted then
    table.sort(files, function(left, right) return left.path < right.path end)
  end
  if not is_same_list(process.files, files) then
    process.files, process.files_version = files, process.files_version + 1
  end
  return applied_index
end

local function list_members(states)
  local members = {}
  for id, state in pairs(states) do
    expect(type(id) == "string" and type(state) == "string", "report",
      "must return `members` as a table of states by id")
    members[#members + 1] = { id = id, state = state }
  end
  table.sort(members, function(left, right) return left.id < right.id end)
  return members
end

local function copy_counters(source, key)
  local copy = {}
  for name, value in pairs(source) do
    local is_valid = type(name) == "string" and (math.type(value) or type(value) == "boolean")
    expect(is_valid, "report", "must return `%s` as a table of numbers and booleans", key)
    copy[name] = value
  end
  return copy
end

--- Returns a report in the shape that C reads. It is the previous table if nothing has changed.
local function make_report(process)
  local node = process.node
  process.polled = "report" -- names the function in an error
  local answer = invoke("report", node)
  if answer == "unchanged" and process.answer then
    answer = process.answer
    if process.report and answer.manifest_version then return process.report end
  end
  process.answer, process.report = answer, nil
  local report = copy_fields("report", answer, REPORT)
  for key in pairs(answer) do
    expect(REPORT[key] or key == "manifest_version", "report", "has an unknown field `%s`", key)
  end
  if report.query_gated == nil then report.query_gated = not report.ready end
  local name = report.alias or node.id
  if report.is_leader == nil then report.is_leader = report.leader_id == name end
  report.members = report.members and list_members(report.members)
  report.status = report.status and copy_counters(report.status, "status")
  report.stats = report.stats and copy_counters(report.stats, "stats")
  local version = answer.manifest_version
  if version == nil or version ~= process.manifest_version then
    report.applied_index = update_manifest(process) -- the earlier index may not match these files
    process.manifest_version = version
  end
  report.files, report.files_version = process.files, process.files_version
  process.report = report
  return report
end

--- Turns reports that keep failing into an error, since the run would otherwise judge an outdated state. A process that
--- does not answer at all may hang, which is not the driver's fault if it has ever worked.
local function watch_failures(process, outcome, value)
  if outcome == RETURNED then
    process.failure_count, has_reported = 0, true
  elseif outcome == FAILED and not (has_reported and value:find("^no answer")) then
    process.failure_count = process.failure_count + 1
    if process.failure_count >= FAILED_REPORTS_MAX then
      local line = debug.getinfo(driver[process.polled], "S").linedefined
      return DRIVER_ERROR, ("%s:%d: %s has failed %d times in a row for %s: %s")
        :format(file_name, line, process.polled, FAILED_REPORTS_MAX, process.node.id, value)
    end
  end
  return outcome, value
end

--- Prepares a call of the driver's function `name`, and returns its stepper.
---@param process table
---@param name string
---@param file table|false
---@return fun(reason: string?, response: string): integer, any
function runtime.call(process, name, file)
  if name == "report" then
    local step = stepper(function() return make_report(process) end)
    return function(...) return watch_failures(process, step(...)) end
  end
  return stepper(function()
    assert(driver[name], ("the driver has no function `%s`"):format(name))
    local path = file and file.path
    local result = invoke(name, process.node, file)
    expect(result == true or name == "flush" and result == path, name,
      name == "flush" and "must return file.path or true" or "must return true")
    return result
  end)
end

return runtime
