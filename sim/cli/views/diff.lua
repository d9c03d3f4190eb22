-- Prints the first difference between two traces. Their lines may have been edited, so a missing number reads as 0.
local diff = {}

local function integer(line, key)
  return math.tointeger(tonumber(line:match('"' .. key .. '":(%d+)') or "0")) or 0
end

local function place(line)
  local number, kind, name = integer(line, "number"), line:match('^[^,]*,"(%a+)":"([^"]*)')
  if not kind or kind == "name" then return "event " .. number end
  local events = number == 0 and "before event 0"
    or ("between events %d and %d"):format(number - 1, number)
  return ('the %s "%s" %s'):format(kind, name, events)
end

--- Returns the time as the summary counts it, unless both traces are too old to have it.
local function time(line, sides)
  local time_ns = integer(line, "time_ns")
  for _, side in ipairs(sides) do
    local time_s = side and tonumber(side:match(',"time_s":([^,}]*)') or "")
    if time_s then
      time_s = time_s + (time_ns - integer(side, "time_ns")) / 1e9
      return ("%.9f s of virtual time%s"):format(time_s, time_s < 0 and ", during setup" or "")
    end
  end
  return ("%d.%09d s of virtual time, including setup")
    :format(time_ns // 1000000000, time_ns % 1000000000)
end

---@param out terminal.Output
---@param found { title: string, context: string[], names: string[], sides: (string|false)[] }
function diff.first(out, found)
  local line = found.sides[1] or found.sides[2] --[[@as string]]
  out.raw("%s at %s, at %s", found.title, place(line), time(line, found.sides))
  for _, common in ipairs(found.context) do out.raw("  both: %s", common) end
  for index, name in ipairs(found.names) do
    out.raw("  %s: %s", name, found.sides[index] or "(no more events)")
  end
end

return diff
