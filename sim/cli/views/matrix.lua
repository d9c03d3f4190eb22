-- Prints the tables of `replisim matrix`, from the document of sim/tools/search/matrix.h.
local terminal = require "sim.cli.views.terminal"
local verdict = require "sim.cli.views.verdict"
local violations = require "reports.run.violations"

local matrix = {}

---@class matrix.Table the output of --json, with further members in each row
---@field seed string
---@field rows table[] a row has `arguments` if it did not end as expected
---@field previews releases.Preview[]
---@field ranks table<string, string> by property
---@field release string only with --release, as are the next three
---@field version string? if --release names a version
---@field ends table<string, integer>
---@field properties { property: string, scenarios: integer, rank: string? }[]

local ENDS = {
  pass = "passed",
  fail = "violated a property",
  error = "cannot run with this release",
  broken = "ended with an internal error",
  crash = "crashed",
  timeout = "timed out",
}
local COLOURS = { pass = "green", error = "yellow" }

--- Returns a function that pads a name to the width of the first column.
local function make_name_padder(rows)
  local width = #"scenario"
  for _, row in ipairs(rows) do width = math.max(width, #row.scenario) end
  return function(name) return name .. (" "):rep(width - #name + 2) end
end

local function print_heading(out, document, heading)
  for _, preview in ipairs(document.previews) do
    out.raw("%s: %s", out.paint("yellow", "warning"), preview.text)
  end
  out.raw("%s", out.paint("bold", heading))
end

local function print_violations(out, row, ranks)
  if row.error then return out.line("%s", row.error) end
  local seen = {}
  for property, count in pairs(row.seen) do
    seen[#seen + 1] = { rank = ranks[property], text = property .. " x" .. count }
  end
  local parts = terminal.map(violations.by_rank(seen), function(item) return item.text end)
  parts[1] = parts[1] or "nothing"
  if row.lost > 0 then parts[#parts + 1] = terminal.count(row.lost, "file") .. " lost" end
  out.raw("%s", table.concat(parts, ", "))
end

local function print_reproduce_commands(out, rows)
  for _, row in ipairs(rows) do
    if row.arguments then
      out.raw("reproduce: replisim run %s", row.arguments.text)
      if row.has_failed then verdict.next_commands(out, { arguments = row.arguments }) end
    end
  end
end

---@param out terminal.Output
---@param document matrix.Table
function matrix.declared(out, document)
  local rows, column, wrong = document.rows, make_name_padder(document.rows), 0
  local header = "release   must violate           result   violated"
  print_heading(out, document, column("scenario") .. header)
  for _, row in ipairs(rows) do
    local result = out.paint("red", "WRONG   ")
    if row.as_declared then result = out.paint("green", "ok      ") else wrong = wrong + 1 end
    out.write(column(row.is_first and row.scenario or ""))
    out.write(("%-9s %-22s %s "):format(row.release, row.property or "nothing", result))
    print_violations(out, row, document.ranks)
  end
  out.raw("\n%d runs with seed %s: %d ended as their scenarios declare, %d did not",
    #rows, document.seed, #rows - wrong, wrong)
  print_reproduce_commands(out, rows)
end

---@param out terminal.Output
---@param document matrix.Table
function matrix.release(out, document)
  local rows, column, totals = document.rows, make_name_padder(document.rows), {}
  local header = "result   violated, or why there is no verdict"
  print_heading(out, document, column("scenario") .. header)
  for _, row in ipairs(rows) do
    local result = out.paint(COLOURS[row["end"]] or "red", ("%-8s"):format(row["end"]))
    out.write(column(row.scenario) .. result .. " ")
    print_violations(out, row, document.ranks)
  end
  for name, count in pairs(document.ends) do totals[#totals + 1] = count .. " " .. ENDS[name] end
  out.raw("\n%s as %s with seed %s: %s", terminal.count(#rows, "scenario"),
    document.version or document.release, document.seed, table.concat(totals, ", "))
  if #document.properties > 0 then out.raw("\nscenarios that violate each property") end
  for _, total in ipairs(document.properties) do total.rank = document.ranks[total.property] end
  for _, total in ipairs(violations.by_rank(document.properties)) do
    out.raw("%6d  %s", total.scenarios, violations.title(total))
  end
  print_reproduce_commands(out, rows)
end

return matrix
