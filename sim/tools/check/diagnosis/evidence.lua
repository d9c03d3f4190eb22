-- Says what the experiments showed about a finding.
local Experiment = require "sim.tools.check.diagnosis.experiment"
local candidate = require "sim.tools.check.remedies.candidate"
local changes = require "sim.tools.check.remedies.changes"
local format = require "sim.base.lua.format"
local list = require "sim.base.lua.list"
local trial = require "sim.tools.check.runs.trial"
local words = require "reports.lag.words"

local evidence = {}

local TOO_RARE = "It is too rare to tell whether a remedy removes it."
local SEEDS_MIN = 6

--- Returns the largest size among failures, as in " (up to 5 min and 12 files)", or "" if they have none.
local function describe_size(failures)
  local seconds, files = 0, 0
  for _, size in ipairs(failures) do
    seconds, files = math.max(seconds, size.seconds or 0), math.max(files, size.files or 0)
  end
  local parts = { seconds > 0 and format.rough_seconds(seconds) or nil }
  parts[#parts + 1] = files > 0 and words.counted(files, "file") or nil
  return parts[1] and (" (up to %s)"):format(table.concat(parts, " and ")) or ""
end

--- Returns a sentence if the table's run is about as bad with all fixes. Sets the `service` of the fix.
local function repeat_worst_run(fix, symptom, fixed)
  local experiment = symptom.experiment
  local job = { candidate = fixed, operation = symptom.operation, seeds = { symptom.seed },
    file_count = symptom.is_small_only and experiment.small_file_count
      or fixed.context.load.file_count }
  fix.service = trial.run(experiment.work, job)[1].service
  local left = experiment:sizes(fixed, job.seeds, job.file_count)[1]
  return left and fix.failed_seeds == 0
    and (" Seed %d still fails%s."):format(symptom.seed, describe_size { left }) or ""
end

--- Sets the evidence of a finding's fix.
---@param finding preflight.Finding
---@param base preflight.Candidate
---@param choice preflight.Choice
---@param fix_count integer
function evidence.describe_fix(finding, base, choice, fix_count)
  local fix, first = assert(finding.fix), finding.symptoms[1]
  local experiment = first.experiment
  fix.seeds, fix.failed_seeds = 0, 0
  fix.evidence = "With this fix, the manifests no longer have this mistake."
  if experiment then
    local fixed = choice.candidate_for(experiment)
    local seed_count = math.max(experiment.evidence_count or experiment.seed_count, SEEDS_MIN)
    local seeds = experiment:seeds(seed_count, base, fixed)
    local known = experiment.is_provisional and experiment.known or {}
    if known.seeds then
      seeds = experiment.is_dense and known.seeds or experiment:table_seeds(known.seeds)
    end
    local old = Experiment.summarize(experiment:sizes(base, seeds, known.file_count))
    local new = Experiment.summarize(experiment:sizes(fixed, seeds, known.file_count))
    fix.seeds, fix.failed_seeds = #seeds, #new
    fix.evidence = ("With %s, the finding appeared in %d of %s%s%s; \z
      without, in %d%s.%s%s"):format(fix_count == 1 and "this fix" or "all fixes", #new,
      words.counted(#seeds, "run"), experiment.is_sparse and " with fewer new files" or "",
      describe_size(new), #old, describe_size(old),
      new[1] and " No known remedy removes the rest." or "", repeat_worst_run(fix, first, fixed))
  end
  fix.side_effects =
    list.map(finding.remedies, function(remedy) return choice.side_effects[remedy] end)
  for _, harm in ipairs(fix.side_effects) do
    fix.evidence = fix.evidence .. " It has a side effect: " .. harm.sentence
  end
end

--- Returns the cause of a finding that defects explain.
---@param context preflight.Context
---@param finding preflight.Finding
---@return preflight.Cause?
function evidence.describe_defects(context, finding)
  local function title_of_releases(defect)
    local titles = list.map(defect.releases or {}, function(release) return release.title end)
    return titles[1] and table.concat(titles, " and ") or context.model.release_title
  end
  local sentences = list.map(list.group(finding.defects or {}, title_of_releases), function(group)
    local clauses = list.map(group, function(defect) return defect.text end)
    return ("In %s, %s."):format(title_of_releases(group[1]), table.concat(clauses, "; and "))
  end)
  return sentences[1] and { text = table.concat(sentences, " ") }
end

local function title_of(remedy)
  return changes.SETTINGS[remedy.change.name] or remedy.change.name:gsub("-", " ")
end

local function describe_attempts(experiment)
  local rejection = experiment.rejection
  if experiment.answer == "maybe" then
    return TOO_RARE
  elseif experiment.workaround then
    return "No known remedy removes it reliably."
  elseif rejection then
    return ("One change (%s) removes it, but causes another finding: %s")
      :format(title_of(rejection.remedy), rejection.harm.sentence)
  end
  local titles = list.map(list.group(experiment.tried, title_of),
    function(remedies) return (title_of(remedies[1])) end)
  if not titles[1] then return "No known remedy applies." end
  return ("Changing these did not clearly help: %s."):format(table.concat(titles, ", "))
end

--- Says what was tried for a finding without a fix.
---@param context preflight.Context
---@param finding preflight.Finding
---@return preflight.NoFix
function evidence.describe_failure(context, finding)
  local experiment = assert(finding.symptoms[1].experiment)
  local work, counts, first = experiment.work, experiment.counts, (finding.defects or {})[1]
  if experiment.omitted then
    return { is_cut_short = true, text = ("--without-fix %s excludes a remedy that may remove it.")
      :format(experiment.omitted.change.name) }
  elseif experiment.is_open then
    return { is_cut_short = true, text = "No known remedy or defect explains it, so the manifests \z
      may be the cause. Correct their other findings first." }
  elseif experiment.rejection and context.only then
    return { is_cut_short = true, text = describe_attempts(experiment)
      .. " Check without --only, since the change may be needed in other operations." }
  elseif finding.part == "undecided" or not counts then
    return { is_cut_short = true, text = work.events > work.events_max
      and ("The experiments reached their limit on work; --only %s gives this operation all of it.")
        :format(experiment.operation.name)
      or TOO_RARE }
  end
  local result = counts.is_table and ""
    or (" It stayed in %d of %s%s."):format(#counts.failures,
      words.counted(counts.runs, "run"), describe_size(counts.failures))
  if first and counts.repeated > 0 then
    result = result .. (" Removing %s from the model ended it in %s."):format(
      finding.defects[2] and "these defects" or "this defect",
      counts.repeated == 1 and "the only run that was repeated, which can be luck"
        or ("the %d runs that were repeated"):format(counts.repeated))
  elseif context.model.is_arc and not first then
    result = result .. " No known defect of the release explains it."
  end
  return { is_cut_short = false, text = describe_attempts(experiment) .. result,
    defect = first and ("%s (see the scenario %s)"):format(first.text, first.scenario) }
end

--- Returns advice if tuning avoids the symptom of an experiment.
---@param experiment preflight.Experiment
---@return string?
function evidence.describe_workaround(experiment)
  local steps = list.map(experiment.workaround or {}, function(remedy) return remedy.steps[1] end)
  return steps[1] and ("A workaround ended it in the few runs that were tried. %s")
    :format(table.concat(candidate.sentences({ steps = steps }, "text"), " "))
end

--- Returns an item for the list of what was not judged, if neither a remedy nor a defect explains a clear symptom.
---@param experiment preflight.Experiment
---@return import.Unjudged?
function evidence.describe_unexplained(experiment)
  return experiment.is_unexplained and {
    name = ("cause/%s/%s"):format(experiment.operation.name, experiment.kind),
    text = experiment.symptoms[1].sentence .. " Neither a known remedy nor a known defect \z
      explains this, so the manifests may be the cause.",
  } or nil
end

return evidence
