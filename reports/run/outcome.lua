-- Prints the outcome of a run (sim/result/outcome.h), or of many runs, as the rows that all summaries and pages share.
local native = ...
local format = require "sim.base.lua.format"
local list = require "sim.base.lua.list"

local outcome = {}

--- One run has only the first two members.
---@class outcome.Figure
---@field median number? nil or math.huge means "never", also in `worst`
---@field lower_bound boolean?
---@field runs integer? those that measured the figure
---@field harmed_runs integer? those in which it is above 0
---@field worst number?
---@field worst_lower_bound boolean?
---@field seed integer|string|nil that of the first run with the worst value

---@alias outcome.Figures table<string, outcome.Figure> a figure that was not measured is absent

--- A row of the table in sim/base/figure.h, which explains the members.
---@class outcome.Definition
---@field key string
---@field harm integer
---@field least_change number
---@field [string] string?

outcome.DEFINITIONS = native.figures() ---@type outcome.Definition[]
outcome.NAMED = {} ---@type table<string, outcome.Definition> by the names of limits and gates

-- `total` is the key of the value that summaries print, and that limits and gates judge.
for _, each in ipairs(outcome.DEFINITIONS) do
  each.total = each.plus and each.key .. "_or_" .. each.plus or each.key
  if each.name then outcome.NAMED[each.name] = each end
end

--- The keys of all figures. Those that rank scenarios come first, from the worst harm down.
outcome.KEYS = list.map(list.sort_by(native.figures(), function(each)
  return each.harm == 0 and math.huge or each.harm
end), function(each) return each.key end)

-- A record has null for these if they are "never".
local PERCENTILES = { "p50_s", "p90_s", "p99_s", "max_s" }
local FORMER_PERCENTILES = { "former_p50_s", "former_p90_s", "former_max_s" }

local INCOMPLETE_OMITS =
  "incomplete answers do not count lost or unregistered writes, which never become visible"

--- Returns the figures of one run.
---@param record any the member `outcome` of a stored result, which is untrusted; older results have none
---@return outcome.Figures
function outcome.read(record)
  if type(record) ~= "table" then return {} end
  local figures, is_timed = {}, type(record.timed) == "number" and record.timed > 0
  for _, key in ipairs(outcome.KEYS) do
    if type(record[key]) == "number" then figures[key] = { median = record[key] } end
  end
  local percentiles = figures.former_late and FORMER_PERCENTILES or PERCENTILES
  for _, key in ipairs(is_timed and percentiles or {}) do
    figures[key] = figures[key] or { median = math.huge }
  end
  for _, key in ipairs(type(record.lower_bounds) == "table" and record.lower_bounds or {}) do
    if figures[key] then figures[key].lower_bound = true end
  end
  for _, each in ipairs(outcome.DEFINITIONS) do
    local own = each.plus and figures[each.key]
    if own then
      figures[each.total] =
        list.copy(own, { median = own.median + outcome.worst(figures[each.plus]) })
    end
  end
  return figures
end

