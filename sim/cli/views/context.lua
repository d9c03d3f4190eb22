-- The lines that name the load and the settings file of a command (cli_load_lines).
local grid = require "reports.lag.grid"
local terminal = require "sim.cli.views.terminal"
local context = {}

local function print_wrapped(out, lines, indent, column)
  for _, line in ipairs(lines) do
    out.raw("%s", terminal.wrap(indent .. line.label, terminal.escape(line.text), column))
  end
end

--- Prints the lines like those of a report or a check.
---@param out terminal.Output
---@param lines lag.Line[]
function context.text(out, lines) print_wrapped(out, lines, "", 11) end

--- Prints the lines like those of a run or a sweep.
---@param out terminal.Output
---@param lines lag.Line[]
function context.rows(out, lines) print_wrapped(out, lines, "  ", 15) end

---@param out terminal.Output
---@param lines lag.Line[]
function context.markdown(out, lines)
  for _, line in ipairs(lines) do
    out.raw("\n%s: %s", line.label, grid.code(terminal.escape(line.text)))
  end
end

return context
