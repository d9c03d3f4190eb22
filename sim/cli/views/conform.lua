-- The items and results of `replisim conform`.
local fuzz = require("sim.cli.views.fuzz")
local conform = {}

---@alias conform.Report table the output of `conform --json`

local COLOURS = {
  held = "green", failed = "red", weak = "yellow", differs = "yellow", known = "yellow",
  skipped = "dim",
}

local function format_item_claim(item)
  return ("%-16s  %s (wire.md %s)"):format(item.name, item.claim, item.section)
end

---@param out terminal.Output
---@param rows { item: table, weak_releases: string[], weakness: string? }[]
function conform.catalogue(out, rows)
  for _, row in ipairs(rows) do
    out.raw("%3d  %s", row.item.number, format_item_claim(row.item))
    if #row.weak_releases > 0 then
      out.raw("%23sknown weakness of %s: %s", "",
        table.concat(row.weak_releases, ", "), row.weakness)
    end
  end
end

local function print_item(out, item)
  out.raw("%3d  %s  %s", item.number,
    out.paint(COLOURS[item.verdict], ("%-7s"):format(item.verdict)), format_item_claim(item))
  local rule = item.rank and ("%s (wire.md %s): "):format(item.rank, item.broken_section) or ""
  for line in (rule .. item.note):gmatch("[^\n]+") do out.line("%32s%s", "", line) end
end

---@param out terminal.Output
---@param report conform.Report
function conform.report(out, report)
  local line = ("%d held, %d failed, %d differ, %d known weaknesses of %s, %d skipped"):format(
    report.held, report.failed, report.differs, report.weak, report.release, report.skipped)
  if report.known > 0 then line = ("%s, %d in the baseline"):format(line, report.known) end
  if report.reason then line = line .. "; " .. report.reason end
  if #report.skipped_messages > 0 then
    line = line .. "; not answered, so not tested: " .. table.concat(report.skipped_messages, ", ")
  end
  out.raw("%s  %s", fuzz.verdict_word(out, report.verdict), line)
  if report.needs_node_id then out.raw("Valid second MACs were not tested: give --node-id.") end
  local first = report.items[1] or {}
  if first.rank and first.name ~= "fetch" then
    out.raw("The first item failed: check the secret, --cluster, --release and the clocks.")
  end
  out.write("\n")
  for _, item in ipairs(report.items) do print_item(out, item) end
end

return conform
