-- Finds unknown fields and values of a wrong type. The API server refuses both under strict validation, which is the
-- default of kubectl. Helm 3 drops an unknown field instead, so that it has no effect. A field that resembles no
-- known one may belong to a later version of Kubernetes, so it is not judged.
local classes = require "sim.tools.import.fields.classes"
local job = require "sim.tools.import.job"
local json = require "sim.base.lua.json"
local native = require "sim.tools.import.native"
local problems = require "sim.tools.import.problems"
local spelling = require "sim.tools.import.spelling"
local value = require "sim.tools.import.value"

local types = {}

local REPORTS_MAX = 20 -- a file with more mistakes is wrongly indented as a whole

local function is_integer(member, limit)
  return type(member) == "number" and math.tointeger(member) ~= nil
    and -limit - 1 <= member and member <= limit
end

local function is_string(member) return type(member) == "string" end

-- Each type has its name in messages, and a test.
local SCALARS = {
  any = { "", function() return true end },
  string = { "a string", is_string },
  bool = { "true or false", function(member) return type(member) == "boolean" end },
  int32 = { "a 32-bit integer", function(member) return is_integer(member, value.INT32_MAX) end },
  int64 = { "an integer", function(member) return is_integer(member, math.maxinteger) end },
  int_or_string = { "an integer or a string",
    function(member) return is_string(member) or is_integer(member, value.INT32_MAX) end },
  quantity = { "a quantity",
    function(member) return is_string(member) or type(member) == "number" end },
}
local LIST, MAPPING = { "a list", json.is_array }, { "a mapping", json.is_object }

local report_count = 0

local function report(code, field, place, controller, problem)
  report_count = report_count + 1
  if report_count > REPORTS_MAX then return end
  problem.kind, problem.path = field.document.kind, field.path
  problem.name, problem.key = problem.name or field.document.name, field.key or field.parent.key
  problem.workload, problem.file, problem.line = controller and controller.name, place.file,
    place.line
  local item = problems.report(code, problem)
  if item and field.document.kind ~= "Secret" then job.tie(item, field.value) end
end

--- Returns a sentence that names the field which was probably meant. `outer` holds the fields of the enclosing mapping.
local function suggest(key, fields, outer)
  local nearest = spelling.nearest(key, json.keys(fields))
  if nearest then return (" Did you mean %s?"):format(nearest) end
  if outer and outer[key] then return " It belongs one level further out." end
  for name, class in pairs(fields) do
    if (classes[class.type] or {})[key] then return (" It may belong in %s."):format(name) end
  end
  return ""
end

local function is_field_of_any_type(key)
  for _, fields in pairs(classes) do
    if fields[key] then return true end
  end
  return false
end

--- container.lua reports the entries of a ConfigMap or Secret that the node reads.
local function is_reported_entry(field)
  local name = field.document.kind .. " " .. field.document.name
  for _, problem in ipairs(report_count < REPORTS_MAX and problems.certain or {}) do
    if problem.code == "unquoted_key" and problem.name == name and problem.key == field.key then
      return true
    end
  end
  return false
end

local function report_wrong_type(field, expected, controller)
  local entry = field.parent
  if controller and field.key == "value" and entry.parent.path == controller.container.path
    .. ".env"
  then
    report("unquoted_variable", field, field:place(), controller,
      { name = value.shown(entry.value, "name") })
  elseif not is_reported_entry(field) then
    -- The reader cannot tell false from null in a list, and the API server accepts null.
    report("wrong_type", field, field:place(), controller,
      { expected = expected, is_doubtful = not field.key and field.value == nil })
  end
end

local check_value

local function check_fields(field, fields, outer, controller)
  for _, key in ipairs(json.keys(field.value)) do
    local child = field:child(key)
    if not fields[key] then
      local line = (getmetatable(field.value).lines or {})[key] or field:place().line
      local hint = report_count < REPORTS_MAX and suggest(native.printable(key), fields, outer)
      report("unknown_field", child, { file = field.document.file, line = line }, controller,
        { hint = hint, short_path = field.document.name .. "/" .. child.key,
          is_doubtful = hint == "" and key:find("^%l%w*$") and not is_field_of_any_type(key) })
    elseif child.value ~= nil then
      check_value(child, fields[key].type, fields[key].shape, fields, controller)
    end
  end
end

function check_value(field, name, shape, outer, controller)
  local expected = shape == "[" and LIST or not shape and SCALARS[name] or MAPPING
  if not expected[2](field.value) then
    report_wrong_type(field, expected[1], controller)
  elseif shape then
    for _, member in ipairs(field:members()) do
      if member.value ~= nil or shape == "[" and name == "string" then
        check_value(member, name, nil, outer, controller)
      end
    end
  elseif classes[name] then
    check_fields(field, classes[name], outer, controller)
  end
end

--- Reports the mistakes in one object of a kind that classes.lua lists.
---@param root import.Field
---@param controller? table that of the object, if it is a workload
function types.check(root, controller)
  check_fields(root, classes[root.document.kind], nil, controller)
end

return types
