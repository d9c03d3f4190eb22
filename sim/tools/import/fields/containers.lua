-- The rules for what runs in a pod besides the node: init containers, sidecars, hooks and the commands of probes.
--
-- Nothing is known about other images, and a container that fails keeps the whole pod from being ready. A container is
-- therefore harmless only if it runs a shell script in a base image or the node's, and every command is harmless.
local Setup = require "sim.tools.import.workload.setup"
local container = require "sim.tools.import.workload.container"
local directories = require "sim.tools.import.fields.directories"
local image = require "sim.tools.import.workload.image"
local job = require "sim.tools.import.job"
local list = require "sim.base.lua.list"
local native = require "sim.tools.import.native"
local probe = require "sim.tools.import.workload.probe"
local rules = require "sim.tools.import.fields.rules"
local shell = require "sim.tools.import.workload.shell"
local value = require "sim.tools.import.value"

local containers = {}

local JUDGED, HARMLESS, UNJUDGED = rules.JUDGED, rules.HARMLESS, rules.UNJUDGED
local starts_with = value.starts_with

-- These images have a shell and no entry point.
local BASE_IMAGES = value.set_of "busybox alpine debian ubuntu"
local IMAGES_WITH_BASH = value.set_of "debian ubuntu"
local MOVING_TAGS = value.set_of "latest stable"
-- A container with any other field may fail, or interfere with the node.
local PLAIN_FIELDS = value.set_of [[
  name image imagePullPolicy command args env resources securityContext volumeMounts restartPolicy
  terminationMessagePath terminationMessagePolicy]]
-- The ordinary amounts of resources. A limit on ephemeral storage also applies to the pod's emptyDir volumes.
local AMOUNTS = { limits = { cpu = { 10, 1000 }, memory = { 16 << 20, 1 << 30 } },
  requests = { cpu = { 0, 1000 }, memory = { 0, 1 << 30 },
    ["ephemeral-storage"] = { 0, 1 << 30 } } }
-- Every base image has these programs in /bin.
local IN_BIN = value.set_of "sh bash mkdir chown chmod echo date sleep"
-- A volume at or above one of these paths hides programs, or contains a mount of the container runtime.
local SYSTEM_PATHS = " /bin/ /lib/ /lib64/ /usr/bin/ /usr/lib/ /etc/hosts/ /dev/ /proc/ /sys/ \z
  /run/secrets/ /var/run/secrets/"

--- Returns a setup in which paths are resolved as the container sees them.
local function view_of(setup, spec)
  return spec == setup.container and setup
    or setmetatable({ container = spec }, { __index = setup })
end

--- Returns true if the trace deletes the node's files, consensus log or write-ahead log from a lasting volume.
local function deletes_data(controller, view, trace)
  local setup, kind = controller.setup, controller.volume.kind
  if not setup:knows_data_directory() or not (kind:find("Claim") or kind == "hostPath") then
    return false
  end
  local kept = { setup:data_directory(),
    setup:absolute_path(setup:value("ARC_CLUSTER_RAFT_DATA_DIR", "./data/raft")),
    setup:is_on("ARC_WAL_ENABLED")
      and setup:absolute_path(setup:value("ARC_WAL_DIRECTORY", "./data/wal")) or nil }
  for _, target in ipairs(shell.deleted_directories(trace)) do
    local volume, inner, mount = container.locate(view, target)
    for _, directory in ipairs(mount and mount.readOnly ~= true and kept or {}) do
      local own_volume, own_inner = container.locate(setup, directory)
      if volume == own_volume and starts_with(own_inner .. "/", inner .. "/") then return true end
    end
  end
  return false
end

local function has_only_harmless_commands(controller, view, trace)
  local others = list.filter(trace.commands, function(command)
    return not (shell.is_harmless(command) or trace.is_endless and shell.is_waiting(command))
  end)
  return trace.is_complete and not trace.has_failed
    and directories.are_prepared_by(others, controller, view)
end

--- Returns true if a base image is one of Docker Hub's, with a tag of the usual form.
local function is_official(reference)
  local path = reference:gsub("@.*", ""):gsub("^docker%.io/", ""):gsub("^library/", "")
  local tag = path:match("^%l+:([^/]*)$") or path:find("^%l+$") and "latest"
  return tag and (MOVING_TAGS[tag] or tag:find("^%d"))
