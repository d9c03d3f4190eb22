-- Tests the palette, and what a timeline keeps of a run.
local palette = require "reports.run.palette"
local read_result = require "reports.run.result".read
local timeline = require "reports.run.timeline"
local timeline_plot = require "reports.run.timeline_plot"

local tests = {}

---- Colours

--- Returns the CIELAB coordinates of an sRGB colour, and its luminance.
local function lab(hex)
  local function linear(at)
    local value = tonumber(hex:sub(at, at + 1), 16) / 255
    return value <= 0.04045 and value / 12.92 or ((value + 0.055) / 1.055) ^ 2.4
  end
  local function f(t) return t > 0.008856 and t ^ (1 / 3) or 7.787 * t + 16 / 116 end
  local r, g, b = linear(2), linear(4), linear(6)
  local y = 0.2126 * r + 0.7152 * g + 0.0722 * b
  return { 116 * f(y) - 16, 500 * (f((0.4124 * r + 0.3576 * g + 0.1805 * b) / 0.9505) - f(y)),
    200 * (f(y) - f((0.0193 * r + 0.1192 * g + 0.9505 * b) / 1.089)) }, y
end

local function distance(left, right)
  local a, b = lab(left), lab(right)
  return math.sqrt((a[1] - b[1]) ^ 2 + (a[2] - b[2]) ^ 2 + (a[3] - b[3]) ^ 2)
end

