-- Shortens a scenario without changing the calls that it makes: repeated statements become a loop, and consecutive
-- sleeps become one.
--
-- A retold scenario (retell.lua) keeps the files of each flush in `f[n]`. Rounds of a loop may differ in these
-- indexes and in the times of c:at, if they advance by equal steps.
local edit = require "sim.search.shrink.edit"
local guards = require "sim.search.shrink.guards"
local lua_tree = require "sim.search.shrink.lua_tree"
local native = require "sim.search.shrink.native"
local units = require "sim.search.shrink.units"

local fold = { FILES_DECLARATION = "    local f = {}\n" }

local PERIOD_MAX = 8 -- statements in one round of a loop
local ROUNDS_MIN = 3
local SAVED_LINES_MIN = 2
local ONE = 1000000000 -- Numbers that vary between rounds are scaled by 10^9, because times have nanoseconds.
local UNFOLDABLE = { ["local"] = true, ["return"] = true, other = true }

--- Returns n if the node is the index in `f[n]`, and whether that is the target of an assignment.
local function file_index(tree, node)
  if node.kind ~= "number" then return nil end
  local before = (" " .. tree.text:sub(math.max(node.first - 3, 1), node.first - 1)):sub(-3)
  local after = tree.text:sub(node.last + 1, node.last + 4)
  if not (before:find("^[ ({,\n]f%[$") and after:find("^]")) then return nil end
  return tonumber(tree.text:match("^%d*", node.first)) or 0, after == "] = "
end

--- Returns false for declarations, returns, checks and statements before a comment, which folding would disturb.
local function is_foldable(tree, statement)
  return not UNFOLDABLE[statement.statement] and not statement.is_frozen
    and not tree.text:find("^%-%-", tree.text:match("^[ \t\n]*()", statement.last + 1))
end

-- Repetitions -------------------------------------------------------------------------------------

