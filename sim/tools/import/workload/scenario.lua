-- Writes Lua literals, and the parts that all imported scenarios share. Users edit these scenarios, so unlike
-- sim/base/literal.h these functions keep UTF-8 and write "1m30s".
local job = require "sim.tools.import.job"
local list = require "sim.base.lua.list"

local scenario = {}

local FLUSH_EVERY_S = 5
local FLUSHES_MAX = 1000 -- longer scenarios flush less often
local LIMIT_SPARE_S = 3600

---@param text string must be printable
---@return string
function scenario.quote(text) return '"' .. text:gsub('["\\]', "\\%0") .. '"' end

--- Returns a duration such as 1h2m3.5s, without quotation marks.
---@param ms integer
---@return string
function scenario.duration(ms)
  local hours, minutes = ms // 3600000, ms // 60000 % 60
  local seconds, tenths = ms // 1000 % 60, ms // 100 % 10
  local text = (hours > 0 and hours .. "h" or "") .. (minutes > 0 and minutes .. "m" or "")
  if tenths > 0 then return ("%s%d.%ds"):format(text, seconds, tenths) end
  return (seconds > 0 or text == "") and text .. seconds .. "s" or text
end

--- Appends "key = value" to a list, unless there is no value.
---@param fields string[]
---@param key string
---@param lua any
function scenario.add(fields, key, lua)
  if lua ~= nil then table.insert(fields, key .. " = " .. tostring(lua)) end
end

--- Returns "{ a = 1, b = 2 }", or nil if there are no fields.
---@param fields string[]
---@return string?
function scenario.table(fields)
  return #fields > 0 and "{ " .. table.concat(fields, ", ") .. " }" or nil
end

--- Returns '{ "a", "b" }', or nil if there are no texts.
---@param texts string[]
---@return string?
function scenario.strings(texts) return scenario.table(list.map(texts, scenario.quote)) end

--- Returns the time between two files in a scenario that takes about this long.
---@param span_s integer
---@return integer
function scenario.flush_every_s(span_s) return math.max(FLUSH_EVERY_S, span_s // FLUSHES_MAX) end

-- luacheck: max string line length 120
local TEMPLATE = [[

%sreturn {
  name = "%s",
  about = %s,
  -- The load is synthetic: `files` at first, then one more at the interval `every`. Change it with --set.
  params = { files = 20, %s%s },
  cluster = {
    %s,
  },
  limit = "%dh",
  expect = { lost = 0%s }, -- the run fails if a file is lost
  run = function(c)
%s    c:go(function() c:flush{ files = c.params.files, bytes = c.params.bytes } end)
%s  end,
}
]]

--- Returns a scenario whose `run` function reports the warnings, writes the initial files, and continues with `steps`.
--- The heading has:
---   application, purpose  the two parts of the scenario's name
---   about
---   load                  replaces the entries `every` and `bytes` of `params`
---   more_params, more_expect: extra entries of `params` and `expect`, each preceded by a comma
---   span_s                roughly how long the scenario takes
---@param cluster table see cluster.new
---@param heading table
---@param steps string
---@return string
function scenario.format(cluster, heading, steps)
  local counts, warnings = cluster.counts, {}
  local name = (heading.application:sub(1, 60) .. "-" .. heading.purpose):lower():gsub("%W", "-")
  local size = ("writers = %d, readers = %d"):format(counts.writer, counts.reader)
    .. (counts.compactor > 0 and ", compactors = " .. counts.compactor or "")
  local configs = #cluster.configs == 0 and ""
    or "local configs = {}\n" .. table.concat(cluster.configs, "\n") .. "\n\n"
  for _, section in ipairs { "severe", "warning" } do
    for _, note in ipairs(job.notes[section]) do
      table.insert(warnings, ("    c:warn(%s)\n"):format(scenario.quote(job.note_text(note))))
    end
  end
  return TEMPLATE:format(configs, name:match("[^-].*"), scenario.quote(heading.about),
    heading.load
      or ('every = "%ds", bytes = "64KiB"'):format(scenario.flush_every_s(heading.span_s)),
    heading.more_params or "",
    size .. ",\n    " .. table.concat(cluster.keys, ",\n    "),
    1 + (heading.span_s + LIMIT_SPARE_S) // 3600, heading.more_expect or "",
    table.concat(warnings), steps)
end

return scenario