-- A distance of 2.3 is just noticeable.
function tests.no_hue_resembles_another_colour()
  local close = {}
  for scheme = 1, 2 do
    for index, hue in ipairs(palette.HUES) do
      for _, others in ipairs { { table.unpack(palette.HUES, index + 1) }, palette.GREYS } do
        for _, other in ipairs(others) do
          local apart = distance(hue[scheme], other[scheme])
          close[#close + 1] =
            apart < 20 and ("%s/%s %d: %.0f"):format(hue.name, other.name, scheme, apart) or nil
        end
      end
    end
  end
  assert(#close == 0, table.concat(close, ", "))
end

-- WCAG asks for a contrast of 3 for graphics.
function tests.curves_stand_out_from_both_grounds()
  for scheme, ground in ipairs(palette.GREYS[#palette.GREYS]) do
    for _, hue in ipairs(palette.HUES) do
      local a, b = select(2, lab(hue[scheme])) + 0.05, select(2, lab(ground)) + 0.05
      assert(not hue.name:find("%d") or math.max(a / b, b / a) >= 3, hue.name)
    end
  end
end

function tests.nodes_of_a_cluster_differ()
  local function assert_distinct(writers, readers, others, key_of)
    local seen = {}
    for number = 1, writers do table.insert(others, "writer-" .. number) end
    for number = 1, readers do table.insert(others, "reader-" .. number) end
    for _, name in ipairs(others) do
      local key = key_of(palette.node(name))
      assert(not seen[key], name)
      seen[key] = true
    end
  end
  local function colour(style) return style.colour end
  for writers = 1, 5 do assert_distinct(writers, 9 - writers, {}, colour) end
  assert_distinct(3, 5, { "compactor-1" }, colour)
  assert_distinct(5, 40, {}, function(style) return style.colour .. style.dash end)
  for _, name in ipairs { "", "7", "a/reader-1#2", "reader-" .. ("9"):rep(400), "\255" } do
    assert(palette.node(name).colour and palette.node(name).dash, name)
  end
end

---- Timelines

local function object(members) return setmetatable(members, {}) end

--- Returns the timeline of one node that is ready for `end_s`.
local function condense(end_s, points, usage, result, spans)
  spans = spans or { { kind = "ready", text = "ready", from_s = 0, to_s = end_s } }
  return timeline.condense({ nodes = { { name = "reader-1", points = points, spans = spans } },
    faults = {}, attacks = {}, usage = usage or {} }, read_result(object(result or {}), {}))
end

local function busy(kind, name, share)
  return { measure = "busy", kind = kind, name = name, points = { 0, share, 10, share } }
end

function tests.only_an_idle_end_is_omitted()
  local function shown_s(...) return timeline_plot.axes { condense(...) }.shown_s end
  local points = { 0, 0, 300, 20, 300, 0, 7200, 0 }
  assert(math.abs(shown_s(7200, points) - 330) < 1)
  assert(shown_s(7200, { 0, 0, 7200, 7200 }) == 7200, "a copy is still missing")
  assert(shown_s(7200, points, { { measure = "backlog", points = { 0, 1, 7200, 1 } } }) == 7200)
  assert(shown_s(7200, points, nil, { violations = { object { time_s = 7000 } } }) == 7200)
  assert(shown_s(7200, points, nil, { availability = object { leaders = {
    object { node = "writer-1", from_s = 0, to_s = 7000 } } } }) == 7200, "the leader is lost")
end

function tests.lag_is_normal_only_without_faults_and_after_catching_up()
  local function is_alarm(from_s, faults)
    local spans = { { kind = "down", from_s = 0, to_s = 2 }, { kind = "behind", from_s = from_s, to_s = 9 } }
    local made = timeline.condense({ nodes = { { name = "reader-1", points = {}, spans = spans } },
      faults = faults, attacks = {}, usage = {} }, read_result(object {}, {}), true)
    return made.nodes[1].spans[2].kind == "behind"
  end
  assert(not is_alarm(8, {}))
  assert(is_alarm(3, {}), "the node became ready without its files")
  assert(is_alarm(8, { { kind = "isolate", node = "", detail = "", from_s = 6, to_s = 9 } }))
end

function tests.final_checks_lie_beyond_the_axis()
  local axes = timeline_plot.axes { condense(10, {}, nil,
    { violations = { object { time_s = 5000, final_checks = true } } }) }
  assert(axes.shown_s == 10 and axes.end_s > 10 and axes.end_s < 11)
end

function tests.both_sides_fit_the_axes()
  local axes = timeline_plot.axes { condense(10, { 0, 0, 10, 8 }), condense(30, { 0, 0, 30, 2 }) }
  assert(axes.shown_s == 30 and axes.highest.seconds == 8)
end

function tests.a_long_curve_is_thinned_and_keeps_its_peak()
  local points, spans = {}, {}
  for step = 0, 19999 do
    table.move({ step, step == 12345 and 99 or step % 2 }, 1, 2, #points + 1, points)
    spans[step + 1] = { kind = step % 2 == 0 and "ready" or "behind", text = "", from_s = step,
      to_s = step + 1 }
  end
  local lane = condense(20000, points, nil, nil, spans).nodes[1]
  assert(#lane.points <= 4000 and #lane.points > 1000 and timeline.highest(lane.points) == 99)
  assert(#lane.spans <= 800 and lane.spans[#lane.spans].to_s == 20000)
end

function tests.many_attacks_are_joined_but_keep_their_answers_apart()
  local attacks = {}
  for number = 1, 5000 do
    attacks[number] = { kind = "send", node = "reader-" .. number % 20, from_s = number,
      to_s = number, detail = number == 2500 and "accepted" or "refused" }
  end
  local spans = { { kind = "ready", text = "ready", from_s = 0, to_s = 5000 } }
  local lanes = timeline.condense({ nodes = { { name = "reader-1", points = {}, spans = spans } },
    faults = {}, attacks = attacks, usage = {} }, read_result(object {}, {})).events
  assert(#lanes == 1 and lanes[1].name == "attacks" and #lanes[1].spans <= 401)
  local accepted = table.remove(lanes[1].spans) -- It is drawn last, over the others.
  assert(accepted.kind == "violation" and accepted.from_s == 2500)
  assert(accepted.text == "send on reader-0: accepted")
  for _, span in ipairs(lanes[1].spans) do assert(span.kind == "accepted") end
end

function tests.smoothing_recovers_the_rate_of_whole_files()
  local steps = {}
  for second = 0, 299 do
    local rate = second % 3 == 0 and 30 or 0
    table.move({ second, rate, second + 1, rate }, 1, 4, #steps + 1, steps)
  end
  local points = timeline.smooth(steps, 300)
  for at = 41, #points - 40, 2 do assert(math.abs(points[at + 1] - 10) < 0.5, points[at + 1]) end
  points = timeline.smooth({ 0, 1, 50, 1 }, 100)
  assert(math.abs(points[#points - 1] - 50) < 0.5 and timeline.highest(points) < 1.0001)
end

function tests.the_busiest_resource_of_each_kind_is_shown()
  local resources = condense(10, {}, { busy("workers", "reader-2", 1), busy("workers", "reader-1", 1),
    busy("disk", "reader-1", 0.5), busy("hash", "reader-1", 0.01) }).resources
  assert(#resources == 2 and resources[2].name == "disk of reader-1")
  assert(resources[1].style.colour == palette.node("reader-2").colour)
  local refill = busy("disk", "reader-5", 0)
  refill.points = { 0, 0, 8, 0, 8, 1, 9, 1, 9, 0, 10, 0 }
  assert(condense(10, {}, { busy("disk", "writer-1", 0.3), refill }).resources[1].name
    == "disk of reader-5")
end

for _, test in pairs(tests) do test() end
