-- Turns the report of a check into the document that --json prints and that every view reads
-- (docs/reference/results.md).
local native = ...
local candidate = require "sim.tools.check.remedies.candidate"
local contrast = require "sim.tools.check.runs.contrast"
local edits = require "sim.tools.check.model.edits"
local flushes = require "sim.tools.check.model.flushes"
local format = require "sim.base.lua.format"
local items = require "sim.tools.check.model.items"
local kustomize = require "sim.tools.check.delivery.kustomize"
local list = require "sim.base.lua.list"
local patch = require "sim.tools.check.model.patch"
local ruling = require "sim.tools.check.runs.ruling"
local value = require "sim.tools.import.value"
local words = require "reports.lag.words"
local operations = require "sim.tools.check.runs.operations"
local releases = require "sim.base.lua.releases"
local safeguards = require "sim.tools.check.safeguards"
local stored = require "sim.tools.check.model.stored"
local upgrade = require "sim.tools.check.upgrade"
local verdict = require "sim.tools.check.runs.verdict"

local filter, map = list.filter, list.map
local report = {}

report.SMALL_SUFFIX = "-small" -- ends the name of a scenario with less data
report.FIXED_SUFFIX = "-fixed" -- follows the operation in the name of a scenario with all fixes
local STANDARD_INPUT = "standard input" -- the name of the file "-"
local METRICS = "lost_files lost_buffers lost_bytes unregistered_files unregistered_bytes \z
  incomplete_s no_reader_s no_writer_s no_leader_s takes_s"

---@class preflight.Report
---@field verdict preflight.Verdict
---@field context preflight.Context
---@field outcomes preflight.Outcome[]
---@field findings preflight.Finding[]
---@field scenarios? preflight.Scenarios
---@field accept_names? table<string, string> by name, the word that --accept takes for it
---@field arguments string the command line after "replisim check", quoted for a shell
---@field folder? string the directory that has OPERATION.lua and the patches: --out, or else a temporary one
---@field is_verbose? boolean
---@field stopped_by? preflight.StopReason the answer is incomplete

--- Copies the named members of `source` into `target`. Only members that are named reach any output.
local function pick(source, names, target)
  target = target or {}
  for name in names:gmatch("%S+") do target[name] = source[name] end
  return target
end

local function split_lines(text)
  local lines = {}
  for line in text:gmatch("[^\n]+") do lines[#lines + 1] = line end
  return lines
end

--- Returns a deep copy in which every string is one line of valid UTF-8.
local function printable(member)
  if type(member) == "string" then return native.one_line(member) end
  if type(member) ~= "table" then return member end
  local copy = {}
  for key, child in next, member do copy[key] = printable(child) end
  return copy
end

--- Returns true if some of the symptoms fail, and the baseline has all of those.
local function are_accepted(symptoms)
  local has_accepted = false
  for _, symptom in ipairs(symptoms) do
    if symptom.is_failure and not ruling.is_excused(symptom) then return false end
    has_accepted = has_accepted or symptom.is_failure
  end
  return has_accepted
end

local function path_in_folder(source, name)
  return source.folder and (source.folder:gsub("^%-", "./-")) .. "/" .. name
end

local function run_command(source, operation, seed)
  local path = seed and path_in_folder(source, operation .. ".lua")
  return path and ("replisim run %s --seed %s"):format(format.shell_word(path), seed)
end

local function describe_exploration(source, outcome)
  local failure = outcome.exploration.error
  return pick(outcome.exploration, "file_count", {
    runs = #outcome.exploration.seeds,
    error = failure and pick(failure, "reason seed",
      { reproduce = run_command(source, outcome.name .. report.SMALL_SUFFIX, failure.seed) }),
  })
end

local function describe_edits(all)
  return all and map(all,
    function(edit) return pick(edit, "kind name path action before after file line") end)
end

local function describe_change(change)
  local culprit = change.culprit
  local own = pick(change, "harmless is_simulated restarted restart_defect alters_sidecar \z
    defects_gone defects_added worse_removed", {
    edits = describe_edits(change.edits), other_edits = describe_edits(change.other_edits),
    other_edit_count = #change.other_edits,
    culprit = culprit and pick(culprit, "result title metric seed_count",
      { edits = describe_edits(culprit.edits) }),
  })
  return pick(change.rollout.model, "release release_title counts", own)
end

local function describe_symptom(source, symptom)
  return pick(symptom, "id kind operation is_failure workload scaled pod seconds files bytes \z
    failed_seeds small_failed_seeds is_small_only has_doubled_rows is_closed_gate is_orphan \z
    is_from_buffer is_gated is_after_start is_from_change sentence part mean typical baseline", {
    is_accepted = ruling.is_excused(symptom), is_failing = ruling.fails(source.context, symptom),
    reason = ruling.of(source.context, symptom) })
