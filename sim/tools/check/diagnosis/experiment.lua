-- An experiment compares one kind of symptom, in one operation, between candidates.
--
-- An experiment begins with the cheap runs of the table, so most of its runs cost nothing. It continues with further
-- seeds, so its answer hardly depends on their number in --seeds.
local effect = require "sim.tools.check.runs.effect"
local explore = require "sim.tools.check.runs.explore"
local flushes = require "sim.tools.check.model.flushes"
local list = require "sim.base.lua.list"
local trial = require "sim.tools.check.runs.trial"

---@class preflight.Experiment
---@field work preflight.Work
---@field operation preflight.Operation as the user's manifests plan it
---@field kind preflight.SymptomKind
---@field symptoms preflight.Symptom[] those that it stands for, the worst first
---@field limit_s? number
---@field file_count integer
---@field is_sparse boolean its runs make far fewer new files than those of the table
---@field is_dense? boolean it has changed to the true rate, whose runs are too costly to decide a narrow difference
---@field outcome? preflight.Outcome that of the table
---@field small_file_count? integer that of the table's runs with less data
---@field targets table<integer, true> the seeds that hit the affected pods, modulo the operation's `variants`
---@field seed_count integer in this many seeds the symptom is expected FAILURES_MIN times, unless it is rare
---@field is_rare? boolean
---@field compared_count? integer the seeds of the last comparison
local Experiment = {}
Experiment.__index = Experiment

