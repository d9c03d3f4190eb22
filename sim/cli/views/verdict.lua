-- The lines that accompany any verdict: warnings, the guarantees, the reason, the release, and the next commands.
local list = require "sim.base.lua.list"
local remarks = require "reports.run.remarks"
local verdict = {}

--- Prints either the notices of previews or the other warnings. Those that qualify the verdict come first.
---@param out terminal.Output
---@param collected remarks.Remarks
---@param kind "previews"|"others"
---@param limit? integer for a command with --verbose
local function print_warnings(out, collected, kind, limit)
  local kinds = {}
  for _, preview in ipairs(collected.previews or {}) do kinds[preview.text] = "previews" end
  local texts = list.map(collected.warnings, function(warning)
    return (kinds[warning.text] or "others") == kind and remarks.warning(collected, warning)
  end)
  texts[#texts + 1] = kind == "others" and collected.has_dropped_warnings and remarks.DROPPED or nil
  local shown, rest = list.head(texts, limit or #texts)
  for _, text in ipairs(shown) do out.raw("  %s      %s", out.paint("yellow", "warning"), text) end
  if rest > 0 then
    out.raw("%15sand %s%d more; --verbose or --json lists them", "",
      collected.has_dropped_warnings and "at least " or "", rest)
  end
end

--- Prints the lines below a verdict. If it has a reason, the caller prints the violations and then `late_warnings`.
---@param out terminal.Output
---@param document { remarks: remarks.Remarks, reason: string? }
---@param guarantee_lines? string[]
---@param warning_limit? integer
function verdict.remarks(out, document, guarantee_lines, warning_limit)
  if not document.reason then
    print_warnings(out, document.remarks, "previews")
    print_warnings(out, document.remarks, "others", warning_limit)
  end
  for index, line in ipairs(guarantee_lines or {}) do
    out.line("  %-12s %s", index == 1 and "guarantees" or "", line)
  end
  if document.reason then
    out.line("  reason       %s", document.reason)
    print_warnings(out, document.remarks, "previews")
  end
  if document.remarks.runs > 0 then
    out.raw("  release      %s", remarks.release(document.remarks))
  end
end

--- Prints the warnings that `remarks` has skipped.
---@param out terminal.Output
---@param document { remarks: remarks.Remarks, reason: string? }
---@param limit? integer
function verdict.late_warnings(out, document, limit)
  if document.reason then print_warnings(out, document.remarks, "others", limit) end
end

---@alias verdict.Arguments { command: string, text: string, options: string[][] } see sim/base/arguments.h

--- Returns the set of options of a run, or nil if `explain` and `shrink` cannot reproduce that run.
---@param arguments verdict.Arguments?
---@return table<string, true>?
local function options_if_reproducible(arguments)
  if not (arguments and arguments.command == "run" and arguments.options) then return nil end
  local options = {}
  for _, option in ipairs(arguments.options) do options[option[1]] = true end
  return not (options["--decisions"] or options["--without"] or options["--live"]) and options
    or nil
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
  out.line("%sexplain: replisim explain %s", indent or "  ", text)
  out.line("%sshrink: replisim shrink %s --out %s", indent or "  ", text,
    verdict.shrunk_name(failure.arguments))
end

--- Prints the command that explains lost files, unless the loss already fails the run.
---@param out terminal.Output
---@param arguments verdict.Arguments
---@param indent string
function verdict.loss_command(out, arguments, indent)
  local options = options_if_reproducible(arguments)
  if options and not options["--no-loss"] then
    out.line("%sexplain: replisim explain %s --no-loss", indent, arguments.text)
  end
end

return verdict