--- Splits a statement into the numbers that may vary between rounds, and the fixed text around them.
local function describe(tree, statement)
  local pieces, values, sources, at = {}, {}, {}, statement.first
  for index = statement.index + 1, statement.after - 1 do
    local node = tree.nodes[index]
    local file = file_index(tree, node)
    local value = file and (math.tointeger(file) or 0) * ONE or units.scheduled_ns(tree, node)
    if value then
      pieces[#pieces + 1] = tree.text:sub(at, node.first - 1)
      values[#pieces], sources[#pieces], at = value, lua_tree.source(tree, node), node.last + 1
    end
  end
  pieces[#pieces + 1] = tree.text:sub(at, statement.last)
  return {
    node = statement, pieces = pieces, values = values, sources = sources,
    shape = table.concat(pieces, "\0"), is_foldable = is_foldable(tree, statement),
  }
end

--- Returns whether steps[at] continues the series of the same statement in the rounds since steps[first].
local function continues_repetition(steps, first, period, at)
  local step, previous = steps[at], steps[at - period]
  if not (step and previous.is_foldable and previous.shape == step.shape) then return false end
  if at - 2 * period < first then return true end
  local earlier = steps[at - 2 * period]
  for index, value in ipairs(previous.values) do
    if value - earlier.values[index] ~= step.values[index] - value then return false end
  end
  return true
end

--- Returns the repetition that starts at steps[first] and saves the most lines, if any is worth a loop.
local function best_repetition(steps, first)
  local best, best_saved = nil, SAVED_LINES_MIN - 1
  for period = 1, math.min(PERIOD_MAX, #steps - first + 1) do
    if not steps[first + period - 1].is_foldable then break end
    local at = first + period
    while continues_repetition(steps, first, period, at) do at = at + 1 end
    local rounds = (at - first) // period
    local saved = period * rounds - (period + 2)
    if rounds >= ROUNDS_MIN and saved > best_saved then
      best_saved = saved
      best = table.move(steps, first, first + period * rounds - 1, 1, { period = period })
    end
  end
  return best
end

--- Returns the repetitions of all blocks. Each lists the steps of all its rounds, and has a `period`.
local function find_repetitions(tree)
  local found = {}
  for _, block in ipairs(tree.nodes) do
    if block.kind == "block" and #block >= ROUNDS_MIN then
      local steps, first = {}, 1
      for index, statement in ipairs(block) do steps[index] = describe(tree, statement) end
      while first <= #steps do
        local repetition = best_repetition(steps, first)
        found[#found + 1] = repetition
        first = first + (repetition and #repetition or 1)
      end
    end
  end
  return found
end

-- Loops -------------------------------------------------------------------------------------------

--- Returns an expression that is `value` in round 1 and grows by `step`: "i + 3", "2 * i - 1", "0.5 + 2 * i".
local function linear_expression(counter, value, step)
  local offset, term = value - step, counter
  if step ~= ONE then
    term = ("%s%s * %s"):format(step < 0 and "-" or "", edit.seconds(math.abs(step)), counter)
  end
  if offset == 0 then return term end
  if offset < 0 then return term .. " - " .. edit.seconds(-offset) end
  if step == ONE then return term .. " + " .. edit.seconds(offset) end
  return edit.seconds(offset) .. " + " .. term
end

local function uses_name(text, name)
  return text:find("%f[%w_]" .. name .. "%f[^%w_]") ~= nil
end

local function repetition_to_loop_edit(text, repetition)
  local first, last = repetition[1].node.first, repetition[#repetition].node.last
  local newline = "\n" .. (" "):rep(first - 1 - edit.skip_back(text, first - 1, " "))
  local counter, body = "i", {}
  while counter ~= "z" and uses_name(text:sub(first, last), counter) do
    counter = string.char(counter:byte() + 1)
  end
  for position = 1, repetition.period do
    local step, next_round = repetition[position], repetition[position + repetition.period]
    body[#body + 1] = newline .. "  "
    for index, piece in ipairs(step.pieces) do
      body[#body + 1] = piece:gsub("\n", "\n  ")
      local value, next_value = step.values[index], next_round.values[index]
      body[#body + 1] = value == next_value and step.sources[index]
        or value and linear_expression(counter, value, next_value - value)
    end
  end
  local statements = table.concat(body)
  if not uses_name(statements, counter) then counter = "_" end
  local rounds = #repetition // repetition.period
  local loop = ("for %s = 1, %d do%s%send"):format(counter, rounds, statements, newline)
  return { first = first, last = last, text = loop }
end

-- Indexes in `f` ----------------------------------------------------------------------------------

--- Returns each `f[n]` among the nodes from index `from` up to, but not including, index `after`.
local function file_references(tree, from, after)
  local references = {}
  for index = from or 1, (after or #tree.nodes + 1) - 1 do
    local node = tree.nodes[index]
    local file, is_assigned = file_index(tree, node)
    references[#references + 1] = file and { node = node, file = file, is_assigned = is_assigned }
  end
  return references
end

--- Numbers the flushes from 1 in source order. Indexes that nothing assigns follow, in their old order.
local function renumber_files(tree)
  local references, numbers, count, edits = file_references(tree), {}, 0, {}
  for _, reference in ipairs(references) do
    if reference.is_assigned then
      count = count + 1
      numbers[reference.file] = count
    end
  end
  for index, reference in ipairs(references) do
    local number = numbers[reference.file]
    if not number then
      number = count + reference.file + 1
      for file in next, numbers do number = number - (file < reference.file and 1 or 0) end
    end
    edits[index] = edit.replacement(reference.node, tostring(number))
  end
  local text = edit.apply(tree.text, edits)
  return #references > 0 and text or (text:gsub(fold.FILES_DECLARATION, "", 1))
end

--- Removes `f[n] = ` where nothing reads the files. A repetition keeps all or none, so that it can still be folded.
local function drop_unread_file_assignments(tree)
  local references, is_kept, edits = file_references(tree), {}, {}
  for _, reference in ipairs(references) do
    if not reference.is_assigned then is_kept[reference.file] = true end
  end
  for _, repetition in ipairs(find_repetitions(tree)) do
    local first, last = repetition[1].node, repetition[#repetition].node
    local inside, is_any_kept = file_references(tree, first.index, last.after), false
    for _, reference in ipairs(inside) do
      is_any_kept = is_any_kept or reference.is_assigned and is_kept[reference.file]
    end
    for _, reference in ipairs(inside) do
      if reference.is_assigned then is_kept[reference.file] = is_any_kept end
    end
  end
  for _, reference in ipairs(references) do
    if not is_kept[reference.file] then
      local node = reference.node
      edits[#edits + 1] = { first = node.first - #"f[", last = node.last + #"] = " }
    end
  end
  return renumber_files(units.analyze(edit.apply(tree.text, edits)))
end

--- Replaces repeated statements by loops.
---@param text string
---@return string
function fold.loops(text)
  if text:find(fold.FILES_DECLARATION, 1, true) then
    for _, pass in ipairs { renumber_files, drop_unread_file_assignments, renumber_files } do
      text = pass(units.analyze(text))
    end
  end
  while true do -- A new loop can complete an earlier repetition, so the search restarts.
    local repetition = find_repetitions(units.analyze(text))[1]
    if not repetition then return text end
    text = edit.apply(text, { repetition_to_loop_edit(text, repetition) })
  end
end

--- Returns the c:at that consists of this statement only, or else the statement.
local function enclosing_scheduled_call(tree, statement)
  local outer = statement.parent
  while outer and outer.kind ~= "statement" do outer = outer.parent end
  local is_alone = outer and tree.text:find("^c:at%(", outer.first)
    and tree.text:find("^function%(%) ", statement.first - #"function() ")
    and outer.last - statement.last == #" end)"
  return is_alone and outer or statement
end

--- Removes guarded calls that refer to the files of a removed flush, and therefore do nothing.
---@param tree shrink.Tree
---@return string
function fold.drop_dead_calls(tree)
  local is_assigned, edits = {}, {}
  for _, reference in ipairs(file_references(tree)) do
    if reference.is_assigned then is_assigned[reference.file] = true end
  end
  for _, guard in ipairs(guards.find(tree)) do
    for _, reference in ipairs(file_references(tree, guard.index, guard.after)) do
      if not is_assigned[reference.file] then
        local dead = enclosing_scheduled_call(tree, guard)
        edits[#edits + 1] = edit.removal(tree.text, dead.first, dead.last)
      end
    end
  end
  return edit.apply(tree.text, edits)
end

-- Sleeps ------------------------------------------------------------------------------------------

--- Returns the duration if the node is a statement like c:sleep("2s").
local function sleep_ns(tree, node)
  local literal = node and node.kind == "statement"
    and lua_tree.source(tree, node):match('^c:sleep%("(.+)"%)$')
  local duration_ns = literal and native.duration(literal)
  return duration_ns and duration_ns > 0 and duration_ns or nil
end

--- Replaces consecutive sleeps by one.
---@param tree shrink.Tree
---@return string
function fold.sleeps(tree)
  local edits, node = {}, tree.nodes[1]
  while node do
    local total_ns, last = sleep_ns(tree, node), node
    while total_ns and is_foldable(tree, last) do
      local following = tree.nodes[last.after]
      local more_ns = sleep_ns(tree, following)
      if not more_ns or following.parent ~= node.parent then break end
      total_ns, last = total_ns + more_ns, following
    end
    if total_ns and last ~= node then
      local sleep = ("c:sleep(%s)"):format(edit.duration(total_ns))
      edits[#edits + 1] = { first = node.first, last = last.last, text = sleep }
    end
    node = tree.nodes[last.index + 1]
  end
  return edit.apply(tree.text, edits)
end

return fold
