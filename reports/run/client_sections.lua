-- The parts of a run's page that describe what clients saw. Live runs and older results have only `service`.
local clients = require "reports.run.clients"
local columns = require "reports.run.columns"
local delays = require "reports.run.delays"
local format = require "sim.base.lua.format"
local gnuplot = require "reports.run.gnuplot"
local lag_sections = require "reports.run.lag_sections"

local client_sections = {}

local function put_slowest_write(page, write)
  if not write then return end
  if not write.writer then
    return page:put("<p>A write that was sent at %.3f s was never acknowledged.</p>\n",
      write.acknowledged_s)
  end
  page:put("<p>The slowest write was acknowledged by %s at %.3f s, and %s on %s.</p>\n",
    write.writer, write.acknowledged_s,
    write.visible_s and "was visible after " .. format.seconds(write.visible_s)
      or delays.visible.never, write.node)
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

--- Adds the sections on outages, on the time until writes were visible, and on the primary writer.
---@param page html.Page
---@param run run.Run
---@param result table as result.read returns it
---@param output report.Output
function client_sections.put(page, run, result, output)
  for index, problem in ipairs(clients.problems(result)) do
    if index == 1 then page:put("<h2>Outages</h2>\n") end
    page:paragraph(nil, clients.sentence(problem.text))
  end
  if run.visible.count > 0 then
    page:put("<h2>How soon were writes visible?</h2>\n")
    put_slowest_write(page, result.slowest_write)
    gnuplot.put_figure(page, output, output.folder .. "/" .. delays.visible.plots.distribution,
      "The time until visible by percentile.")
    lag_sections.put_stages(page, delays.visible, run.visible, output)
  end
  if result.availability then put_primaries(page, result.availability.primaries) end
end

return client_sections
