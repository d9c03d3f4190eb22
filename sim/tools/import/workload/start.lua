-- Follows the command of the node's container for each pod, to find the settings with which it starts the node.
local Setup = require "sim.tools.import.workload.setup"
local container = require "sim.tools.import.workload.container"
local image = require "sim.tools.import.workload.image"
local native = require "sim.tools.import.native"
local shell = require "sim.tools.import.workload.shell"
local value = require "sim.tools.import.value"

local start = {}

---@class import.Start
---@field trace? import.Trace that of the first pod
---@field is_followed? boolean the command only sets `settings`, and starts the node
---@field settings table<string, string> by variable; Setup.UNKNOWN if the pods differ
---@field by_pod table<string, string[]> the values that differ between the pods, in the order of ordinals
---@field may_set_variables? boolean the command gets variables from something that is not in the input

local TOKENS_MAX = 100000 -- bounds the time that following a script for all pods takes
local ENTRY_POINTS = { arc = "./arc", replisim = "replisim" }
local ARC_PROGRAM = Setup.ARC_DIRECTORY .. "/arc"

--- The options of `replisim node` that stand for settings. A `word` replaces the option's value.
start.NODE_OPTIONS = {
  { option = "--data", variable = "ARC_STORAGE_LOCAL_PATH", suffix = "/files" },
  { option = "--data", variable = "ARC_CLUSTER_RAFT_DATA_DIR", suffix = "/raft" },
  { option = "--role", variable = "ARC_CLUSTER_ROLE" },
  { option = "--seeds", variable = "ARC_CLUSTER_SEEDS" },
  -- The ports are not derived.
  { option = "--listen", variable = "ARC_CLUSTER_CONTROL_ADDR", word = "127.0.0.1:0" },
}

--- Adds the settings in the arguments of `replisim node`. Returns false if an option is not simulated.
local function read_options(words, settings)
  local index = 3
  while words[index] do
    local option, text = words[index]:match("^(%-%-[%l-]+)=(.*)")
    if not option then option, text = words[index], words[index + 1] or "" end
    local key, assigned = text:match("^([%w_.]+)=(.*)")
    local is_read = option == "--log" or option == "--bootstrap" or option == "--config" and key
    if option == "--bootstrap" then value.put(settings, "ARC_CLUSTER_RAFT_BOOTSTRAP", "true") end
    if option == "--config" and key then
      value.put(settings, native.config_variable((key:gsub("^cluster%.", ""))), assigned)
    end
    for _, row in ipairs(start.NODE_OPTIONS) do
      if row.option == option and not row.word then
        value.put(settings, row.variable, text .. (row.suffix or ""))
        is_read = true
      end
    end
    if not is_read then return false end
    index = index + ((option == "--bootstrap" or option ~= words[index]) and 1 or 2)
  end
  return words[2] == "node"
end

--- Returns true if the command starts the node in the directory in which the importer resolves its paths.
local function starts_node(setup, command, settings)
  if command.is_redirected then return false end
  if setup.program ~= "arc" then
    return command.name == setup.program and read_options(command.words, settings)
  end
  -- Arc has no options, and ignores its arguments. Its directory is not on the PATH.
  return #command.words == 1 and command.directory == setup:absolute_path(".")
    and command.words[1]:find("/") ~= nil
    and Setup.clean_path(command.words[1], command.directory) == ARC_PROGRAM
end

--- Returns the set of the variables that hold the pod's ordinal.
local function find_index_variables(setup)
  local is_index = {}
  for _, entry in ipairs(value.list(setup.container, "env")) do
    is_index[value.text(entry, "name")] =
      value.contains(value.text(entry, "valueFrom.fieldRef.fieldPath"), "/pod-index")
  end
  return is_index
end

--- Returns the environment of one pod, and its name. The pods of a Deployment have no known names.
local function pod_environment(setup, index, is_index)
  local workload = setup.workload
  local ordinal = (math.tointeger(value.at(workload.spec.value, "ordinals.start")) or 0) + index - 1
  local name = workload.kind == "StatefulSet" and workload.name .. "-" .. ordinal or Setup.POD
  local function look_up(_, variable)
    local text = setup.variables[variable]
    if is_index[variable] and name ~= Setup.POD then return tostring(ordinal) end
    if text then return (text:gsub(Setup.POD, name)) end
    return variable == "HOSTNAME" and not value.at(setup.pod, "spec.hostNetwork") and name or nil
  end
  return setmetatable({}, { __index = look_up }), name
end

--- Returns the trace of one pod's command, and its settings if it only starts the node.
local function follow_pod(setup, variables, name)
  local words = container.command_words(setup.container, variables)
  if not value.list(setup.container, "command")[1] then
    table.insert(words, 1, ENTRY_POINTS[setup.program] or Setup.UNKNOWN)
  end
  local trace = shell.run(words, variables, setup:absolute_path("."),
    function(path) return container.read_file(setup, path) end)
  local commands, settings = trace.commands, trace.exported
  for number = 1, #commands - 1 do
    if not shell.is_harmless(commands[number]) then return trace end
  end
  if not (trace.is_complete and commands[1] and starts_node(setup, commands[#commands], settings))
    or trace.may_stop then
    return trace
  end
  -- A seed address names the same pod for all, and any other mention of the name stands for the pod itself.
  for variable, text in pairs(settings) do
    if variable ~= "ARC_CLUSTER_SEEDS" and name ~= Setup.POD then
      settings[variable] = text:gsub(name:gsub("%p", "%%%0") .. "%f[%W]", Setup.POD)
    end
  end
  return trace, settings
end

--- Returns true if the command hands over to a program other than the node, such as a script in the image.
local function runs_wrapper(setup, trace)
  local last = trace.commands[#trace.commands]
  return last ~= nil and last.is_exec and not image.program(last.name) and not trace.is_endless
    and not shell.exits(trace) and setup.program ~= nil
end

--- Follows the command of a workload of manifests, including the pod that scaling adds.
---@param setup import.Setup
---@return import.Start
function start.follow(setup)
  local result, pods = { settings = value.new_map(), by_pod = {} }, {}
  if not setup.workload.spec then return result end
  local is_index = find_index_variables(setup)
  for index = 1, setup.command == "" and 1 or setup.workload.replicas + 1 do
    local trace, settings = follow_pod(setup, pod_environment(setup, index, is_index))
    result.trace, pods[index] = result.trace or trace, settings
    if not settings or #(trace.tokens or {}) * setup.workload.replicas > TOKENS_MAX then
      result.may_set_variables = trace.may_set_variables or runs_wrapper(setup, trace)
      return result
    end
  end
  result.is_followed = true
  for _, settings in ipairs(pods) do
    for variable in pairs(settings) do value.put(result.settings, variable, "") end
  end
  for variable in pairs(result.settings) do
    local texts = {}
    for index, settings in ipairs(pods) do
      texts[index] = settings[variable] or setup.variables[variable] or ""
      if texts[index] ~= texts[1] then result.by_pod[variable] = texts end
    end
    result.settings[variable] = result.by_pod[variable] and Setup.UNKNOWN or texts[1]
  end
  return result
end

return start
