-- Renders the layout of a report (layout.lua) as files that open offline: index.html, a page for each scenario,
-- report.csv, and report.md with its pictures.
local csv = require "reports.lag.csv"
local delays = require "reports.run.delays"
local document = require "reports.lag.document"
local format = require "sim.base.lua.format"
local gnuplot = require "reports.run.gnuplot"
local grid = require "reports.lag.grid"
local html = require "reports.run.html"
local layout = require "reports.lag.layout"
local list = require "sim.base.lua.list"
local markdown = require "reports.lag.markdown"
local plots = require "reports.lag.plots"
local reruns = require "reports.lag.reruns"

local pages = {}

local SHARE_COLOURS = { "node1", "node4", "node3", "node5", "neutral" }

local function put_plot(page, view, plot, output)
  local title = plots.title(plot)
  gnuplot.put_figure(page, output,
    ("%s/%s-%s%s"):format(output.folder, plot.delay, plot.kind, view.suffix), title)
end

local function put_time(page, time)
  page:put('<div class="shares" aria-hidden="true">')
  for index, share in ipairs(time.shares) do
    page:put('<i style="flex: %.1f; background: var(--%s)"></i>', share.percent,
      SHARE_COLOURS[index])
  end
  page:put("</div>\n")
  page:paragraph(nil, time.text)
end

local function put_section(page, view, section, output)
  page:put("<details><summary>%s</summary>\n", section.title)
  for _, block in ipairs(section) do
    if block.grid then
      page:put(block.label and "<h3>%s</h3>\n" or "", block.label)
      grid.put(page, block.grid)
    elseif block.plot then
      local is_first = block.plot.delay == view.first.delay and block.plot.kind == view.first.kind
      if not is_first then put_plot(page, view, block.plot, output) end
    elseif block.timeline then
      view.warning = reruns.put(page, block.timeline, output) or view.warning
    elseif block.label then
      page:rows { { block.label, { block.command or block.text },
        is_command = block.command ~= nil } }
    else
      page:paragraph(nil, block.text)
    end
  end
  page:put("</details>\n")
end

local function render(view, output)
  local made, page = view.layout, html.page()
  page:put('<div class="report">\n<h1>%s %s</h1>\n', html.verdict(made.verdict), made.text)
  for _, note in ipairs(made.notes) do page:paragraph(note.tone, note.text) end
  for _, line in ipairs(made.context) do page:paragraph("soft", line.label .. ": " .. line.text) end
  put_plot(page, view, view.first, output)
  page:paragraph("soft", made.chart.omitted > 0
    and ("The chart omits %d more, which the table has."):format(made.chart.omitted) or nil)
  if made.table.grid.rows[1] then grid.put(page, made.table.grid) end
  for _, text in ipairs(made.table.notes) do page:paragraph("soft", text) end
  if made.time then put_time(page, made.time) end
  local rows = list.map(made.commands,
    function(each) return { each.label, { each.text }, is_command = true } end)
  table.insert(rows, 1, { "warning", made.warnings })
  local accept = made.accept and "--accept " .. format.shell_word(made.accept)
  table.insert(rows, { "accept", { accept }, is_command = true })
  page:rows(rows)
  for _, section in ipairs(made.sections) do put_section(page, view, section, output) end
  page:put(view.suffix ~= "" and '<p><a href="index.html">All scenarios</a></p>\n' or "")
  page:put("</div>\n")
  return page:document(output.template(), "Replication lag: " .. view.subject)
end

--- Lays out a page, and adds its plots to the script. `suffix` ends their names.
local function new_view(report, script, suffix)
  local made = layout.of(report, tostring)
  local scenarios = report.scenarios
  return { layout = made, first = plots.draw(script, made.chart, suffix, report.window),
    suffix = suffix, subject = scenarios[2] and #scenarios .. " scenarios" or scenarios[1].name }
end

--- Writes report.md and its pictures, and removes the plots. The pages embed theirs.
local function write_markdown(report, view, script, output)
  local picture = nil
  for _, kind in ipairs(view.warning and {} or { "over-time", "percentiles" }) do
    local drawn = output.read(("%s/%s-%s.svg"):format(output.folder, view.first.delay, kind))
    if drawn then output.write(kind .. ".svg", drawn) end
    if drawn and kind == view.first.kind then
      picture = { file = kind .. ".svg", title = delays[view.first.delay].name }
    end
  end
  for _, name in ipairs(script.files) do output.remove(name) end
  output.write("report.md", markdown.file(report, picture))
end

--- Writes all files. Returns a warning if gnuplot is missing or failed.
---@param source table the document of report.lua, with the members that sim/tools/search/rerun.h describes
---@param output report.Output
---@return string?
function pages.write(source, output)
  local report, script = document.load(source), gnuplot.script(output)
  local index = new_view(report, script, "")
  local views = list.map(report.scenarios[2] and report.scenarios or {}, function(scenario)
    return new_view(document.of_scenario(report, scenario), script, "-" .. scenario.index)
  end)
  index.warning = script:run()
  local text = render(index, output)
  output.write("index.html", text)
  for at, scenario in ipairs(report.scenarios) do
    output.write(scenario.page, views[at] and render(views[at], output) or text)
    index.warning = index.warning or (views[at] or {}).warning
  end
  output.write("report.csv", csv.text(report))
  write_markdown(report, index, script, output)
  return index.warning
end

return pages
