-- Condenses what happened in a run to curves and lanes that fit into one figure, however many nodes and files it had.
local format = require "sim.base.lua.format"
local list = require "sim.base.lua.list"
local load = require "reports.run.load"
local palette = require "reports.run.palette"

local timeline = {}

---@alias timeline.Points number[] times and values in turn, ordered by time
---@alias timeline.Curve { name: string, points: timeline.Points, style: palette.Style? }

---@class timeline.Span
---@field from_s number
---@field to_s number
---@field kind string a state of lanes.csv, "fault", "role", "violation" or "accepted"
---@field text string
---@field label string? a short text that is drawn if it fits
---@field style palette.Style? that of the node which had the role
---@field is_final boolean? It happened in the final checks.

---@class timeline.Lane
---@field name string
---@field spans timeline.Span[]
---@field points timeline.Points? the node's staleness
---@field style palette.Style?

---@class timeline.Timeline
---@field end_s number the end of the scenario
---@field active_s number the time after which the cluster was idle
---@field has_final boolean? Something is marked in the final checks.
---@field usage table<string, timeline.Points> the measures of usage.csv other than `busy`
---@field resources timeline.Curve[] the busiest ones, each of another kind
---@field idle string[] describes the kinds of resource that were never busy
---@field nodes timeline.Lane[]
---@field events timeline.Lane[]
---@field stalest string[] the nodes that were most behind

timeline.STALEST_MAX = 8
local LANES_MAX = 12 -- With more nodes than this, all but the stalest share one lane.
local RESOURCES_MAX, POINTS_MAX, SPANS_MAX = 3, 2000, 400
local FRESH_S = 1 -- A node is "behind" once it has been ready without a file for this long.
local IDLE_SHARE = 0.05 -- A resource that is less busy counts as idle.

--- The states of lanes.csv, in the order of drawing. "copying" replaces "behind" where that is normal.
timeline.STATES = { "ready", "not-ready", "down", "copying", "behind" }
timeline.STATE_TEXTS = { ready = "ready", ["not-ready"] = "not ready", down = "down",
  copying = "over 1 s behind, keeping up", behind = "ready, but over 1 s behind" }

