-- Formats quantities in the same way on pages, in plots and on the terminal.
local format = {}

--- Returns "0 s", "12.5 us", "181 ms", "9.1 s", "5 min 02 s" or "3 days 4 h", and "never" for infinity.
---@param s number seconds, not negative
---@return string
function format.seconds(s)
  if math.abs(s) == math.huge then return "never" end
  if s == 0 then return "0 s" end
  -- Switch units at 0.9995, because rounding to three digits would otherwise print 1000 of the smaller unit.
  if s < 0.9995e-3 then return ("%.3g us"):format(s * 1e6) end
  if s < 0.9995 then return ("%.3g ms"):format(s * 1e3) end
  if s < 120 then return ("%.3g s"):format(s) end
  if s < 2 * 3600 then return ("%.0f min %02.0f s"):format(s // 60, s % 60 // 1) end
  if s < 2 * 86400 then return ("%.0f h %02.0f min"):format(s // 3600, s % 3600 // 60) end
  return ("%.0f days %.0f h"):format(s // 86400, s % 86400 // 3600)
end

--- Marks the text of a value that is only a lower bound: "at least 5 s", or "0 s so far".
---@param text string
---@param value number?
---@param is_lower_bound any
---@return string
function format.bounded(text, value, is_lower_bound)
  if not is_lower_bound or not value or value == math.huge then return text end
  return value > 0 and "at least " .. text or text .. " so far"
end

--- Returns a number of seconds to the nanosecond, without trailing zeros: "12" or "0.25".
---@param s number
---@return string
function format.exact_seconds(s) return (("%.9f"):format(s):gsub("%.?0*$", "")) end

--- Returns a duration with the precision of speech: "0.4 s", "38 s", "12 min" or "3.5 h".
---@param s number seconds, not negative
---@return string
function format.rough_seconds(s)
  if s > 0 and s < 0.95 then return ("%.1f s"):format(math.max(s, 0.1)) end
  if s < 119.5 then return ("%.0f s"):format(s) end
  if s < 119.5 * 60 then return ("%.0f min"):format(s / 60) end
  return (("%.1f h"):format(s / 3600):gsub("%.0", ""))
end

--- Returns a text as one word of a POSIX shell, in quotes only if it needs them. Quotes split "##[" and precede "::",
--- because the escapes that keep these out of a CI log would change the word.
---@param text string
---@return string
function format.shell_word(text)
  if text:find("^[%w_@%%+=,./-][%w_@%%+=:,./-]*$") then return text end
  return "'" .. text:gsub("'", "'\\''"):gsub("##%[", "#''#[") .. "'"
end

local BYTE_UNITS = { "B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB" }

--- Returns "512 B", "64.0 KiB" or "1.50 GiB".
---@param bytes number
---@return string
function format.bytes(bytes)
  local unit = 1
  while bytes >= 1023.5 and unit < #BYTE_UNITS do
    bytes, unit = bytes / 1024, unit + 1
  end
  local decimals = (unit == 1 or bytes >= 99.95) and 0 or bytes >= 9.995 and 1 or 2
  return ("%." .. decimals .. "f %s"):format(bytes, BYTE_UNITS[unit])
end

--- Returns why the last attempt to fetch a file failed, from its code in results.
---@param code string
---@return string
function format.fetch_failure(code)
  return code == "sink" and "own disk" or code
end

return format
