-- Parses steps, the lines of text that describe a test case. A table of step kinds is both the grammar and the help.
local steps = {}

---@class peer.StepKind
---@field [1] string the usage, such as "flip KEY INDEX"
---@field [2] string the effect
---@field max? integer limits the numbers of the step, which must then not be negative
---@field [string] any

-- The other arguments are numbers. One of these takes the rest of the line, except for KEY.
local TEXTS = { KEY = true, TEXT = true, TYPE = true, HOW = true, ENDING = true, KIND = true }

--- Returns the integer that the text spells, or nil.
---@param text string
---@return integer?
function steps.integer(text)
  local number = text:find("^[+-]?%d+$") and tonumber(text)
  return math.type(number or nil) == "integer" and number --[[@as integer]] or nil
end

--- Returns a function that converts a step to its kind and its arguments, or to nil and the problem.
---@param kinds peer.StepKind[]
---@return fun(step: any): peer.StepKind?, any
function steps.parser(kinds)
  local by_name, parameters = {}, {}
  for _, kind in ipairs(kinds) do
    by_name[kind[1]:match("%S+")], parameters[kind] = kind, {}
    for parameter in kind[1]:gmatch(" (%S+)") do table.insert(parameters[kind], parameter) end
  end
  return function(step)
    local name, rest = tostring(step):match("^([^ ]*) ?(.*)")
    local kind, arguments = by_name[name], {}
    if not kind then return nil, "unknown step" end
    for _, parameter in ipairs(parameters[kind]) do
      local value
      if TEXTS[parameter] and parameter ~= "KEY" then
        value, rest = rest, ""
      else
        value, rest = rest:match("^([^ ]*) ?(.*)")
      end
      if not TEXTS[parameter] then
        value = steps.integer(value)
        if not value then return nil, "expected " .. kind[1] end
        if kind.max and (value < 0 or value > kind.max) then
          return nil, ("the number is out of range; %s takes 0 to %d"):format(name, kind.max)
        end
      end
      arguments[#arguments + 1] = value
    end
    if rest ~= "" then return nil, "expected " .. kind[1] end
    return kind, arguments
  end
end

--- Replaces %XX with a byte, and $NAME with a variable.
---@param text string
---@param variables table<string, string|integer> no name may be a prefix of another
---@return string
function steps.expand(text, variables)
  return (text:gsub("([%%$])(%w*)", function(sign, word)
    if sign == "%" then
      return word:find("^%x%x") and string.char(tonumber(word:sub(1, 2), 16)) .. word:sub(3)
    end
    for name, value in next, variables do
      if word:sub(1, #name) == name then return value .. word:sub(#name + 1) end
    end
  end))
end

--- Writes each byte that is not printable as %XX.
---@param bytes string
---@return string
function steps.escape(bytes)
  return (bytes:gsub("[^ -$&-~]", function(byte) return ("%%%02X"):format(byte:byte()) end))
end

--- Returns the elements of several lists as one list.
---@param lists any[][]
---@return any[]
function steps.join(lists)
  local joined = {}
  for _, list in ipairs(lists) do table.move(list, 1, #list, #joined + 1, joined) end
  return joined
end

return steps
