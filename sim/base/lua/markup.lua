-- Builds HTML, SVG and XML from text that may hold anything: the text is shown and never interpreted.
local markup = {}

local ENTITIES = {
  ["&"] = "&amp;", ["<"] = "&lt;", [">"] = "&gt;", ['"'] = "&quot;", ["'"] = "&#39;",
}

--- Escapes text for HTML and SVG. Control characters other than tab and newline become U+FFFD.
---@param text string
---@return string
function markup.escape(text)
  return (text:gsub("[&<>\"']", ENTITIES):gsub("[\0-\8\11-\31]", "\u{FFFD}"))
end

local function escape_bytes_as_hex(bytes)
  return (bytes:gsub(".", function(byte) return ("\\x%02x"):format(byte:byte()) end))
end

--- Takes a UTF-8 lead byte with its continuation bytes. Keeps a leading character that XML allows, and hex-escapes the
--- rest.
local function escape_invalid_xml_character(bytes)
  local _, invalid_at = utf8.len(bytes)
  local valid = bytes:sub(1, (invalid_at or 0) - 1)
  if valid == "\u{FFFE}" or valid == "\u{FFFF}" then valid = "" end
  return valid .. escape_bytes_as_hex(bytes:sub(#valid + 1))
end

--- Escapes text for XML. Bytes that XML cannot hold become \xNN, as in results (docs/reference/results.md).
---@param text string
---@param is_attribute? boolean an attribute also needs tab and newline escaped
---@return string
function markup.escape_xml(text, is_attribute)
  text = text:gsub('[&<>"]', ENTITIES):gsub("[\0-\8\11\12\14-\31]", escape_bytes_as_hex)
  text = text:gsub("[\128-\255][\128-\191]*", escape_invalid_xml_character)
  return (text:gsub(is_attribute and "[\t\n\r]" or "\r", function(space)
    return ("&#%d;"):format(space:byte())
  end))
end

---@class markup.Raw
---@field raw string

--- Marks a string as finished markup, which a formatter inserts without escaping it.
---@param text string
---@return markup.Raw
function markup.raw(text)
  return { raw = text }
end

--- Returns a function like string.format that passes every string argument through `escape`.
---@param escape fun(text: string): string
---@return fun(template: string, ...: string|number|markup.Raw): string
function markup.formatter(escape)
  return function(template, ...)
    local arguments = { ... }
    for index, value in ipairs(arguments) do
      if type(value) == "string" then arguments[index] = escape(value) end
      if type(value) == "table" then arguments[index] = value.raw end
    end
    return template:format(table.unpack(arguments))
  end
end

--- Formats HTML or SVG: markup.format("<b>%s</b>", text).
markup.format = markup.formatter(markup.escape)

return markup
