-- Writes the calls and sections of a scenario as Lua that does the same again. This module is a helper
-- (sandbox/helper.h).
local native = ...

local call_text = {}

local DEPTH_MAX = 12
local ACCESSORS = { n = "node", m = "machine", set = "controller" }
local RESERVED = {}
for word in string.gmatch("and break do else elseif end false for function goto if in local nil "
  .. "not or repeat return then true until while", "%a+") do
  RESERVED[word] = true
end

local names, name_count = {}, 0 -- the variables that hold the results of recorded calls

--- Returns the shortest text that reads back as the same number.
local function write_number(number)
  if math.type(number) == "integer" then return tostring(number) end
  if number ~= number then return "0/0" end
  if math.abs(number) == math.huge then return number > 0 and "math.huge" or "-math.huge" end
  for digits = 15, 17 do
    local text = string.format("%." .. digits .. "g", number)
    if tonumber(text) == number then return text end
  end
end

local write

local function write_key(key, context, depth)
  local is_name = type(key) == "string" and string.find(key, "^[%a_][%w_]*$")
  if is_name and not RESERVED[key] then return key end
  local text = write(key, context, depth)
  return text and "[" .. text .. "]"
end

local function write_table(value, context, depth)
  local items = {}
  while rawget(value, #items + 1) ~= nil do
    local text = write(rawget(value, #items + 1), context, depth)
    if not text then return nil end
    items[#items + 1] = text
  end
  local listed = #items
  for key, item in pairs(native.merged(value)) do
    if math.type(key) ~= "integer" or key < 1 or key > listed then
      local key_text = write_key(key, context, depth)
      local text = key_text and write(item, context, depth)
      -- A callback is omitted.
      if not key_text or not text and type(item) ~= "function" then return nil end
      items[#items + 1] = text and key_text .. " = " .. text
    end
  end
  return #items == 0 and "{}" or "{ " .. table.concat(items, ", ") .. " }"
end

--- Returns nil for a value that cannot be written. A function is replaced by its result if the context has `params`.
--- A node outside the context's `cluster` is written by its label.
function write(value, context, depth)
  local kind = type(value)
  if depth > DEPTH_MAX then return nil end
  if kind == "nil" or kind == "boolean" then return tostring(value) end
  if kind == "number" then return write_number(value) end
  if kind == "string" then return native.quote(value) end
  if kind == "table" then return names[value] or write_table(value, context, depth + 1) end
  if kind == "function" then
    return context.params and write(native.compute(value, context.params), context, depth + 1)
  end
  local label, cluster = native.locate_node(value)
  if not label then return names[value] or native.controller_name(value) end
  return native.quote(cluster == context.cluster and tostring(value) or label)
end

--- Writes the table of a cluster. `--set release` and `--config` override its own release and configuration.
local function write_cluster(cluster, context)
  if type(cluster) ~= "table" then return write(cluster, context, 0) end
  local release, config = native.overrides()
  local changes = { release = release }
  if config then
    local last = cluster.env == nil and "config" or "env"
    local own = cluster[last]
    if type(own) == "function" then own = native.compute(own, context.params) end
    changes[last] = native.merged(own, config)
  end
  return write(native.merged(cluster, changes), context, 0)
end

--- Returns the text of a section of the scenario's table, or nil if it cannot be written.
---@param value any
---@param params? table only for the section `cluster`
---@return string?
function call_text.section(value, params)
  if params then return write_cluster(value, { params = params }) end
  return write(value, {}, 0)
end

local function write_arguments(method, context, receiver, ...)
  local arguments, count, texts = { ... }, select("#", ...), {}
  while count > 0 and arguments[count] == nil and method ~= "hostile" do count = count - 1 end
  context.params = method == "cluster" and receiver.params or nil
  for index = 1, count do
    texts[index] = (method == "cluster" and write_cluster or write)(arguments[index], context, 0)
    if not texts[index] then return nil end
  end
  local text = table.concat(texts, ", ")
  return count == 1 and string.find(text, "^{") and text or "(" .. text .. ")"
end

--- Returns the text of a call, or nil if it cannot be written.
---@param call { object: string, method: string, cluster: string, has_arguments: boolean }
---@param receiver any
---@param ... any
---@return string?
function call_text.call(call, receiver, ...)
  local context = { cluster = call.cluster }
  local target = call.cluster ---@type string?
  if call.object == "a" or call.object == "clients" then
    target = write(receiver, context, 0)
  elseif call.object == "net" then
    target = target .. ".net"
  elseif ACCESSORS[call.object] then
    local name = native.quote(tostring(receiver))
    target = target .. ":" .. ACCESSORS[call.object] .. "(" .. name .. ")"
  end
  local arguments = not call.has_arguments and ""
    or write_arguments(call.method, context, receiver, ...)
  return target and arguments and target .. ":" .. call.method .. arguments
end

--- Gives the result of a call a variable, by which later calls refer to it.
---@param result any
---@param prefix string
---@return string
function call_text.name(result, prefix)
  name_count = name_count + 1
  names[result] = prefix .. "_" .. name_count
  return names[result]
end

return call_text
