-- Draws what the pods did over time. The lanes are HTML and not SVG, so their text keeps its size on any screen.
local format = require "sim.base.lua.format"
local html = require "reports.run.html"
local list = require "sim.base.lua.list"

local lanes = {}

local PODS_MAX, TICKS_MAX = 24, 5
local STEP_GAP = 0.08 -- Steps within this share of the run get one label, so that labels do not overlap.
local STEPS_S = { 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600 }

-- States have the colours of a run's timeline. They also differ in pattern or height, so colour is not needed.
local STATES = {
  { "answering", "ready" },
  { "missing", "answers with rows missing" },
  { "doubled", "answers with rows doubled" },
  { "refusing", "refuses queries" },
  { "unready", "not ready" },
  { "down", "not running" },
  { "leads", "has a leader" },
  { "leaderless", "no leader" },
  { "symptom", "the finding" },
}
local LABELS = {}
for _, state in ipairs(STATES) do LABELS[state[1]] = state[2] end

lanes.STYLE = [[
.lanes { display: grid; grid-template-columns: fit-content(30%) 1fr; gap: 4px .75rem;
  align-items: center; margin: .4rem 1.25rem .75rem 0; font-size: .85rem; overflow-wrap: anywhere; }
.lane, .axis { position: relative; height: 18px; }
.lane i { position: absolute; top: 0; bottom: 0; min-width: 1px; }
.axis { border-top: 1px solid var(--axis); height: 24px; color: var(--soft); }
.axis span { position: absolute; top: 4px; transform: translateX(-50%); white-space: nowrap; }
.axis span::before { content: ""; position: absolute; left: 50%; top: -4px; height: 4px;
  border-left: 1px solid var(--axis); }
.legend { display: flex; flex-wrap: wrap; gap: .2rem 1.1rem; font-size: .85rem; }
.legend i { display: inline-block; width: 26px; height: 14px; margin: 0 .4rem -2px 0; }
i.answering { background: var(--band); }
i.leads { background: var(--band); clip-path: inset(28% 0); }
i.missing { background:
  repeating-linear-gradient(135deg, var(--incomplete) 0 7px, var(--ink) 7px 8px); }
i.doubled { background:
  repeating-linear-gradient(45deg, var(--incomplete) 0 5px, var(--ink) 5px 7px); }
i.refusing { background: repeating-linear-gradient(135deg, var(--band) 0 4px, var(--ink) 4px 6px); }
i.unready { background: var(--neutral); clip-path: inset(20% 0); }
i.down { background: var(--ink); clip-path: inset(44% 0); }
i.leaderless { background: var(--ink); }
.lane .missing, .lane .doubled, .lane .leaderless { min-width: 3px; z-index: 1; }
i.symptom { background: var(--bad); }
.lane .symptom { min-width: 6px; z-index: 2; }
.lane .mark { top: -3px; bottom: -3px; outline: 1px solid var(--card); }
.lane span { position: absolute; top: -4px; bottom: 0; z-index: 1;
  border-left: 1px dashed var(--ink); }
.steps span { top: 0; padding: 0 3px; line-height: 18px; white-space: nowrap; overflow: hidden;
  text-overflow: ellipsis; }
div:has(> .bad) + .lane { background: var(--ground); }
.step-list span { margin-right: 1rem; } .step-list { font-size: .85rem; margin: .2rem 0; }
@media screen and (max-width: 640px) {
  .lanes { grid-template-columns: 1fr; gap: 1px; margin: .4rem 1rem .75rem .5rem; }
  .axis { margin-top: 4px; }
}
]]

