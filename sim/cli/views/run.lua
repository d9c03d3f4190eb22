-- The summary of one run: one screen, or everything with --verbose.
local clients = require "reports.run.clients"
local cut_off = require "sim.result.cut_off"
local effects = require "reports.run.effects"
local format = require "sim.base.lua.format"
local guarantees = require "reports.run.guarantees"
local lag = require "sim.cli.views.lag"
local list = require "sim.base.lua.list"
local outcome = require "reports.run.outcome"
local remarks = require "reports.run.remarks"
local screen = require "sim.cli.views.screen"
local terminal = require "sim.cli.views.terminal"
local verdict = require "sim.cli.views.verdict"
local violations = require "reports.run.violations"
local count, head, map = terminal.count, terminal.head, terminal.map
local run = {}

---@alias run.Result table the members of result.json (docs/reference/results.md), and those that summary.c adds

local CAUSES_SHOWN, SAMPLES_SHOWN, CUT_OFFS_SHOWN, UNRECOVERABLE_SHOWN = 5, 3, 12, 5

local PASS_LINES, FAIL_LINES = 16, 25

local function is_success(result)
  return result.verdict == "pass" or result.verdict == "measured"
end

local function label_prefix(name) return name and name .. ": " or "" end

--- Adds the highest percentiles of any window below those of the whole run, because --at-most judges both.
local function add_worst_window(rows, parts, figures)
  local worst = {}
  for _, part in ipairs(list.filter(parts or {}, function(each) return each.window ~= "" end)) do
    for _, name in ipairs { "p50", "p90", "p99", "max" } do
      local key = name .. "_s"
      worst[key] = list.copy(figures[key] or {},
        { median = math.max(outcome.worst(worst[key]), part[name] or math.huge) })
    end
  end
  for index, row in ipairs(next(worst) and rows or {}) do
    if row[1] == "visible" then
      table.insert(rows, index + 1, { "worst window", outcome.rows(worst)[1][2] })
    end
  end
end

local function print_run_header(out, result)
  local figures = outcome.read(result.outcome)
  local cause = violations.by_rank(result.violations)[1] --[[@as table?]]
  local is_unjudged = result.verdict == "pass" and guarantees.are_unjudged(result.guarantees)
  local reservation = outcome.reservation({ figures }, is_unjudged and "")
  out.item("essential")
  out.raw("%s  %s  seed %s%s%s",
    verdict.word(out, result.verdict == "inconclusive" and "undecided" or result.verdict),
    out.paint("bold", result.scenario or ""), result.seed,
    is_success(result) and reservation or "",
    guarantees.has_measure_only(result.guarantees) and verdict.limits(result.limits) or "")
  local rows = outcome.rows(figures)
  add_worst_window(rows, result.visible_parts, figures)
  if result.verdict == "fail" and cause and cause.line then
    table.insert(rows, 1, { "failed check", { ("%s:%d"):format(cause.file, cause.line) } })
  end
  list.extend(rows, result.is_verbose and { { "guarantees", guarantees.of_run(result.guarantees) } }
    or guarantees.rows(result.guarantees))
  table.insert(rows, outcome.defect(result.outcome))
  verdict.remarks(out, result, function() verdict.rows(out, rows) end)
end

--- Prints the settings and the size of the run.
local function print_circumstances(out, result)
  local config, params = remarks.settings(result.config), remarks.settings(result.params)
  out.item("verbose")
  if config then out.line("  config       %s", config) end
  out.line("  scenario     %s", result.path)
  if params then out.line("  parameters   %s", params) end
  if result.live then
    out.item("high")
    out.line("  ran          live with the driver %s: %s for the scenario, %s in total",
      result.live.driver, format.seconds(result.virtual_seconds),
      format.seconds(result.wall_seconds))
  else
    out.raw("  ran          %s of virtual time in %s, %d events",
      format.seconds(result.virtual_seconds), format.seconds(result.wall_seconds), result.events)
  end
  out.item("verbose")
  out.raw("  cluster      %s, %s, %s replicated", count(result.nodes, "node"),
    count(result.files, "registered file"), format.bytes(result.bytes_replicated))
  local ids = {}
  for node, pod in pairs(result.service and result.service.names or {}) do
    ids[#ids + 1] = pod .. " is " .. node
  end
  if ids[1] then out.line("  node ids     %s", table.concat(ids, ", ")) end
end

--- Returns the number of acknowledged writes that were lost from buffers. Live runs do not record it.
local function lost_writes(result) return result.writes and result.writes.lost or 0 end

local MAY_BE_ON_DISK = { undone = true, stranded = true, reverted = true }

--- Says what has become of the lost files.
local function describe_fate(lost)
  if #map(lost.files, function(file) return file.cause == "reverted" end) == lost.count then
    return "returned with rows that were deleted"
  end
  local may_be_on_disk = #lost.files < lost.count or map(lost.files,
    function(file) return MAY_BE_ON_DISK[file.cause] end)[1]
  return may_be_on_disk and "not returned by any query" or "on no disk any more"
