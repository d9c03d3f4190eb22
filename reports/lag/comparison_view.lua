-- The answer and the cells of a comparison (comparison.lua), which all formats share.
local list = require "sim.base.lua.list"
local words = require "reports.lag.words"

local view = {}

local NAMES_MAX, FINDINGS_MAX = 4, 10
local TONES = { worse = "bad", better = "good" }
local LOSSES = { lost = "lose writes", never_visible = "have writes that never become visible" }

--- The kinds of changes, from the one that an answer names first.
local KINDS = { "worse", "not compared", "unproven", "worse but allowed", "worse but not gated",
  "better", "unproven change" }

local function join(names)
  local shown, rest = list.head(names, NAMES_MAX)
  return shown[1]
    and table.concat(shown, ", ") .. (rest > 0 and (" and %d more"):format(rest) or "")
end

---@param row lag.Row
---@return string
function view.label(row) return row.label .. (row.part and (" (%s)"):format(row.part) or "") end

local function is_gated(report) return (report.comparison or {}).is_gated end

local function all_rows(report)
  local rows = {}
  for _, each in ipairs(report.comparisons) do list.extend(rows, each.rows) end
  return rows
end

--- Returns the rows that can fail a gate, or all rows if there are no gates.
local function deciding_rows(report)
  return list.filter(all_rows(report),
    function(row) return row.is_gated or not is_gated(report) end)
end

local function count_with(items, key)
  return #list.filter(items, function(item) return item[key] end)
end

local function count_early(report)
  return #list.filter(report.comparisons, function(each) return each.ended_early > 0 end)
end

---- Cells

local function show_amount(row, value, is_bound)
  if row.unit == "seconds" or row.unit == "bytes" then
    return words.value(value, row.unit, is_bound)
  end
  if row.is_sum then return words.count(value + 0.5) .. " in all" end
  return value < 100 and ("%.3g"):format(value) or words.count(value + 0.5)
end

local function show_side(row, side)
  if not side then return "-" end
  if side.value == math.huge then return "never" end
  local never = side.never_count > 0 and (" (never in %d)"):format(side.never_count) or ""
  return show_amount(row, side.value, side.is_bound) .. never
end

--- Returns whether a row is 0 in every run of both sides. One that a gate names is shown nevertheless.
---@param row lag.Row
---@return boolean
function view.is_zero(row)
  local function is_zero(side)
    return side and side.value == 0 and side.never_count == 0 and not side.is_bound
  end
  return is_zero(row.tested_before) and is_zero(row.tested_now) and not row.is_named
end

--- Returns the cells of a row after its label.
---@param row lag.Row
---@param seeds integer
---@param has_gates boolean?
---@return grid.Cell[]
function view.cells(row, seeds, has_gates)
  local text = row.verdict == "cannot tell" and "unproven" or row.verdict
  if row.verdict == "worse" then
    text = text .. (row.risen_count and (" in %d of %d seeds"):format(row.risen_count, seeds) or "")
    if row.is_gated and not (row.closed or row.is_accepted) then
      text = text .. (row.is_suspect and ", may exceed its allowance" or ", but allowed")
    end
  end
  local allowed = row.is_gated and row.allowance and "+" .. show_amount(row, row.allowance) or "-"
  return list.filter({ { text = show_side(row, row.tested_before) },
    { text = show_side(row, row.tested_now) }, { text = has_gates and allowed },
    { text = text .. (row.is_accepted and ", accepted" or ""), tone = TONES[row.verdict] },
  }, function(cell) return cell.text end)
end

--- Returns the mean of one scenario. A proven change from the first value adds its word and its colour.
---@param row lag.Row
---@param compared lag.Row?
---@return grid.Cell
function view.mean_cell(row, compared)
  local tone = compared and TONES[compared.verdict]
  local text = show_side(row, row.tested_now)
  if compared and tone then
    local seeds = tone == "bad" and compared.risen_count and " in " .. compared.risen_count or ""
    text = ("%s (%s%s)"):format(text, compared.verdict, seeds)
  end
  return { text = text, tone = tone }
end

---- The answer

