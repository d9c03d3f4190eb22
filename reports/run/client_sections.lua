-- The parts of a run's page that describe what clients saw. Live runs and older results have only `service`.
local clients = require "reports.run.clients"
local columns = require "reports.run.columns"
local delays = require "reports.run.delays"
local format = require "sim.base.lua.format"
local lag_sections = require "reports.run.lag_sections"
local violations = require "reports.run.violations"

local client_sections = {}

local function describe_visible(visible)
  if visible.count == 0 then return "No acknowledged write had to become visible." end
  if visible.unbounded > 0 then return "Some writes never became visible." end
  local slowest, unfinished = format.seconds(visible.max), visible.after_story + visible.cut_short
  if not visible.is_lower_bound.max then
    return ("Acknowledged writes were visible within %s."):format(slowest)
  end
  return ("The slowest write took at least %s: %.0f of %.0f samples were still waiting when the \z
    scenario ended, or when their node or rows were removed."):format(slowest, unfinished,
    visible.count)
end

local function key_numbers(result)
  local visible, figures = result.visible_seconds, {}
  for _, row in ipairs { { "p50", "median" }, { "p99", "p99" }, { "max", "maximum" } } do
    table.insert(figures, { row[2] .. " time until visible", lag_sections.quantile(visible, row[1]),
      is_bad = visible.count > 0 and visible[row[1]] == math.huge })
  end
  if result.service.pods[1] then
    local outage = result.service.incomplete
    table.insert(figures,
      { "incomplete results", clients.duration(outage), is_bad = outage.seconds > 0 })
  end
  for _, kind in ipairs(result.availability and clients.OUTAGES or {}) do
    local outage = result.availability[kind.key]
    table.insert(figures,
      { kind.label, clients.duration(outage), is_bad = outage.seconds > (kind.normal_s or 0) })
  end
  return figures
end

--- Says how soon writes were visible and what went wrong for clients, with the key numbers.
---@param page html.Page
---@param result table as result.read returns it
function client_sections.put_answer(page, result)
  local visible, problems = result.visible_seconds, clients.problems(result)
  if not (visible or problems[1]) then return end
  page:put("<h2>What clients saw</h2>\n")
  page:paragraph(nil, visible and describe_visible(visible))
  for _, problem in ipairs(problems) do
    page:paragraph(not problem.is_normal and "warn" or nil, clients.sentence(problem.text))
  end
  if visible then page:figures(key_numbers(result)) end
end

local function put_slowest_write(page, write, pods)
  if not write then return end
  if not write.writer then
    return page:put("<p>A write that was sent at %.3f s was never acknowledged.</p>\n",
      write.acknowledged_s)
  end
  page:put("<p>The slowest write was acknowledged by %s at %.3f s, and %s on %s.</p>\n",
    violations.subject(write.writer, pods[write.writer]), write.acknowledged_s,
    write.visible_s and "was visible after " .. format.seconds(write.visible_s)
      or delays.visible.never,
    violations.subject(write.node, pods[write.node]))
end

local function put_primaries(page, primaries)
  page:put("<h2>Who was the primary writer?</h2>\n")
  if #primaries == 0 then
    return page:put("<section>No node was the primary writer.</section>\n")
  end
  page:section(primaries, {
    label = "Primary writers", rows_max = 50, more = "The first %d of %d; result.json has all.",
    columns.name("writer", "node"), columns.moment("from", "from_s"), columns.moment("to", "to_s"),
  })
end

--- Adds the sections on the time until writes were visible, and on the primary writer.
---@param page html.Page
---@param run run.Run
---@param result table as result.read returns it
---@param output report.Output
function client_sections.put(page, run, result, output)
  if run.visible.count > 0 then
    page:put("<h2>How soon were writes visible?</h2>\n")
    page:paragraph("soft", "A sample is the time from the acknowledgement of a write until one \z
      node can return its rows.")
    put_slowest_write(page, result.slowest_write, result.pods)
    lag_sections.put_distribution(page, delays.visible, result.visible_parts, result.pods, output)
    lag_sections.put_stages(page, delays.visible, run.visible, output)
  end
  if result.availability then put_primaries(page, result.availability.primaries) end
end

return client_sections
