-- The summary of `replisim fuzz --peer`, and the steps of its cases.
local format = require("sim.base.lua.format")
local terminal = require("sim.cli.views.terminal")
local fuzz = {}

local VERDICTS = {
  pass = { "green", "PASS" }, fail = { "red", "FAIL" },
  interrupted = { "yellow", "INTERRUPTED" }, incomplete = { "yellow", "INCOMPLETE" },
}

local HEADLINES = {
  died = "The node died.",
  hang = "The node hangs.",
  bytes = "The node served wrong or forbidden data.",
  differs = "The node behaves differently from the model.",
}

local STEPS_MAX = 12

local function print_finding(out, finding)
  out.line("%s", HEADLINES[finding.kind])
  out.line("  expected  %s", finding.expected)
  out.line("  observed  %s", finding.observed)
  local steps, more = terminal.head(finding.steps, STEPS_MAX)
  for index, step in ipairs(steps) do
    if type(step) == "string" then out.line("  %-8s  %s", index == 1 and "steps" or "", step) end
  end
  if more > 0 then out.line("%12sand %d more", "", more) end
  if not finding.reproduced and finding.rerun then
    out.line("  note      These steps came last, and may not be the cause. To rerun the search:")
    out.line("%12s%s", "", finding.rerun)
  end
  if finding.replay then out.line("replay: %s", finding.replay) end
end

---@param out terminal.Output
---@param report table the output of `fuzz --peer --json`
function fuzz.summary(out, report)
  local verdict = VERDICTS[report.verdict]
  out.write(out.paint(verdict[1], verdict[2]) .. "  ")
  out.line("%s in %s to %s",
    #report.findings == 0 and "no finding" or terminal.count(#report.findings, "finding"),
    terminal.count(report.requests, "request"), report.peer)
  out.line("  release   %s", report.release)
  out.line("  cases     %d in %s with seed %s, %.0f requests a second", report.cases,
    format.seconds(report.seconds), report.seed, report.requests / math.max(report.seconds, 0.001))
  if report.unconfirmed > 0 then
    out.line("  note      %s went wrong but could not be confirmed, as on an overloaded host.",
      terminal.count(report.unconfirmed, "case"))
  end
  for _, note in ipairs(report.notes) do out.line("  note      %s", note) end
  for _, finding in ipairs(report.findings) do
    out.write("\n")
    print_finding(out, finding)
  end
end

local SIDES = {
  server = "Without --listen a case is a list of these steps. The steps of one request must follow "
    .. "this order. In a TEXT, %XX is a byte, $FILE and $UNREGISTERED are the paths of those "
    .. "options, and $PEER is the node's id.",
  puller = "With --listen a case has a file and up to three answers; later answers are correct. In "
    .. "a TEXT, %XX is a byte, $size, $offset and $sha256 are the fields of the ack, and $forged "
    .. "is the hash of the corrupt file.",
}

---@param out terminal.Output
---@param sides table<string, string[][]> the usage and the effect of each step
function fuzz.steps(out, sides)
  for index, side in ipairs({ "server", "puller" }) do
    out.raw("%s%s\n", index > 1 and "\n" or "", terminal.wrap("", SIDES[side], 0))
    for _, step in ipairs(sides[side]) do
      out.raw("%s", terminal.wrap("  " .. step[1], step[2], 29))
    end
  end
end

return fuzz
