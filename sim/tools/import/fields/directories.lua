-- Follows mkdir, chown and chmod on a pod's volumes, to prove that they succeed at every start and leave each
-- directory writable for the node's user. A volume belongs to root at first. An emptyDir is writable for everyone,
-- and fsGroup makes a claim writable for that group.
local Setup = require "sim.tools.import.workload.setup"
local container = require "sim.tools.import.workload.container"
local rules = require "sim.tools.import.fields.rules"
local value = require "sim.tools.import.value"

local directories = {}

---@class import.Directory
---@field is_owned boolean by the node's user
---@field is_grouped boolean its group is the pod's fsGroup
---@field is_writable boolean for the node's user
---@field may_lack_search? boolean a numeric mode has replaced the default one

--- Returns a new volume's top directory, or nil unless the container can change the whole volume.
local function describe_top(controller, mount)
  local setup = controller.setup
  local volume = container.find_volume(setup, mount)
  local is_claim = container.mounts_claim(setup, controller.claims, mount)
    or value.has(volume, "ephemeral")
  local is_open = not is_claim and value.has_key(volume, "emptyDir")
  if mount.readOnly == true or value.text(mount, "subPath") ~= "" then return nil end
  if not (is_claim or is_open or value.has(volume, "hostPath")) then return nil end
  local is_grouped = (is_claim or is_open) and value.has(setup.pod, "spec.securityContext.fsGroup")
  local is_owned = rules.user_of(setup, setup.container) == 0
  return { is_owned = is_owned, is_grouped = is_grouped,
    is_writable = is_owned or is_grouped or is_open }
end

--- Applies a mode that gives the owner all rights, or only adds rights. Returns false for any other.
local function change_mode(directory, mode)
  local group, others = mode:match("^[02]?7([0-7])([0-7])$")
  local classes, rights = mode:match("^([ugoa]+)%+([rwxXs]+)$")
  if group then
    local own = directory.is_owned and "7" or directory.is_grouped and group or others
    -- The node may be in a group that the input does not show.
    directory.is_writable = own == "7" and (directory.is_owned or group == "7")
    directory.may_lack_search = true
  elseif classes and rights:find("w") then
    local is_for_node = classes:find("a") or directory.is_grouped and classes:find("g")
    local can_search = rights:find("[xX]") or not directory.may_lack_search
    if is_for_node and can_search then directory.is_writable = true end
  end
  return (group or classes) ~= nil
end

--- Applies a command to one path. Returns false unless it certainly succeeds and is understood.
local function apply(state, name, argument, path, is_recursive)
  local volume, inner, mount = container.locate(state.view, path)
  if not (volume and inner) or value.contains(path, "..") then return false end
  for _, other in ipairs(value.list(state.view.container, "volumeMounts")) do
    local mount_path = Setup.clean_path(value.text(other, "mountPath"))
    if value.starts_with(mount_path, Setup.clean_path(path) .. "/") then return false end
  end
  local top = describe_top(state.controller, mount)
  -- A pattern may match anything, and a name with an extension may be that of a file of the node.
  if not top or inner:find("[^%w_./-]") or inner:find("%w%.") then return false end
  local known, key = state.directories, volume
  known[key] = known[key] or top
  if name == "mkdir" then
    for part in inner:gmatch("/[^/]+") do
      local parent = known[key]
      if not (state.is_root or parent.is_writable) then return false end
      key = key .. part
      known[key] = known[key] or { is_owned = state.is_node, is_writable = state.is_node,
        is_grouped = parent.is_grouped and not state.has_set_mode }
    end
    return true
  end
  key = volume .. inner
  if not (known[key] and (state.is_root or name == "chmod" and known[key].is_owned)) then
    return false
  end
  state.has_set_mode = true -- After that, a new directory may not inherit the group.
  for other, directory in pairs(known) do
    local is_changed = other == key or is_recursive and value.starts_with(other, key .. "/")
    if is_changed and name == "chmod" then
      if not change_mode(directory, argument) then return false end
    elseif is_changed then
      directory.is_owned, directory.is_writable = true, true
    end
  end
  -- Images differ in the names that they know, and in whether the group may be empty.
  local owner, group = argument:match("^(%d+):(%d+)$")
  return name == "chmod"
    or state.user ~= nil and (owner or argument) == value.scalar(state.user) and #(group or "") < 10
end

local OPTIONS = { mkdir = "-p", chown = "-R", chmod = "-R" }

--- Returns true if the commands only prepare directories that the node can then write to.
---@param commands import.Command[]
---@param controller table
---@param view import.Setup that of the container that runs them
---@return boolean
function directories.are_prepared_by(commands, controller, view)
  local setup, spec = controller.setup, assert(view.container)
  local user = rules.user_of(setup, setup.container)
  local runner = rules.user_of(setup, spec) or view ~= setup and 0 -- Base images run as root.
  local state = { controller = controller, view = view, user = user, directories = {},
    is_node = runner == user, is_root = runner == 0
      and not rules.security(setup, spec, "runAsNonRoot")
      and not value.has(spec, "securityContext.capabilities") }
  for _, command in ipairs(commands) do
    local name, words = command.words[1]:gsub("^/bin/", ""), command.words
    local has_option = words[2] == OPTIONS[name]
    local first = (name == "mkdir" and 2 or 3) + (has_option and 1 or 0)
    if not (OPTIONS[name] and words[first]) then return false end
    if not (state.is_root or state.is_node) then return false end
    -- Without -p, mkdir fails at the second start.
    if command.is_redirected or name == "mkdir" and not has_option then return false end
    for index = first, #words do
      if not apply(state, name, words[first - 1], words[index], has_option) then return false end
    end
  end
  for _, directory in pairs(state.directories) do
    if not directory.is_writable then return false end
  end
  return true
end

return directories
