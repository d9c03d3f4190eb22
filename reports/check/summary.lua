-- The short answer of a check: the worst harm, the best step, each finding with its fix, and the cautions.
local answer = require "reports.check.answer"
local change = require "reports.check.change"
local harm = require "reports.check.harm"
local list = require "sim.base.lua.list"
local releases = require "sim.base.lua.releases"
local scenarios = require "reports.check.scenarios"
local upgrade = require "reports.check.upgrade"
local wording = require "reports.check.wording"
local words = require "reports.lag.words"

local counted, filter = words.counted, list.filter
local summary = {}

---@class summary.Entry a finding in brief
---@field number integer its position in the check's `findings`
---@field finding table
---@field worst table its worst symptom with the manifests as they are
---@field harm string
---@field is_shared boolean it stands for the findings of one edit in several workloads
---@field has_culprit boolean the search for the edit was made for its harm
---@field label string says whose it is
---@field remedy string

---@class summary.Summary
---@field head html.Row[]
---@field entries summary.Entry[] the worst first
---@field cautions html.Row[]
---@field notes html.Row[]
---@field is_dense boolean the view should save lines where it can

--- The labels of findings that have neither a fix nor a defect, by their part.
local LABELS = { manifests = "advice", undecided = "undecided", release = "unexplained" }
local NO_CLUSTER = "There is no cluster, because ARC_CLUSTER_ENABLED is off. Each pod has only \z
  its own files, so leadership and the registration of files are not judged."
local FIRST_FINDING = "Remove the cause of the first finding, and check again."
local IS_BROKEN = list.set_of "cannot_start no_room"
local NAMES_MAX = 6
--- A summary that is too long leaves these things to the details, in turn. It keeps every finding and fix.
local ITEM_TEXTS, ADVICE, CONDITIONS, CAUTIONS = 1, 2, 3, 4

local function capitalize(text) return (text:gsub("^%l", string.upper)) end

local function first_sentence(text) return (text .. " "):match("^(.-%.) ") or text end

-- ---- The findings -------------------------------------------------------------------------------

local function find_operation(check, symptom)
  return filter(check.operations, function(each) return each.name == symptom.operation end)[1]
end