--- Returns the kind of a row's change, if it has one.
local function kind_of(row, has_gates)
  local is_equal = show_side(row, row.tested_before) == show_side(row, row.tested_now)
  if row.is_accepted or row.verdict == "cannot tell" and is_equal and not row.is_suspect then
    return nil
  end
  if row.closed or row.verdict == "worse" and not has_gates then return "worse" end
  if row.is_suspect and row.verdict == "not compared" and (row.is_gated or not has_gates) then
    return row.verdict
  end
  if row.is_suspect and row.is_gated then return "unproven" end
  if row.verdict == "worse" then
    return row.is_gated and "worse but allowed" or "worse but not gated"
  end
  return ({ better = "better", ["cannot tell"] = "unproven change" })[row.verdict]
end

--- Returns the size of a change as the logarithm of its ratio. Adding the least change that matters keeps a small
--- number from giving a large ratio. Rounding lets the first of several similar values lead.
local function size_of(row)
  local before, now = row.tested_before, row.tested_now
  if not (before and now) or before.value == now.value then return 0 end
  if now.value == math.huge or before.value == math.huge then return math.huge end
  local least = math.max(row.least_change or 0, 0.01)
  return math.abs(10 * math.log((now.value + least) / (before.value + least))) // 1
end

--- Returns the changed rows of all scenarios, in one list for each kind. The greatest change of a kind is first, but a
--- greater loss of writes, or a row that leaves the gate undecided, precedes the others, and lag follows them.
local function list_changes(report)
  local changes, rank = {}, {}
  for index, kind in ipairs(KINDS) do rank[kind] = index end
  for _, each in ipairs(report.comparisons) do
    list.extend(changes, list.map(each.rows, function(row)
      local kind = kind_of(row, is_gated(report))
      return kind and { kind = kind, row = row, of = each }
    end))
  end
  list.sort_by(changes, function(change)
    local metric = change.row.figure
    local is_loss = change.kind == "worse" and LOSSES[metric]
    local is_open = change.kind == "unproven" and change.row.is_undecided and not change.row.is_weak
    local place = metric == "lag.p99" and 2 or 1
    return rank[change.kind], (is_loss or is_open) and 0 or place, -size_of(change.row)
  end)
  return list.group(changes, function(change) return change.kind end)
end

local function show_change(row)
  if row.verdict == "not compared" then return view.label(row) end
  local before = show_side(list.copy(row, { is_sum = false }), row.tested_before)
  local text = ("%s from %s to %s"):format(view.label(row), before, show_side(row, row.tested_now))
  if row.is_sum or not row.tested_now or row.tested_now.value == math.huge then return text end
  local function show_worst(side, value)
    return show_side(row, side and list.copy(side, { value = value, never_count = 0 }))
  end
  local worst = show_worst(row.tested_now, row.worst_now)
  local are_runs_equal = worst == show_side(row, row.tested_now)
    and show_worst(row.tested_before, row.worst_before) == before
  return are_runs_equal and text or ("%s on average, %s in the worst run"):format(text, worst)
end

--- Gives the numbers of the greatest change of a kind, and names the other rows of its scenario. `named` is the
--- comparison whose values an earlier line has named.
local function describe_kind(report, alike, quote, named)
  local lead = alike[1]
  local others = join(list.map(alike,
    function(change) return change.of == lead.of and change ~= lead and view.label(change.row) end))
  local place = report.comparison and report.comparisons[2] and " in " .. quote(lead.of.scenario)
  -- Further healthy nodes dilute a percentile of all copies, although no client gains anything.
  local may_be_diluted =
    lead.kind == "better" and lead.row.figure == "lag.p99" and not lead.row.is_gated
  local kind = may_be_diluted and "no proven gain for clients" or lead.kind:gsub(" change$", "")
  local text = ("%s%s: %s%s"):format(kind, place or "",
    show_change(lead.row), others and "; also " .. others or "")
  if report.comparison or lead.of == named then return text end
  return ("From %s to %s, %s"):format(quote(lead.of.old), quote(lead.of.new), text)
end

--- Describes a comparison in which no row has a change to name.
local function describe_no_change(report)
  local has = {}
  for _, row in ipairs(all_rows(report)) do has[row.verdict] = true end
  if has["cannot tell"] then return "equal numbers, but unproven" end
  if not has.same then return "nothing was compared" end
  return has["not compared"] and "no change in the metrics that both sides have" or "no change"
end

