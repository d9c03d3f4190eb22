-- Finds the place in the manifests of each severe note of the importer.
local patch = require "sim.preflight.patch"

local problems = {}

--- A reason why the pods of one workload would not start, would stay alone or would copy no files.
---@class preflight.Problem
---@field text string such as "Arc would not start without a shared secret: ..."
---@field workload string
---@field file string
---@field line integer
---@field remedy string one sentence that says what to change
---@field field? string the path of the mistake: from the container, unless it begins with "spec."
---@field value? string the value that the field should have

--- Returns the variables of the settings that a note names, in forms such as ARC_CLUSTER_ROLE, cluster.role and
--- raft_bootstrap.
local function variables_in(text, workload)
  local variables = {}
  for word in text:gmatch("%a%w*[_.][%w_.]*%w") do
    local name = word:upper():gsub("%.", "_")
    for _, variable in ipairs { name, "ARC_" .. name, "ARC_CLUSTER_" .. name } do
      if workload.settings[variable] or variable == word then table.insert(variables, variable) end
    end
  end
  return variables
end

--- Returns the object and the path of the last of the variables that the manifests set by name.
local function find_variable(model, workload, variables, container_path)
  local controller = model.objects[workload.object]
  local container = controller.value.spec.template.spec.containers[workload.container_index]
  for index = #variables, 1, -1 do
    local entry = patch.find(container.env, "name", variables[index])
    local key = "data." .. variables[index]
    if entry then return controller, container_path .. ".env." .. entry end
    for _, source in ipairs(model.objects) do
      if source.lines and source.lines[key] then return source, key end
    end
  end
end

local function details_of(model, workload, text)
  for _, details in ipairs(model.problems) do
    if details.text == text and (details.workload or workload.name) == workload.name then
      return details
    end
  end
  return {}
end

--- Returns the problem at its field, or at the variable or probe that its text names, or else at the container.
local function locate_problem(model, workload, text, line_of)
  local variables = variables_in(text, workload)
  local container_path = "spec.template.spec.containers." .. workload.container_index
  local object, path = find_variable(model, workload, variables, container_path)
  local details = details_of(model, workload, text)
  if details.field then
    object = model.objects[details.object]
    path = details.field:find("^spec%.") and details.field or container_path .. "." .. details.field
  end
  object = object or model.objects[workload.object]
  path = path or container_path .. "." .. (text:match("%l+Probe") or "name")
  return {
    text = text, workload = workload.name,
    file = object.file, line = line_of(object, path),
    remedy = details.remedy, field = details.field, value = details.value,
  }
end

--- Returns a problem for each workload with pods that a severe note is about.
---@param model table the importer's document
---@param line_of function native.line_of
---@return preflight.Problem[]
function problems.list(model, line_of)
  local found = {}
  for _, note in ipairs(model.notes.severe) do
    local is_named = {}
    for _, name in ipairs(note.workloads) do is_named[name] = true end
    for _, workload in ipairs(model.workloads) do
      local variable = #note.workloads == 0 and variables_in(note.text, workload)[1]
      local is_meant = is_named[workload.name]
        or #note.workloads == 0 and (not variable or workload.settings[variable])
      if is_meant and workload.replicas > 0 then
        found[#found + 1] = locate_problem(model, workload, note.text, line_of)
      end
    end
  end
  return found
end

return problems
