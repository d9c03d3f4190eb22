-- The first sentence of a verdict: why the run failed, or why it passed although something went wrong.
local clients = require "reports.run.clients"
local guarantees = require "reports.run.guarantees"
local list = require "sim.base.lua.list"
local violations = require "reports.run.violations"

local reason = {}

local QUOTE_BYTES_MAX = 300

--- Returns the first line of a text without its final period. A long one is truncated at a character boundary.
local function excerpt(text)
  local line = text:match("[^\n]*")
  local is_cut = #line > QUOTE_BYTES_MAX
  if is_cut then line = line:sub(1, QUOTE_BYTES_MAX + 1):match("^(.*)[^\128-\191]") or "" end
  return line:gsub("%.+$", "") .. (is_cut and " [...]" or "")
end

local function describe_loss(lost, write_count)
  if lost.on_claims and lost.on_claims.count == lost.count then
    local subject, is_singular = clients.lost_subject(lost.count, 0)
    return ("%s %s stranded on retained claims"):format(subject, is_singular and "is" or "are")
  end
  local reverted = list.filter(lost.files, function(entry) return entry.cause == "reverted" end)
  if #reverted == lost.count and #reverted == write_count then
    return #reverted == 1 and "1 write was lost" or #reverted .. " writes were lost"
  end
  local files, writes = lost.count, 0
  for _, entry in ipairs(lost.files) do
    if entry.writes then files, writes = files - 1, writes + entry.writes end
  end
  if writes > 0 and #lost.files < lost.count then -- The others are not listed, so their kind is unknown.
    return ("%d %s were lost"):format(lost.count, clients.lost_noun(lost.count, writes))
  end
  local subject, is_singular = clients.lost_subject(files, writes)
  if writes == 0 and write_count > files then
    subject = ("%s with %d writes"):format(subject, write_count)
  end
  return subject .. (is_singular and " was lost" or " were lost")
end

--- Describes losses and a missing leader, which are reported even if the run passed.
local function describe_damage(result)
  local parts =
    { result.lost.count > 0 and describe_loss(result.lost, result.outcome.lost) or nil }
  if result.no_leader then
    local since_s = result.no_leader_since_s
    parts[#parts + 1] = ("the cluster has %s (%s)"):format(
      since_s and ("had no leader since %.3f s"):format(since_s)
        or result.no_leader.final_checks and "no leader in the final checks" or "no leader",
      result.no_leader.why)
  end
  return parts[1] and table.concat(parts, " and ")
end

local function describe_wait(cause)
  local lead = ("a wait failed at %.3f s: "):format(cause.time_s)
  local pod = cause.blocking_pod and cause.missing[2] -- The state of the pod follows that of the rollout.
  if cause.wait == "limit" then
    lead = "the scenario ran out of time: "
  elseif violations.is_condition(cause) then
    lead = ("a wait timed out at %.3f s, waiting until: "):format(cause.time_s)
  end
  return lead .. excerpt(cause.message) .. (pod and "; " .. excerpt(pod) or "")
end

local function describe_violation(cause)
  local place, detail = cause.place, cause.detail
  if cause.measure then return "a limit was exceeded: " .. excerpt(detail) end
  if place == "expect/not-seen" then return "the scenario " .. excerpt(detail) end
  if place == "manifests/mistake" then return excerpt(detail) end
  if cause.wait then return describe_wait(cause) end
  if place == "story/always" then
    return ("a condition of the scenario did not hold at %.3f s: %s"):format(cause.time_s,
      excerpt(cause.message))
  elseif cause.message then
    return ("a check of the scenario failed at %.3f s: %s"):format(cause.time_s,
      excerpt(cause.message))
  end
  local pod = cause.pod or cause.node
  local where = ("%s at %.3f s%s"):format(
    cause.node == "" and "" or " on " .. pod:sub(1, 100), cause.time_s,
    cause.final_checks and ", in the final checks" or "")
  if guarantees.ORDER[cause.property] then
    return ("the guarantee `%s` was broken%s: %s"):format(cause.property, where, excerpt(detail))
  end
  return ("the property %s was violated%s%s: %s"):format(cause.property, where,
    cause.known_in and ", as is known of " .. cause.known_in or "", excerpt(detail))
end

local function explain_failure(result, worst)
  local first, unseen = result.lost.files[1], result.outcome.never_visible or 0
  local damage, text = describe_damage(result), describe_violation(worst)
  local is_loss = worst.place:find("^expect/lost%-")
  local why = first and excerpt(first.reason)
  if is_loss and (first.writes or first.cause == "reverted") then
    text = ("%s%s %s"):format(damage, result.lost.count == 1 and ":" or ". At first,", why)
  elseif is_loss then
    text = ("%s. The %sfile is %s because %s"):format(damage,
      result.lost.count == 1 and "" or "first ", first.on_claim and "stranded" or "lost", why)
  elseif why and worst.place == "guarantee/lost" then
    text = ("%s, and %s. The first loss: %s"):format(damage, text, why)
  elseif damage then
    text = damage .. ", and " .. text
  elseif unseen > 0 and guarantees.ORDER[worst.property] then
    text = ("%s never became visible, and %s"):format(clients.lost_subject(0, unseen), text)
  end
  local ending = list.filter(result.violations,
    function(item) return item.wait and item.place ~= "story/eventually" end)[1]
  if not ending or ending == worst then return text .. "." end
  if ending.wait == "limit" then return ("%s. Also, %s."):format(text, excerpt(ending.message)) end
  return ("%s. A failed wait ended the scenario at %.3f s."):format(text, ending.time_s)
end

local function explain_pass(result)
  local damage, parts, excuse = describe_damage(result), {}, nil
  parts[1] = damage and damage .. ", which does not fail this run."
  local tolerance = result.judges_clients and "judges Arc's releases only by its limits"
    or "accepts the known defects of its release"
  for _, violation in ipairs(result.violations) do
    excuse = violation.is_expected and "expects the violation of " .. violation.property
      or excuse or violation.tolerated and tolerance or nil
  end
  parts[#parts + 1] = excuse and ("The run passes because the scenario %s."):format(excuse)
  return table.concat(parts, " ")
end

--- Returns the position of the violation that the reason describes, as a decimal number, or "0" if none fails the run.
---@param items table[] the run's violations
---@return string
function reason.position(items)
  local worst = violations.by_rank(items)[1]
  for index, item in ipairs(items) do
    if item == worst and not (item.tolerated or item.is_expected) then return tostring(index) end
  end
  return "0"
end

--- Returns the reason in one line, or "" for a pass that needs no explanation.
---@param result table some members of result.json, `no_leader` and `no_leader_since_s`
---@return string
function reason.text(result)
  local failures = list.map(violations.by_rank(result.violations),
    function(item) return not (item.tolerated or item.is_expected) and item end)
  local text = (result.verdict == "error" or result.verdict == "inconclusive")
      and ("the run ended without a verdict: %s."):format(excerpt(result.error or ""))
    or result.verdict == "fail" and failures[1] and explain_failure(result, failures[1])
    or explain_pass(result)
  return (text:gsub("^%l", string.upper))
end

return reason