--- Names the gravest change with its numbers, and counts the scenarios that were not compared in full.
---@param report lag.Report
---@param quote lag.Quote
---@return lag.Statement
function view.headline(report, quote)
  local facts, gravest, parts = report.comparison or {}, list_changes(report)[1], {}
  local function add(template, text) parts[#parts + 1] = text and template:format(text) or nil end
  local function add_count(template, count)
    add(template, (count or 0) > 0 and words.counted(count, "scenario"))
  end
  add("newly failing: %s", join(list.map(report.newly_failing, quote)))
  add("not compared: %s", join(list.map(report.not_compared, quote)))
  add("%s", gravest and describe_kind(report, gravest, quote))
  add("accepted: %s", report.accepted[1] and quote(table.concat(report.accepted, ", ")))
  local rows, seeds_needed = report.failing[1] and {} or deciding_rows(report), 0
  parts[1] = parts[1] or describe_no_change(report)
  for _, row in ipairs(rows) do seeds_needed = math.max(seeds_needed, row.seeds_needed or 0) end
  if gravest and gravest[1].kind == "worse" then rows, seeds_needed = {}, 0 end
  local scope = gravest and gravest[1].kind == "better" and " for other rows" or ""
  add("too few seeds%s", count_with(rows, "is_weak") > 0 and scope)
  add("try %d seeds", seeds_needed > 0 and seeds_needed)
  add("%s", seeds_needed == 0 and gravest and gravest[1].row.is_newly_open
    and "let the scenario wait until that ends")
  add_count("%s added", facts.only_new)
  add_count("%s removed", facts.only_old)
  add_count("%s ended early on both sides", count_early(report))
  return { text = table.concat(parts, "; "), command = gravest and gravest[1].row["repeat"],
    is_worse = gravest and gravest[1].kind == "worse" }
end

--- Returns the scenarios that fail their gate or leave it undecided, each with a command that shows why.
---@param report lag.Report
---@return { scenario: string, text: string, command: string? }[]
function view.findings(report)
  return list.extend(list.extend({}, report.problems), list.map(report.comparisons, function(each)
    local texts = list.map(each.rows, function(row)
      return (row.closed or row.is_suspect and row.is_gated)
        and show_change(row) .. (row.closed and "" or " (unproven)")
    end)
    return texts[1]
      and { scenario = each.scenario, command = each["repeat"], text = table.concat(texts, "; ") }
  end))
end

--- Describes the gated rows of a comparison that are better, or returns nil if there are none.
---@param each table a member of `comparisons`
---@return string?
function view.gains(each)
  return join(list.map(each.rows,
    function(row) return row.verdict == "better" and row.is_gated and show_change(row) end))
end

--- Describes the first loss of writes that both sides have.
---@param report lag.Report
---@param quote lag.Quote
---@return lag.Statement?
function view.shared_loss(report, quote)
  for _, each in ipairs(report.comparisons) do
    for _, row in ipairs(each.rows) do
      if LOSSES[row.figure] and (row.before or 0) > 0 and (row.now or 0) > 0 then
        local place = report.comparison and report.comparisons[2] and " of " .. quote(each.scenario)
        return { tone = "bad", text = ("both sides%s %s: %s per run before, and %s after"):format(
          place or "", LOSSES[row.figure], show_side(row, row.tested_before),
          show_side(row, row.tested_now)) }
      end
    end
  end
end

--- Returns the lines below the headline: the loss that both sides have, the findings that the table does not show, and
--- the next kind of change.
---@param report lag.Report
---@param quote lag.Quote
---@return lag.Statement[]
function view.notes(report, quote)
  local notes, findings = { view.shared_loss(report, quote) }, view.findings(report)
  local shown, rest =
    list.head((findings[2] or report.problems[1]) and findings or {}, FINDINGS_MAX)
  list.extend(notes, list.map(shown, function(each)
    return { tone = "bad", text = ("in %s: %s"):format(quote(each.scenario), each.text) }
  end))
  notes[#notes + 1] = rest > 0 and { text = ("The details have %d more."):format(rest) } or nil
  local first, second = table.unpack(list_changes(report), 1, 2)
  notes[#notes + 1] = second and { text = describe_kind(report, second, quote, first[1].of) }
  return notes
end

return view
