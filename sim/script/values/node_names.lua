-- Explains an unknown node name with a short list of the known ones: "reader-1 to reader-50, writer-1". This module is
-- a helper (sandbox/helper.h).
local node_names = {}

local RANGES_MAX, TEXT_BYTES_MAX = 8, 400

--- Splits "reader-12" into "reader" and 12. Returns nil if the name does not end with a number.
local function split(name)
  local role, digits = string.match(name, "^(.*)%-([1-9]%d*)$")
  if role and #digits <= 9 then return role, tonumber(digits) end
end

--- Lists the names in their order, and merges those with consecutive numbers into ranges.
local function abbreviate(names)
  local text, range_count, omitted_count, first = "", 0, 0, 1
  for last, name in ipairs(names) do
    local role, number = split(name)
    if not role or names[last + 1] ~= role .. "-" .. number + 1 then
      local count = last - first + 1
      local range = count == 1 and name or names[first] .. (count == 2 and ", " or " to ") .. name
      if range_count == RANGES_MAX or #text + #range + 2 >= TEXT_BYTES_MAX then
        omitted_count = omitted_count + count
      else
        text, range_count = text .. (text == "" and "" or ", ") .. range, range_count + 1
      end
      first = last + 1
    end
  end
  local more = omitted_count > 0 and " and " .. omitted_count .. " more" or ""
  return (text == "" and "none" or text) .. more
end

--- Returns the end of the error message for an unknown name.
---@param name string
---@param names string[] the known names
---@return string
function node_names.explain(name, names)
  local hint = " (node ids count from 1, StatefulSet ordinals from 0)"
  return "; known names: " .. abbreviate(names) .. (string.find(name, "%-0$") and hint or "")
end

--- Returns nil if the id is that of a declared node, and otherwise what `explain` returns.
---@param id string
---@param ... integer the numbers of writers, compactors and readers
---@return string?
function node_names.explain_undeclared(id, ...)
  local counts, roles, names = { ... }, { "writer", "compactor", "reader" }, {}
  local id_role, id_number = split(id)
  for index, role in ipairs(roles) do
    if role == id_role and id_number <= counts[index] then return nil end
  end
  for index, role in ipairs(roles) do
    for number = 1, counts[index] do names[#names + 1] = role .. "-" .. number end
  end
  return node_names.explain(id, names)
end

return node_names
