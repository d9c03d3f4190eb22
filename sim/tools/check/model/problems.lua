-- Finds the place in the manifests of each problem that the importer reports.
local patch = require "sim.tools.check.model.patch"

local problems = {}

--- A problem of one workload, with its place.
---@class preflight.Problem: import.Problem
---@field workload string
---@field file string
---@field line integer

--- Returns the object and the path at which the manifests set a variable by name, or nil.
local function find_variable(model, workload, variable, container_path)
  local controller = model.objects[workload.object]
  local container = controller.value.spec.template.spec.containers[workload.container_index]
  local entry, key = patch.find(container.env, "name", variable), "data." .. variable
  if entry then return controller, container_path .. ".env." .. entry end
  for _, source in ipairs(model.objects) do
    if source.lines and source.lines[key] then return source, key end
  end
end

--- Returns the object and the path of the problem's field, variable or probe, or else those of the container.
local function locate(model, workload, problem)
  local field = problem.field
  local container_path = "spec.template.spec.containers." .. workload.container_index
  if field then
    return model.objects[problem.object or workload.object],
      field:find("^spec%.") and field or container_path .. "." .. field
  end
  for _, variable in ipairs { problem.variable, problem.other_variable } do
    local object, path = find_variable(model, workload, variable, container_path)
    if object then return object, path end
  end
  return model.objects[workload.object], container_path .. "." .. (problem.probe or "name")
end

--- Returns a copy of each problem for each workload with pods that it concerns.
---@param model table the importer's document
---@param line_of function native.line_of
---@return preflight.Problem[]
function problems.list(model, line_of)
  local found = {}
  for _, problem in ipairs(model.problems) do
    -- The id of shared_volume begins with the name of its workload, so the problem has that in `name`.
    local owner = problem.workload or problem.code == "shared_volume" and problem.name
    for _, workload in ipairs(model.workloads) do
      local is_meant = owner == workload.name
        or not owner and (not problem.variable or workload.settings[problem.variable])
      if is_meant and (workload.replicas > 0 or problem.is_about_absent_pods) then
        local object, path = locate(model, workload, problem)
        found[#found + 1] = patch.merge(problem,
          { workload = workload.name, file = problem.file or object.file,
            line = problem.file and problem.line or line_of(object, path) })
      end
    end
  end
  return found
end

return problems