--- Adds one run to `columns`, which starts as an empty table.
---@param columns table
---@param figures outcome.Figures
---@param seed integer|string
function outcome.add(columns, figures, seed)
  for key, figure in next, figures do
    local column, value = columns[key] or { least_bound = math.huge }, figure.median
    local sign = key == "acknowledged" and -1 or 1
    if not column.seed or sign * value > sign * column.worst then
      column.worst, column.seed = value, seed
    end
    if figure.lower_bound then column.least_bound = math.min(column.least_bound, value) end
    columns[key], column[#column + 1] = column, value
  end
end

--- Returns the median and the worst of each figure. Of two middle values it takes the upper, which a run really had.
---@param columns table
---@return outcome.Figures
function outcome.combine(columns)
  local figures = {}
  for key, column in next, columns do
    table.sort(column)
    local median = column[#column // 2 + 1]
    local function is_bound(value) return value < math.huge and column.least_bound <= value end
    figures[key] = { median = median, lower_bound = is_bound(median), worst = column.worst,
      worst_lower_bound = is_bound(column.worst), seed = column.seed, runs = #column,
      harmed_runs = #list.filter(column, function(value) return value > 0 end) }
  end
  return figures
end

--- Returns the value of a figure in the worst run, or 0 if it is absent.
---@param figure outcome.Figure?
---@return number
function outcome.worst(figure)
  if not figure then return 0 end
  return figure[figure.seed and "worst" or "median"] or math.huge
end

--- Returns the keys for list.sort_by that put the worst harm first.
---@param figures outcome.Figures
---@return number ...
function outcome.harm(figures)
  return table.unpack(list.map(outcome.KEYS, function(key) return -outcome.worst(figures[key]) end))
end

local function show_value(key, value, is_lower_bound)
  if (value or math.huge) == math.huge then return "never" end
  local text = key:find("_s$") and format.seconds(value) or ("%.0f"):format(value)
  return format.bounded(text, value, is_lower_bound)
end

local function is_shown(definition, figures)
  local is_needed = not definition.needs
  for key in (definition.needs or ""):gmatch("%S+") do
    is_needed = is_needed or outcome.worst(figures[key]) > 0
  end
  return is_needed and definition.row ~= nil and figures[definition.key] ~= nil
end

--- Returns the definitions of the figures that a summary shows, in one list for each row.
local function shown_by_row(figures)
  return list.group(outcome.DEFINITIONS,
    function(each) return is_shown(each, figures) and each.row end)
end

--- Returns the definitions of the figures that a summary shows.
---@param figures outcome.Figures
---@return outcome.Definition[]
function outcome.shown(figures)
  return list.filter(outcome.DEFINITIONS, function(each) return is_shown(each, figures) end)
end

local function show_text(definition, figures, value)
  local text = definition.text:format(value, format.seconds(outcome.worst(figures.tolerance_s)))
  return text:match("^ ?(.-) ?$")
end

--- Returns the line that a row needs below its figures, if any.
local function footnote(row, figures)
  local omits_writes = row[1].key == "incomplete_s" and outcome.worst(figures.never_visible) > 0
  return omits_writes and INCOMPLETE_OMITS or nil
end

--- Returns the lines that qualify some figures.
---@param figures outcome.Figures
---@return string[]
function outcome.footnotes(figures)
  return list.map(shown_by_row(figures), function(row) return footnote(row, figures) end)
end

--- Returns the rows of one run. They contain no text of a user.
---@param figures outcome.Figures
---@return html.Row[]
function outcome.rows(figures)
  return list.map(shown_by_row(figures), function(row)
    return { row[1].row, { table.concat(list.map(row, function(each)
      local figure = figures[each.total]
      return show_text(each, figures, show_value(each.key, figure.median, figure.lower_bound))
    end), ", "), footnote(row, figures) } }
  end)
end

local TABLE_LINE = "%-25s %19s  %19s  %s"

--- Returns a line for each figure of a row. Those that are 0 in every run share the last line.
local function table_lines(row, figures, runs)
  local lines, absent = {}, {}
  for _, each in ipairs(row) do
    local figure, label = figures[each.total], show_text(each, figures, "")
    local worst = show_value(each.key, figure.worst, figure.worst_lower_bound)
    local part = figure.runs < runs and (" (measured in %d of %d runs)"):format(figure.runs, runs)
    if figure.worst == 0 and figure.median == 0 and not (figure.worst_lower_bound or part) then
      table.insert(absent, label)
    else
      local median = show_value(each.key, figure.median, figure.lower_bound)
      table.insert(lines, TABLE_LINE:format(label, median, worst, figure.seed) .. (part or ""))
    end
  end
  lines[#lines + 1] = absent[1] and "0 in every run: " .. table.concat(absent, ", ")
  lines[#lines + 1] = footnote(row, figures)
  return lines
end

--- Returns the outcome of a scenario's runs below a row with its name, as a table if there are several. Returns no rows
--- if nothing was measured.
---@param name string
---@param figures outcome.Figures
---@param runs integer
---@return html.Row[]
function outcome.titled_rows(name, figures, runs)
  local title, measured = { "of " .. name }, (figures.acknowledged or {}).runs or runs
  if measured < runs then
    title[1] = ("%s; only %d of %d runs measured this"):format(title[1], measured, runs)
  end
  local rows = runs == 1 and outcome.rows(figures) or list.map(shown_by_row(figures),
    function(row) return { row[1].row, table_lines(row, figures, measured) } end)
  title[2] = runs > 1 and TABLE_LINE:format("", "median run", "worst run", "seed") or nil
  return rows[1] and list.extend({ { "outcome", title } }, rows) or {}
end

--- Returns rows as lines of a summary.
---@param rows html.Row[]
---@return string[]
function outcome.lines(rows)
  local lines = {}
  for _, row in ipairs(rows) do
    for index, text in ipairs(row[2]) do
      lines[#lines + 1] = ("  %-12s %s"):format(index == 1 and row[1] or "", text)
    end
  end
  return lines
end

--- Returns the row that names the known defects behind a failure. It is empty unless they were searched for.
---@param diagnosis { defects: string[]?, is_partial: boolean?, is_unfinished: boolean? }? from search_known_defects
---@return html.Row
function outcome.defect(diagnosis)
  local names, text = diagnosis and diagnosis.defects or {}, nil
  local card = #names == 1 and require("sim.base.lua.defect_cards").get(names[1]) -- slow to load
  if card then
    local is_fixed = card.fixed_in and not card.fixed_in_preview
    text = ("%s (%s): %s"):format(names[1],
      is_fixed and "fixed in " .. card.fixed_in or "no fix is released", card.text)
  elseif names[1] then
    text = table.concat(names, ", ") .. "; `replisim describe NAME` explains each"
  elseif diagnosis and diagnosis.is_unfinished ~= nil then
    text = diagnosis.is_unfinished and "(not identified: the reruns confirmed no defect)"
      or "(no named defect explains this failure)"
  end
  local rest = diagnosis and diagnosis.is_partial
    and "this explains the reason, but not all violations of its kind"
  return { "defect", { text, rest or nil } }
end

--- Returns the harm that a PASS or MEASURED has allowed, as in "; writes never became visible", or "".
---@param all outcome.Figures[] one for each scenario
---@param unjudged string|false|nil says in which runs no guarantee was judged; "" for the only run
---@return string
function outcome.reservation(all, unjudged)
  local harms = { { "lost", "were lost" }, { "never_visible", "never became visible" } }
  local verbs = list.map(harms, function(harm)
    local harmed = list.filter(all, function(each) return outcome.worst(each[harm[1]]) > 0 end)
    return harmed[1] and harm[2]
  end)
  local parts = { verbs[1] and "writes " .. table.concat(verbs, " or ") }
  local attacked =
    list.filter(all, function(each) return outcome.worst(each.attacks_accepted) > 0 end)
  parts[#parts + 1] = attacked[1] and "attacks were accepted"
  if unjudged then parts[#parts + 1] = "no guarantee was judged" .. unjudged end
  return parts[1] and "; " .. table.concat(parts, ", and ") or ""
end

return outcome