end

local function print_lost_files(out, result)
  local lost = result.lost
  if lost.count == 0 then return end
  local buffers = map(lost.files, function(file) return file.writes end)
  out.item("verbose")
  if lost_writes(result) > 0 then
    out.raw("  %s         %s", out.paint("red", "lost"), clients.lost_writes(lost_writes(result)))
  end
  if #buffers < lost.count then
    out.raw("  %s         %d %s (%s) %s %s", out.paint("red", "lost"),
      lost.count, clients.lost_noun(lost.count, lost_writes(result)), format.bytes(lost.bytes),
      lost.count == 1 and "is" or "are", describe_fate(lost))
  end
  for _, file in ipairs((head(lost.files, SAMPLES_SHOWN))) do
    out.line("    %10.3f s  %s%s", file.time_s, label_prefix(file.cluster), file.path)
    out.line("%18s%s", "", file.reason)
  end
  if lost.count > SAMPLES_SHOWN then
    out.raw("%18sand %d more; --json lists them under `lost`", "", lost.count - SAMPLES_SHOWN)
  end
  out.item(is_success(result) and "medium" or "verbose")
  if #map(result.violations, function(violation) return violation.is_loss end) == 0 then
    verdict.loss_command(out, result.arguments, "  ")
  end
end

local function print_cut_off_nodes(out, sentences)
  local shown, rest = head(sentences, CUT_OFFS_SHOWN)
  for index, sentence in ipairs(shown) do
    out.item(index == 1 and "high" or "low", "cut-off node")
    out.raw("  %s      %s", out.paint("yellow", "cut off"), terminal.escape(sentence))
  end
  if rest > 0 then out.raw("%15sand %d more; --json lists all", "", rest) end
end

--- Prints the result's `unrecoverable` items, except the files that are already listed as lost.
local function print_unrecoverable(out, result)
  local function name(file) return label_prefix(file.cluster) .. label_prefix(file.path) end
  local is_lost = {}
  for _, file in ipairs(result.lost.files) do is_lost[name(file)] = true end
  local shown, rest = head(map(result.unrecoverable, function(item)
    return not is_lost[name(item)] and name(item) .. item.reason
  end), UNRECOVERABLE_SHOWN)
  for index, text in ipairs(shown) do
    out.item(index == 1 and "high" or "low", "unrecoverable item")
    out.raw("  %s  %s", out.paint("yellow", "no recovery"), terminal.escape(text))
  end
  if rest > 0 then
    out.raw("%15sand %d more; --json lists them under `unrecoverable`", "", rest)
  end
  if #shown == 0 then return end
  out.item("verbose")
  out.raw("%15sThe running nodes cannot repair this. %s", "",
    "It fails the run only if the scenario waits for the repair.")
end