local function end_of(service)
  local end_s = 0
  for _, pod in ipairs(service.pods) do
    if pod.lane[1] then end_s = math.max(end_s, pod.lane[#pod.lane].to_s) end
  end
  return end_s
end

--- Returns the lane of the cluster's leadership, in which the gaps between leaders are entries too.
local function leadership_lane(service)
  local lane, at_s = {}, service.leaders[1] and service.leaders[1].from_s or 0
  local function add(to_s, state, pod)
    if to_s <= at_s then return end
    lane[#lane + 1] = { from_s = at_s, to_s = to_s, state = state, pod = pod }
    at_s = to_s
  end
  local titles = {}
  for _, pod in ipairs(service.pods) do titles[pod.name] = pod.title end
  for _, term in ipairs(service.leaders) do
    add(term.from_s, "leaderless")
    add(term.to_s, "leads", titles[term.pod])
  end
  add(end_of(service), "leaderless")
  return lane
end

local function periods_in(lane, states)
  return list.filter(lane, function(part) return states[part.state] end)
end

local function instants(times)
  return list.map(times or {},
    function(time) return { from_s = time.at_s, to_s = time.at_s, name = time.pod } end)
end

--- For each kind of symptom: the title of its lane, and a function that returns its periods in a run.
local SYMPTOMS = {
  lost = { "data lost", function(service) return instants(service.lost_times) end },
  unregistered = { "files never registered",
    function(service) return instants(service.unregistered_times) end },
  no_reader = { "no reader", function(service) return service.no_reader_periods or {} end },
  no_writer = { "no writer", function(service) return service.no_writer_periods or {} end },
  no_leader = { "no leader",
    function(service) return periods_in(leadership_lane(service), { leaderless = true }) end },
  incomplete = { "incomplete results", function(service)
    local periods = {}
    for _, pod in ipairs(service.pods) do
      local own = periods_in(pod.queried and pod.lane or {}, { missing = true, doubled = true })
      table.move(own, 1, #own, #periods + 1, periods)
    end
    return periods
  end },
  -- A run is stuck from its last step or change of state until it gives up.
  stuck = { "no progress", function(service)
    local steps = service.steps or {}
    local from_s = steps[1] and steps[#steps].at_s or 0
    for _, pod in ipairs(service.pods) do
      from_s = math.max(from_s, pod.lane[1] and pod.lane[#pod.lane].from_s or 0)
    end
    return { { from_s = from_s, to_s = end_of(service) } }
  end },
}

--- Returns the share of the width at which a time is drawn. A loss can be noticed after the last lane has ended.
local function percent(picture, at_s)
  return 100 * math.min(math.max(at_s, 0), picture.end_s) / picture.end_s
end

local function put_part(page, picture, part, class, title)
  local left, length_s = percent(picture, part.from_s), part.to_s - part.from_s
  picture.is_used[class:match("%S+")] = true
  page:put('<i class="%s" style="left:%.2f%%;width:%.2f%%" title="%s %s"></i>', class, left,
    percent(picture, part.to_s) - left, title, length_s > 0
    and "for " .. format.rough_seconds(length_s) or "at " .. format.rough_seconds(part.from_s))
end

--- Adds a lane, with a line at each group of steps. `marks` are the files of the symptom that belong to it.
local function put_lane(page, name, lane, picture, marks)
  page:put('<div>%s</div><div class="lane">', name)
  for _, part in ipairs(lane) do
    local title = part.pod and part.pod .. " leads" or LABELS[part.state]
    put_part(page, picture, part, part.state, title)
  end
  for _, mark in ipairs(marks or {}) do put_part(page, picture, mark, "symptom mark", "a file") end
  for _, group in ipairs(picture.step_groups) do
    page:put('<span style="left:%.2f%%"></span>', percent(picture, group.at_s))
  end
  page:put("</div>\n")
end

--- Returns the steps of the operation in groups of those that are close in time.
local function group_steps(service, picture)
  local groups, titles = {}, {}
  for _, pod in ipairs(service.pods) do titles[pod.name] = pod.title end
  for _, step in ipairs(service.steps or {}) do
    if not groups[1] or step.at_s - groups[#groups].at_s > STEP_GAP * picture.end_s then
      groups[#groups + 1] = { at_s = step.at_s }
    end
    table.insert(groups[#groups],
      step.text .. (step.pod and " " .. (titles[step.pod] or step.pod) or ""))
  end
  return groups
end

--- Adds the lane of the steps. A label is cut where the next one begins, so a list below the lanes repeats it.
local function put_steps(page, picture)
  page:put('<div class="soft">steps</div><div class="lane steps">')
  for index, group in ipairs(picture.step_groups) do
    local left, following = percent(picture, group.at_s), picture.step_groups[index + 1]
    page:put('<span style="left:%.2f%%;width:%.2f%%"><strong>%c</strong> %s</span>', left,
      (following and percent(picture, following.at_s) or 100) - left, 64 + index,
      table.concat(group, ", "))
  end
  page:put("</div>\n")
end

local function put_axis(page, end_s)
  local step_s, index = 1, 1
  while end_s / step_s > TICKS_MAX do
    index = index + 1
    step_s = STEPS_S[index] or step_s * 2
  end
  local unit_s, unit = 1, "s"
  if step_s >= 60 then unit_s, unit = 60, "min" end
  if step_s >= 3600 then unit_s, unit = 3600, "h" end
  page:put('<div></div><div class="axis">')
  for at_s = 0, end_s, step_s do
    page:put('<span style="left:%.2f%%">%s</span>', 100 * at_s / end_s,
      at_s == 0 and "0" or ("%d %s"):format(at_s // unit_s, unit))
  end
  page:put("</div>")
end

--- Returns the pods to draw, in the order of their names. Of too many, those that were incomplete longest are kept.
local function choose_pods(service)
  local pods = table.move(service.pods, 1, #service.pods, 1, {})
  local function is_named_first(left, right)
    if left.controller ~= right.controller then return left.controller < right.controller end
    return #left.name < #right.name or #left.name == #right.name and left.name < right.name
  end
  table.sort(pods, function(left, right)
    if left.incomplete_s == right.incomplete_s then return is_named_first(left, right) end
    return left.incomplete_s > right.incomplete_s
  end)
  pods = table.move(pods, 1, math.min(#pods, PODS_MAX), 1, {})
  table.sort(pods, is_named_first)
  return pods
end

local function put_run(page, title, service, picture, symptom)
  local function total(outage)
    return outage.seconds > 0 and format.rough_seconds(outage.seconds) or "none"
  end
  local pods = choose_pods(service)
  local lost = service.avoidable_loss.count + service.unregistered.count
  local totals = ("%sincomplete results: %s; no reader: %s; no writer: %s; no leader: %s%s"):format(
    lost > 0 and ("files lost or never registered: %d; "):format(lost) or "",
    total(service.incomplete), total(service.no_reader), total(service.no_writer),
    total(service.no_leader),
    #pods < #service.pods and ("; %d of %d pods are shown"):format(#pods, #service.pods) or "")
  page:put('<h4>%s <span class="soft">%s</span></h4>\n', title, totals)
  page:put('<div class="lanes" role="img" aria-label="The states of the pods over time">\n')
  picture.step_groups = group_steps(service, picture)
  if picture.step_groups[1] then put_steps(page, picture) end
  local periods = symptom and symptom[2](service) or {}
  if symptom then
    put_lane(page, html.fragment('<span class="bad">%s</span>', symptom[1]), list.map(periods,
      function(part) return { from_s = part.from_s, to_s = part.to_s, state = "symptom" } end),
      picture)
  end
  for _, pod in ipairs(pods) do
    put_lane(page, pod.title .. (pod.queried and "" or " (not queried)"), pod.lane, picture,
      list.filter(periods, function(part) return part.name == pod.name end))
  end
  if service.leaders then put_lane(page, "leadership", leadership_lane(service), picture) end
  put_axis(page, picture.end_s)
  page:put('</div>\n<p class="step-list">')
  for index, group in ipairs(picture.step_groups) do
    page:put("<span><strong>%c</strong>&nbsp;from %s: %s</span> ", 64 + index,
      format.rough_seconds(group.at_s), table.concat(group, ", "))
  end
  page:put("</p>\n")
end

--- Adds the lanes of a finding before and after its fix, on one scale of time, and their legend.
---@param page html.Page
---@param finding table its `before` and `after` are the member `service` of a result
function lanes.put(page, finding)
  local before, after, symptom = finding.before, finding.after, SYMPTOMS[finding.drawn.kind]
  local picture = { end_s = math.max(end_of(before), end_of(after or before), 1), is_used = {} }
  local title = after and "Before the fix" or "The worst run of " .. finding.drawn.operation
  put_run(page, title, before, picture, symptom)
  -- The lanes alone do not show whether a run was stuck.
  if after then
    put_run(page, "After the fix", after, picture, finding.drawn.kind ~= "stuck" and symptom or nil)
  end
  page:put('<p class="legend">')
  for _, state in ipairs(STATES) do
    if picture.is_used[state[1]] then
      page:put('<span><i class="%s"></i>%s</span> ', state[1], state[2])
    end
  end
  page:put('<span class="soft">blank: no pod, or the run has ended</span></p>\n')
end

return lanes
