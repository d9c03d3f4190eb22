-- Recognizes the objects of Helm releases, and describes a fix in terms of the chart's values.
local patch = require "sim.tools.check.model.patch"

local helm = {}

-- Arc's chart has the lists writer.extraEnv, reader.extraEnv and compactor.extraEnv.
local ARC_CHART = "^arc%-enterprise%-%d"

local FILE_HEADER = [[
# The variables of all fixes of `replisim check`. The post-renderer sets them too, and makes the
# other changes. Helm replaces a list as a whole, so pass this file with --values only if your own
# values have none of these lists.
]]

---@class preflight.Release a Helm release
---@field name? string absent if the manifests do not show it
---@field namespace? string

local function metadata_text(object, section, key)
  local map = (patch.is_map(object.value.metadata) and object.value.metadata or {})[section]
  return patch.is_map(map) and type(map[key]) == "string" and map[key] or nil
end

--- Returns the release that an object belongs to, or nil if Helm does not manage it.
---@param object preflight.Object
---@return preflight.Release?
function helm.release_of(object)
  local name = metadata_text(object, "annotations", "meta.helm.sh/release-name")
  local manager = metadata_text(object, "labels", "app.kubernetes.io/managed-by")
    or metadata_text(object, "labels", "heritage")
  if not (name or object.template or manager == "Helm") then return nil end
  name = name or metadata_text(object, "labels", "app.kubernetes.io/instance") or ""
  return {
    -- Without a name, `helm template` uses "release-name".
    name = name ~= "release-name" and name:match("^%w[%w.-]*$") or nil,
    namespace = metadata_text(object, "annotations", "meta.helm.sh/release-namespace")
      or object.value.metadata.namespace,
  }
end

--- Gives an object that does not name its release that of the others, if they name only one. Otherwise one release
--- would get two post-renderers, and each upgrade would undo the fixes of the other.
---@param differences preflight.Difference[]
function helm.complete_releases(differences)
  local named
  for _, found in ipairs(differences) do
    local release = found.release or {}
    if named and release.name and release.name ~= named.name then return end
    named = named or release.name and release
  end
  for _, found in ipairs(named and differences or {}) do
    found.release = found.release and named
  end
end

--- Returns the variables that a patch sets in the container of a workload, and the variables that it had before.
local function variables_of(found, workload)
  local pod = ((found.spec or {}).template or {}).spec or {}
  local _, container = patch.find(pod.containers, "name", workload.container)
  local old = found.old.value.spec.template.spec.containers[workload.container_index]
  return container and container.env or {}, old.env
end

--- Returns the variables of fixes as a snippet for the chart's values, or nil if they set none. A variable that the
--- template already has is only a comment, because a second entry of its name makes server-side apply fail.
---@param model preflight.Model with the fix
---@param differences preflight.Difference[] those of Helm's objects
---@return {text: string, lines: string[]}?
function helm.values(model, differences)
  local lists, comments, is_guess = {}, "", false
  for _, workload in ipairs(model.workloads) do
    local object = model.objects[workload.object]
    local _, found = patch.find(differences, "object", object)
    local variables, old = {}, nil
    if found and found.old then variables, old = variables_of(found, workload) end
    for _, entry in ipairs(variables) do
      entry = patch.merge({}, entry)
      if not patch.find(old, "name", entry.name) then
        lists[workload.role] = patch.merge(lists[workload.role], { env = { entry } })
      elseif entry.value or entry.valueFrom then
        comments = ("%s# %s already has %s: change it where it is set.\n"):format(comments,
          workload.name, entry.name)
      end
      is_guess = is_guess
        or not (metadata_text(object, "labels", "helm.sh/chart") or ""):find(ARC_CHART)
    end
  end
  local values, lines = {}, {}
  for role, section in pairs(lists) do values[role] = { extraEnv = section.env } end
  if not next(values) and comments == "" then return nil end
  for line in (comments .. patch.yaml(values)):gmatch("[^\n]+") do lines[#lines + 1] = line end
  if not next(values) then return { lines = lines, text = "Change the chart's own values." } end
  return { lines = lines, text = "Append these variables to the lists in your values."
    .. (is_guess and " The keys are a guess: look for extraEnv, extraEnvVars or env in the \z
      chart's values.yaml." or "") }
end

--- Returns the text of a values file.
---@param values {text: string, lines: string[]} the result of helm.values
---@return string
function helm.file(values)
  return ("%s# %s\n%s\n"):format(FILE_HEADER, values.text, table.concat(values.lines, "\n"))
end

return helm
