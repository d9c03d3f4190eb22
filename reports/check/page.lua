-- Writes index.html of a check.
local answer = require "reports.check.answer"
local comparison = require "reports.check.comparison"
local defect_cards = require "sim.base.lua.defect_cards"
local defect_texts = require "sim.base.lua.defect_texts"
local grid = require "reports.lag.grid"
local html = require "reports.run.html"
local lanes = require "reports.check.lanes"
local list = require "sim.base.lua.list"
local markup = require "sim.base.lua.markup"
local scenarios = require "reports.check.scenarios"
local summary = require "reports.check.summary"
local upgrade = require "reports.check.upgrade"
local wording = require "reports.check.wording"

local check_page = {}

local STYLE = [[
section h2, h3.finding { margin: 0 0 .75rem; font-size: 1.05rem; overflow-wrap: anywhere; }
h4 { margin: 1.25rem 0 0; } h4 .soft { font-weight: 400; font-size: .85rem; }
ul { margin: 0; padding-left: 1.2rem; }
.brief li + li { margin-top: .6rem; }
li { overflow-wrap: anywhere; margin: .2rem 0; }
summary { cursor: pointer; color: var(--soft); margin: .5rem 0; overflow-wrap: anywhere; }
td { min-width: 5rem; } td:nth-child(3) { white-space: nowrap; }
@media screen and (max-width: 640px) {
  section .rows { display: block; } section .rows dt, section dd + dd { margin-top: .5rem; }
  h4 .soft { display: block; } h3.finding { font-size: 1rem; }
  /* Each operation becomes a block, so that no failing cell is scrolled out of sight. */
  thead { display: none; } tbody th, tbody td { border: 0; padding: 0; }
  tbody tr { display: grid; grid-template-columns: repeat(3, 1fr); gap: 0 .5rem; padding: .5rem 0; }
  tr + tr { border-top: 1px solid var(--grid); } tbody th { grid-column: span 2; font-weight: 600; }
  td::before { display: block; color: var(--soft); font-size: .8rem; }
}
]]

local function put_finding(page, check, finding, number, is_drawn)
  page:put('<section id="finding-%d"><h3 class="finding">%d. %s%s</h3>\n', number, number,
    finding.is_accepted and html.fragment('<span class="warn">%s</span>', wording.excuse(finding))
      or "",
    wording.sentence(check, finding))
  page:rows(wording.details(check, finding))
  for _, defect in ipairs(finding.defects or {}) do
    page:put('<p><a href="#defect-%s">More about %s</a></p>\n', defect.name, defect.name)
  end
  for _, patch in ipairs(finding.fix and finding.fix.patches or {}) do
    page:put("<details><summary>%s</summary><pre>%s</pre></details>\n", patch.file:match("[^/]*$"),
      table.concat(patch.lines, "\n"))
  end
  if finding.before and not is_drawn then lanes.put(page, finding) end
  page:put("</section>\n")
end

--- On a phone each cell from the column `first` on repeats its title.
local function put_table(page, id, operations, first)
  page:put("<style>@media screen and (max-width: 640px) {\n")
  for index = first, #operations.columns do
    page:put('#%s td:nth-child(%d)::before { content: "%s"; }\n', id, index,
      operations.columns[index].text)
  end
  page:put('}</style>\n<div id="%s">\n', id)
  grid.put(page, operations)
  page:put("</div>\n")
end

local function put_summary(page, check, short)
  if short.entries[1] then
    page:put('<h2>Findings, the worst first</h2>\n<section class="brief"><ul>\n')
    for _, entry in ipairs(short.entries) do
      page:put('<li>%s<br><a href="#finding-%d">%s</a>: %s</li>\n', entry.harm,
        entry.number, entry.label, entry.remedy)
    end
    page:put("</ul></section>\n")
  end
  page:rows(short.cautions)
  local operations, legend = comparison.table(check)
  if legend then
    page:put("<h2>What the %s</h2>\n", check.change and "change does" or "fixes do")
    page:paragraph("soft", (legend:gsub("\n", ". ")))
  elseif wording.has_runs(check) then
    page:put("<h2>The worst run of each operation</h2>\n")
  end
  if wording.has_runs(check) then
    put_table(page, "operations", operations or wording.table(check), 3)
  end
  page:rows(answer.next(check))
