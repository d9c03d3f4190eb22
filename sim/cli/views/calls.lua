-- Renders the declarations of the scenario calls (sim/script/api.h) as a list, as docs/calls.md, and as
-- definitions for the Lua language server.
local map = require("sim.cli.views.terminal").map
local calls = {}

---@class api.Option
---@field key string
---@field type string? absent if `words` or `options` describe the value
---@field words string[]
---@field options api.Option[]
---@field summary string?
---@field max integer? the greatest count that is accepted
---@field required boolean
---@field may_be_false boolean
---@field may_be_function boolean

---@class api.Call
---@field object string
---@field method string
---@field kind string
---@field summary string
---@field parameters { name: string, type: string }[]
---@field options api.Option[]
---@field needs_options boolean
---@field accepts_false boolean
---@field result string?
---@field works_in_drills boolean

---@alias api.Document { calls: api.Call[], scenario: api.Option[] }

-- Each row is a Lua API object: its variable name in the manual, its class name, and then its fields.
local OBJECTS = {
  { "c", "Cluster", "params table", "drawn table", "seed integer", "net replisim.Net",
    "rng replisim.Rng" },
  { "n", "Node", "id string", "goes_by string", "role string", "addr string", "zone string",
    "release string" },
  { "c.net", "Net" },
  { "c.rng", "Rng" },
  { "a", "Attacker" },
  { "set", "Controller", "name string" },
  { "m", "Machine", "name string" },
}

local ALIASES = [[
---@alias replisim.Duration number|string seconds, "1m30s", or a range such as "1ms..5ms"
---@alias replisim.Size number|string bytes, "64KiB", or a range such as "1KiB..1MiB"
---@alias replisim.Count number|string a whole number, or a range such as "3..7"
---@alias replisim.Rate number|string bytes per second, or "1Gbit/s"
---@alias replisim.Probability number|string from 0 to 1, or "25%"
---@alias replisim.Config table<string, number|string|boolean> keys of `replisim list config`
---@alias replisim.NodeOrId replisim.Node|string
---@alias replisim.Nodes replisim.NodeOrId|replisim.NodeOrId[] "all" selects all nodes
---@alias replisim.Capture { type: string, fields: table, bytes: string, from: string, to: string }
]]

--- Returns an option's Lua type annotation. `nested` is the type to use if the option has sub-options.
local function type_of(option, nested)
  local types = map(option.words, function(word) return '"' .. word .. '"' end)
  types[#types + 1] = #option.options > 0 and nested or nil
  types[#types + 1] = option.type
  types[#types + 1] = option.may_be_false and option.type ~= "boolean" and "false" or nil
  types[#types + 1] = option.may_be_function and "fun(params: table, drawn: table): any" or nil
  return table.concat(types, "|")
end

--- Returns the parameters of a call, followed by its table of options with the annotation `class`.
local function parameter_annotations(call, class)
  local parameters = table.move(call.parameters, 1, #call.parameters, 1, {})
  if #call.options > 0 then
    parameters[#parameters + 1] = {
      name = call.needs_options and "options" or "options?",
      type = call.accepts_false and class .. "|false" or class,
    }
  end
  return map(parameters, function(parameter) return parameter.name .. ": " .. parameter.type end)
end

--- Prints one line for each call.
---@param out terminal.Output
---@param document api.Document
function calls.list(out, document)
  for _, call in ipairs(document.calls) do
    out.raw("%-24s %s", call.object .. ":" .. call.method, call.summary)
  end
end

local function add_option_items(lines, options, indent)
  for _, option in ipairs(options) do
    local notes = option.summary and ": " .. option.summary or option.required and ", required"
    lines[#lines + 1] = ("%s- `%s`: `%s`%s"):format(indent, option.key, type_of(option, "table"),
      notes or "")
    add_option_items(lines, option.options, indent .. "  ")
  end
end

--- Prints docs/calls.md, the reference of the scenario calls.
---@param out terminal.Output
---@param document api.Document
function calls.markdown(out, document)
  local lines = { [[
# Calls of scenarios

`replisim list calls --markdown` generates this page. [scenario-api.md](scenario-api.md) explains
the values, the defaults and the effects, with examples. `?` marks what may be omitted or nil. The
kind tells `replisim shrink` what a call does. Calls marked "drill" also work on
[real nodes](node.md#run-a-drill).

## The table that a scenario returns
]] }
  add_option_items(lines, document.scenario, "")
  for _, object in ipairs(OBJECTS) do
    lines[#lines + 1] = ("\n## %s `%s`"):format(object[2], object[1])
    for _, call in ipairs(document.calls) do
      if call.object == object[1] then
        local name = call.object .. ":" .. call.method
        lines[#lines + 1] = ("\n### %s\n\n`%s(%s)`%s\n\n%s (%s%s)%s"):format(name, name,
          table.concat(parameter_annotations(call, "table"), ", "),
          call.result and " returns `" .. call.result .. "`" or "", call.summary, call.kind,
          call.works_in_drills and ", drill" or "", #call.options > 0 and "\n" or "")
        add_option_items(lines, call.options, "")
      end
    end
  end
  out.write(table.concat(lines, "\n"):gsub("replisim%.(%u)", "%1") .. "\n")
end

--- Appends the class of a table of options to `classes`, after those of its inner tables.
local function add_option_class(classes, class, options)
  if #options == 0 then return end
  local lines = { "---@class (exact) " .. class }
  for _, option in ipairs(options) do
    local nested = class .. "." .. option.key
    add_option_class(classes, nested, option.options)
    lines[#lines + 1] = ("---@field %s%s %s%s"):format(option.key, option.required and "" or "?",
      type_of(option, nested), option.summary and " " .. option.summary or "")
  end
  classes[#classes + 1] = table.concat(lines, "\n") .. "\n"
end

--- Prints the type definitions for the Lua language server.
---@param out terminal.Output
---@param document api.Document
function calls.definitions(out, document)
  local classes = { "---@meta\n-- `replisim list calls --lua` generates this file.\n", ALIASES }
  add_option_class(classes, "replisim.Scenario", document.scenario)
  for _, object in ipairs(OBJECTS) do
    local class = "replisim." .. object[2]
    local lines = { "---@class (exact) " .. class }
    for index = 3, #object do lines[#lines + 1] = "---@field " .. object[index] end
    for _, call in ipairs(document.calls) do
      if call.object == object[1] then
        local parameters = parameter_annotations(call, class .. "." .. call.method)
        add_option_class(classes, class .. "." .. call.method, call.options)
        table.insert(parameters, 1, "self: " .. class)
        -- Declare results as never nil, or the language server would demand a nil check after each c:leader().
        local result = call.result and ": " .. call.result:gsub("%?", "") or ""
        lines[#lines + 1] = ("--- %s\n---@field %s fun(%s)%s"):format(call.summary, call.method,
          table.concat(parameters, ", "), result)
      end
    end
    classes[#classes + 1] = table.concat(lines, "\n") .. "\n"
  end
  out.write(table.concat(classes, "\n"))
end

return calls
