-- The lines that accompany any verdict: warnings, the reason, the release, and the next commands.
local list = require "sim.base.lua.list"
local outcome = require "reports.run.outcome"
local remarks = require "reports.run.remarks"
local verdict = {}

local LEADING_WARNINGS = 2 -- Further ones give way to measurements on a full screen.

local COLOURS = { pass = "green", measured = "bold", fail = "red", error = "red" }

--- Returns the first word of an answer.
---@param out terminal.Output
---@param name string a verdict of sim/cli/common/verdict.c
---@return string
function verdict.word(out, name) return out.paint(COLOURS[name] or "yellow", name:upper()) end

--- Prints either the notices of previews or the other warnings. Those that qualify the verdict come first.
---@param out terminal.Output
---@param document verdict.Document
---@param kind "previews"|"others"
local function print_warnings(out, document, kind)
  local collected, kinds = document.remarks, {}
  -- A warning that is printed as a reason is not repeated.
  for _, each in ipairs(document.undecided or { document }) do
    kinds[each.reason or ""] = "reason"
  end
  for _, preview in ipairs(collected.previews or {}) do kinds[preview.text] = "previews" end
  local texts = list.map(collected.warnings, function(warning)
    return (kinds[warning.text] or "others") == kind and remarks.warning(collected, warning)
  end)
  texts[#texts + 1] = kind == "others" and collected.has_dropped_warnings and remarks.DROPPED or nil
  for index, text in ipairs(texts) do
    out.item(index <= LEADING_WARNINGS and "high" or "low", "warning")
    out.raw("  %s      %s", out.paint("yellow", "warning"), text)
  end
end

--- A document may also have `has_printed_previews`, and the `undecided` scenarios of a sweep.
---@alias verdict.Document { remarks: remarks.Remarks, reason: string?, [string]: any }

--- Prints the notice of each release that is only a preview.
---@param out terminal.Output
---@param collected remarks.Remarks
function verdict.previews(out, collected)
  print_warnings(out, { remarks = collected }, "previews")
end

---@param out terminal.Output
---@param rows html.Row[]
function verdict.rows(out, rows)
  for _, line in ipairs(outcome.lines(rows)) do out.line("%s", line) end
end

--- Returns the end of a first line, as in "; limits exceeded: incomplete; met: lost", or "".
---@param statuses table<string, string>? by the name of each limit
---@return string
function verdict.limits(statuses)
  local names = { exceeded = {}, undecided = {}, untested = {}, met = {} }
  for name, status in pairs(statuses or {}) do table.insert(names[status], name) end
  local parts = list.map({ "exceeded", "undecided", "untested", "met" }, function(status)
    return names[status][1] and ("%s: %s"):format(status, table.concat(names[status], ", "))
  end)
  return parts[1] and "; limits " .. table.concat(parts, "; ") or ""
end

--- Prints the lines below a verdict. If it has a reason, the caller prints the violations and then `late_warnings`.
---@param out terminal.Output
---@param document verdict.Document
---@param print_outcome? fun() prints what follows the reason and the warnings that qualify the verdict
function verdict.remarks(out, document, print_outcome)
  out.item("essential")
  if document.reason then out.line("  reason       %s", document.reason) end
  if not document.has_printed_previews then verdict.previews(out, document.remarks) end
  if not document.reason then print_warnings(out, document, "others") end
  out.item("essential")
  if print_outcome then print_outcome() end
  if document.remarks.runs > 0 then
    out.item("essential")
    out.raw("  release      %s", remarks.release(document.remarks))
  end
  local manifests = remarks.manifests(document.remarks)
  if manifests then out.raw("  manifests    %s", manifests) end
end

--- Prints the warnings that `remarks` has skipped.
---@param out terminal.Output
---@param document verdict.Document
function verdict.late_warnings(out, document)
  if document.reason then print_warnings(out, document, "others") end
end

---@alias verdict.Arguments { command: string, text: string, options: string[][] } see sim/base/arguments.h

--- Returns the set of options of a run, or nil if `explain` and `shrink` cannot reproduce that run.
---@param arguments verdict.Arguments?
---@return table<string, true>?
local function options_if_reproducible(arguments)
  if not (arguments and arguments.command == "run" and arguments.options) then return nil end
  local options = {}
  for _, option in ipairs(arguments.options) do options[option[1]] = true end
  return not (options["--decisions"] or options["--live"] or options["--measure-only"])
    and options or nil
end

--- Returns a name for the output of `shrink` that is not the name of its input.
---@param arguments table the member `arguments` of a result
---@return string
function verdict.shrunk_name(arguments)
  return ("/" .. (arguments.path or "")):find("/small%.lua$") and "smaller.lua" or "small.lua"
end

--- Prints the `explain` and `shrink` commands for a failed run. Without a property, they use the first violation.
---@param out terminal.Output
---@param failure { arguments: verdict.Arguments?, property: string? }
---@param indent? string
function verdict.next_commands(out, failure, indent)
  if not options_if_reproducible(failure.arguments) then return end
  local text = failure.arguments.text
  if failure.property then text = text .. " --property " .. failure.property end
  out.command("%sexplain: replisim explain %s", indent or "  ", text)
  out.command("%sshrink: replisim shrink %s --out %s", indent or "  ", text,
    verdict.shrunk_name(failure.arguments))
end

--- Prints the command that explains the reason of a failed run.
---@param out terminal.Output
---@param arguments verdict.Arguments?
function verdict.explain_command(out, arguments)
  if arguments and options_if_reproducible(arguments) then
    out.command("  explain: replisim explain %s", arguments.text)
  end
end

--- Prints the command that explains lost files, unless the loss already fails the run.
---@param out terminal.Output
---@param arguments verdict.Arguments
---@param indent string
function verdict.loss_command(out, arguments, indent)
  local options = options_if_reproducible(arguments)
  if options and not options["--no-loss"] then
    out.command("%sexplain: replisim explain %s --no-loss", indent, arguments.text)
  end
end

return verdict
