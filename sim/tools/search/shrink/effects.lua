-- Reads from the program's tables (sim/script/tables.c) whether a part of a scenario makes its run harsher or milder.
local lua_tree = require "sim.tools.search.shrink.lua_tree"
local native = require "sim.tools.search.shrink.native"

local effects = {}

-- With one of these options, any fault changes a node for good.
local LASTING_OPTIONS = { config = true, release = true, force_new_cluster = true }
local IS_OFF = { [""] = true, ["false"] = true, ["nil"] = true, ["0"] = true }
local PARSED_AS = {
  ["replisim.Duration"] = "duration", ["replisim.Size"] = "size", ["replisim.Rate"] = "rate",
}
local IS_CAPACITY = { ["replisim.Size"] = true, ["replisim.Rate"] = true }

local tables, calls = native.tables(), {}
for _, row in ipairs(tables.calls) do
  calls[row.object .. ":" .. row.method], calls[row.method] = row, calls[row.method] or row
end

--- Returns the row of a call. Nodes and attackers share a method, so an attacker is recognized by its variable.
local function call_row(tree, call)
  local receiver = tree.text:sub(math.max(call.first - 64, 1), call.first - 1):match("([%w_]+):$")
  local is_attacker = calls["a:" .. call.name] and receiver and (receiver:find("^attacker")
    or tree.text:find("%f[%w_]" .. receiver .. " = [%w_]+:attacker"))
  return is_attacker and calls["a:" .. call.name] or calls[call.name]
end

--- Returns whether a fault call begins a fault, and whether it makes a change that lasts until another one undoes it.
---@param tree shrink.Tree
---@param call shrink.Node
---@return boolean begins
---@return boolean lasts
function effects.of_call(tree, call)
  local effect = call_row(tree, call).effect
  local lasts, options = effect == "lasts", call[#call]
  for _, field in ipairs(options or {}) do lasts = lasts or LASTING_OPTIONS[field.name] == true end
  local bare = lua_tree.source(tree, call):gsub("[%w_]+%s*=%s*false,?", ""):gsub("%s", "")
  local is_off = bare:find("{}%)?$") or IS_OFF[bare:match("[(,](%w*)%)$")]
  return effect ~= "ends" and not (effect == "sets" and is_off), lasts
end

local function find_row(rows, key)
  for _, row in ipairs(rows or {}) do
    if (row.key or row.name) == key then return row end
  end
end

local GLOBAL_ROWS = { config = tables.config, limits = { table.unpack(tables.limits) } }
table.move(tables.time_limits, 1, #tables.time_limits, #tables.limits + 1, GLOBAL_ROWS.limits)

--- Returns the row of a field or nil, the rows of its table, and the name of the call or field that has this table.
local function field_row(tree, field)
  local owner, rows = field.parent.parent, nil
  if field.parent == tree.returned then
    rows = tables.scenario
  elseif owner.kind == "call" then
    rows = (call_row(tree, owner) or {}).options
  elseif owner.kind == "field" then
    local row, _, section = field_row(tree, owner)
    -- Elsewhere, the cluster's value would apply in place of the default.
    local is_global = section == "cluster" and (owner.name == "config" or owner.name == "limits")
    rows = is_global and GLOBAL_ROWS[owner.name] or row and row.options
  end
  local key = field.name or lua_tree.source(tree, field):match("^%[.(.-).%]")
  return find_row(rows, key), rows, owner.name
end

local function quantity(row, value)
  if not PARSED_AS[row.type] then return tonumber(value) end
  local is_valid, number = pcall(tables.parse, PARSED_AS[row.type], tonumber(value) or value)
  return is_valid and number or nil
end

--- A table that has `bytes` describes load. Its other numbers are amounts too, unless they have no default.
local function is_load(row, rows)
  return row ~= nil and find_row(rows, "bytes") ~= nil
    and (row.type == "replisim.Size" or row.type == "replisim.Count")
    and (row.key == "bytes" or row.required or row.default ~= nil)
end

--- Returns true if the tables show that the run is not harsher without a field. Less load, latency and probability of
--- errors are milder. So is more of a capacity, a rate, a limit or a numeric configuration key.
---@param tree shrink.Tree
---@param field shrink.Node
---@return boolean
function effects.has_milder_default(tree, field)
  local row, rows, owner = field_row(tree, field)
  local written = lua_tree.source(tree, field):match("=%s*[\"']?([^\"',;]*)")
  local value = row and quantity(row, written)
  if not value then return false end
  local is_limit = rows == GLOBAL_ROWS.config or rows == GLOBAL_ROWS.limits
  local is_hardware = owner == "network" or owner == "storage"
  if not (is_limit or is_hardware or is_load(row, rows) or row.type == "replisim.Probability") then
    return false
  end
  if not row.default then return not is_load(row, rows) end -- Without the field there is no such delay or error.
  local default, is_more_milder = quantity(row, row.default), is_limit
  if is_hardware then is_more_milder = IS_CAPACITY[row.type] end
  return default ~= nil and (is_more_milder and default >= value
    or not is_more_milder and default <= value)
end

--- Returns true if a literal is an amount of load or the duration of a fault, so that less of it is milder.
---@param tree shrink.Tree
---@param literal shrink.Node
---@return boolean
function effects.is_amount(tree, literal)
  local owner = assert(literal.parent)
  if owner.kind == "field" then
    local row, rows = field_row(tree, owner)
    return owner.name == "for_" or is_load(row, rows)
  end
  local row = owner.call_kind == "fault" and call_row(tree, owner)
  local last = row and owner[#owner] == literal and row.parameters[#row.parameters]
  return last and last.type == "replisim.Duration" or false
end

return effects
