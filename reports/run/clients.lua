-- The sentences about what clients saw, which summaries and pages share. They start in lower case and have no period.
local format = require "sim.base.lua.format"

local clients = {}

--- The outages of a result's `availability`. The key is also the name of the metric.
clients.OUTAGES = {
  { key = "no_reader", label = "no reader", text = "no reader answered queries" },
  { key = "no_writer", label = "no writer", text = "no writer accepted writes" },
}

--- Capitalizes a text of this module, and ends it with a period.
---@param text string
---@return string
function clients.sentence(text)
  return text:gsub("^%l", string.upper) .. "."
end

--- Returns "1 acknowledged write was" or "2 acknowledged writes were".
local function writes_were(count)
  return ("%.0f acknowledged %s"):format(count, count == 1 and "write was" or "writes were")
end

---@param count number
---@return string
function clients.lost_writes(count)
  return writes_were(count) .. " lost from a buffer before reaching a file"
end

local function describe_outage(kind, outage)
  local total, longest = format.seconds(outage.seconds), format.seconds(outage.longest_s)
  return ("%s for %s%s, from %.3f s%s"):format(kind.text, total,
    longest == total and "" or (" in total (longest: %s)"):format(longest), outage.first_s,
    outage.at_end and "; this had not ended when the scenario did" or "")
end

--- Lists what went wrong for clients, other than delays and losses.
---@param result table as result.read returns it
---@return { label: string, text: string }[]
function clients.problems(result)
  local problems, writes = {}, result.writes
  local function add(label, text) problems[#problems + 1] = { label = label, text = text } end
  for _, kind in ipairs(result.availability and clients.OUTAGES or {}) do
    local outage = result.availability[kind.key]
    if outage.seconds > 0 then add(kind.label, describe_outage(kind, outage)) end
  end
  local function add_attempts(key, outcome)
    if writes[key] == 0 then return end
    add(key, ("%.0f of %.0f attempts to write %s %s"):format(writes[key],
      writes.acknowledged + writes.refused + writes.unanswered,
      writes[key] == 1 and "was" or "were", outcome))
  end
  add_attempts("refused", "refused")
  add_attempts("unanswered", "still waiting for an answer when the scenario ended")
  if writes.unflushed > 0 then
    add("unflushed", writes_were(writes.unflushed) .. " still in no file at the end")
  end
  return problems
end

--- Returns the noun for `count` lost items. A result counts a lost buffer as one lost file.
---@param count number
---@param lost_writes number
---@return string
function clients.lost_noun(count, lost_writes)
  if lost_writes > 0 then return count == 1 and "buffer" or "files or buffers" end
  return count == 1 and "file" or "files"
end

return clients