--- Returns the operation of a symptom, and how often the symptom occurs in it.
local function describe_occasion(check, symptom, is_fixed)
  local operation = find_operation(check, symptom)
  if not operation then return symptom.operation end
  return ("%s, %d of %s"):format(symptom.scaled
    and "scaling " .. (check.short_names[symptom.scaled] or symptom.scaled) or operation.title,
    math.max(#symptom.failed_seeds, #(symptom.small_failed_seeds or {})),
    counted(wording.count_seeds(check, is_fixed and operation.with_fixes or operation), "run"))
end

--- Names the most routine operation of some symptoms, with its typical amount, and then the worst amount.
local function describe_symptoms(check, symptoms, is_fixed)
  local routine, worst = harm.most_routine(symptoms), assert(harm.worst(symptoms))
  if not harm.clause(worst) then return nil end
  if not harm.clause(routine) then routine = worst end
  local typical = harm.typical(routine)
  local text = ("%s (%s)"):format(harm.clause(typical), describe_occasion(check, routine, is_fixed))
  if harm.amount(worst) == harm.amount(typical) then return text end
  return ("%s, at worst %s%s"):format(text, harm.amount(worst), worst.operation == routine.operation
    and "" or (" (%s)"):format(find_operation(check, worst).title))
end

--- Returns what the fixes leave of a symptom.
local function describe_gain(check, symptom)
  local operation = find_operation(check, symptom)
  local left = harm.worst(filter(operation.with_fixes.symptoms,
    function(each) return each.kind == symptom.kind end))
  local contrast = (operation.contrast or {})[symptom.kind]
  if not left then return "not seen with the fixes" end
  if not harm.amount(left) then return "also with the fixes" end
  local has_fallen = (left.bytes or left.seconds) < (symptom.bytes or symptom.seconds or math.huge)
  if contrast == "larger" or has_fallen and contrast ~= "same" then
    local run_count = wording.count_seeds(check, operation.with_fixes)
    local is_rare =
      left.is_failure and not left.small_failed_seeds and 2 * #left.failed_seeds < run_count
    return "with the fixes, " .. harm.amount(left)
      .. (is_rare and (" in %d of %d runs"):format(#left.failed_seeds, run_count) or "")
  elseif symptom.kind == "incomplete" and 2 * left.files < symptom.files then
    return ("with the fixes, they miss %s instead of %s")
      :format(counted(left.files, "file"), words.count(symptom.files))
  end
  return "no clear change with the fixes"
end

--- A finding of the release has the amount that remains with the fixes. Any other has both amounts.
local function describe_harm(check, finding, worst, level)
  local symptoms, cause = wording.symptoms(check, finding), finding.cause
  local text = describe_symptoms(check, symptoms)
  if not text then
    local shorten = level >= ADVICE and first_sentence or tostring
    return (finding.operation == "upgrade" and not finding.undo and "With --to: " or "")
      .. worst.sentence .. (cause and " " .. wording.with_place(shorten(cause.text), cause) or "")
  elseif not finding.with_fixes then
    return capitalize(text) .. "."
  end
  local left = finding.with_fixes.symptom
  if not (left and finding.part == "release") then
    return ("%s; %s."):format(capitalize(text), describe_gain(check, worst))
  elseif not left.is_failure then
    return ("With the fixes, %s (%s), which is within the limit."):format(harm.clause(left),
      find_operation(check, left).title)
  end
  local remaining = {}
  for _, symptom in ipairs(symptoms) do
    list.extend(remaining, filter(find_operation(check, symptom).with_fixes.symptoms,
      function(each) return each.kind == symptom.kind and each.mean end))
  end
  return ("Even with the fixes, %s."):format(describe_symptoms(check, remaining, true))
end

local function describe_defects(defects)
  return table.concat(list.map(list.group(defects, wording.fixed_in), function(group)
    local names = list.map(group, function(defect)
      local titles = list.map(defect.releases or {}, function(release) return release.title end)
      return defect.name .. (titles[1] and (" (%s)"):format(table.concat(titles, " and ")) or "")
    end)
    return ("%s: %s."):format(table.concat(names, ", "), wording.fixed_in(group[1]))
  end), " ")
end

--- Returns a label, and what to do about a finding.
local function describe_remedy(check, finding, number, level)
  local advice, undo = (finding.advice or {}).text, change.undo(finding)[2]
  local more = (level < ADVICE or finding.kind == "lost") and advice and " " .. advice or ""
  if finding.fix then
    return "fix " .. number,
      finding.fix.short_text .. (finding.fix.manual and " No patch can make this change." or "")
  elseif finding.has_culprit then
    local label, text = change.culprit(check)
    return label, text .. more
  elseif undo[1] then
    return "undo", table.concat(undo, "; ") .. "." .. more
  elseif finding.part == "release" and (finding.defects or {})[1] then
    local meanwhile = level < ADVICE and table.concat(wording.meanwhile(finding), " ") or ""
    return "defect", describe_defects(finding.defects) .. more
      .. (meanwhile ~= "" and " Meanwhile: " .. meanwhile or "")
  end
  if not finding.failed_seeds[1] and finding.part == "manifests" then
    return "advice", advice or "Correct this in the manifests."
  elseif finding.baseline and finding.part == "manifests" and not advice then
    return "advice", (check.change or {}).culprit and FIRST_FINDING
      or "A change since the baseline or the old manifests caused or enlarged this. Undo that \z
      change, or accept the finding."
  end
  local tried = (finding.no_fix or {}).text
  return LABELS[finding.part], advice
    or tried and (level < ADVICE and tried or first_sentence(tried))
    or finding.cause and wording.with_place(finding.cause.text, finding.cause)
    or "No experiment has looked for the cause."
end

--- Returns the findings that are not accepted. Those that fail the check come first.
local function list_entries(check, level)
  local entries = list.map(check.findings, function(finding, number)
    return not finding.is_accepted and { number = number, finding = finding }
  end)
  -- Without --from, each finding has its own fix.
  local groups = check.change and answer.group(entries, function(entry) return entry.finding end)
    or list.map(entries, function(entry) return { entry } end)
  return list.sort_by(list.map(groups, function(group)
    local findings, undo = list.map(group, function(entry) return entry.finding end), {}
    for _, each in ipairs(findings) do list.extend(undo, each.undo or {}) end
    local finding, number = findings[1], group[1].number
    local has_culprit = filter(findings, function(each) return each.has_culprit end)[1] ~= nil
    local worst = harm.worst(wording.symptoms(check, finding))
    local label, remedy = describe_remedy(check,
      list.copy(finding, { undo = undo, has_culprit = has_culprit }), number, level)
    return { number = number, finding = finding, worst = worst, label = label, remedy = remedy,
      is_shared = group[2] ~= nil, has_culprit = has_culprit,
      harm = describe_harm(check, finding, worst, level) .. answer.also(findings) }
  end), function(entry)
    return entry.finding.is_failing and 0 or 1, entry.has_culprit and 0 or 1, harm.rank(entry.worst)
  end)
end

-- ---- The first lines ----------------------------------------------------------------------------

local function describe_worst(check, entries)
  local symptoms = list.map(entries, function(entry) return entry.worst end)
  local worst, simulated = harm.worst(symptoms), harm.worst(filter(symptoms, harm.clause))
  if not worst then return nil end
  local text = simulated and ("%s (%s)%s"):format(harm.clause(simulated),
    find_operation(check, simulated).title,
    simulated.kind == "unregistered" and ", so queries miss them for good" or "")
  if text and worst == simulated then return capitalize(text) .. "." end
  return first_sentence(worst.sentence) .. (text and (" Apart from that, %s."):format(text) or "")
end

--- Returns true if a released version has none of the defects of a finding.
local function is_fixed_by_upgrade(finding)
  local defects = finding.part == "release" and finding.defects or {}
  return defects[1] and not filter(defects,
    function(defect) return not defect.fixed_in or defect.fixed_in_preview end)[1]
end

--- Returns the steps that the user can take. The one that removes the worst harm comes first.
local function list_steps(check, entries)
  return list.map(list.group(entries, function(entry)
    return entry.finding.fix and "fix"
      or not (check.target or check.change) and is_fixed_by_upgrade(entry.finding) and "upgrade"
  end), function(group)
    if group[1].finding.fix then
      return group[2] and ("Apply the %d fixes below, which were tested together. Fix %d matters \z
        most."):format(#group, group[1].number) or ("Apply fix %d below."):format(group[1].number)
    end
    -- The first version without these defects may have others, which the newest one has lost again.
    local needs_stop = releases.find_full_stop(check.arc_version, releases.newest.version)
    return ("Upgrade to Arc %s, which removes the defects behind %s. This step is not in the \z
      table, and its rollout can lose rows: stop writes for it, and %s.")
      :format(releases.newest.version, counted(#group, "finding"), needs_stop
        and "stop all pods, since old and new ones refuse each other" or "check it with --to")
  end)
end

local function describe_basis(check)
  if not filter(check.operations, wording.is_judged)[1] then return nil end
  local defaults = check.load.defaults
  local loses_node = filter(check.operations,
    function(each) return each.name == "node-loss" and wording.is_judged(each) end)[1]
  local volumes = loses_node and check.has_network_claims
    and " Claims are assumed to outlive their Node; if not, give --volumes local." or ""
  return ("%s The table%s has the worst runs%s."):format(check.is_arc
    and "A model of Arc, written from its source and never compared with a running Arc cluster."
    or "A simulation of the code of replisim's node.",
    check.scenarios and " of operations" or "",
    defaults.data and defaults.ingest and " under an assumed load; set --data and --ingest" or "")
    .. volumes
end

--- Names the workloads that cannot work on either side, since no new finding would mention them.
local function list_old_mistakes(check)
  local mistakes = filter(check.findings, function(finding)
    return finding.is_accepted and not finding.is_reviewed and IS_BROKEN[finding.kind]
  end)
  return list.map(list.group(mistakes, function(each) return each.workload or each.id end),
    function(group)
      local cause = group[1].cause
      return group[1].sentence .. (cause and " " .. first_sentence(cause.text) or "")
    end)
end

local function list_head(check, entries)
  local steps = list_steps(check, entries)
  local excess = filter(check.not_judged, function(item) return item.name == "true-load" end)[1]
  local rows = list.extend({ { "load", { excess and excess.text } }, wording.cap(check),
    { "cluster", { check.is_standalone and NO_CLUSTER or nil } },
    { "worst", { not check.change and describe_worst(check, entries) or nil } } },
    change.rows(check))
  return list.extend(rows, { { "as before", list_old_mistakes(check) },
    { "one-way", { (upgrade.one_way(check)) } }, { "upgrade", { (upgrade.summary(check)) } },
    { "do first", { steps[1] } }, { "then", { steps[2] } },
    { "basis", { describe_basis(check) } }, wording.previews(check) })
end

-- ---- Cautions and notes -------------------------------------------------------------------------

--- Returns the gain and the price of each remedy that can destroy rows or leave a cluster stuck.
local function list_trade_offs(check)
  local texts = {}
  for number, finding in ipairs(check.findings) do
    for _, trade in ipairs((finding.fix or {}).trade_offs or {}) do
      local worst = assert(harm.worst(wording.symptoms(check, finding)))
      local gain = harm.clause(worst) and finding.with_fixes
        and ("%s now; %s"):format(harm.clause(worst), describe_gain(check, worst))
      local seen = list.map(check.side_effects, function(effect)
        return effect.trade_off == trade.name and describe_symptoms(check, { effect.symptom }, true)
      end)
      local price = (seen[1] and table.concat(seen, "; ") .. ". " or "") .. trade.price
      texts[#texts + 1] = ("Fix %d. Gain: %s. Price: %s To omit it: --without-fix %s")
        :format(number, gain or "it removes its finding", price, trade.name)
    end
  end
  return { "trade-off", texts }
end

local function list_cautions(check, level)
  local texts = wording.rollout_caution(check)[2]
  if ((check.rollout or {}).steps or {})[1] then
    texts[1] = texts[1] .. " The details have the rollout steps."
  end
  local effects = list.map(check.side_effects or {}, function(effect)
    if effect.trade_off then return nil end
    return ("%s with %s: %s%s."):format(effect.is_new and "New" or "Worse",
      effect.finding and "fix " .. effect.finding or "the fixes",
      describe_symptoms(check, { effect.symptom }, true) or effect.symptom.kind,
      effect.is_unsure and "; this may be luck" or "")
  end)
  local conditions = list.map(check.findings, function(finding, number)
    local text = (finding.fix or {}).short_caution
    return text and ("Fix %d: %s"):format(number, text)
  end)
  local others = list.extend(list.extend(effects, conditions), upgrade.cautions(check))
  list.extend(texts, level >= CAUTIONS and others[2]
    and { ("Read the %d cautions in the details before you apply anything."):format(#others) }
    or others)
  return { "caution", texts }
end

--- Returns the items that were not judged. In the short form, those of one kind are counted, and only advice is kept.
local function describe_items(check, level)
  local items = answer.open_items(check)
  local accepted = #filter(check.not_judged, function(item) return item.is_reviewed end)
  local known = #check.not_judged - #items - accepted
  local is_short = level >= ITEM_TEXTS
  local texts = list.map(answer.group(items), function(group)
    local text = not is_short and answer.item_text(group[1]) or group[1].advice
    return text and ("%s: %s%s"):format(answer.name(group), text, answer.also(group))
  end)
  local names, more = list.head(list.map(list.group(items,
    function(item) return is_short and not item.advice and item.name:match("^[^/]*") end),
    function(group)
      return group[2] and ("%s (%d)"):format(group[1].name:match("^[^/]*"), #group) or group[1].name
    end), NAMES_MAX)
  names[#names + 1] = more > 0 and ("%d more"):format(more) or nil
  names[#names + 1] = accepted > 0 and accepted .. " accepted" or nil
  names[#names + 1] = known > 0 and words.counted(known, "item") .. " as before" or nil
  texts[#texts + 1] = names[1] and table.concat(names, ", ")
  return { "not judged", texts }
end

local function list_notes(check, level)
  local conditions = wording.conditions(check, true)
  local rows = level < CONDITIONS and list.extend(conditions, wording.footnotes(check, true))
    or list.extend({ conditions[1] }, wording.errors(check))
  rows[#rows + 1] = describe_items(check, level)
  list.extend(rows, scenarios.rows(check))
  for _, finding in ipairs(scenarios.findings(check)) do
    list.extend(rows, { { "scenario", { finding.text } },
      { finding.label or "", { finding.remedy } },
      { "reproduce", { finding.command }, is_command = true } })
  end
  for _, records in ipairs { check.findings, check.not_judged } do
    local groups = answer.group(filter(records, function(each) return each.is_reviewed end))
    rows[#rows + 1] = { "accepted", list.map(groups, function(group)
      return ("%s: %s%s"):format(answer.name(group),
        first_sentence(group[1].sentence or group[1].text), answer.also(group))
    end) }
  end
  rows[#rows + 1] = { "recreate", list.map(check.change and check.findings or {},
    function(finding) return (finding.advice or {}).command end), is_command = true }
  rows[#rows + 1] = answer.accept_all(check, check.is_strict and answer.open_items(check) or {})
  rows[#rows + 1] = { "warning", wording.notes(check, "warnings") }
  local helm = check.post_renderer
  rows[#rows + 1] = helm and { "helm", { ("%s applies all fixes%s."):format(
    table.concat(helm.files, ", "), helm.values[1] and ("; %s has their variables")
      :format(table.concat(list.map(helm.values, function(each) return each.file end), ", "))
      or "") } }
  return rows
end

--- Returns the summary. It is complete at level 0, and each further level shortens it.
---@param check table the result of report.document
---@param level integer
---@return summary.Summary
function summary.build(check, level)
  local entries = list_entries(check, level)
  return { head = list_head(check, entries), entries = entries, notes = list_notes(check, level),
    cautions = { list_trade_offs(check), list_cautions(check, level) },
    is_dense = level >= CAUTIONS }
end

--- Returns the text of the fullest summary that fits, or else of the shortest one.
---@param check table
---@param render fun(summary: summary.Summary): string, boolean returns the text, and whether it fits
---@return string
function summary.fit(check, render)
  for level = 0, CAUTIONS - 1 do
    local text, fits = render(summary.build(check, level))
    if fits then return text end
  end
  return (render(summary.build(check, CAUTIONS)))
end

return summary
