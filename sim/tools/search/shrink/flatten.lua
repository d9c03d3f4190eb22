-- Turns a scenario file into one that needs no other file and no parameter. Unlike retell.lua, it keeps the
-- script's own checks.
local edit = require "sim.tools.search.shrink.edit"
local lua_tree = require "sim.tools.search.shrink.lua_tree"
local native = require "sim.tools.search.shrink.native"
local retell = require "sim.tools.search.shrink.retell"

local MODULES_MAX = 64
local DRAW_AND_RUN = "draw = scenario.draw, run = scenario.run"
local BLANK = "[ \t\n]"

--- Returns the extent of the call if the string literal is the argument of `require`.
local function find_require_call_span(text, literal)
  local at, byte = edit.skip_back(text, literal.first - 1, BLANK)
  local last = literal.last
  if byte == "(" then
    at = edit.skip_back(text, at - 1, BLANK)
    last = text:match("^" .. BLANK .. "*%)?()", last + 1) - 1
  end
  local first = at - #"require" + 1
  if first >= 1 and text:sub(first, at) == "require" then return first, last end
end

--- Returns the text of a file with `helpers[name]` for each `require`, and appends the modules to `modules`,
--- each after its dependencies. Returns nil if a file cannot be read or parsed.
local function inline(path, folder, modules)
  local text = native.read_source(path)
  local tree, edits = text and lua_tree.parse(text), {}
  if not tree then return nil end
  for _, node in ipairs(tree.nodes) do
    local first, last
    if node.kind == "string" then first, last = find_require_call_span(tree.text, node) end
    local name = first and lua_tree.source(tree, node):sub(2, -2)
    local file = name and folder .. name:gsub("%.", "/") .. ".lua"
    if file and native.read_source(file) then -- Any other module is built into the program.
      local reference = ('helpers["%s"]'):format(name)
      if not modules.seen[name] then
        modules.seen[name], modules.count = true, modules.count + 1
        local source = modules.count <= MODULES_MAX and inline(file, folder, modules)
        if not source then return nil end
        modules[#modules + 1] = ("%s = (function()\n%s\nend)()\n\n"):format(reference, source)
      end
      edits[#edits + 1] = { first = first, last = last, text = reference }
    end
  end
  return edit.apply(tree.text, edits)
end

--- Replaces the statement c:nemesis by its recorded decisions, if the scenario has exactly one such call.
local function inline_nemesis_decisions(text, record)
  local tree, calls, decisions = lua_tree.parse(text), {}, {}
  for _, node in ipairs(tree and tree.nodes or {}) do
    if node.kind == "call" and node.name == "nemesis" then calls[#calls + 1] = node end
  end
  local statement = #calls == 1 and calls[1].parent
  local is_whole = statement and statement.kind == "statement" and statement.last == calls[1].last
  if not (statement and is_whole and text:find("^c:", statement.first)) then return text end
  for _, call in ipairs(record.calls) do
    if call.kind == "decision" then decisions[#decisions + 1] = call.source end
  end
  return edit.apply(text, { edit.replacement(statement, table.concat(decisions, "\n    ")) })
end

--- Combines the scenario's `draw` and `run` with the recorded other fields (`head`). A file that does not end in a
--- table constructor is wrapped in a function.
local function apply_recorded_header(text, head)
  local tree = lua_tree.parse(text)
  if not tree then return "" end
  local run = lua_tree.returned_field(tree, "run")
  if not run then
    return ("local scenario = (function()\n%s\nend)()\n\n%s  %s,\n}\n")
      :format(text, head, text:find("%f[%w_]draw%s*=") and DRAW_AND_RUN or "run = scenario.run")
  end
  local draw = lua_tree.returned_field(tree, "draw")
  if draw then head = ("%s\n  %s,"):format(head, lua_tree.source(tree, draw):gsub("[,;]$", "")) end
  local preamble = text:sub(1, tree.returned.parent.first - 1)
  return ("%s%s\n  %s,\n}\n"):format(preamble, head, (lua_tree.source(tree, run):gsub("[,;]$", "")))
end

--- Begins the `run` function with a call: the one that `--set fault_at=` has made.
local function prepend_call(text, call)
  local tree = lua_tree.parse(text)
  local run = tree and lua_tree.returned_field(tree, "run")
  if not (tree and run) then return text end
  local value = lua_tree.source(tree, run):match("=%s*(.-)[,;]?$")
  local rest = value:match("^function%(c%)(.*)") or ("\n    return (%s)(c)\n  end"):format(value)
  local field = ("run = function(c)\n    %s%s,"):format(call, rest)
  return edit.apply(text, { edit.replacement(run, field) })
end

--- Returns the scenario as one self-contained source text, or "" if a file cannot be read or parsed.
---@param path string
---@param record shrink.Recording
---@param has_decisions boolean replaces c:nemesis by what it decided
---@return string
return function(path, record, has_decisions)
  local modules = { seen = {}, count = 0 }
  local text = inline(path, path:match("^.*/") or "", modules)
  if not text then return "" end
  if has_decisions then text = inline_nemesis_decisions(text, record) end
  local helpers = #modules > 0 and "local helpers = {}\n\n" .. table.concat(modules) or ""
  text = helpers .. apply_recorded_header(text, retell.head(record.sections, true))
  return record.sections.fault_at and prepend_call(text, record.calls[1].source) or text
end
