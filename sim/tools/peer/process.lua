-- Starts the node under test from `-- COMMAND`, and waits until it can serve.
local client = require("sim.tools.peer.client")
local native = require("sim.tools.peer.native")
local process = { is_lost = false } -- A restart has failed.

local POLL_NS = client.SECOND // 100
-- A node that listens may still have to elect a leader, or to load its manifest.
local WARM_UP_NS = 10 * client.SECOND
-- A server without heartbeats is not a member of a cluster, so it does not wait for files from other nodes.
local LOAD_NS = 2 * client.SECOND
local AUDIT_S = 30
local options = native.options

local function is_listening()
  local connection, failure = native.dial(1)
  if connection then native.hang_up(1, connection) end
  return connection ~= nil or failure == "broken" -- A failed TLS handshake is explained later.
end

local function fetch(has_file)
  local node = client.new()
  local answer = node:try_fetch({ "fetch", "sign without the second MAC",
    not has_file and client.ABSENT or nil })
  node:close()
  return answer
end

-- A refusal as not authentic is final too, since waiting does not correct a secret.
local function can_serve()
  local has_file = options.file.path and not native.traits.dies_of_early_fetch
  local answer = fetch(has_file)
  local code = client.refusal(answer)
  if has_file then return answer.status == "ok" or code == "auth" end
  return code ~= nil and code ~= "raft"
end

local function lacks_file_permanently()
  local node = client.new()
  local is_member = node:greet().type == "HeartbeatAck"
  node:close()
  return not is_member and client.is_absent(fetch(true))
end

-- Returns false if the time is up, the process has exited, or the user has interrupted the wait.
local function await(condition, span_ns)
  local until_ns = native.now_ns() + span_ns
  while not native.is_interrupted() and not native.peer_exit(0) and native.now_ns() < until_ns do
    if condition() then return true end
    native.pause(POLL_NS)
  end
  return false
end

-- Returns the status, and the problem unless the node listens.
local function launch()
  native.stop_peer()
  if is_listening() then
    return "invalid", ("another program already listens on %s, and would be tested instead of the "
      .. "command; stop it, or use another port"):format(options.peer)
  end
  local failure = native.start_peer()
  local program = client.printable(options.program)
  if failure then return "incomplete", ("%s cannot be started: %s"):format(program, failure) end
  if await(is_listening, options.start_timeout_s * client.SECOND) then return "ok" end
  if native.is_interrupted() then return "interrupted" end
  if native.peer_exit(0) then
    return "invalid", ("%s did not start or has ended, and nothing listens on %s; the command must "
      .. "start the server, and stay in the foreground"):format(program, options.peer)
  end
  return "incomplete", ("the command did not listen on %s within %g s; check its port, or raise "
    .. "--start-timeout"):format(options.peer, options.start_timeout_s)
end

--- Starts the command, after ending what is left of it. Prints an error unless the status is "ok".
---@param is_restart? boolean
---@return { status: peer.Status }
function process.start(is_restart)
  local status, problem = launch()
  -- The tests report a node that never becomes able to serve, or that dies of a valid fetch.
  if status == "ok" and not await(can_serve, LOAD_NS)
    and (is_restart or not lacks_file_permanently())
    and not await(can_serve, WARM_UP_NS - LOAD_NS) and native.peer_exit(0) then
    status, problem = launch()
  end
  if problem then native.warn(problem) end
  return { status = status }
end

--- Implements native.restart_peer.
---@return boolean
function process.restart()
  return options.has_command and process.start(true).status == "ok"
end

--- Returns how the command has ended, if it has, and its last output.
---@return { exit: string?, output: string? }
function process.describe()
  return setmetatable({ exit = native.peer_exit(), output = native.peer_output() },
    { "exit", "output" })
end

-- The node keeps its own state directly in the folder, whereas pulled and staged files lie deeper.
local function find_pulled_file()
  local folder = options.emptied_folder
  for _, path in ipairs(folder and native.list_files(folder) or {}) do
    local name = path:sub(#folder + 2)
    if name:find("/") then return name end
  end
end

--- Stops a node that `fuzz` has started for itself, and returns the `cause` of a finding if there is one.
--- All files in `options.emptied_folder` have been deleted from the manifest.
---@return { cause: string? }
function process.audit()
  await(function() return not find_pulled_file() end, AUDIT_S * client.SECOND)
  local file, result = find_pulled_file(), setmetatable({}, { "cause" })
  if native.is_interrupted() then return result end
  if not native.terminate_peer(AUDIT_S * 1000) then
    result.cause = ("The node does not stop cleanly: it %s. Its last output: %s")
      :format(native.peer_exit(0), (native.peer_output() or ""):match("[^\n]*$"))
  elseif file then
    result.cause = "The node leaks disk space: after the deletion of all files, it still has "
      .. client.printable(file)
  end
  return result
end

--- Restarts a command that has died or hangs, and returns its description from before. Otherwise returns nil.
---@return { exit: string?, output: string? }?
function process.recover()
  if not options.has_command or process.is_lost or fetch(false).type == "FetchFileAck" then
    return nil
  end
  local last = process.describe()
  process.is_lost = not process.restart()
  return last
end

return process