end

--- Returns true if the container's image is known to have its shell and the programs of its script, at the paths that
--- it names. A script that changes directories needs an official image.
local function has_programs(setup, spec, trace, is_base)
  local reference = value.text(spec, "image")
  if value.find(value.list(spec, "env"), "name", "PATH") then return false end
  local paths = list.map(trace.commands, function(command) return command.words[1] end)
  local first = value.scalar(value.list(spec, "command")[1] or value.list(spec, "args")[1] or "sh")
  local name = first:match("[^/]*$")
  local has_bash = not is_base or IMAGES_WITH_BASH[image.name(reference)]
  if not (first == paths[1] or name == "sh" or name == "true" or name == "bash" and has_bash) then
    return false
  end
  for _, path in ipairs(list.extend({ first }, paths)) do
    if path:find("/") and not IN_BIN[path:match("^/bin/(.*)")] then return false end
  end
  if not is_base then
    return image.program(reference) == "arc" and reference == setup.container.image
  end
  return is_official(reference)
    or not value.contains(table.concat(paths, " "), "mkdir", "chown", "chmod")
end

local function is_plain(spec)
  for key in pairs(spec) do
    if not PLAIN_FIELDS[key] then return false end
  end
  for kind, ranges in pairs(AMOUNTS) do
    for name, quantity in pairs(value.map(spec, "resources." .. kind)) do
      local range, amount = ranges[name], value.parse_amount(name, quantity) or -1
      if not range or amount < range[1] or amount > range[2] then return false end
    end
  end
  for _, mount in ipairs(value.list(spec, "volumeMounts")) do
    local path = Setup.clean_path(value.text(mount, "mountPath"))
    if value.contains(SYSTEM_PATHS, " " .. path .. "/") then return false end
  end
  return spec.imagePullPolicy ~= "Never"
end

local function run(view, words, variables)
  return shell.run(words, variables, value.text(view.container, "workingDir"),
    function(path) return container.read_file(view, path) end)
end

--- Returns the trace of another container's command, and whether its image is a base image.
local function follow(view)
  local spec, variables = view.container, {}
  for _, entry in ipairs(value.list(spec, "env")) do
    variables[value.text(entry, "name")] =
      value.has(entry, "valueFrom") and Setup.UNKNOWN or value.text(entry, "value")
  end
  local is_base = BASE_IMAGES[image.name(value.text(spec, "image"))]
  local words = container.command_words(spec, variables)
  if not value.list(spec, "command")[1] and not is_base then words = { Setup.UNKNOWN } end
  -- The default command is a shell, which exits unless it has an input.
  if #words == 0 then words = { spec.stdin == true and Setup.UNKNOWN or "true" } end
  return run(view, words, variables), is_base
end

--- Returns true if the script gives each pod a value that the simulation gives it too.
local function is_simulated_by_pod(setup, variable, texts)
  for index, node in ipairs(variable == "ARC_CLUSTER_ROLE" and setup.nodes or {}) do
    if texts[index] ~= node.role then return false end
  end
  return variable == "ARC_CLUSTER_ROLE" or variable == "ARC_CLUSTER_RAFT_BOOTSTRAP"
    or not variable:find("^ARC_")
end

