-- Writes index.html of a check.
local answer = require "reports.check.answer"
local change = require "reports.check.change"
local grid = require "reports.lag.grid"
local html = require "reports.run.html"
local lanes = require "reports.check.lanes"
local list = require "sim.base.lua.list"
local markup = require "sim.base.lua.markup"
local upgrade = require "reports.check.upgrade"
local wording = require "reports.check.wording"

local check_page = {}

local STYLE = [[
section h2, h3.finding { margin: 0 0 .75rem; font-size: 1.05rem; overflow-wrap: anywhere; }
h4 { margin: 1.25rem 0 0; } h4 .soft { font-weight: 400; font-size: .85rem; }
.parts { display: flex; flex-wrap: wrap; gap: 0 1rem; } .parts section { flex: 1 1 17rem; }
.parts .failing:first-child { flex-basis: 100%; }
.parts section { border-top: 4px solid var(--axis); } .parts p { margin: .3rem 0; }
.parts .failing { border-top-color: var(--bad); } .parts .clear { border-top-color: var(--good); }
.parts a { color: inherit; text-decoration-color: var(--axis); }
.parts h2 { font-size: 1rem; margin-bottom: .4rem; } ul { margin: 0; padding-left: 1.2rem; }
section.one-way { border-left: 6px solid var(--bad); } .one-way p { margin: 0; }
li { overflow-wrap: anywhere; margin: .2rem 0; }
summary { cursor: pointer; color: var(--soft); margin: .5rem 0; overflow-wrap: anywhere; }
td { min-width: 5rem; } td:nth-child(3) { white-space: nowrap; }
@media screen and (max-width: 640px) {
  section .rows { display: block; } section .rows dt, section dd + dd { margin-top: .5rem; }
  h4 .soft { display: block; } h3.finding { font-size: 1rem; }
  /* Each operation becomes a block, so that no failing cell is scrolled out of sight. */
  thead { display: none; } tbody th, tbody td { border: 0; padding: 0; }
  tbody tr { display: grid; grid-template-columns: 9rem 1fr 1fr; gap: 0 .5rem; padding: .5rem 0; }
  tr + tr { border-top: 1px solid var(--grid); } tbody th { grid-column: span 2; font-weight: 600; }
  td:nth-child(4) { grid-column: span 2; }
  td::before { display: block; color: var(--soft); font-size: .8rem; }
}
]]

local function put_finding(page, check, finding, number)
  page:put('<section id="finding-%d"><h3 class="finding">%d. %s%s</h3>\n', number, number,
    finding.is_accepted and html.fragment('<span class="warn">Accepted:</span> ') or "",
    wording.sentence(check, finding))
  page:rows(wording.details(check, finding))
  for _, patch in ipairs(finding.fix and finding.fix.patches or {}) do
    page:put("<details><summary>%s</summary><pre>%s</pre></details>\n", patch.file:match("[^/]*$"),
      table.concat(patch.lines, "\n"))
  end
  if finding.before then lanes.put(page, finding) end
  page:put("</section>\n")
end

--- Adds a box with a link for each of `lines`, which are pairs of an anchor and a text.
local function put_box(page, title, lines, is_failing, is_certain)
  page:put('<section class="%s"><h2>%s</h2>\n', is_failing and "failing"
    or not lines[1] and is_certain and "clear" or "other", title)
  for _, line in ipairs(lines) do page:put('<p><a href="#%s">%s</a></p>\n', line[1], line[2]) end
  page:paragraph("soft",
    not lines[1] and (is_certain and "Nothing was found." or "Not known.") or nil)
  page:put("</section>\n")
end

--- Adds the three parts in brief. The others appear only if they have findings.
local function put_answer(page, check)
  local parts, by_name = answer.parts(check)
  local is_certain = check.verdict ~= "error"
    and not (by_name.undecided.numbers[1] or by_name.accepted.numbers[1])
  page:put('<div class="parts">\n')
  for _, part in ipairs(parts) do
    local lines, is_failing = {}, false
    for index, number in ipairs(part.numbers) do
      local finding = check.findings[number]
      lines[index] = { "finding-" .. number, answer.brief_finding(finding, number) }
      is_failing = is_failing or finding.is_failing
    end
    if lines[1] or part.name == "manifests" or part.name == "release" then
      put_box(page, part.title, lines, is_failing, is_certain)
    end
  end
  put_box(page, answer.NOT_JUDGED, list.map(check.not_judged, function(item)
    return { "not-judged", item.name .. (item.is_accepted and " (accepted)" or "") }
  end), check.is_strict and answer.open_items(check)[1], true)
  page:put("</div>\n")
  page:rows { wording.rollout_caution(check), table.unpack(answer.next(check)) }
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
  local page, conditions, operations = html.page(), wording.conditions(check), wording.table(check)
  page:put("<style>\n%s@media screen and (max-width: 640px) {\n", markup.raw(STYLE .. lanes.STYLE))
  for index = 3, #operations.columns do
    page:put('td:nth-child(%d)::before { content: "%s"; }\n', index, operations.columns[index].text)
  end
  page:put("}\n</style>\n")
  page:header({ verdict = check.verdict, title = answer.counts(check),
    reason = answer.reason(check) }, { conditions[1], wording.previews(check) })
  if check.change then page:rows(change.rows(check)) end
  local one_way = upgrade.one_way(check)
  if one_way then
    page:put('<section class="one-way"><h2>This upgrade is one-way</h2>\n<p>%s \z
      <a href="#upgrade">Details</a></p></section>\n', one_way)
  end
  page:paragraph("answer", upgrade.summary(check))
  put_answer(page, check)
  put_list(page, "holds", "What holds in the simulated runs",
    check.verdict == "pass" and answer.claims(check) or {})
  page:put("<h2>The worst run of each operation</h2>\n")
  grid.put(page, operations)
  page:rows { table.unpack(conditions, 2) }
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
      put_finding(page, check, check.findings[number], number)
    end
    if part.rollout[1] then
      page:put("<h2>%s</h2>\n", wording.ROLLOUT)
      page:rows(part.rollout)
    end
  end
  put_list(page, "not-judged", answer.NOT_JUDGED, list.map(check.not_judged, function(item)
    return html.fragment("<code>%s</code><br>%s", item.name, answer.item_text(item))
  end))
  page:rows { answer.accept(answer.open_items(check)) }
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
  output.write("index.html", page:document(output.template(), "replisim check: " .. check.verdict))
end

return check_page