end

local function reproduce(source, symptom, suffix)
  return run_command(source, symptom.operation .. suffix
    .. (symptom.is_small_only and report.SMALL_SUFFIX or ""), symptom.seed)
end

local function describe_operation(source, outcome)
  local before, is_open = outcome.before, verdict.is_open(source.context, outcome)
  local lockouts = filter(outcome.milestones, function(run) return run.locked_out_s end)
  return pick(outcome, "name title seeds failed_seeds incomplete_pod resolved " .. METRICS, {
    visible_s = next(outcome.visible_s) and outcome.visible_s or nil,
    verdict = verdict.of_operation(source.context, outcome),
    about = outcome.operation.about, reason = outcome.reason or is_open and verdict.STOPPED or nil,
    depends_on = map(verdict.list_unjudged(source.context),
      function(item) return items.can_overturn(item, outcome.name) and item.name end),
    before = before and before.seeds[1] and before.verdict ~= "error"
      and pick(before, METRICS,
        { visible_s = next(before.visible_s) and before.visible_s or nil,
          is_stuck = #filter(before.symptoms, function(each) return each.kind == "stuck" end) > 0 })
      or nil,
    runs = #outcome.seeds, is_trial = outcome.operation.is_trial,
    locked_out_runs = #lockouts, is_cut_short = outcome.is_cut_short or is_open or nil,
    screened_runs = outcome.screen and #outcome.screen.seeds,
    refused_runs = #filter(lockouts, function(run) return run.refused_s end),
    small = outcome.exploration and describe_exploration(source, outcome),
    limits_s = next(outcome.operation.limits) and outcome.operation.limits or nil,
    reproduce = run_command(source, outcome.name, outcome.error_seed or (lockouts[1] or {}).seed),
    symptoms = map(outcome.symptoms, function(each) return describe_symptom(source, each) end),
    violations = map(outcome.violations, function(violation)
      return pick(violation, "property runs detail rank",
        { reproduce = run_command(source, outcome.name, violation.seed) })
    end),
  })
end

local function describe_with_fixes(source, outcome)
  local fixed = setmetatable({ context = source.context.fixed }, { __index = source })
  return pick(describe_operation(fixed, outcome),
    "verdict reason depends_on runs screened_runs small locked_out_runs visible_s symptoms "
      .. METRICS)
end

local function describe_fix(source, fix)
  return pick(fix, "text changes caution evidence seeds failed_seeds apply manual templates \z
    values short_caution", {
    short_text = table.concat(candidate.sentences(fix, "text",
      candidate.short_names(source.context.target or source.context.model)), " "),
    trade_offs = map(candidate.sentences(fix, "trade_off"), function(name, index)
      return { name = name, price = candidate.sentences(fix, "price")[index] }
    end),
    patches = map(fix.patches, function(each)
      local file = path_in_folder(source, each.name) or each.name
      return { file = file, lines = split_lines(each.text) }
    end),
  })
end

local function describe_finding(source, finding)
  local worst, model = finding.symptoms[1], source.context.model
  -- The operations that use only the old manifests do not record a release.
  local old_release = (source.context.target or model).release_title ~= model.release_title
    and { { name = model.workloads[1].exact_release, title = model.release_title } } or nil
  local left = (finding.with_fixes or {}).symptom
  return pick(worst, "id operation kind workload seed failed_seeds small_failed_seeds baseline", {
    sentence = left and finding.part == "release" and left.sentence .. " This is with the fixes."
      or worst.sentence,
    with_fixes = finding.with_fixes and { is_gone = not (left and left.is_failure),
      symptom = left and describe_symptom(source, left),
      reproduce = left and reproduce(source, left, report.FIXED_SUFFIX) },
    is_accepted = are_accepted(finding.symptoms), part = finding.part,
    is_reviewed = worst.is_reviewed, has_culprit = finding.has_culprit or nil,
    is_failing = #filter(finding.symptoms,
      function(symptom) return ruling.fails(source.context, symptom) end) > 0,
    defects = map(finding.defects or {}, function(defect)
      return pick(defect, "name text scenario fixed_in fixed_in_preview",
        { releases = defect.releases or old_release })
    end),
    symptoms = map(finding.symptoms, function(symptom) return symptom.id end),
    full_ids = map(finding.symptoms, function(symptom) return symptom.full_id or symptom.id end),
    undo = describe_edits(worst.undo),
    cause = finding.cause and pick(finding.cause, "text file line"),
    advice = not finding.fix and worst.advice and { text = worst.advice, command = worst.command }
      or nil,
    fix = finding.fix and describe_fix(source, finding.fix),
    no_fix = finding.no_fix and pick(finding.no_fix, "text defect is_cut_short"),
    reproduce = reproduce(source, worst, ""),
  })