--- Prints what the run exercised and checked.
local function print_coverage(out, result)
  local function print_list(importance, template, names)
    out.item(importance)
    if #names > 0 then out.raw(template, table.concat(map(names, terminal.escape), ", ")) end
  end
  -- c:nemesis records each action as a state of c:sometimes.
  print_list("verbose", "  tested       %s", effects.summary(result))
  print_list("verbose", "  actions      %s",
    map(result.reached, function(name) return name:match("^action (.*)") end))
  print_list("verbose", "  seen         c:sometimes: %s",
    map(result.reached, function(name) return not name:find("^action ") and name end))
  print_list("high", "  never seen   c:sometimes: %s", result.missed)
  print_list("high", "  not checked  %s (--without)", map(result.without, function(name)
    return name == "scenario-check" and name .. ", except `expect` and limits" or name
  end))
  if result.random_faults then
    local total, kinds = 0, {}
    for kind, number in pairs(result.random_faults) do
      total = total + number
      if number > 0 then kinds[#kinds + 1] = number .. " " .. kind end
    end
    out.item("verbose")
    out.raw("  faults       %d at random%s%s", total, total > 0 and ": " or "",
      table.concat(kinds, ", "))
  end
  out.item("verbose")
  if result.closing == "short" then
    out.raw("  final checks short: they ran once, without restarting the nodes")
  end
end

--- Prints the table of `--compare`.
local function print_comparison(out, rows)
  local width = #"simulated"
  for _, row in ipairs(rows) do width = math.max(width, #row.simulated) end
  local function pad(text) return text .. (" "):rep(width - #text) end
  out.raw("  compared     %-8s  %s  live", "", pad("simulated"))
  for _, row in ipairs(rows) do
    out.raw("               %-8s  %s  %s%s", row.what, terminal.escape(pad(row.simulated)),
      terminal.escape(row.live), row.agrees and "" or out.paint("red", "  DIFFERS"))
  end
end

--- Prints the violations of one property, with one example and a count for each cause.
local function print_property(out, causes, judges_clients)
  local first, shown, rest = causes[1][1], head(causes, CAUSES_SHOWN)
  local label = first.tolerated and out.paint("yellow", "accepted") or out.paint("red", "violated")
  out.raw("\n  %s %s", label, out.paint("bold", violations.title(first)))
  if first.rule then out.raw("    rule: %s", first.rule) end
  if first.tolerated or first.is_expected then
    out.raw("    does not fail the run: %s", not first.tolerated and "the scenario expects it"
      or judges_clients and "the scenario judges Arc's releases only by its limits"
      or guarantees.ORDER[first.property] and "the scenario accepts a violation that can break it"
      or "this release is known to violate the property")
  end
  for _, cause in ipairs(shown) do
    out.line("    %10.3f s  %s", cause[1].time_s, violations.sentence(cause[1]))
    out.line("%18s%s", "", violations.circumstances(cause))
  end
  if rest > 0 then out.raw("%18sand %s; --json lists all", "", count(rest, "more cause")) end
end

--- Prints the `explain` and `shrink` commands. Without a property, they take the violation of the reason. Each other
--- property may have its own cause.
local function print_next_commands(out, result)
  local groups = terminal.group(violations.by_rank(result.violations), function(violation)
    return not violation.tolerated and violation.property
  end)
  if #groups <= 1 or not result.is_verbose then return verdict.next_commands(out, result) end
  for _, group in ipairs(groups) do
    verdict.next_commands(out, { arguments = result.arguments, property = group[1].property })
  end
end

--- Prints the command that shows the nodes at the gravest violation that fails the run.
local function print_state_command(out, result)
  local gravest = map(violations.by_rank(result.violations), function(violation)
    return not (violation.tolerated or violation.is_expected) and violation
  end)[1]
  if result.live or result.states or not gravest then return end
  out.line("  state: replisim run %s --at %ss", result.arguments.text,
    format.exact_seconds(gravest.time_s))
end

--- Returns whether the run is undecided because a call had no effect.
local function is_without_effect(result)
  return result.verdict == "undecided"
    and map(result.effects, function(record) return record.warning == result.reason end)[1]
end

local function print_summary(out, result)
  print_run_header(out, result)
  lag.load(out, result)
  print_lost_files(out, result)
  lag.of_run(out, result)
  print_cut_off_nodes(out, cut_off.sentences(result))
  print_unrecoverable(out, result)
  print_coverage(out, result)
  print_circumstances(out, result)
  out.item("essential")
  if result.live and result.live.compared then print_comparison(out, result.live.compared) end
  out.item("verbose")
  if not result.live then out.raw("  fingerprint  %s", result.fingerprint) end
  for _, causes in ipairs(violations.fold(result.violations)) do
    print_property(out, causes, result.judges_clients)
  end
  if not is_success(result) or result.violations[1] then out.raw("") end
  verdict.late_warnings(out, result)
  out.item("essential")
  if result.is_repeated then out.raw("  determinism: a second run had the same events") end
  if result.hashes_compared then
    out.raw("  hashes       %d verified against the file contents, %d wrong",
      result.hashes_compared, result.hashes_wrong)
  end
  if result.report then out.command("  report: %s/index.html", result.report) end
  out.item("verbose")
  out.raw("  version: %s", result.program)
  out.item("essential")
  out.command("  reproduce: replisim run %s", result.arguments.text)
  if is_without_effect(result) then
    out.command("  if that is meant: replisim describe may_have_no_effect")
  end
  if result.verdict ~= "fail" then return end
  out.item("verbose")
  print_state_command(out, result)
  out.item("essential")
  print_next_commands(out, result)
end

---@param out terminal.Output
---@param result run.Result
function run.summary(out, result)
  if result.is_verbose then
    print_summary(out, result)
  else
    local page = screen.new(out)
    print_summary(page, result)
    page.finish(is_success(result) and PASS_LINES or FAIL_LINES, true)
  end
end

--- Prints only warnings, violations and lost files: `run --quiet`.
---@param out terminal.Output
---@param result run.Result
function run.quiet(out, result)
  local lost, is_loss_shown = result.lost, false
  for _, causes in ipairs(violations.fold(result.violations)) do
    for _, cause in ipairs(causes[1][1].tolerated and {} or causes) do
      out.line("%s at %.3f s: %s (%s)", violations.title(cause[1]), cause[1].time_s,
        violations.sentence(cause[1]), violations.circumstances(cause))
      is_loss_shown = is_loss_shown or cause[1].is_loss
    end
  end
  if lost.count > 0 and not is_loss_shown then
    out.line("lost %d %s%s: %s: %s", lost.count, clients.lost_noun(lost.count, lost_writes(result)),
      lost.count == 1 and "" or ", the first", lost.files[1].path, lost.files[1].reason)
  end
  local reason = result.verdict == "undecided" and result.reason or nil
  if reason or #result.remarks.warnings > 0 then
    local document = { remarks = result.remarks, reason = reason }
    verdict.remarks(out, document)
    verdict.late_warnings(out, document)
  end
  if not is_success(result) or lost.count > 0 then
    out.line("reproduce: replisim run %s", result.arguments.text)
  end
end

return run
