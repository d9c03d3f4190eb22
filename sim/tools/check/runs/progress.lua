-- Prints the parts of a check's answer as soon as they are known, and stops it for --fail-fast.
local harm = require "reports.check.harm"
local items = require "sim.tools.check.model.items"
local list = require "sim.base.lua.list"
local native = require "sim.tools.check.model.native"
local ruling = require "sim.tools.check.runs.ruling"
local verdict = require "sim.tools.check.runs.verdict"
local wording = require "reports.check.wording"
local words = require "reports.lag.words"

local progress = {}

--- With --fail-fast, stops the check if these outcomes make it fail whatever follows.
---@param context preflight.Context
---@param outcomes preflight.Outcome[]
function progress.stop_if_decided(context, outcomes)
  if context.is_fail_fast and verdict.is_certain_failure(context, outcomes) then
    context.runner.stop_reason = context.runner.stop_reason or "fail_fast"
  end
end

--- Prints what is about to run, and the mistakes that need no run.
---@param context preflight.Context
---@param outcomes preflight.Outcome[] without any run, but compared with the baseline
function progress.begin(context, outcomes)
  local count = #list.filter(outcomes, function(outcome) return outcome.operation.text end)
  if count == 0 then return end
  native.print_line(("%s, %s with %s"):format(context.model.release_title,
    words.counted(count, "operation"), words.counted(#context.seeds, "seed")))
  for _, outcome in ipairs(outcomes) do
    for _, symptom in ipairs(outcome.symptoms) do
      if ruling.fails(context, symptom) and not items.is_named(context, symptom) then
        local text = table.concat({ symptom.sentence, symptom.cause }, " ")
        native.print_line("FAIL: " .. wording.with_place(text, symptom))
      end
    end
  end
  progress.stop_if_decided(context, outcomes)
end

--- Prints the worst that the runs of an operation have shown.
---@param context preflight.Context
---@param outcome preflight.Outcome
function progress.report(context, outcome)
  local worst, text = harm.worst(outcome.symptoms), wording.result(outcome).text
  if worst and outcome.verdict == "fail" then
    text = (verdict.may_excuse(context) and "found, not judged yet: " or "FAIL: ")
      .. (harm.clause(worst) or worst.sentence)
  end
  native.print_line(("%s: %s"):format(outcome.title, text))
end

return progress
