-- The answer of a check in its three parts: the manifests, the release, and what was not judged. All views share it.
local format = require "sim.base.lua.format"
local harm = require "reports.check.harm"
local list = require "sim.base.lua.list"
local scenarios = require "reports.check.scenarios"
local upgrade = require "reports.check.upgrade"
local wording = require "reports.check.wording"
local words = require "reports.lag.words"

local counted, filter = words.counted, list.filter
local answer = {}

answer.NOT_JUDGED = "What was not judged"
local DEFAULT_SEEDS = 10
local STOPPERS = { signal = "a signal", budget = "--budget", fail_fast = "--fail-fast" }

--- A title may name the release as %s. Findings that a baseline accepts are a part of their own.
local PARTS = {
  { name = "manifests", title = "What to change in your manifests" },
  { name = "undecided", title = "Undecided: your manifests or the release may be the cause" },
  { name = "release", title = "What %s does wrong" },
  { name = "accepted", title = "What the baseline accepts",
    change_title = "What the old manifests have too" },
  { name = "reviewed", title = "What --accept accepts" },
}

---@class answer.Part
---@field name "manifests"|"undecided"|"release"|"accepted"|"reviewed"
---@field title string
---@field numbers integer[] positions in the check's `findings`, by which patch files are named
---@field rollout html.Row[] how to apply the fixes, if they are in this part

local function name_release(check)
  local other = (check.target or check.change or check).release_title
  return check.is_arc and other == check.release_title and other or "the release"
end

--- Returns all parts in order, also the empty ones, and the same by name.
---@param check table
---@return answer.Part[], table<string, answer.Part>
function answer.parts(check)
  local parts, by_name = {}, {}
  for index, part in ipairs(PARTS) do
    local title = (check.change and part.change_title or part.title):format(name_release(check))
    parts[index] = { name = part.name, title = title, numbers = {},
      rollout = part.name == "manifests" and wording.rollout(check) or {} }
    by_name[part.name] = parts[index]
  end
  for number, finding in ipairs(check.findings) do
    local name = finding.is_accepted and "accepted" or finding.part or "undecided"
    name = finding.is_accepted and finding.is_reviewed and "reviewed" or name
    table.insert(by_name[name].numbers, number)
  end
  return parts, by_name
end

--- Returns the items that were not judged, and that neither --accept nor the baseline names.
---@param check table
---@return table[]
function answer.open_items(check)
  return filter(check.not_judged, function(item) return not item.is_accepted end)
end

--- Groups the findings or items that one edit causes in several workloads.
---@generic T
---@param records T[]
---@param select? fun(record: T): table returns the finding or item of a record
---@return T[][]
function answer.group(records, select)
  return list.group(records, function(record)
    local own = select and select(record) or record
    return own.shared and own.shared.key or own.name or own.id
  end)
end

--- Returns a sentence, after a space, that names the further workloads of a group, or "" if there are none.
---@param group table[] findings or items
---@return string
function answer.also(group)
  local workloads = list.group(group, function(each) return (each.shared or {}).workload or "" end)
  local names =
    list.map(workloads, function(alike, index) return index > 1 and alike[1].shared.workload end)
  return names[1] and (" The same applies to %s."):format(table.concat(names, ", ")) or ""
end

--- Returns the name that accepts a group.
---@param group table[]
---@return string
function answer.name(group)
  return answer.also(group) ~= "" and group[1].shared.name or group[1].name or group[1].id
end

--- Returns true if the check fails only because something was not judged.
local function needs_only_review(check)
  local has_harm = filter(check.findings, function(finding) return finding.is_failing end)[1]
    or filter(answer.open_items(check), function(item) return item.is_known_harm end)[1]
  return check.verdict == "fail" and not has_harm and (check.scenarios or {}).verdict ~= "fail"
end

--- Returns true if all runs were made and judged, and every finding is accepted.
local function has_found_no_harm(check)
  local open = filter(check.operations, function(each) return each.verdict == "undecided" end)[1]
    or filter(check.findings, function(each) return not each.is_accepted end)[1]
  return not (open or check.stopped_by)
    and (check.scenarios or { verdict = "pass" }).verdict == "pass"
end

--- Returns the first word of the answer.
---@param check table
---@return string
function answer.verdict(check)
  return needs_only_review(check) and "review" or check.verdict
end

--- Returns what a failing change does at worst, or nil if neither a finding nor a scenario fails.
local function describe_harm(check)
  local failures = {}
  for _, operation in ipairs(check.change and check.operations or {}) do
    list.extend(failures, list.map(operation.symptoms, function(symptom)
      local is_certain = symptom.is_failing and operation.verdict == "fail"
      return is_certain and list.copy(symptom, { title = operation.title })
    end))
  end
  local worst = harm.worst(filter(failures, harm.is_proven)) or harm.worst(failures)
  local scenario = check.change and scenarios.with_verdict(check, "fail")[1]
  if worst and harm.clause(worst) then
    return ("%s in the worst run (%s)"):format(harm.clause(worst), worst.title)
  end
  local item = check.change and check.is_strict
    and filter(answer.open_items(check), function(each) return each.is_known_harm end)[1]
  local sentence = worst and worst.sentence or scenario and scenarios.sentence(check, scenario)
    or item and item.text:gsub("%.?$", ".", 1)
  return sentence and (sentence .. " "):match("^(.-)[.;] ") or nil