end

--- The tables of the scenarios that pass are folded.
local function put_scenarios(page, check)
  if not (scenarios.rows(check)[1] or scenarios.details(check)[1]) then return end
  page:put('<h2 id="scenarios">%s</h2>\n', scenarios.TITLE)
  page:rows(scenarios.rows(check))
  for index, each in ipairs(scenarios.details(check)) do
    page:put(each.is_open and "<details open>" or "<details>")
    page:put("<summary>%s</summary>\n", each.text)
    put_table(page, "scenario-" .. index, each.grid, 2)
    page:rows(each.rows)
    page:put("</details>\n")
  end
  page:rows { scenarios.plots(check) }
  if check.scenarios.failing[1] then
    page:rows { answer.accept_all(check, check.is_strict and answer.open_items(check) or {}) }
  end
end

--- A baseline may name a defect that has no card.
local function put_cards(page, check)
  local names =
    list.filter(answer.defect_names(check), function(name) return defect_texts[name] end)
  for index, name in ipairs(names) do
    if index == 1 then page:put("<h2>The defects</h2>\n") end
    page:put('<section id="defect-%s"><h3 class="finding">%s</h3>\n', name, name)
    page:rows(list.map(defect_cards.rows(name),
      function(row) return { row.label, { row.text } } end))
    page:put("</section>\n")
  end
end

local function put_list(page, anchor, title, items)
  if not items[1] then return end
  page:put('<h2 id="%s">%s</h2>\n<section><ul>\n', anchor, title)
  for _, item in ipairs(items) do page:put("<li>%s</li>\n", item) end
  page:put("</ul></section>\n")
end

---@param check table the result of report.document
---@param output report.Output
function check_page.write(check, output)
  local page, short = html.page(), summary.build(check, 0)
  page:put("<style>\n%s</style>\n", markup.raw(STYLE .. lanes.STYLE))
  page:header({ verdict = answer.verdict(check), title = answer.counts(check),
    reason = answer.reason(check) }, short.head)
  local drawn = list.filter(short.entries, function(entry) return entry.finding.before end)
  local first = list.filter(drawn, function(entry) return entry.finding.fix end)[1] or drawn[1]
  if first then
    page:put('<section><a href="#finding-%d">Finding %d</a>: %s\n', first.number, first.number,
      first.finding.sentence)
    lanes.put(page, first.finding)
    page:put("</section>\n")
  end
  put_scenarios(page, check)
  put_summary(page, check, short)
  page:rows(wording.conditions(check))
  page:rows(wording.warnings(check))
  page:rows(wording.footnotes(check))
  local way_back = upgrade.details(check)
  if way_back[1] then
    page:put('<h2 id="upgrade">%s</h2>\n<section>\n', upgrade.TITLE)
    page:rows(way_back)
    page:put("</section>\n")
  end
  for _, part in ipairs((answer.parts(check))) do
    if part.numbers[1] then page:put("<h2>%s</h2>\n", part.title) end
    for _, number in ipairs(part.numbers) do
      put_finding(page, check, check.findings[number], number, number == (first or {}).number)
    end
    if part.rollout[1] then
      page:put("<h2>%s</h2>\n", wording.ROLLOUT)
      page:rows(part.rollout)
    end
  end
  put_cards(page, check)
  put_list(page, "not-judged", answer.NOT_JUDGED, list.map(check.not_judged, function(item)
    return html.fragment("<code>%s</code><br>%s", item.name, answer.item_text(item))
  end))
  page:rows { answer.accept_all(check, answer.open_items(check)) }
  local internal, violations = wording.internal(check)
  page:put("<h2>What was simulated</h2>\n")
  local abouts = {}
  for _, operation in ipairs(check.operations) do
    abouts[#abouts + 1] = operation.about
      and operation.title .. ": " .. operation.about:gsub("`", "")
  end
  page:rows({
    { "command", { check.command }, is_command = true },
    { "operations", abouts },
    { "assumed", check.assumed },
    { "ignored", wording.notes(check, "ignored") },
  })
  if internal then
    page:put("<details><summary>%s</summary>\n", internal)
    page:rows(violations)
    page:put("</details>\n")
  end
  output.write("index.html", page:document(output.template(),
    "replisim check: " .. answer.verdict(check)))
end

return check_page
