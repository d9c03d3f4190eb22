-- Edits source text by byte positions, and writes times as they appear in scenarios.
local edit = {}

local SECOND_NS, MINUTE_NS = 1000000000, 60000000000

---@class shrink.Edit
---@field first integer the first byte to replace
---@field last integer the last byte to replace; `first - 1` inserts
---@field text? string the replacement; nil removes

---@param text string
---@param edits shrink.Edit[] in source order; removals may overlap
---@return string
function edit.apply(text, edits)
  local parts, at = {}, 1
  for _, change in ipairs(edits) do
    parts[#parts + 1] = text:sub(at, change.first - 1)
    parts[#parts + 1] = change.text
    at = math.max(at, change.last + 1)
  end
  return table.concat(parts) .. text:sub(at)
end

---@param node shrink.Node
---@param replacement string
---@return shrink.Edit
function edit.replacement(node, replacement)
  return { first = node.first, last = node.last, text = replacement }
end

--- Moves back from `at` while the byte matches `class`. Returns the position (0 at the start) and its byte.
---@param text string
---@param at integer
---@param class string a pattern for one byte
---@return integer, string
function edit.skip_back(text, at, class)
  while text:sub(at, at):find(class) do at = at - 1 end
  return at, text:sub(at, at)
end

--- Returns the edit that removes these bytes with the blanks beside them, or their line if it becomes empty.
---@param text string
---@param first integer
---@param last integer
---@return shrink.Edit
function edit.removal(text, first, last)
  local before, previous = edit.skip_back(text, first - 1, "[ \t]")
  local after, following = text:match("^[ \t]*()(.?)", last + 1)
  local starts_line = previous == "" or previous == "\n"
  if starts_line and following == "\n" then return { first = before + 1, last = after } end
  if following == "\n" or following == "" then return { first = before + 1, last = last } end
  local has_blank_before = starts_line or before + 1 < first
  return { first = first, last = has_blank_before and after - 1 or last }
end

--- Formats a time as seconds without trailing zeros, such as 12.5.
---@param time_ns integer not negative
---@return string
function edit.seconds(time_ns)
  return (("%d.%09d"):format(time_ns // SECOND_NS, time_ns % SECOND_NS):gsub("%.?0*$", "", 1))
end

--- Returns a quoted duration in the largest unit that is exact, such as "1500ms".
---@param duration_ns integer not negative
---@return string
function edit.duration(duration_ns)
  if duration_ns >= 10 * MINUTE_NS and duration_ns % MINUTE_NS == 0 then
    return ('"%dm"'):format(duration_ns // MINUTE_NS)
  end
  local unit_ns = SECOND_NS
  for _, unit in ipairs { "s", "ms", "us" } do
    if duration_ns % unit_ns == 0 then return ('"%d%s"'):format(duration_ns // unit_ns, unit) end
    unit_ns = unit_ns // 1000
  end
  return ('"%dns"'):format(duration_ns)
end

return edit