--- Judges `command` and `args` of the node's container together.
local function judge_command(field, controller)
  local setup, trace = controller.setup, controller.setup.start.trace
  if setup.start.is_followed then
    for variable, texts in pairs(setup.start.by_pod) do
      if not is_simulated_by_pod(setup, variable, texts) then
        job.tie(setup:doubt("script", nil, "the command gives the pods different values of %s, \z
          which is not simulated.", native.printable(variable)), setup.command)
      end
    end
  elseif deletes_data(controller, setup, trace) then
    rules.report(field, controller, "deletes_data", { runner = "start-script", name = "" })
  elseif setup.program and (shell.exits(trace)
    or trace.is_endless and has_only_harmless_commands(controller, setup, trace)) then
    rules.report(field, controller, "node_never_starts", {})
  elseif setup.program or setup.command ~= "" then
    local text = "replisim cannot follow the command and arguments of the node's container. They \z
      can change its settings or files, or keep it from starting."
    setup:note("ignored", text)
    local item = job.leave_unjudged({ "script", controller.name }, field:place(), text)
    job.tie(item,
      { setup.command, list.map(trace.tokens or {}, function(token) return token.text end) })
    local last = trace.commands[#trace.commands]
    item.failure = trace.is_complete and last and last.words[1] == "arc"
      and not setup.variables.PATH
      and value.contains(value.text(setup.container, "image"), "basekick")
      and setup:failure("Write /app/arc, because /app is not on the image's PATH.") or nil
  end
end

--- Judges an element of `containers` or `initContainers`.
---@type import.Rule
function containers.judge(field, controller)
  local setup, spec = controller.setup, field.value
  if spec == setup.container then
    judge_command(field:child(spec.command and "command" or spec.args and "args" or "name"),
      controller)
    return rules.PARTS
  end
  local view, name = view_of(setup, spec), value.shown(spec, "name")
  local is_sidecar = field.parent.key == "containers" or spec.restartPolicy == "Always"
  local runner = is_sidecar and "sidecar" or "init-container"
  local trace, is_base = follow(view)
  local code = deletes_data(controller, view, trace) and "deletes_data"
    or is_sidecar and shell.exits(trace) and "sidecar_exits"
    or not is_sidecar and (trace.is_endless or trace.has_failed) and "init_never_succeeds"
  if code then
    return rules.report(field:child("name"), controller, code,
      { runner = runner, name = name })
  end
  local runs_as_root = not rules.security(setup, spec, "runAsUser")
  if has_programs(setup, spec, trace, is_base) and is_plain(spec)
    and has_only_harmless_commands(controller, view, trace)
    and not (runs_as_root and rules.security(setup, spec, "runAsNonRoot")) then
    return HARMLESS, "Every command of its script is harmless."
  end
  local mount = value.find(value.list(spec, "volumeMounts"), "name", controller.volume.name or "")
  local effect = (is_sidecar and "The pod is not ready while this sidecar fails."
    or "The node does not start until this init container succeeds.")
    .. (mount and mount.readOnly ~= true and " It can also change the node's files." or "")
  return UNJUDGED, effect, { runner, controller.name, name }
end

local function exec_words(handler)
  return list.map(value.list(handler, "exec.command"), value.scalar)
end

--- Judges postStart or preStop of the node's container.
---@type import.Rule
function containers.hook(field, controller)
  local setup, is_stop = controller.setup, field.key == "preStop"
  if is_stop and probe.pre_stop_sleep_s(setup.container) or not next(field.value) then
    return JUDGED
  end
  local trace = value.has(field.value, "exec")
    and run(setup, exec_words(field.value), setup.variables)
  if trace and deletes_data(controller, setup, trace) then
    return rules.report(field, controller, "deletes_data", { runner = "hook", name = field.key })
  elseif trace and not is_stop and (trace.has_failed or trace.is_endless) then
    return rules.report(field, controller, "init_never_succeeds",
      { runner = "hook", name = field.key })
  elseif trace and not trace.is_endless
    and has_only_harmless_commands(controller, setup, trace) then
    return HARMLESS, "Every command of its script is harmless."
  end
  return UNJUDGED, is_stop
    and "It uses a part of the grace period, and can change or stop the node."
    or "The pod is not ready until it ends, and the container is killed if it fails.",
    { "hook", controller.name, field.key }
end

--- Returns true for `curl -f URL` in Arc's image, with Arc's own port. It does what the simulated probe does.
local function requests_only(setup, handler)
  local words = list.map(value.list(handler, "command"), value.scalar)
  local trace = run(setup, words, setup.variables)
  local line = #trace.commands == 1 and table.concat(trace.commands[1].words, ",") or ""
  local host, port = line:match("^curl,%-[sS]*f[sS]*,http://([%w.]+):(%d+)/%l+$")
  return trace.is_complete and (host == "localhost" or host == "127.0.0.1")
    and port == setup:value("ARC_SERVER_PORT", "8000") and not setup:is_on("ARC_SERVER_TLS_ENABLED")
    and image.program(value.text(setup.container, "image")) == "arc"
end

--- Judges `exec` or `grpc` of a probe. The simulation replaces both by an HTTP probe.
---@type import.Rule
function containers.probe(field, controller)
  if requests_only(controller.setup, field.value) then return JUDGED end
  return UNJUDGED, "It is simulated as an HTTP probe, and may fail or succeed at other times.",
    { "probe", controller.name, field.parent.key }
end

return containers
