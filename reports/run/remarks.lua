-- Formats the releases and warnings of any number of runs, which remarks.c collects.
local remarks = {}

---@class remarks.Remarks the result of report_remarks_document
---@field releases string[]
---@field warnings { text: string, first: boolean, runs: integer, scenario: string? }[]
---@field runs integer
---@field has_dropped_warnings boolean

--- Lists the releases: "arc (a model of Arc), current (replisim's own implementation, not Arc)".
---@param collected remarks.Remarks
---@return string
function remarks.release(collected)
  local names = {}
  for index, name in ipairs(collected.releases) do
    local about = name == "current" and "replisim's own implementation, not Arc" or "a model of Arc"
    names[index] = ("%s (%s)"):format(name, about)
  end
  return #names > 0 and table.concat(names, ", ") or "not recorded"
end

--- Returns the warnings that precede a verdict, or the others. A warning that only some runs have says how many.
---@param collected remarks.Remarks
---@param is_first boolean
---@return string[]
function remarks.warnings(collected, is_first)
  local lines = {}
  for _, warning in ipairs(collected.warnings) do
    local text = warning.text:sub(1, 4200)
    if warning.runs < collected.runs then
      local scenario = warning.scenario and warning.scenario:sub(1, 200) .. "; " or ""
      text = ("%s (%s%d of %d runs)"):format(text, scenario, warning.runs, collected.runs)
    end
    if warning.first == is_first then lines[#lines + 1] = text end
  end
  if collected.has_dropped_warnings and not is_first then
    lines[#lines + 1] = "Further warnings are only in the results of the runs."
  end
  return lines
end

--- Adds the warnings that precede a verdict to a page.
---@param page html.Page
---@param collected remarks.Remarks
function remarks.put_first(page, collected)
  for _, text in ipairs(remarks.warnings(collected, true)) do
    page:paragraph("answer warn", text)
  end
end

--- Adds the other warnings and the releases to a page.
---@param page html.Page
---@param collected remarks.Remarks
function remarks.put_rest(page, collected)
  for _, text in ipairs(remarks.warnings(collected, false)) do
    page:put('<p><span class="warn">Warning:</span> %s</p>\n', text)
  end
  page:paragraph("soft", "release " .. remarks.release(collected))
end

return remarks