--- Keeps the first, highest, lowest and last point in each period of `slot_s`.
local function thin_points(points, slot_s)
  local kept, first = {}, 1
  while first < #points do
    local slot, high, low, last = points[first] // slot_s, first, first, first
    while points[last + 2] and points[last + 2] // slot_s == slot do
      last = last + 2
      if points[last + 1] > points[high + 1] then high = last end
      if points[last + 1] < points[low + 1] then low = last end
    end
    local chosen = { first, math.min(high, low), math.max(high, low), last }
    for index, at in ipairs(chosen) do
      if at ~= chosen[index - 1] then table.move(points, at, at + 1, #kept + 1, kept) end
    end
    first = last + 2
  end
  return kept
end

--- Joins spans that are less than `gap_s` apart.
local function join_spans(spans, gap_s)
  local joined = {}
  for _, span in ipairs(spans) do
    local last = joined[#joined]
    if last and span.from_s - last.to_s < gap_s and span.is_final == last.is_final then
      last.to_s = math.max(last.to_s, span.to_s)
      if last.text ~= span.text then last.text, last.label = "several", nil end
    else
      joined[#joined + 1] = span
    end
  end
  return joined
end

--- Lowers the resolution of a list only as far as its limit needs, so that zooming shows as much as possible.
local function reduce(items, count_max, coarsen, end_s)
  for doublings = 14, 0, -1 do
    if #items > count_max then items = coarsen(items, end_s / 2 ^ doublings) end
  end
  return items
end

local function condense_points(points, end_s)
  return reduce(points, 2 * POINTS_MAX, thin_points, end_s)
end

--- Returns the spans of the given kinds, ordered by kind and then by time.
local function condense_spans(spans, kinds, end_s)
  local all = {}
  for _, kind in ipairs(kinds) do
    local own = list.filter(spans, function(span) return span.kind == kind end)
    list.sort_by(own, function(span) return span.from_s end)
    own = reduce(own, SPANS_MAX, join_spans, end_s)
    table.move(own, 1, #own, #all + 1, all)
  end
  return all
end

--- Returns the greatest value of a curve.
---@param points timeline.Points?
---@return number
function timeline.highest(points)
  local highest = 0
  points = points or {}
  for at = 2, #points, 2 do highest = math.max(highest, points[at]) end
  return highest
end

local BIN_COUNT, RADIUS_BINS = 300, 6
timeline.SMOOTHED_SHARE = 2 * RADIUS_BINS / BIN_COUNT

--- Returns the weighted moving average of a step function up to `end_s`. Files are counted when they are complete, so
--- a raw rate alternates between 0 and a multiple of the true one.
---@param steps timeline.Points?
---@param end_s number
---@return timeline.Points
function timeline.smooth(steps, end_s)
  if not steps then return {} end
  local bin_s, bins, points = end_s / BIN_COUNT, {}, {}
  local count = math.ceil(math.min(steps[#steps - 1] / bin_s, BIN_COUNT))
  for at = 1, #steps - 2, 2 do
    local from, to = steps[at] / bin_s, math.min(steps[at + 2] / bin_s, count)
    for bin = math.floor(math.min(from, count)), math.ceil(to) - 1 do
      bins[bin] = (bins[bin] or 0) + steps[at + 1] * (math.min(to, bin + 1) - math.max(from, bin))
    end
  end
  for edge = 0, count > 0 and count or -1 do
    local sum, weights = 0, 0
    for bin = math.max(edge - RADIUS_BINS, 0), math.min(edge + RADIUS_BINS, count) - 1 do
      local weight = RADIUS_BINS - math.abs(bin + 0.5 - edge)
      sum, weights = sum + weight * (bins[bin] or 0), weights + weight
    end
    points[2 * edge + 1], points[2 * edge + 2] = edge * bin_s, sum / weights
  end
  return points
end

local function time_behind_s(node)
  local sum_s = 0
  for _, span in ipairs(node.spans) do
    if span.kind == "behind" then sum_s = sum_s + span.to_s - span.from_s end
  end
  return sum_s
end

--- Large files take over a second to copy even in a healthy cluster. Marks that as normal, unless the node was already
--- missing files when it became ready.
local function mark_normal_lag(node)
  local starts = { math.huge }
  for _, span in ipairs(node.spans) do
    starts[1] = math.min(starts[1], span.from_s)
    if span.kind == "down" or span.kind == "not-ready" then starts[#starts + 1] = span.to_s end
  end
  for _, span in ipairs(node.spans) do
    local function is_start(start_s) return math.abs(span.from_s - FRESH_S - start_s) < 1e-6 end
    if span.kind == "behind" and #list.filter(starts, is_start) == 0 then
      span.kind, span.text = "copying", timeline.STATE_TEXTS.copying
    end
  end
end

--- Returns the lanes of the nodes in their own order, and the names of those that were longest and farthest behind.
local function make_node_lanes(nodes, names, end_s)
  local ranked = list.sort_by(list.head(nodes, #nodes),
    function(node) return -time_behind_s(node), -timeline.highest(node.points) end)
  local stalest, is_shown, lanes, shared = {}, {}, {}, {}
  for rank, node in ipairs(ranked) do
    stalest[rank] = rank <= timeline.STALEST_MAX and node.name or nil
    is_shown[node] = stalest[rank] or #nodes <= LANES_MAX
  end
  for _, node in ipairs(nodes) do
    if is_shown[node] then
      lanes[#lanes + 1] = { name = names[node.name], style = palette.node(node.name),
        spans = node.spans, points = condense_points(node.points, end_s) }
    else
      table.move(node.spans, 1, #node.spans, #shared + 1, shared)
    end
  end
  if #lanes < #nodes then
    lanes[#lanes + 1] = { name = #nodes - #lanes .. " other nodes", spans = shared }
  end
  for _, lane in ipairs(lanes) do
    lane.spans = condense_spans(lane.spans, timeline.STATES, end_s)
  end
  return lanes, stalest
end

local function role_spans(terms, result)
  local node_of_pod = {}
  for _, pod in ipairs(result.service.pods) do node_of_pod[pod.name] = pod.node end
  return list.map(terms, function(term)
    return { from_s = term.from_s, to_s = term.to_s, kind = "role", text = term.node,
      label = term.node, style = palette.node(node_of_pod[term.node] or term.node) }
  end)
end

--- An accepted attack is drawn like a violation, and a refused one like a tolerated violation.
local ANSWER_KINDS = { accepted = "violation", refused = "accepted", late = "accepted" }

local function make_event_lanes(result, history, end_s)
  local function interval(row, kind, preposition)
    local label = row.kind .. (row.node == "" and "" or preposition .. row.node)
    return { from_s = row.from_s, to_s = row.to_s, kind = kind, label = label,
      text = label .. (row.detail == "" and "" or ": " .. row.detail) }
  end
  local function instant(time_s, is_final, kind, label, text)
    return { from_s = time_s, to_s = time_s, is_final = is_final or time_s > end_s, kind = kind,
      label = label, text = ("%s, at %s"):format(text, format.seconds(math.max(time_s, 0))) }
  end
  local availability = result.availability or { leaders = {}, primaries = {} }
  return list.filter({
    { name = "leader", spans = role_spans(availability.leaders, result) },
    { name = "primary", spans = role_spans(availability.primaries, result) },
    { name = "faults", spans = condense_spans(list.map(history.faults, function(fault)
      return interval(fault, "fault", " of ")
    end), { "fault" }, end_s) },
    { name = "attacks", spans = condense_spans(list.map(history.attacks, function(attack)
      return interval(attack, ANSWER_KINDS[attack.detail] or "fault", " on ")
    end), { "fault", "accepted", "violation" }, end_s) },
    { name = "lost files", spans = condense_spans(list.map(result.lost.files, function(file)
      return instant(file.time_s, false, "violation", nil, file.path)
    end), { "violation" }, end_s) },
    { name = "violations", spans = condense_spans(list.map(result.violations, function(item)
      local label = item.property .. (item.tolerated and " (accepted)" or "")
      local place = item.node == "" and "" or " on " .. (item.pod or item.node)
      return instant(item.time_s, item.final_checks, item.tolerated and "accepted" or "violation",
        label, label .. place)
    end), { "accepted", "violation" }, end_s) },
  }, function(lane) return lane.spans[1] end)
end

--- Sets the time of the last change, and whether anything is marked after the scenario.
local function find_activity(made, busy)
  local function note(time_s)
    made.active_s = math.max(made.active_s, math.min(time_s, made.end_s))
  end
  local function note_curve(points, idle)
    for at = 1, #points, 2 do
      if points[at + 1] > idle then note(points[at]) end
    end
  end
  for _, points in pairs(made.usage) do note_curve(points, 0) end
  for _, resource in ipairs(busy) do note_curve(resource.points, IDLE_SHARE) end
  for _, lanes in ipairs { made.nodes, made.events } do
    for _, lane in ipairs(lanes) do
      note_curve(lane.points or {}, 0)
      for _, span in ipairs(lane.spans) do
        made.has_final = made.has_final or span.is_final
        local is_steady = span.to_s >= made.end_s and (span.kind == "ready" or span.kind == "role")
        if not span.is_final then note(is_steady and span.from_s or span.to_s) end
      end
    end
  end
end

--- Ranks resources by their peak, so that one which is full only during a refill is shown. Similar peaks keep the order
--- of usage.csv, which is that of the mean.
local function choose_resources(busy, active_s)
  for _, series in ipairs(busy) do
    series.peak = timeline.highest(timeline.smooth(series.points, active_s))
  end
  list.sort_by(busy, function(series) return -((series.peak + 0.05) // 0.1) end)
  local kinds = list.group(busy, function(series) return series.kind end)
  local idle = list.map(kinds, function(of_kind)
    return of_kind[1].peak <= IDLE_SHARE
      and ("%s: at most %.1f %%"):format(load.resource_name(of_kind[1]), 100 * of_kind[1].peak)
  end)
  return list.map(list.head(kinds, RESOURCES_MAX), function(of_kind)
    local series, node = of_kind[1], load.node_of(of_kind[1])
    return series.peak > IDLE_SHARE and { name = load.resource_name(series),
      style = node and palette.node(node), points = series.points }
  end), idle
end

--- Returns nil if there is nothing to draw.
---@param history run.History
---@param result table as result.read returns it
---@param is_healthy boolean? The run passed, kept up with its load, and has no lost files or missing copies.
---@return timeline.Timeline?
function timeline.condense(history, result, is_healthy)
  local end_s = 0
  for _, node in ipairs(history.nodes) do
    for _, span in ipairs(node.spans) do end_s = math.max(end_s, span.to_s) end
    if is_healthy and #history.faults + #result.violations == 0 then mark_normal_lag(node) end
  end
  if end_s < 1e-9 then return nil end
  local made = { end_s = end_s, active_s = 0, usage = {},
    events = make_event_lanes(result, history, end_s) }
  made.nodes, made.stalest = make_node_lanes(history.nodes, result.names, end_s)
  local busy = {}
  for _, series in ipairs(history.usage) do
    series.points = condense_points(series.points, end_s)
    if series.measure == "busy" then
      busy[#busy + 1] = series
    else
      made.usage[series.measure] = series.points
    end
  end
  find_activity(made, busy)
  made.resources, made.idle = choose_resources(busy, math.max(made.active_s, end_s / 1000))
  return made
end

return timeline
