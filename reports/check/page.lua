-- Writes index.html of a check.
local grid = require "reports.lag.grid"
local html = require "reports.run.html"
local lanes = require "reports.check.lanes"
local markup = require "sim.base.lua.markup"
local wording = require "reports.check.wording"

local check_page = {}

local STYLE = [[
section h2 { margin: 0 0 .75rem; overflow-wrap: anywhere; }
summary { cursor: pointer; color: var(--soft); margin: .5rem 0; overflow-wrap: anywhere; }
td { min-width: 5rem; } td:nth-child(3) { white-space: nowrap; }
@media screen and (max-width: 640px) {
  section .rows { display: block; } section .rows dt, section dd + dd { margin-top: .5rem; }
  h3 .soft { display: block; } section h2 { font-size: 1rem; }
  /* Each operation becomes a block, so that no failing cell is scrolled out of sight. */
  thead { display: none; } tbody th, tbody td { border: 0; padding: 0; }
  tbody tr { display: grid; grid-template-columns: 9rem 1fr 1fr; gap: 0 .5rem; padding: .5rem 0; }
  tr + tr { border-top: 1px solid var(--line); } tbody th { grid-column: span 2; font-weight: 600; }
  td:nth-child(4) { grid-column: span 2; }
  td::before { display: block; color: var(--soft); font-size: .8rem; }
}
]]

local function put_finding(page, check, finding, number)
  page:put('<section id="finding-%d"><h2>%d. %s%s</h2>\n', number, number,
    finding.is_accepted and html.fragment('<span class="warn">Accepted:</span> ') or "",
    wording.sentence(check, finding))
  page:rows(wording.details(check, finding))
  for _, patch in ipairs(finding.fix and finding.fix.patches or {}) do
    page:put("<details><summary>%s</summary><pre>%s</pre></details>\n", patch.file:match("[^/]*$"),
      table.concat(patch.lines, "\n"))
  end
  if finding.before then lanes.put(page, finding.before, finding.after) end
  page:put("</section>\n")
end

---@param check table the result of report.document
---@param output report.Output
function check_page.write(check, output)
  local page, operations = html.page(), wording.table(check)
  page:put("<style>\n%s@media screen and (max-width: 640px) {\n", markup.raw(STYLE .. lanes.STYLE))
  for index = 3, #operations.columns do
    page:put('td:nth-child(%d)::before { content: "%s"; }\n', index, operations.columns[index].text)
  end
  page:put("}\n</style>\n")
  page:header({ verdict = check.verdict, title = "replisim check", reason = wording.reason(check) },
    { { "cluster", { wording.subject(check) } }, table.unpack(wording.conditions(check)) })
  grid.put(page, operations)
  page:rows(wording.footnotes(check))
  for number, finding in ipairs(check.findings) do put_finding(page, check, finding, number) end
  page:rows(wording.try_fixes(check))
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
    { "ignored", check.ignored },
  })
  if internal then
    page:put("<details><summary>%s</summary>\n", internal)
    page:rows(violations)
    page:put("</details>\n")
  end
  output.write("index.html", page:document(output.template(), "replisim check: " .. check.verdict))
end

return check_page
