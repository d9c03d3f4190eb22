-- Follows a container's command through the part of the POSIX shell that start scripts use: variables, `case`, `if`,
-- comparisons, && and ||. It runs nothing. It gives up at any branch that the input does not decide.
local Setup = require "sim.import.workload.setup"
local list = require "sim.base.lua.list"
local native = require "sim.import.native"
local value = require "sim.import.value"

local shell = {}

---@class import.Command
---@field name string the program without its directory
---@field words string[] may contain the marks of Setup
---@field directory string the working directory; "" if it is unknown
---@field is_exec? boolean the command replaces the shell, and so receives its signals
---@field is_redirected? boolean it reads or writes a file

--- What a command line does.
---@class import.Trace
---@field commands import.Command[] the programs that certainly run, in order
---@field exported table<string, string> the variables that the script passes to the last program
---@field tokens? table[] those of the script
---@field is_complete boolean nothing else runs
---@field is_endless? boolean the script certainly never ends
---@field has_failed? boolean it certainly ends with an error
---@field may_set_variables? boolean it reads variables from a file or from a program

local SCRIPT_BYTES_MAX, WORD_BYTES_MAX = 16384, 4096
local SHELLS, INIT_PROGRAMS = value.set_of "sh ash dash bash", value.set_of "tini dumb-init"
local HARMLESS = value.set_of "echo printf date id hostname uname pwd sync env printenv"
-- These programs end by themselves, and normally succeed.
local FINITE = value.set_of "mkdir chown chmod touch cp mv rm ln ls df du sleep sysctl ulimit umask"
-- These programs end by themselves, but a script may branch on their result.
local FALLIBLE = value.set_of "find curl wget nslookup tar"
local BLOCK_ENDS = value.set_of "then elif else fi do done esac ;;"
local TESTS = value.set_of "[ [[ test false"
local LOOP_EXITS = value.set_of "break exit exec"
local UNKNOWN = Setup.UNKNOWN

local function basename(path) return path:match("[^/]*$") end
local function is_known(text) return not text:find("[" .. Setup.POD .. UNKNOWN .. "]") end
local function plain(text) return (text:gsub(Setup.SECRET, "")) end

-- Tokens

--- Returns the parts of the word that begins at `position`, and the position after it. Returns nil for invalid syntax.
local function read_word(text, position)
  local parts, is_quoted = {}, false
  while position <= #text and (is_quoted or not text:find("^[%s;&|<>()]", position)) do
    local source = text:match("^%$%b()", position) or text:match("^`[^`]*`", position)
      or text:match("^%$%b{}", position) or text:match("^%$[%w_]+", position)
      or text:match("^%$[@*#?$!]", position)
    local literal = not source and (not is_quoted and text:match("^'[^']*'", position)
      or text:match(is_quoted and '^\\[$`"\\\n]' or "^\\.", position))
    local piece = source or literal or text:sub(position, position)
    if piece == "`" or piece == "'" and not is_quoted then return nil, position end
    if piece == '"' then is_quoted = not is_quoted end
    table.insert(parts, source and { source = source, is_quoted = is_quoted } or { text =
      literal and (literal:match("^'(.*)'$") or literal:match("^\\([^\n]?)"))
        or piece:match('[^"]*') })
    position = position + #piece
  end
  return not is_quoted and parts or nil, position
end

--- Each token has its `text` as written. A word also has `parts`.
local function tokenize(text)
  local tokens, position = {}, 1
  while position <= #text do
    local skipped = text:match("^[ \t]+", position) or text:match("^\\\n", position)
      or text:match("^#[^\n]*", position)
    local operator = text:match("^%d?[<>][<>&]?", position) or text:match("^&&", position)
      or text:match("^||", position) or text:match("^;;", position)
      or text:match("^[%s;&|()]", position)
    local parts, after = nil, position + #(skipped or operator or "")
    if not (skipped or operator) then parts, after = read_word(text, position) end
    if not (skipped or operator or parts) then return nil end
    if not skipped then
      table.insert(tokens, { text = text:sub(position, after - 1), parts = parts })
    end
    position = after
  end
  return tokens
end

-- The interpreter. It parses every command, but runs only those that are active.

---@class import.Shell
---@field [string] any
local Shell = {}
Shell.__index = Shell

function Shell:peek() return (self.tokens[self.index] or {}).text end

function Shell:take(text)
  local is_next = self:peek() == text
  if is_next then self.index = self.index + 1 end
  return is_next
end

function Shell:skip_lines()
  while self:take("\n") do end
end

--- Stops running commands, because it is unknown which come next.
function Shell:give_up()
  self.is_complete, self.is_over = false, true
end

