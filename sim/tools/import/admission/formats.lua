-- The rules (rule.lua) for single values, and for the labels and selectors that many kinds have.
local json = require "sim.base.lua.json"
local rule = require "sim.tools.import.admission.rule"
local value = require "sim.tools.import.value"

local formats = {}

local function of_type(kind, wanted, test, mistake)
  return function(at)
    if type(at.value) == kind and not test(at.value) then
      at:refuse(mistake or "is invalid", ("Write %s."):format(wanted))
    end
  end
end

--- Returns a rule for strings. `wanted` describes those that pass the test.
---@param wanted string
---@param test fun(text: string): any
---@return function
function formats.text(wanted, test) return of_type("string", wanted, test) end

---@param least integer
---@param most? integer
---@return function
function formats.range(least, most)
  return of_type("number", most and ("a number from %d to %d"):format(least, most)
    or ("a number of at least %d"):format(least),
    function(number) return number >= least and number <= (most or math.huge) end)
end

---@param words string separated by `|`
---@param mistake? string
---@return function
function formats.one_of(words, mistake)
  local set = value.set_of((words:gsub("|", " ")))
  return of_type("string", words:gsub("|([^|]*)$", " or %1"):gsub("|", ", "),
    function(word) return set[word] end, mistake)
end

local text, range, one_of = formats.text, formats.range, formats.one_of

local function is_word(word, pattern, length_max)
  return #word <= length_max and word:find(pattern) and word:find("^%w") and word:find("%w$")
end

local function is_label(name) return is_word(name, "^[%l%d-]+$", 63) end
local function is_label_value(label) return label == "" or is_word(label, "^[%w._-]+$", 63) end
local function is_subdomain(name)
  return is_word(name, "^[%l%d.-]+$", 253) and not name:find("%.[.-]") and not name:find("%-%.")
end
local function is_label_key(key)
  local prefix, name = key:match("^([^/]*)/(.*)")
  return (not prefix or is_subdomain(prefix)) and is_word(name or key, "^[%w._-]+$", 63)
end

--- IPv6 addresses are only checked for their characters.
---@param address string
---@return any
function formats.is_address(address)
  local parts = { address:match("^(%d+)%.(%d+)%.(%d+)%.(%d+)$") }
  for _, part in ipairs(parts) do
    if tonumber(part) > 255 then return false end
  end
  return parts[1] or address:find("^%x*:%x*:[%x:.]*$")
end

local ENDS = ", with a letter or digit at each end"
formats.label = text("at most 63 lower-case letters, digits and -" .. ENDS, is_label)
formats.subdomain = text("at most 253 lower-case letters, digits, - and ." .. ENDS, is_subdomain)
formats.label_value = text("at most 63 letters, digits, -, _ and ." .. ENDS, is_label_value)
formats.label_key = text("a key such as app or example.com/tier, with at most 63 letters, digits, "
  .. "-, _ and . after the prefix", is_label_key)
formats.port_name = text("a port name: at most 15 lower-case letters, digits and single -, with a "
  .. "letter. A port number takes no quotes", function(name)
    return is_word(name, "^[%l%d-]+$", 15) and name:find("%l") and not name:find("%-%-")
  end)
formats.data_key = text("a key of letters, digits, -, _ and .", function(key)
  return #key <= 253 and key:find("^[%w._-]+$") and key ~= "." and not key:find("^%.%.")
end)
formats.relative_path = text("a relative path without ..",
  function(path) return not path:find("^/") and not ("/" .. path .. "/"):find("/%.%./") end)
formats.address = text("an IP address", formats.is_address)
formats.cidr = text("a range such as 10.0.0.0/8", function(cidr)
  local address, bits = cidr:match("^ *([^/ ]*)/(%d+) *$")
  return bits and formats.is_address(address)
    and tonumber(bits) <= (address:find(":") and 128 or 32)
end)
formats.port = range(1, 65535)
formats.protocol = one_of "TCP|UDP|SCTP"
formats.count = range(0)

---@param percent_max? integer
---@return table
function formats.count_or_percent(percent_max)
  return { formats.count, text("a number without quotes, or a percentage such as 25%",
    function(given)
      local percent = tonumber(given:match("^(%d+)%%$"))
      return percent and percent <= (percent_max or percent)
    end) }
end

local TENS = { n = -9, u = -6, m = -3, [""] = 0, k = 3, M = 6, G = 9, T = 12, P = 15, E = 18 }
local TWOS = { Ki = 10, Mi = 20, Gi = 30, Ti = 40, Pi = 50, Ei = 60 }

--- Returns a quantity in thousandths, rounded up as by Kubernetes, or nil if the value is not a quantity.
---@param given any
---@return number?
function formats.thousandths(given)
  local written = value.scalar(given)
  local sign, digits, suffix = written:match("^ *([+-]?)(%d*%.?%d*)(%S*)")
  local tens = TWOS[suffix] and 0 or TENS[suffix] or tonumber(suffix:match("^[eE]([+-]?%d+)$"))
  if math.type(tens) ~= "integer" or not written:find("^ *%S+ *$") then return nil end
  return -(-tonumber(("%s0%se%d"):format(sign, digits, tens + 3)) * 2 ^ (TWOS[suffix] or 0) // 1)
end

---@param least integer in thousandths
---@return function
function formats.quantity(least)
  return function(at)
    if type(at.value) == "table" or (formats.thousandths(at.value) or -1) >= least then return end
    at:refuse("is invalid", ("Write a %s quantity, such as 2, 512Mi or 10Gi.")
      :format(least > 0 and "positive" or "non-negative"))
  end
end

--- Returns a rule that applies `key_rule` to the keys of a mapping.
---@param key_rule function
---@return function
function formats.keys(key_rule)
  return function(at)
    for _, key in ipairs(json.is_object(at.value) and json.keys(at.value) or {}) do
      local child = at:child(key)
      child.value = key
      key_rule(child)
    end
  end
end

formats.labels = { formats.keys(formats.label_key), ["*"] = formats.label_value }
formats.metadata = { labels = formats.labels, annotations = formats.keys(text(
  "a key such as example.com/name", function(key) return is_label_key(key:lower()) end)) }

--- An entry of matchExpressions, without its operators.
formats.requirement = { ["key!"] = formats.label_key,
  rule.when(rule.is("operator", "In|NotIn|Gt|Lt"), { ["values!"] = {} }),
  rule.when(rule.is("operator", "Exists|DoesNotExist"),
    { values = rule.forbidden "with this operator" }) }
formats.selector = { matchLabels = formats.labels, ["matchExpressions.*"] =
  { formats.requirement, ["operator!"] = one_of "In|NotIn|Exists|DoesNotExist",
    ["values.*"] = formats.label_value } }

formats.claim = {
  ["accessModes!.*"] = one_of "ReadWriteOnce|ReadWriteOncePod|ReadWriteMany|ReadOnlyMany",
  accessModes = function(at)
    local modes, is_single = rule.find(at, "*"), false
    for _, mode in ipairs(modes) do is_single = is_single or mode.value == "ReadWriteOncePod" end
    for _, mode in ipairs(is_single and modes or {}) do
      if mode.value ~= "ReadWriteOncePod" then
        mode:refuse("is combined with ReadWriteOncePod", "Keep only one access mode.")
      end
    end
  end,
  ["resources!.requests!.storage!"] = formats.quantity(1),
  storageClassName = formats.subdomain, selector = formats.selector,
  ["volumeMode="] = one_of "Filesystem|Block",
}

return formats
