-- The sentences about what clients saw, which summaries and pages share. They start in lower case and have no period.
local format = require "sim.base.lua.format"

local clients = {}

--- The outages of a result's `availability`. The key is also the name of the metric.
clients.OUTAGES = {
  { key = "no_reader", label = "no reader", text = "no reader answered queries" },
  { key = "no_writer", label = "no writer", text = "writes were refused", normal_s = 1 },
}

---@class clients.Problem
---@field key string the name of the metric
---@field label string
---@field text? string
---@field is_count? boolean the metric counts files, instead of seconds
---@field normal_s? number an outage up to this long is not highlighted, since any change of the primary causes one

--- Summaries of many runs report these problems, worst first. The first two need controllers or clients.
---@type clients.Problem[]
clients.PROBLEMS = {
  { key = "unregistered", label = "unregistered", is_count = true },
  { key = "incomplete", label = "incomplete" },
  table.unpack(clients.OUTAGES),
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

--- Returns the subject of a sentence about a loss, such as "2 files and 5 acknowledged writes", and whether it is
--- singular.
---@param files number lost files, without buffers
---@param writes number the writes in lost buffers
---@return string, boolean
function clients.lost_subject(files, writes)
  local parts = {}
  for _, kind in ipairs { { files, "file" }, { writes, "acknowledged write" } } do
    local count, noun = table.unpack(kind)
    if count > 0 then
      parts[#parts + 1] = ("%.0f %s%s"):format(count, noun, count == 1 and "" or "s")
    end
  end
  return table.concat(parts, " and "), files + writes == 1
end

--- Returns whether an outage is only a lower bound. Older versions never followed one beyond the scenario.
---@param outage { at_end: boolean?, lower_bound: boolean? }
---@return boolean
function clients.is_open(outage)
  return outage.lower_bound == true or outage.lower_bound == nil and outage.at_end == true
end

local function describe_outage(text, outage)
  local total, longest = format.seconds(outage.seconds), format.seconds(outage.longest_s)
  return ("%s for %s%s, from %.3f s%s"):format(text,
    format.bounded(total, outage.seconds, clients.is_open(outage)),
    longest == total and "" or (" in total (longest: %s)"):format(longest), outage.first_s,
    outage.at_end and "; this had not ended when the scenario did" or "")
end

--- Says what was wrong with the answers, and names the pod that gave wrong ones for the longest time.
local function describe_wrong_answers(pods)
  local worst, has_missing, has_doubled, count = nil, false, false, 0
  for _, pod in ipairs(pods) do
    if pod.queried and pod.incomplete_s > 0 then
      worst = worst and worst.incomplete_s >= pod.incomplete_s and worst or pod
      has_missing = has_missing or pod.missing.seconds > 0
      has_doubled = has_doubled or pod.doubled.seconds > 0
      count = count + 1
    end
  end
  return ("queries%s%s had %s rows"):format(worst and " on " .. worst.name or "",
    count > 1 and (" and %d more"):format(count - 1) or "",
    not has_doubled and "missing" or has_missing and "missing or duplicate" or "duplicate")
end

--- Lists the details behind a run's outcome: where and when each outage was, and the writes that were left behind.
---@param result table as result.read returns it
---@return { label: string, text: string }[]
function clients.problems(result)
  local problems, writes = {}, result.writes
  local function add(label, text) problems[#problems + 1] = { label = label, text = text } end
  local service, unregistered = result.service, result.service.unregistered
  if unregistered.count > 0 then
    add("unregistered", ("%.0f acknowledged %s never registered, and so never replicated: %s%s")
      :format(unregistered.count, unregistered.count == 1 and "file was" or "files were",
        unregistered.path, unregistered.count == 1 and "" or " and others"))
  end
  if service.incomplete.seconds > 0 then
    add("incomplete", describe_outage(describe_wrong_answers(service.pods), service.incomplete))
  end
  for _, kind in ipairs(result.availability and clients.OUTAGES or {}) do
    local outage = result.availability[kind.key]
    if outage.seconds > 0 then
      add(kind.label, describe_outage(kind.text, outage))
    end
  end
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