end

--- Returns the counts that are not zero, such as "2 findings in your manifests" and "1 in Arc 26.09.4".
local function list_counts(check)
  local _, parts = answer.parts(check)
  local texts = {}
  for _, row in ipairs { { "manifests", "in your manifests" }, { "undecided", "undecided" },
    { "release", "in " .. name_release(check) }, { "reviewed", "accepted" },
    { "accepted", check.change and "as before" or "in the baseline" } } do
    local count = #parts[row[1]].numbers
    texts[#texts + 1] =
      count > 0 and (texts[1] and count or counted(count, "finding")) .. " " .. row[2] or nil
  end
  local item_count = #(check.change and answer.open_items(check) or check.not_judged)
  texts[#texts + 1] = item_count > 0 and counted(item_count, "item") .. " not judged" or nil
  if check.scenarios then -- What decides the verdict comes first.
    local is_last = check.verdict ~= "pass" and check.scenarios.verdict ~= check.verdict
    table.insert(texts, is_last and #texts + 1 or 1, scenarios.count(check))
  end
  return texts
end

--- Returns the first line after the verdict: what happened, and the counts of the parts.
---@param check table
---@return string
function answer.counts(check)
  local way_back = upgrade.one_way(check) and "; the upgrade is one-way" or ""
  if needs_only_review(check) and has_found_no_harm(check) then
    local count = #answer.group(answer.open_items(check))
    return ("no harm was found, but %s a review%s"):format(
      counted(count, check.change and "edit" or "item") .. (count == 1 and " needs" or " need"),
      way_back)
  end
  local counts, lead = list_counts(check), describe_harm(check)
  local has_reviewed = filter(check.findings, function(each) return each.is_reviewed end)[1]
  if check.verdict == "pass" and has_found_no_harm(check) and not has_reviewed then
    lead = check.findings[1] and "no new harm was found" or "no harm was found"
  end
  local texts = { lead }
  texts[#texts + 1] = counts[1] and table.concat(counts, ", ")
  return (texts[1] and table.concat(texts, "; ") or "nothing was found so far") .. way_back
end

--- Returns the set of what fails the check: the names of parts, "strict", "scenarios", and "change" for what a change
--- brings.
local function failing_parts(check)
  local fails = { strict = check.is_strict and answer.open_items(check)[1] and true or nil }
  fails.scenarios = (check.scenarios or {}).verdict == "fail"
  for _, finding in ipairs(check.findings) do
    for _, symptom in ipairs(wording.symptoms(check, finding)) do
      local part = finding.part == "release" and symptom.is_from_change and "change" or finding.part
      if symptom.is_failing then fails[part] = true end
    end
  end
  return fails
end

--- Returns a sentence about the reason for the verdict, unless the counts make it plain.
---@param check table
---@return string?
function answer.reason(check)
  local fails, _, parts = failing_parts(check), answer.parts(check)
  if check.stopped_by then
    return ("The answer is incomplete, because %s stopped the check after %s.")
      :format(STOPPERS[check.stopped_by], counted(check.work.runs, "run"))
  elseif check.verdict == "error" then
    local broken = list.map(check.operations,
      function(operation) return operation.verdict == "error" and operation.name end)
    if not broken[1] and check.scenarios then return nil end -- The error follows.
    return ("The answer is incomplete, because these operations ended with an error: %s.")
      :format(table.concat(broken, ", "))
  elseif check.verdict == "incomplete" then
    return "An operation of --only does not apply to these manifests."
  elseif check.verdict == "undecided" then
    local open = filter(check.operations, function(each) return each.verdict == "undecided" end)[1]
    return open and ("In %s, %s: it has no samples, or only a lower bound.")
      :format(open.name, open.reason)
  elseif check.verdict == "pass" then
    return parts.release.numbers[1]
      and "The findings in the release pass because of --fail-on manifests."
  elseif (check.change or {}).worse_removed then
    return "The new version removes worse harm than it brings, so consider accepting its \z
      findings. This no longer happens: " .. check.change.worse_removed
  elseif fails.manifests or fails.scenarios then
    return nil
  elseif fails.change then
    return "The change brings a finding in the release, which --fail-on does not excuse."
  elseif fails.undecided then
    return "An undecided finding fails like one in your manifests."
  elseif fails.release then
    return not fails.strict and "The check fails only because of the release." or nil
  end
  return not (needs_only_review(check) and has_found_no_harm(check))
    and "The check fails only because of what was not judged." or nil
end

--- Returns the names of the defects of all findings, each once.
---@param check table
---@return string[]
function answer.defect_names(check)
  local names, is_listed = {}, {}
  for _, finding in ipairs(check.findings) do
    for _, defect in ipairs(finding.defects or {}) do
      names[#names + 1] = not is_listed[defect.name] and defect.name or nil
      is_listed[defect.name] = true
    end
  end
  return names
end

--- Returns what an item that was not judged is, with its place.
---@param item table
---@return string
function answer.item_text(item)
  local text = item.text:gsub("%.?$", ".", 1)
  return wording.excuse(item) .. wording.with_place(text, item)
    .. (item.advice and " " .. item.advice or "")
end

--- Returns the row with the option that accepts these items or findings, or the line that the GitHub action reads.
---@param check table
---@param items table[]
---@return html.Row
function answer.accept(check, items)
  local names = list.map(answer.group(items), answer.name)
  local unique = list.map(list.group(names, tostring),
    function(alike) return (check.accept_names or {})[alike[1]] or alike[1] end)
  local text = check.is_action and "replisim-accept: " .. table.concat(unique, ",")
    or "--accept " .. format.shell_word(table.concat(unique, ","))
  return { "accept", { items[1] and text }, is_command = true }
end

--- Like answer.accept, but a gate's row also has the findings and the rows of scenarios that fail it.
---@param check table
---@param items table[]
---@return html.Row
function answer.accept_all(check, items)
  local is_gate = check.change or check.baseline or check.is_action or check.scenarios
    or items[1]
  local failing = list.filter(check.findings, function(each) return is_gate and each.is_failing end)
  local rows = list.map(check.scenarios and check.scenarios.failing or {},
    function(id) return { id = id } end)
  return answer.accept(check, list.extend(list.extend(failing, items), rows))
end

local function advise_baseline(check)
  local file = format.shell_word((check.folder or "OUT"):gsub("^%-", "./-") .. "/"
    .. (check.json_name or "check.json"))
  local text = "To accept these findings and fail only on new ones, "
  if check.baseline then return ("%sreplace the baseline with %s."):format(text, file) end
  -- The next check replaces the files of --out, which may be the current directory.
  local command = not (check.folder or ""):find("^[./]+$") and ("cp %s baseline.json"):format(file)
  return ("%skeep a copy of check.json outside --out, and pass it with --baseline."):format(text),
    command or nil
end

local function advise_after_pass(check)
  if #check.seeds < DEFAULT_SEEDS then
    return ("Few seeds can miss a rare failure, so also run --seeds %d."):format(DEFAULT_SEEDS)
  elseif check.load.defaults.data then
    return "Give the real amount of data, as in --data 500GiB."
  elseif not check.is_strict and answer.open_items(check)[1] then
    return "Review and accept what was not judged, and then omit --no-strict."
  end
  return "Check each change in CI (docs/reference/check.md)."
end

local function advise_if_undecided(check)
  local open = check.scenarios and scenarios.with_verdict(check, "undecided")[1]
  if not open then return "Raise --seeds, or remove the limit that was not decided." end
  return "Reproduce the run above. Correct the scenario if it tested nothing, or else add seeds:",
    ("--scenario-seeds %d"):format(2 * open.seeds)
end

--- Returns a sentence that says what to do next, and perhaps its command.
local function advise(check)
  local fails = failing_parts(check)
  local accept = check.is_action and "add the line above to the description of the pull request."
    or "add the option --accept as shown above."
  if check.stopped_by == "fail_fast" then
    return "For the whole answer, check again without --fail-fast."
  elseif check.stopped_by then
    return "For the whole answer, allow more time, or check a part with --only or --no-fixes."
  end
  if check.verdict == "incomplete" then return "Remove the skipped operation from --only." end
  if check.verdict == "error" then return "Reproduce the error with the command above." end
  if (check.upgrade or {}).release_change == "locked_out" and fails.manifests then
    return "Do not apply these manifests to this cluster."
  end
  if check.try_fixes then
    return (check.is_piped and "Pipe your input into" or "Run") .. " this command to print the \z
      fixed manifests. It changes no cluster.", check.try_fixes
  end
  if check.verdict == "undecided" then
    return advise_if_undecided(check)
  elseif fails.scenarios and not fails.manifests then
    return "Reproduce the runs above. To accept what they show, " .. accept
  elseif check.change and check.verdict == "pass" then
    return check.change.is_simulated and #check.seeds < DEFAULT_SEEDS and advise_after_pass(check)
      or "To judge the manifests as a whole, check them without --from."
  elseif fails.change
    or check.change and (fails.manifests or fails.undecided and not check.no_fixes) then
    return "Undo the edits that cause the findings, or follow their advice. To merge a reviewed \z
      change, " .. accept
  end
  if check.verdict == "pass" then return advise_after_pass(check) end
  if fails.manifests then return "Change the manifests as the findings say, and check again." end
  if fails.undecided and check.no_fixes then
    return "Check again without --no-fixes, which finds the causes and tests fixes."
  end
  if fails.undecided then return advise_baseline(check) end
  if fails.release then
    return "To fail only on what you can change, add this option:", "--fail-on manifests"
  end
  if answer.open_items(check)[1] then
    return "Review what was not judged. Remove it, or " .. accept
  end
  return advise_baseline(check)
end

--- Returns the rows that say what to do next.
---@param check table
---@return html.Row[]
function answer.next(check)
  local text, command = advise(check)
  return { { "next", { text } }, { "", { command }, is_command = true } }
end

return answer
