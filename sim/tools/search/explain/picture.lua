-- Draws the space-time diagram of a failure: the events that matter, their nodes, and the latest faults.
local list = require "sim.base.lua.list"
local markup = require "sim.base.lua.markup"
local pod_names = require "reports.run.pod_names"
local spacetime = require "reports.run.spacetime"
local story = require "sim.tools.search.explain.story"

local STEPS_MAX = 40
local WIDESPREAD_NODES_MIN = 3
local FAULTS_MAX = 14
local COLUMNS_MAX = 40

local function mark_widespread(faults)
  local links = list.filter(faults, function(fault) return fault.is_link end)
  for _, together in ipairs(list.group(links, function(fault) return fault.begin_s end)) do
    for _, fault in ipairs(together) do fault.is_widespread = #together >= WIDESPREAD_NODES_MIN end
  end
end

--- Sorts writers first, and "reader-2" before "reader-10".
local function node_name_sorts_before(left, right)
  local is_left_writer = left:find("^writer") ~= nil
  if is_left_writer ~= (right:find("^writer") ~= nil) then return is_left_writer end
  if #left ~= #right and left:match("^%D*") == right:match("^%D*") then return #left < #right end
  return left < right
end

--- Returns the column names, and a function from node to column. Nodes beyond COLUMNS_MAX share the last column.
local function find_columns(seen, events, run)
  local names, column_of = {}, {}
  local function add(node)
    if column_of[node] or #names == COLUMNS_MAX then return end
    names[#names + 1], column_of[node] = node, #names + 1
  end
  for _, event in ipairs(events) do
    add(event.node)
    if event.peer then add(event.peer) end
  end
  for _, fault in ipairs(seen.faults) do
    if fault.node ~= "" and not fault.is_widespread then add(fault.node) end
  end
  if run.node ~= "" then add(run.node) end
  table.sort(names, node_name_sorts_before)
  for column, name in ipairs(names) do column_of[name] = column end
  return names, function(node) return column_of[node] or COLUMNS_MAX end
end

local function add_event(diagram, column, event, label)
  if event.peer then
    table.insert(diagram.arrows, {
      from = column(event.node), to = column(event.peer), label = label,
      sent_s = event.time_s, arrived_s = event.arrived_s,
    })
  else
    table.insert(diagram.points,
      { column = column(event.node), time_s = event.time_s, label = label })
  end
end

local function add_faults(diagram, column, faults)
  local widespread_s -- Faults that hit many nodes and begin together share one point in the diagram.
  for index = math.max(#faults - FAULTS_MAX + 1, 1), #faults do
    local fault = faults[index]
    local time_s, label = fault.begin_s, fault.description
    if fault.node ~= "" and fault.is_widespread then
      label = "slow or lossy links between the nodes from here on"
      if time_s ~= widespread_s then
        table.insert(diagram.points, { time_s = time_s, label = label, is_fault = true })
      end
      widespread_s = time_s
    elseif fault.node ~= "" and fault.kind == "instant" then
      table.insert(diagram.points,
        { column = column(fault.node), time_s = time_s, label = label, is_fault = true })
    elseif fault.node ~= "" then
      table.insert(diagram.bands, {
        kind = fault.kind, column = column(fault.node), label = label,
        begin_s = time_s, end_s = fault.end_s,
      })
    end
  end
end

local function violation_label(seen, failure, message)
  local first, last = message:find(seen.path or "", 1, true)
  if first and seen.path then
    message = message:sub(1, first - 1) .. "the file" .. message:sub(last + 1)
  end
  if #message > 400 then message = message:sub(1, 400) .. "..." end
  if failure.is_loss then return message end
  local title = failure.is_crash and "the program crashes" or failure.property:sub(1, 40)
  return message == "" and title or title .. ": " .. message
end

local function caption(seen, names, drawn_count)
  local hidden_count = seen.node_count
  for _, name in ipairs(names) do
    if not name:find("^attacker%-") then hidden_count = hidden_count - 1 end
  end
  local file = seen.path and markup.format("The file is <code>%s</code>. ", seen.path) or ""
  local nodes = hidden_count == 1 and ", and 1 node that is not involved"
    or hidden_count > 1 and (", and %d nodes that are not involved"):format(hidden_count) or ""
  return ('<p class="soft">%sTimes are virtual seconds; the distance between two rows is not to \z
    scale. Omitted: %d less relevant events, most of them routine such as \z
    heartbeats%s.</p>\n'):format(file, seen.event_count - drawn_count, nodes)
end

--- Returns the diagram and its caption as HTML, or "" if there is nothing to draw.
---@param seen explain.Story
---@param failure shrink.Failure
---@param run shrink.Report the run that the story is about
---@return string
return function(seen, failure, run)
  local events, is_shown = list.filter(seen.steps, function(step)
    return step.rank <= STEPS_MAX and not step.is_fault
  end), {}
  mark_widespread(seen.faults)
  local names, column = find_columns(seen, events, run)
  if #names == 0 then return "" end
  local pods = pod_names.of(seen.pods)
  local diagram = {
    columns = list.map(names, function(node) return pods[node] end),
    arrows = {}, points = {}, bands = {},
    violation = violation_label(seen, failure, run.message), violated_s = seen.time_s,
    violated_column = run.node ~= "" and column(run.node) or nil,
  }
  for _, event in ipairs(events) do
    add_event(diagram, column, event, story.label(event, is_shown):sub(1, 159))
  end
  add_faults(diagram, column, seen.faults)
  return spacetime.draw(diagram) .. caption(seen, names, #events)
end