--- Stops parsing, at syntax that is invalid or not supported.
function Shell:abort()
  self:give_up()
  self.index, self.is_endless, self.has_failed = #self.tokens + 1, nil, nil
end

function Shell:expect(text)
  if not self:take(text) then self:abort() end
end

function Shell:take_word()
  local token = self.tokens[self.index]
  if not (token and token.parts) then return nil end
  self.index = self.index + 1
  return token
end

--- Returns the value of $NAME, ${...} or $(...), or nil if it cannot be followed.
function Shell:substitute(source)
  local command = source:match("^%$%((.*)%)$") or source:match("^`(.*)`$")
  if command == "hostname" then return self.variables.HOSTNAME end
  if command then
    local path = command:match("^cat%s+(/[%w_./-]+)$")
    local text = path and self.read_file(path)
    return text and (text:gsub("\n$", ""))
  end
  local name, operator = source:match("^%${?([%w_]+)([^}]*)")
  local text = self.variables[name]
  if operator == "" then return text end
  if operator == "##*-" and text and is_known(text) then return text:match("[^-]*$") end
  local default = operator and operator:match("^:%-([%w_./:-]*)$")
  return default and text and (text == "" and default or text)
end

function Shell:expand(token, may_split)
  local pieces, bytes = {}, 0
  for index, part in ipairs(token.parts) do
    local text = part.text or self:substitute(part.source)
    local is_split = may_split and text and part.source and not part.is_quoted
      and (text:find("%s") or text == "" and #token.parts == 1)
    if not text or is_split or bytes + #text > WORD_BYTES_MAX then
      text, self.is_complete = UNKNOWN, false
    end
    pieces[index], bytes = text, bytes + #text
  end
  return table.concat(pieces)
end

function Shell:assign(word, is_exported)
  local name, text = word:match("^([%a_][%w_]*)=(.*)")
  name = name or word
  self.variables[name] = text or self.variables[name]
  -- `export NAME` also applies to a later assignment.
  if is_exported or self.exported[name] or self.environment[name] then
    value.put(self.exported, name, self.variables[name] or "")
  end
end

-- A status is "true", "false", "unknown", or "likely" for a program that normally succeeds.

function Shell:compare(words)
  if words[1] ~= "test" then table.remove(words) end
  local left, operator, right = words[2], words[3], words[4]
  if #words == 3 and (left == "-z" or left == "-n") then
    left, operator, right = operator, left == "-z" and "=" or "!=", ""
  elseif #words ~= 4 then
    return "unknown"
  end
  -- Only bash knows [[ and ==, and it matches patterns there.
  if not is_known(left .. right) or right:find("[*?[]")
    or (words[1] == "[[" or operator == "==") and not self.is_bash then
    return "unknown"
  end
  local is_equal = plain(left) == plain(right)
  if operator == "=" or operator == "==" or operator == "-eq" and tonumber(left) then
    return tostring(is_equal)
  end
  return (operator == "!=" or operator == "-ne" and tonumber(left)) and tostring(not is_equal)
    or "unknown"
end

function Shell:start_program(words, is_exec, is_redirected)
  local command = { name = basename(words[1]), words = words, directory = self.directory,
    is_exec = is_exec, is_redirected = is_redirected }
  table.insert(self.commands, command)
  local is_endless = command.name == "sleep" and words[2] == "infinity"
    or command.name == "tail" and shell.is_waiting(command)
  if is_endless or is_exec then self.is_over, self.is_endless = true, is_endless or nil end
  return (HARMLESS[command.name] or FINITE[command.name]) and "likely" or "unknown"
end

function Shell:execute(words, is_redirected)
  local name = words[1]
  if (name == "true" or name == ":") and not is_redirected then
    return "true"
  elseif name == "false" or name == "exit" then
    self.is_over = name == "exit" or nil
    return (name == "false" or (tonumber(words[2] or "") or 0) ~= 0) and "false" or "true"
  elseif name == "[" or name == "[[" or name == "test" then
    return self:compare(words)
  elseif name == "export" then
    for index = 2, #words do self:assign(words[index], true) end
  elseif name == "cd" and words[2] then
    local is_absolute = words[2]:find("^/") or self.directory ~= ""
    self.directory = is_absolute and Setup.clean_path(words[2], self.directory) or ""
  elseif name == "exec" and words[2] then
    return self:start_program(table.move(words, 2, #words, 1, {}), true, is_redirected)
  elseif name == "unset" or name == "." or name == "source" or name == "eval" then
    self:give_up()
  elseif name == "set" and (words[2] or ""):find("^%-[euxo]+$") then
    self.stops_at_errors = true
    if words[3] and not (self.is_bash and words[3] == "pipefail") then self:give_up() end
  else
    return self:start_program(words, false, is_redirected)
  end
  return "true"
end

function Shell:simple_command(is_active)
  local assignments, tokens, is_redirected = {}, {}, false
  while self:peek() do
    local token = self:take_word()
    if token then
      table.insert(not tokens[1] and token.text:find("^[%a_][%w_]*=") and assignments or tokens,
        token)
    elseif self:peek():find("^%d?[<>][>&]?$") then
      self.index = self.index + 1
      local target = (self:take_word() or {}).text
      is_redirected = is_redirected or not (target == "/dev/null" or target == "1" or target == "2")
    else
      break
    end
  end
  if #assignments + #tokens == 0 then self:abort() end
  local name = tokens[1] and tokens[1].text
  self.may_set_variables = self.may_set_variables or name == "." or name == "source"
    or name == "eval"
    or name == "export" and tokens[2] and tokens[2].text:find('^"?[$`]') ~= nil
  if not is_active or self.is_over then return "unknown" end
  local words = list.map(tokens, function(token) return self:expand(token, name ~= "export") end)
  -- An assignment before a command applies only to that command, so it is followed only for the last one.
  if assignments[1] and name and name ~= "exec" and self:peek() then self.is_complete = false end
  for _, token in ipairs(assignments) do self:assign(self:expand(token), name ~= nil) end
  return name and self:execute(words, is_redirected) or "true"
end

function Shell:if_command(is_active)
  local status = self:block(is_active, true)
  if is_active and not self.is_over and status ~= "true" and status ~= "false" then
    self:give_up()
  end
  self:expect("then")
  local result = self:block(is_active and status == "true")
  local is_open = is_active and status == "false"
  local other
  if self:take("elif") then
    other = self:if_command(is_open)
  else
    other = self:take("else") and self:block(is_open) or "true"
    self:expect("fi")
  end
  return status == "true" and result or other
end

function Shell:case_command(is_active)
  local token, status = self:take_word(), "true"
  is_active = is_active and not self.is_over
  local subject = is_active and token and plain(self:expand(token))
  if subject and not is_known(subject) then self:give_up() end
  self:expect("in")
  self:skip_lines()
  while self:peek() and self:peek() ~= "esac" do
    local is_match = false
    self:take("(")
    repeat
      token = self:take_word()
      -- A quoted pattern is literal.
      if not token or token.text:find("[\"'\\].*[*?[]") then self:abort() end
      if token and subject and native.matches(self:expand(token), subject) then is_match = true end
    until not self:take("|")
    self:expect(")")
    local own = self:block(is_match)
    if is_match then subject, status = nil, own end
    self:take(";;")
    self:skip_lines()
  end
  self:expect("esac")
  return status
end

--- Only `while true` is followed, for one iteration. It is endless if nothing in it can leave it.
function Shell:loop(is_active, keyword)
  local first = self.index
  local is_forever = keyword == "while" and (self:peek() == "true" or self:peek() == ":")
  self:block(false)
  if is_active and not self.is_over and not (is_forever and self.index == first + 2) then
    self:give_up()
  end
  local is_entered = is_active and not self.is_over
  self:expect("do")
  self:block(is_active)
  for index = first, is_entered and self.index - 1 or 0 do
    is_forever = is_forever and not LOOP_EXITS[self.tokens[index].text]
  end
  if is_entered and not is_forever then self:give_up() end
  if is_entered then self.is_over, self.is_endless = true, is_forever end
  self:expect("done")
  return "unknown"
end

function Shell:command(is_active)
  local keyword, status = self:peek(), nil
  if self:take("if") then
    status = self:if_command(is_active)
  elseif self:take("case") then
    status = self:case_command(is_active)
  elseif self:take("while") or self:take("until") or self:take("for") then
    status = self:loop(is_active, keyword)
  elseif keyword == "!" or keyword == "{" then
    self:abort()
  else
    status = self:simple_command(is_active)
  end
  if self:take("|") or self:take("&") then
    self:give_up()
    self.is_endless = nil
    self:skip_lines()
    if self:peek() then self:command(false) end
  end
  return status or "unknown"
end

function Shell:and_or(is_active, is_condition)
  local keyword, status = self:peek(), self:command(is_active)
  local is_tested = is_condition or self:peek() == "&&" or self:peek() == "||"
  if self.stops_at_errors and TESTS[keyword] and is_active and not self.is_over and not is_tested
    and status ~= "true" then
    self:give_up()
  end
  while self:peek() == "&&" or self:peek() == "||" do
    local is_and = self:take("&&") or not self:take("||")
    self:skip_lines()
    -- A program's failure does not matter if the script then only goes on, or exits.
    local is_moot = not is_and and (self:peek() == "true" or self:peek() == "exit")
    if is_active and not self.is_over and not is_moot
      and (status == "unknown" or status == "likely" and not is_and) then
      self:give_up()
    end
    local runs = (status ~= "false") == is_and and not self.is_over
    local own = self:command(is_active and runs)
    status = runs and own or status
  end
  return status
end

--- Runs commands up to a word that ends a block. Returns the status of the last one that ran.
function Shell:block(is_active, is_condition)
  local status = "true"
  self:skip_lines()
  while self:peek() and not BLOCK_ENDS[self:peek()] do
    local was_over = self.is_over
    local own = self:and_or(is_active, is_condition)
    if not was_over then status = own end
    if not (self:take(";") or self:take("\n") or not self:peek() or BLOCK_ENDS[self:peek()]) then
      self:abort()
    end
    self:skip_lines()
  end
  return status
end

--- Returns the script of `sh -c SCRIPT`, or of `sh FILE` if the file is mounted.
local function find_script(words, read_file)
  if not SHELLS[basename(words[1] or "")] then return nil end
  for index = 2, #words do
    if words[index]:find("^%-%a*c%a*$") then return words[index + 1] end
  end
  local text = (words[2] or ""):find("^/") and read_file(words[2])
  return text and is_known(text) and plain(text) or nil
end

---@param words string[] the command line
---@param environment table<string, string>
---@param directory string the working directory; "" if it is unknown
---@param read_file fun(path: string): string? returns the text of a mounted file
---@return import.Trace
function shell.run(words, environment, directory, read_file)
  if INIT_PROGRAMS[basename(words[1] or "")] and words[2] == "--" and words[3] then
    words = table.move(words, 3, #words, 1, {})
  end
  local script = find_script(words, read_file)
  local self = setmetatable({ commands = {}, exported = value.new_map(), is_complete = true,
    environment = environment, variables = setmetatable({}, { __index = environment }),
    directory = directory, read_file = read_file, is_bash = basename(words[1] or "") == "bash",
    stops_at_errors = (words[2] or ""):find("^%-%a*e") ~= nil,
    tokens = script and #script <= SCRIPT_BYTES_MAX and tokenize(script) or nil, index = 1 }, Shell)
  if self.tokens then
    local status = self:block(true)
    if self:peek() then self:abort() end
    self.has_failed = self.is_complete and not self.is_endless and status == "false"
  elseif script or not words[1] then
    self:give_up()
  elseif words[1] ~= "true" then
    self:start_program(words, true, false)
  end
  return self --[[@as import.Trace]]
end

-- Questions about a trace

--- Returns true if the command ends at once, and changes nothing.
---@param command import.Command
---@return boolean
function shell.is_harmless(command)
  return HARMLESS[command.name] and not command.is_redirected
    and not (command.name == "env" and command.words[2]) or false
end

--- Returns true for `sleep`, and for a `tail` that follows files even if they do not exist.
---@param command import.Command
---@return boolean
function shell.is_waiting(command)
  local line = table.concat(command.words, "\n") .. "\n"
  return not command.is_redirected and (command.name == "sleep"
    or command.name == "tail" and value.contains(line, "\n-F\n", "\n-f\n/dev/null\n"))
end

--- Returns true if the script certainly ends within an hour.
---@param trace import.Trace
---@return boolean
function shell.exits(trace)
  for _, command in ipairs(trace.commands) do
    local seconds = command.name == "sleep" and (tonumber(command.words[2] or "") or math.huge) or 0
    if seconds >= 3600
      or not (shell.is_harmless(command) or FINITE[command.name] or FALLIBLE[command.name]
        or command.is_redirected and HARMLESS[command.name]) then
      return false
    end
  end
  return trace.is_complete and not trace.is_endless
end

--- Returns the absolute paths of the directories from which `rm -r` or `find -delete` removes files of any name.
---@param trace import.Trace
---@return string[]
function shell.deleted_directories(trace)
  local paths = {}
  for _, command in ipairs(trace.commands) do
    local words, line = command.words, table.concat(command.words, "\n") .. "\n"
    local is_remove = command.name == "rm" and line:find("\n%-%a*[rR]")
    local is_find = command.name == "find" and value.contains(line, "\n-delete\n", "\n-exec\nrm\n")
      and not value.contains((line:gsub("\n%-name\n%*%.parquet\n", "\n")), "name\n", "path\n",
        "regex\n", "\n-empty\n", "\n-maxdepth\n")
    for index = 2, is_remove and #words or is_find and 2 or 0 do
      if not words[index]:find("^%-")
        and (words[index]:find("^/") or command.directory ~= "") then
        table.insert(paths,
          (Setup.clean_path(plain(words[index]), command.directory):gsub("/%*$", "")))
      end
    end
  end
  return paths
end

return shell
