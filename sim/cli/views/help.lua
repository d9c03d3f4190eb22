-- Lays out --help and the manual page from the tables of the commands (sim/cli/common/options.h).
local help = {}

---@class cli.Option
---@field name? string
---@field value_name? string
---@field alias? string
---@field help? string
---@field prose? string

---@class cli.Command
---@field name string
---@field summary string
---@field usage string
---@field prose string
---@field options cli.Option[]
---@field epilogue string
---@field help_column integer zero selects the default

---@alias cli.Program { version: string, commands: cli.Command[] }

local HELP_COLUMN = 23

local OVERVIEW = [[
A simulator and test harness for the peer file replication of the Arc database. It runs its
own C implementation of that protocol (release `current`) and models of Arc's releases, not
Arc's code.

usage: replisim COMMAND [ARGUMENT...]

Begin with one of these, in any folder:
  replisim list scenarios
  replisim run pod-rotation
  replisim run pod-rotation --set release=arc

commands:
%s
  replisim COMMAND --help   options and examples of a command
  replisim --version        version of this program

exit codes: 0 all properties held; 1 a property was violated; 2 the command, or a file or
value that you gave, is wrong; 3 the program itself failed (a crash, a time-out, two equal
runs that differ)
]]

local MANUAL = [[
.\" Made by `replisim --manual` from the tables of the commands.
.TH REPLISIM 1 "" "replisim" "User Commands"
.SH NAME
replisim \- simulator and test harness for the peer file replication of Arc
.SH SYNOPSIS
.B replisim
.I COMMAND
.RI [ ARGUMENT ...]
.SH DESCRIPTION
%s.SH ENVIRONMENT
.TP
.B NO_COLOR
Set to anything: no colours. Without a terminal there are none in any case.
.TP
.BR JOB_COMPLETION_INDEX ", " REPLISIM_SHARDS
When both are set, the shard that
.B replisim sweep
runs by default.
.SH FILES
.TP
.I PREFIX/share/replisim/scenarios
The bundled scenarios. Every command finds them from any folder, by name (pod\-rotation) or by the
path that the manual gives (scenarios/rotation/pod_rotation.lua, rotation/pod_rotation.lua,
scenarios/rotation). A file with that path, or a scenario in ./scenarios, takes precedence.
Commands that are given no path use ./scenarios if there is such a folder, else these.
]]

--- Returns "  --out DIR, -o DIR    writes ...", with all lines of the help starting in one column.
local function option_lines(names, text, column)
  local label = "  " .. table.concat(names, ", ")
  local gap = text:sub(1, 1) == "\n" and 0 or #label < column and column - #label or 2
  return label .. (" "):rep(gap) .. text:gsub("\n", "\n" .. (" "):rep(column)) .. "\n"
end

---@param command cli.Command
---@return string
local function command_help(command)
  local prefix = "replisim " .. command.name .. " "
  local usage = prefix .. command.usage:gsub("\n", "\n       " .. prefix)
  local column = command.help_column > 0 and command.help_column or HELP_COLUMN
  local parts = { "usage: ", usage, "\n\n", command.prose }
  if not command.options[1].prose then parts[#parts + 1] = "\noptions:\n" end
  local names = {}
  for _, row in ipairs(command.options) do
    local value = row.value_name and " " .. row.value_name or ""
    names[#names + 1] = row.name and row.name .. value
    names[#names + 1] = row.alias and row.alias .. value
    if row.prose or row.help then
      parts[#parts + 1] = row.prose or option_lines(names, row.help, column)
      names = {}
    end
  end
  return table.concat(parts) .. "  --help\n\n" .. command.epilogue
end

---@param out terminal.Output
---@param command cli.Command
function help.command(out, command)
  out.write(command_help(command))
end

local function format_overview(commands)
  local lines = {}
  for index, command in ipairs(commands) do
    lines[index] = ("  %-10s %s\n"):format(command.name, command.summary)
  end
  return OVERVIEW:format(table.concat(lines))
end

---@param out terminal.Output
---@param program cli.Program
function help.overview(out, program)
  out.write("replisim " .. program.version .. "\n" .. format_overview(program.commands))
end

--- Escapes text so that roff prints it unchanged.
local function escape_for_roff(text)
  local escaped = ("\n" .. text):gsub("\\", "\\e"):gsub("%-", "\\-"):gsub("\n([.'])", "\n\\&%1")
  return ".nf" .. escaped .. ".fi\n"
end

--- Prints the man page. It omits the version, so that the page changes only when the commands change.
---@param out terminal.Output
---@param program cli.Program
function help.manual(out, program)
  local sections = { escape_for_roff(format_overview(program.commands)) }
  for _, command in ipairs(program.commands) do
    local heading = ('.SH "REPLISIM %s"\n'):format(command.name:upper())
    sections[#sections + 1] = heading .. escape_for_roff(command_help(command))
  end
  out.write(MANUAL:format(table.concat(sections)))
end

return help
