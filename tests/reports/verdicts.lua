-- Properties of reports/run/verdicts.lua on seeded random runs. test_verdicts.c runs this file.
local list = require "sim.base.lua.list"
local verdicts = require "reports.run.verdicts"

local ROUNDS = 5000
--- The order that docs/reference/running.md promises, written down independently of the program's table.
local RANKS = { pass = 1, measured = 2, undecided = 3, incomplete = 4, error = 5, fail = 6 }
local RARE_ENDINGS = { "fail", "error", "crash", "timeout", "memory", "lost", "inconclusive" }
local SCOPES = { "nothing", "run", "run", "run", "sweep" }

local state = 156
local function draw(count)
  state = state * 6364136223846793005 + 1442695040888963407
  return (state >> 33) % count + 1
end

local function draw_reservation() return { undecided = SCOPES[draw(#SCOPES)] } end

local function draw_runs()
  local runs, is_measured, odds = {}, draw(3) == 1, draw(4)
  for index = 1, draw(9) do
    runs[index] = { ending = draw(12) == 1 and RARE_ENDINGS[draw(#RARE_ENDINGS)] or "pass",
      is_measured = is_measured, reservations = { draw(odds) == 1 and draw_reservation() or nil } }
  end
  return runs
end

local function shuffle(runs)
  local copy = list.copy(runs)
  for index = #copy, 2, -1 do
    local other = draw(index)
    copy[index], copy[other] = copy[other], copy[index]
  end
  return copy
end

local function judge(runs)
  local tally = verdicts.new_tally()
  for _, run in ipairs(runs) do verdicts.add(tally, run) end
  return verdicts.of(tally)
end

local function with_run(runs, run) return shuffle(list.extend({ run }, runs)) end

local function with_reservation(runs)
  local copy, index = list.copy(runs), draw(#runs)
  local more = list.extend({ draw_reservation() }, runs[index].reservations)
  copy[index] = list.copy(runs[index], { reservations = shuffle(more) })
  return copy
end

local counts = {}
for round = 1, ROUNDS do
  local runs = draw_runs()
  local verdict = judge(runs)
  local function holds(is_true, claim) assert(is_true, ("round %d: %s"):format(round, claim)) end
  counts[verdict] = (counts[verdict] or 0) + 1
  holds(judge(shuffle(runs)) == verdict, "the order of the runs matters")
  holds(RANKS[judge(with_reservation(runs))] >= RANKS[verdict], "a reservation improves it")
  holds(judge(with_run(runs, { ending = "fail" })) == "fail", "a failed run is overlooked")
  local with_error = judge(with_run(runs, { ending = "timeout" }))
  holds(with_error == (verdict == "fail" and "fail" or "error"), "a timeout has the wrong rank")
  local with_open_limit = with_run(runs, { ending = "pass", reservations = { { undecided = "sweep" } } })
  holds(RANKS[judge(with_open_limit)] >= math.max(RANKS[verdict], RANKS.undecided),
    "an open limit of --at-most is overlooked")
end
for _, name in ipairs { "pass", "measured", "undecided", "error", "fail" } do
  assert((counts[name] or 0) > ROUNDS // 50, "too few rounds end with " .. name)
end

for first in pairs(RANKS) do
  for second in pairs(RANKS) do
    local worse = RANKS[first] > RANKS[second] and first or second
    assert(verdicts.worst { first, second } == worse, first .. " against " .. second)
  end
end

-- Exactly half of the runs are not most of them.
local decided = { ending = "pass" }
local undecided = { ending = "pass", reservations = { { undecided = "run" } } }
assert(judge { decided, undecided } == "pass")
assert(judge { decided, undecided, undecided } == "undecided")