local ROUNDS = { 3, 6, 10, 16, 24, 32, 48 } -- the numbers of seeds after which an experiment may end
local FAILURES_MIN = 3
local ERROR_SIZE = 1 << 30
local WINS_MIN = 8 -- A rare symptom needs this many failures for a clear difference (effect.lua).
local LARGE_FILES = 10000
local OVERFLOW_FILES = 1280 -- These overflow a pull queue of the default size.
local SIZE_STEP = 8 -- the factor between two numbers of files
--- A symptom is removed if its mean size shrinks by this factor.
Experiment.FACTOR = 4
Experiment.FAILURES_MIN = FAILURES_MIN
Experiment.FEW_SEEDS, Experiment.MANY_SEEDS = 10, ROUNDS[#ROUNDS]

--- Returns what the symptoms of one experiment have in common. The workload is not part of it, because a change that
--- only moves a symptom to other pods does not remove it.
---@param symptom preflight.Symptom
---@return string
function Experiment.key(symptom)
  return ("%s/%s"):format(symptom.operation, symptom.is_closed_gate and "gate" or symptom.kind)
end

---@param work preflight.Work
---@param base preflight.Candidate
---@param symptoms preflight.Symptom[] failures with one key
---@return preflight.Experiment
function Experiment.new(work, base, symptoms)
  local first = symptoms[1]
  local operation, targets = base.operations[first.operation], {}
  for _, symptom in ipairs(symptoms) do
    for _, seeds in ipairs { symptom.failed_seeds, symptom.small_failed_seeds } do
      for _, seed in ipairs(seeds) do targets[seed % operation.variants] = true end
    end
  end
  assert(next(targets))
  return setmetatable({ work = work, operation = operation, kind = first.kind, symptoms = symptoms,
    limit_s = first.limit_s, targets = targets, seed_count = ROUNDS[1],
    is_sparse = flushes.during(base.context, operation.is_upgrade).sparse ~= nil,
    file_count = explore.count_cheap_files(base.context, operation) }, Experiment)
end

--- Returns the first seeds of all experiments.
---@param work preflight.Work
---@param count integer
---@param is_wanted? fun(seed: integer): any
---@return integer[]
function Experiment.first_seeds(work, count, is_wanted)
  local seeds, seed = {}, work.first_seed - 1
  while #seeds < count do
    seed = seed + 1
    seeds[#seeds + 1] = (not is_wanted or is_wanted(seed)) and seed or nil
  end
  return seeds
end

--- Returns the seeds for comparing these candidates.
---@param count integer
---@param ... preflight.Candidate
---@return integer[]
function Experiment:seeds(count, ...)
  local variants = self.operation.variants
  for _, candidate in ipairs { ... } do
    -- With another number of replicas, the same seed hits another pod.
    if (candidate.operations[self.operation.name] or self.operation).variants ~= variants then
      return Experiment.first_seeds(self.work, count)
    end
  end
  return Experiment.first_seeds(self.work, count,
    function(seed) return self.targets[seed % variants] end)
end

--- Returns the worst failure of this kind in each run, or false. An error counts as a huge failure.
---@param candidate preflight.Candidate
---@param seeds integer[]
---@param file_count? integer that of the table, whose rate of new files then applies too
---@param is_sparse? boolean overrides that rate
---@return preflight.Size[]
function Experiment:sizes(candidate, seeds, file_count, is_sparse)
  local key, sizes = Experiment.key(self.symptoms[1]), {}
  for index, run in ipairs(trial.run(self.work, { candidate = candidate, seeds = seeds,
    operation = self.operation.name, file_count = file_count or self.file_count,
    is_sparse = is_sparse or not file_count and self.is_sparse })) do
    sizes[index] = run.is_error
      and { seconds = ERROR_SIZE, files = ERROR_SIZE, seed = seeds[index] }
      or list.filter(run.failures, function(each) return Experiment.key(each) == key end)[1]
      or false
  end
  return sizes
end

--- Returns the runs that fail, and the mean size of the symptom in all of them.
---@param sizes preflight.Size[]
---@return table[], number
function Experiment.summarize(sizes)
  local failures, sum = {}, 0.0
  for _, size in ipairs(sizes) do
    failures[#failures + 1] = size or nil
    sum = sum + (size and (size.seconds or size.files or 1) or 0)
  end
  return failures, sum / #sizes
end

--- Adds files if the symptom is much smaller than in the table, and grows with them.
---@param base preflight.Candidate
---@param count_max integer a number of files with which the table shows the symptom often
function Experiment:choose_size(base, count_max)
  local count, seeds = self.file_count, self:seeds(ROUNDS[1], base)
  local _, wanted = Experiment.summarize { self.symptoms[1] }
  local function is_like_table(sizes)
    return list.filter(sizes, function(size)
      -- A number of files shrinks with the rate of new ones.
      return size and self.is_sparse and not size.seconds
        or Experiment.FACTOR * select(2, Experiment.summarize { size }) >= wanted
    end)[1]
  end
  if count >= count_max or is_like_table(self:sizes(base, seeds)) then return end
  local sizes = self:sizes(base, self:seeds(ROUNDS[2], base))
  local _, mean = Experiment.summarize(sizes)
  while count < count_max and not is_like_table(sizes) do
    count = count < OVERFLOW_FILES and OVERFLOW_FILES or SIZE_STEP * count
    count = 3 * count > 2 * count_max and count_max or count
    local failures, larger = Experiment.summarize(self:sizes(base, seeds, count, self.is_sparse))
    if #failures > 1 and larger > 2 * mean then
      self.file_count = count
      return
    end
  end
end

--- Changes to the true rate of new files if few of them do not show a symptom that is frequent in the table.
---@param base preflight.Candidate
---@return boolean has_changed
function Experiment:choose_rate(base)
  if not self.is_sparse then return false end
  self:count_seeds(base, Experiment.FEW_SEEDS, true)
  self.is_sparse, self.seed_count, self.is_rare = not self.is_rare, ROUNDS[1], nil
  self.is_dense = not self.is_sparse
  return self.is_dense
end

--- Repeats the table's worst run with the remedies, at the true rate. If they do not halve the symptom there, the
--- experiment changes to that rate, and this function returns false.
---@param fixed preflight.Candidate
---@return boolean
function Experiment:confirm_rate(fixed)
  if not (self.is_sparse and flushes.during(fixed.context, self.operation.is_upgrade).sparse) then
    return true
  end
  local worst = self.symptoms[1]
  local file_count = worst.is_small_only and self.small_file_count or fixed.context.load.file_count
  self.is_sparse = effect.has_win({ worst }, self:sizes(fixed, { worst.seed }, file_count))
  self.is_dense = not self.is_sparse
  return self.is_sparse
end

--- Returns true if all seeds together are unlikely to give enough failures.
local function is_too_rare(failure_count, seed_count)
  return (failure_count + 1) * Experiment.MANY_SEEDS < WINS_MIN * seed_count
end

--- Returns a few seeds that show the symptom in the table, and their number of files. Large runs are used sparingly.
---@param context preflight.Context
---@return integer[], integer
function Experiment:table_runs(context)
  local is_small = (self.symptoms[1].small_failed_seeds or {})[1] ~= nil
  local file_count = is_small and self.small_file_count or context.load.file_count
  local seeds = { not is_small and self.symptoms[1].seed or nil }
  for _, symptom in ipairs(self.symptoms) do
    for _, seed in ipairs(is_small and symptom.small_failed_seeds or symptom.failed_seeds) do
      local is_new = not list.filter(seeds, function(other) return other == seed end)[1]
      seeds[#seeds + 1] = is_new and seed or nil
    end
  end
  return list.head(seeds, file_count > LARGE_FILES and 1 or FAILURES_MIN), file_count
end

--- Returns the failures that last about as long as the worst one in the table. Shorter ones may have another cause.
---@param sizes preflight.Size[]
---@return table[]
function Experiment:comparable(sizes)
  return list.filter(Experiment.summarize(sizes), function(size)
    return Experiment.FACTOR * (size.seconds or 0) >= (self.symptoms[1].seconds or 0)
  end)
end

--- Sets `seed_count` to the number of seeds in which the candidate shows the symptom a few times. Returns its sizes.
---@param candidate preflight.Candidate
---@param count_max integer
---@param must_compare? boolean only failures count that are comparable to that of the table
---@return preflight.Size[]
function Experiment:count_seeds(candidate, count_max, must_compare)
  local sizes
  for _, count in ipairs(ROUNDS) do
    self.seed_count, sizes = count, self:sizes(candidate, self:seeds(count, candidate))
    local failures = must_compare and self:comparable(sizes) or Experiment.summarize(sizes)
    self.is_rare = #failures < FAILURES_MIN
    if not self.is_rare or count >= count_max or is_too_rare(#failures, count) then break end
  end
  return sizes
end

--- Returns the seeds of the first few failures.
---@param sizes preflight.Size[]
---@return integer[]
function Experiment.witnesses(sizes)
  return list.map(list.head(Experiment.summarize(sizes), FAILURES_MIN),
    function(failure) return failure.seed end)
end

--- Returns true if the first runs that show the symptom lose it with the candidate. A change leaves a run as it is
--- until it acts, so one run usually rules a change out. This is too little evidence to fail a check on.
---@param sizes preflight.Size[] has a failure
---@param candidate preflight.Candidate
---@param file_count? integer
---@return boolean
function Experiment:is_ended(sizes, candidate, file_count)
  local failures, witnesses = Experiment.summarize(sizes), Experiment.witnesses(sizes)
  for _, count in ipairs { 1, #witnesses } do
    local _, old = Experiment.summarize(list.head(failures, count))
    local _, new =
      Experiment.summarize(self:sizes(candidate, list.head(witnesses, count), file_count))
    if Experiment.FACTOR * new > old then return false end
  end
  return true
end

--- Returns true for a symptom that is worth many seeds: anything but an outage of little more than its limit.
---@return boolean
function Experiment:is_grave()
  return not self.limit_s or self.symptoms[1].seconds >= Experiment.FACTOR * self.limit_s
end

--- Returns the seeds of a few runs that show the symptom, and their number of files if they are those of the table.
---@param base preflight.Candidate
---@return integer[], integer?
function Experiment:known_runs(base)
  if self.is_dense then return self:table_runs(base.context) end
  local seeds = Experiment.witnesses(
    self:comparable(self:count_seeds(base, Experiment.FEW_SEEDS, true)))
  return seeds
end

--- Returns the first seeds of the table, followed by those of `more` that lie beyond them.
---@param more integer[]
---@return integer[]
function Experiment:table_seeds(more)
  local seeds = Experiment.first_seeds(self.work, math.min(self.work.seed_count, self.FEW_SEEDS))
  return list.extend(seeds, list.filter(more, function(seed) return seed > seeds[#seeds] end))
end

--- Returns true if the symptom has shrunk to a quarter in the table with these fixes.
---@param base preflight.Candidate
---@param fixed preflight.Candidate
---@return boolean
function Experiment:is_verified(base, fixed)
  local known, outcome = assert(self.known), assert(self.outcome)
  local seeds, file_count = self:table_seeds(known.seeds), known.file_count
  local old_seeds = seeds
  if self.is_dense then -- Only some seeds have run at the true rate.
    old_seeds = (file_count == self.small_file_count and outcome.exploration or outcome).seeds
  end
  return effect.has_shrunk(self:sizes(base, old_seeds, file_count),
    self:sizes(fixed, seeds, file_count), self, self.FACTOR)
end

--- Returns true if the mean size of the symptom shrinks by this factor in these runs. That may be luck.
---@param before preflight.Candidate
---@param after preflight.Candidate
---@param factor number
---@param seeds integer[]
---@param file_count? integer
---@return boolean
function Experiment:shrinks(before, after, factor, seeds, file_count)
  return effect.has_shrunk(self:sizes(before, seeds, file_count),
    self:sizes(after, seeds, file_count), self, factor)
end

--- Returns "yes" if the symptom is clearly smaller with `after`, and "maybe" if the seeds or the limit on work do not
--- suffice to tell.
---@param before preflight.Candidate
---@param after preflight.Candidate
---@param rule? {factor: number?, counts_any: boolean?} by default an outage must shrink by its limit, on average
---@return "yes"|"maybe"|"no"
function Experiment:is_smaller(before, after, rule)
  rule = rule or {}
  local measure = { kind = self.kind,
    limit_s = self.limit_s and rule.counts_any and 0 or self.limit_s }
  -- Most changes leave a symptom as it is, and the first few runs that fail are enough to show that.
  local witnesses =
    Experiment.witnesses(self:sizes(before, self:seeds(self.seed_count, before, after)))
  if not effect.has_win(self:sizes(before, witnesses), self:sizes(after, witnesses)) then
    return "no"
  end
  for _, count in ipairs(ROUNDS) do
    if self.work.events > self.work.events_max then break end
    local seeds, answer = self:seeds(count, before, after), "no"
    local old = self:sizes(before, seeds)
    if Experiment.summarize(old)[1] then
      answer = effect.is_smaller(old, self:sizes(after, seeds), measure,
        rule.factor or Experiment.FACTOR)
    end
    self.compared_count = count
    if answer == "yes" or answer == "no" and count >= self.seed_count then return answer end
    local failure_count = #Experiment.summarize(old)
    if is_too_rare(failure_count, count) or self.is_dense and failure_count >= WINS_MIN then
      break
    end
  end
  return "maybe"
end

return Experiment