end

--- Returns the command that prints the manifests with all fixes, and whether it reads standard input. Returns nil if
--- there is no fix.
local function try_command(source)
  local script, context = path_in_folder(source, kustomize.NAME), source.context
  if not (script and (context.delivery or {}).has_patches) then return nil end
  local command, is_listed = "sh " .. format.shell_word(script), {}
  for _, file in ipairs((context.target or context.model).files) do
    if not is_listed[file] then
      local word = file == STANDARD_INPUT and "-" or format.shell_word(file)
      command, is_listed[file] = command .. " " .. word, true
    end
  end
  return command, is_listed[STANDARD_INPUT]
end

--- Returns the notes of the manifests, and those of --to that differ.
local function describe_notes(context, section)
  local texts, is_listed = {}, {}
  for _, model in ipairs({ context.model, context.target }) do
    local prefix = model == context.model and "" or "after the change: "
    for _, note in ipairs(model.notes[section]) do
      local subject = table.concat(note.workloads, ", ")
      local heading = subject == "" and note.text or subject .. ": " .. note.text
      for _, item in ipairs(note.items or { heading }) do
        local text = note.items and ("%s (%s)"):format(item, heading) or item
        texts[#texts + 1] = not is_listed[text] and prefix .. text or nil
        is_listed[text] = true
      end
    end
  end
  return texts
end

--- Returns the warnings about the manifests, followed by one for each error that only runs with less data have.
local function list_warnings(source)
  local texts = describe_notes(source.context, "warning")
  table.move(source.context.warnings, 1, #source.context.warnings, #texts + 1, texts)
  for _, outcome in ipairs(source.outcomes) do
    local exploration = outcome.exploration or {}
    texts[#texts + 1] = exploration.error and ("A run of %s with only %s ends with an error, \z
      although none does at full size: %s."):format(outcome.name,
      words.counted(exploration.file_count, "file"), exploration.error.reason)
  end
  return texts
end

local function describe_placement(model)
  return {
    mentions_zones = model.placement.zones ~= nil,
    nodes = map(model.placement.nodes, function(node) return pick(node, "name zone pods") end),
    workloads = map(model.workloads, function(workload)
      return pick(workload.placement, "name nodes zones pods_per_node_max is_schedulable")
    end),
    budgets = map(model.placement.budgets, function(budget)
      return budget.workloads[1]
        and pick(budget, "name workloads expected_pods desired_healthy disruptions_allowed")
    end),
  }
end

local function list_limits(context)
  local limits = {}
  for measure, limit in pairs(context.limits) do
    limits[#limits + 1] = pick(limit, "amount text", { measure = measure })
  end
  return limits
end

local function describe_load(context)
  local plan = flushes.during(context)
  return pick(context.load, "data_bytes file_bytes file_count ingest_every_s ingest_bytes \z
    disk_bytes_per_s network_bytes_per_s disk_iops cache_bytes window_bytes writes_per_s \z
    measurements defaults texts", {
    has_merges = plan.merges.is_simulated, merged_by = plan.merges.role,
    new_files_per_s = plan.files_per_s, new_file_bytes = plan.file_bytes,
    unmerged_files = plan.unmerged_count, walk_s = plan.walk_s,
  })
end

--- Returns what --json and the views have in common.
local function describe(source)
  local context = source.context
  return printable(pick(context.model, "release release_title is_arc is_standalone counts", {
    version = stored.VERSION, visible_definition = stored.VISIBLE_DEFINITION,
    verdict = source.verdict, stopped_by = source.stopped_by,
    work = pick(context.runner, "runs events"),
    command = "replisim check " .. source.arguments,
    folder = source.folder,
    target = context.target and pick(context.target, "release release_title counts"),
    previews = releases.previews(context.model.workloads, (context.target or {}).workloads or {}),
    change = context.change and describe_change(context.change),
    upgrade = upgrade.summarize((context.change or {}).rollout or context, source.outcomes),
    load = describe_load(context),
    volumes = context.volumes, has_network_claims = #filter(context.model.workloads,
      function(each) return each.volume.kind:find("Claim") and not each.volume.is_pinned end) > 0,
    seeds = context.seeds, is_exact = context.is_exact, fail_on = context.fail_on,
    is_light = context.change and context.is_light, cap = context.reduction,
    is_strict = context.is_strict, baseline = context.baseline, at_most = list_limits(context),
    limits_s = operations.base_limits(context), placement = describe_placement(context.model),
    operations = map(source.outcomes, function(outcome)
      local operation = describe_operation(source, outcome)
      operation.with_fixes = outcome.with_fixes and describe_with_fixes(source, outcome.with_fixes)
      operation.contrast = (outcome.before or outcome.with_fixes)
        and contrast.of(outcome.before or outcome, outcome.with_fixes or outcome, context.seeds)
      return operation
    end),
    side_effects = map(context.side_effects or {}, function(effect)
      return pick(effect, "finding is_new is_unsure trade_off",
        { symptom = describe_symptom(source, effect.symptom) })
    end),
    findings = map(source.findings, function(finding)
      return describe_finding(source, finding)
    end),
    not_judged = map(verdict.list_unjudged(context), function(item)
      return pick(item, "name text advice file line is_accepted losses",
        { digest = items.digest(item), is_reviewed = items.is_named(context, item) })
    end),
    scenarios = source.scenarios, accept_names = source.accept_names,
    try_fixes = try_command(source),
    rollout = (context.delivery or {}).rollout,
    post_renderer = (context.delivery or {}).post_renderer,
    warnings = list_warnings(source),
    assumed = describe_notes(context, "assumed"),
    ignored = describe_notes(context, "ignored"),
  }))
end

--- Returns what --json prints. It has the scenarios, so that a later check can run them as its baseline.
---@param source preflight.Report
---@return table
function report.json(source)
  local document = describe(source)
  document.missing_safeguards = safeguards.list_missing(source.context)
  for _, each in ipairs((document.scenarios or {}).each or {}) do each.table = nil end
  for index, outcome in ipairs(source.outcomes) do
    local operation = document.operations[index]
    operation.scenario = outcome.operation.text
    if operation.small then operation.small.scenario = outcome.exploration.text end
  end
  return document
end

--- Returns the object and the field at a place in the manifests, such as "Service db, spec.selector".
local function name_field(context, place)
  local objects = list.extend(list.copy((context.target or context.model).objects),
    context.change and context.change.old.model.objects or {})
  local object = list.sort_by(filter(objects,
    function(each) return each.file == place.file and each.line <= (place.line or 1) end),
    function(each) return -each.line end)[1]
  local field = ""
  for path, line in pairs(object and place.line ~= object.line and object.lines or {}) do
    if line == place.line and (field == "" or #path < #field) then field = path end
  end
  local member, name = object and object.value, ""
  for key in field:gmatch("[^.]+") do
    local position = patch.is_list(member) and tonumber(key)
    member = type(member) == "table" and member[position or key] or nil
    local label = value.text(member, "name")
    local element = position and ("[%s]"):format(label ~= "" and label or position - 1)
    name = name .. (element or ("." .. key))
  end
  field = name:gsub("^%.", ""):gsub("^spec%.template%.spec%.", "")
  return object and native.one_line(edits.key(object):gsub("/", " ", 1) .. field:gsub("^.", ", %0"))
end

--- Returns what the views read: `describe` with two options, the `exact_release`, the titles of the `workloads`
--- and their `short_names`, whether the input of `try_fixes` `is_piped`, and for each finding the member `service` of
--- its run `before` and `after` the fix. That run shows the first symptom that has one, whose kind and operation are in
--- `drawn`. Findings and items have what is `shared` between workloads (items.share), and causes and items have the
--- `field` at their place.
---@param source preflight.Report
---@return table
function report.document(source)
  local document = describe(source)
  document.is_verbose, document.no_fixes = source.is_verbose, source.context.no_fixes
  document.exact_release = source.context.model.workloads[1].exact_release
  document.arc_version = source.context.model.workloads[1].version
  document.short_names = candidate.short_names(source.context.model)
  document.workloads, document.is_piped = {}, select(2, try_command(source))
  for _, model in ipairs({ source.context.model, source.context.target }) do
    for _, workload in ipairs(model.workloads) do
      document.workloads[workload.name] = ('%s "%s"'):format(workload.kind, workload.name)
    end
  end
  for index, finding in ipairs(source.findings) do
    local drawn = filter(finding.symptoms, function(symptom) return symptom.service end)[1] or {}
    local cause = document.findings[index].cause or {}
    cause.field = name_field(source.context, finding.cause or {})
    document.findings[index].drawn = pick(drawn, "kind operation")
    document.findings[index].shared = printable(items.share(source.context, finding.symptoms[1]))
    document.findings[index].before = printable(drawn.service)
    document.findings[index].after = printable(finding.fix and finding.fix.service)
  end
  for index, item in ipairs(verdict.list_unjudged(source.context)) do
    document.not_judged[index].shared = printable(items.share(source.context, item))
    document.not_judged[index].field = name_field(source.context, item)
    document.not_judged[index].is_known_harm = items.is_known_harm(item)
  end
  return document
end

return report
