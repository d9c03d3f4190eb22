-- Follows a container's command through the part of the POSIX shell that start scripts use: variables, `case`, `if`,
-- comparisons, && and ||. It runs nothing. It gives up at any branch that the input does not decide, and wherever
-- dash or bash might do something else. Do not add grammar: a script that is not followed is reported as not judged.
local Setup = require "sim.tools.import.workload.setup"
local list = require "sim.base.lua.list"
local native = require "sim.tools.import.native"
local value = require "sim.tools.import.value"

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
---@field may_stop? boolean a `cd` may fail
---@field is_endless? boolean the script certainly never ends
---@field has_failed? boolean it certainly ends with an error
---@field may_set_variables? boolean it reads variables from a file or from a program

local SCRIPT_BYTES_MAX, WORD_BYTES_MAX = 16384, 4096
local SHELLS, INIT_PROGRAMS = value.set_of "sh ash dash bash", value.set_of "tini dumb-init"
-- These programs change nothing, and succeed without arguments or with those that match the pattern.
local HARMLESS = { echo = "", printf = "^[^-%%][^%%]*$", date = "^%+%S*$", id = "^%-[ug]$",
  uname = "^%-a$", hostname = "^$", pwd = "^$", sync = "^$", env = "^$", printenv = "^$" }
local RESERVED = value.set_of "then elif else fi do done esac in { } ]] function select time coproc"
-- The shell gives these variables a meaning, or refuses to assign them.
local SPECIAL = value.set_of [[PATH CDPATH IFS PWD OPTIND UID EUID PPID GROUPS RANDOM SECONDS LINENO
  SHELLOPTS BASHOPTS BASHPID _]]
-- These programs end by themselves, and normally succeed.
local FINITE = value.set_of "mkdir chown chmod touch cp mv rm ln ls df du sleep sysctl ulimit umask"
-- These programs end by themselves, but a script may branch on their result.
local FALLIBLE = value.set_of "find curl wget nslookup tar"
local BLOCK_ENDS = value.set_of "then elif else fi do done esac ;;"
local LOOP_EXITS = value.set_of "break exit exec"
local UNKNOWN = Setup.UNKNOWN

local function basename(path) return path:match("[^/]*$") end
local function is_known(text) return not text:find("[" .. Setup.POD .. UNKNOWN .. "]") end
local function plain(text) return (text:gsub(Setup.SECRET, "")) end
local function is_decimal(text) return text == "0" or #text < 10 and text:find("^[1-9]%d*$") end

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
    -- The shell may expand these characters, or reject a substitution even in a branch that does not run.
    if source and not (source:find("^%$[%w_]+$") or source:find("^%${[%a_][%w_#*:./-]*}$")
      or source:find("^%$?[(`]hostname.$") or source:find("^%$?[(`]cat [%w_./-]+.$"))
      or piece == "$" or not is_quoted and (piece == "~" or piece == "{") then
      parts.is_doubtful = true
    end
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
  self.index, self.is_complete = self.index + 1, self.is_complete and not token.parts.is_doubtful
  return token
end

--- Returns the value of $NAME, ${...} or $(...), or nil if it cannot be followed.
function Shell:substitute(source)
  local command = source:match("^%$%((.*)%)$") or source:match("^`(.*)`$")
  if command == "hostname" then return self.environment.HOSTNAME end
  if command then
    local path = command:match("^cat%s+(/[%w_./-]+)$")
    local text = path and self.read_file(path)
    return text and (text:gsub("\n+$", ""))
  end
  local name, operator = source:match("^%${?([%w_]+)([^}]*)")
  local text = self.variables[name]
  if operator == "" then return text end
  if operator == "##*-" and text and is_known(text) then
    return (text:match(Setup.SECRET) or "") .. text:match("[^-]*$")
  end
  local default = operator and operator:match("^:%-([%w_./:-]*)$")
  return default and text and (text == "" and default or text)
end

function Shell:expand(token, may_split)
  local pieces, bytes = {}, 0
  for index, part in ipairs(token.parts) do
    local text = part.text or self:substitute(part.source)
    local is_split = may_split and text and part.source and not part.is_quoted
      and (text:find("[%s*?[]") or text == "" and token.parts[1].source)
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
  -- An assignment after the node has run would be taken for one of its settings.
  local last = self.commands[#self.commands]
  if SPECIAL[name] or not name:find("^[%a_][%w_]*$")
    or last and not (HARMLESS[last.name] or FINITE[last.name] or FALLIBLE[last.name]) then
    self.is_complete = false
  end
  self.variables[name] = text or self.variables[name]
  -- `export NAME` also applies to a later assignment.
  if is_exported or self.exported[name] or self.environment[name] then
    value.put(self.exported, name, self.variables[name] or "")
  end
end

-- A status is "true", "false", "unknown", or "likely" for a program that normally succeeds.

function Shell:compare(words)
  if words[1] ~= "test" and ("]"):rep(#words[1]) ~= table.remove(words) then
    return "unknown"
  end
  local left, operator, right = words[2], words[3], words[4]
  if #words == 3 and (left == "-z" or left == "-n") then
    left, operator, right = operator, left == "-z" and "=" or "!=", ""
  elseif #words ~= 4 then
    return "unknown"
  end
  -- Only bash knows [[ and ==, and it matches patterns there.
  if not is_known(left .. right) or (left .. right):find("[*?[!(]")
    or (words[1] == "[[" or operator == "==") and not self.is_bash then
    return "unknown"
  end
  local is_equal = plain(left) == plain(right)
  local are_numbers = is_decimal(left) and is_decimal(right)
  if operator == "=" or operator == "==" or operator == "-eq" and are_numbers then
    return tostring(is_equal)
  end
  return (operator == "!=" or operator == "-ne" and are_numbers) and tostring(not is_equal)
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
    local status = self:compare(words)
    if status == "unknown" then self.is_complete = false end
    return status
  elseif name == "export" then
    for index = 2, #words do self:assign(words[index], true) end
  elseif name == "cd" and words[2] then
    local is_absolute = words[2]:find("^/") or self.directory ~= ""
    self.directory = is_absolute and Setup.clean_path(words[2], self.directory) or ""
    -- Any other directory may not exist.
    self.may_stop = self.may_stop or words[3] ~= nil or words[2]:find("..", 1, true) ~= nil
      or self.directory ~= self.first_directory and self.directory ~= Setup.ARC_DIRECTORY
  elseif name == "exec" and words[2] then
    return self:start_program(table.move(words, 2, #words, 1, {}), true, is_redirected)
  elseif name == "unset" or name == "." or name == "source" or name == "eval" then
    self:give_up()
  elseif name == "set" and (words[2] or ""):find("^%-[eux]*o?$") then
    self.stops_at_errors = true
    local rest = words[2]:match("o?$") .. table.concat(words, " ", 3)
    if rest ~= "" and not (self.is_bash and rest == "opipefail") then self:give_up() end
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
      local operator = self:peek()
      self.index = self.index + 1
      local target = self:take_word()
      if not target then self:abort() end
      local text = operator .. (target or { text = "" }).text
      is_redirected = is_redirected
        or not (text:find("^[12]?>>?/dev/null$") or text:find("^[12]?>&[12]$"))
    else
      break
    end
  end
  local name = tokens[1] and tokens[1].text
  if #assignments + #tokens == 0 or RESERVED[name] then self:abort() end
  -- bash parses [[ even in a branch that does not run.
  if name == "[[" and (not is_active or self.is_over) then self.is_complete = false end
  self.may_set_variables = self.may_set_variables or name == "." or name == "source"
    or name == "eval"
    or name == "export" and tokens[2] and tokens[2].text:find('^"?[$`]') ~= nil
  if not is_active or self.is_over then return "unknown" end
  local words, command_count = list.map(tokens, function(token)
    return self:expand(token, not (name == "export" and token.text:find("^[%a_][%w_]*=")))
  end), #self.commands
  -- An assignment before a command applies only to that command, so it is followed only for the last one.
  if assignments[1] and name and name ~= "exec" and self:peek() then self.is_complete = false end
  for _, token in ipairs(assignments) do self:assign(self:expand(token), name ~= nil) end
  local status = name and self:execute(words, is_redirected) or "true"
  if is_redirected and #self.commands == command_count then self.is_complete = false end
  return status
end

function Shell:if_command(is_active)
  local status = self:block(is_active, "condition")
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
      -- A quoted pattern is literal, and shells differ in [^...].
      if not token or token.text:find("[\"'].*[*?[]") or token.text:find("[$`\\^]") then
        self:abort()
      end
      if token and subject and native.matches(self:expand(token), subject) then is_match = true end
    until not self:take("|")
    self:expect(")")
    local own = self:block(is_match, "case")
    if is_match then subject, status = nil, own end
    if self:peek() ~= "esac" then self:expect(";;") end
    self:skip_lines()
  end
  self:expect("esac")
  return status
end

--- Only `while true` is followed, for one iteration. It is endless if nothing in it can leave it.
function Shell:loop(is_active, keyword)
  local first = self.index
  local is_forever = keyword == "while" and (self:peek() == "true" or self:peek() == ":")
  self.is_complete = self.is_complete and is_forever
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
  local status, has_run = self:command(is_active), true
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
    status, has_run = runs and own or status, runs
  end
  if self.stops_at_errors and is_active and has_run and status == "false"
    and not (is_condition or self.is_over) then
    self:give_up()
  end
  return status
end

--- Runs commands up to a word that ends a block. Returns the status of the last one that ran.
---@param is_active boolean
---@param kind? "condition"|"case" only a branch of `case` may be empty
---@return string
function Shell:block(is_active, kind)
  local status = "true"
  self:skip_lines()
  if kind ~= "case" and BLOCK_ENDS[self:peek()] then self:abort() end
  while self:peek() and not BLOCK_ENDS[self:peek()] do
    local was_over = self.is_over
    local own = self:and_or(is_active, kind == "condition")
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

--- Returns true if the shell's options do no more than print commands and stop at errors.
local function has_plain_options(words, is_bash)
  local line = table.concat(words, " ", 2):gsub(is_bash and "o pipefail " or "^$", " ", 1)
  for word in line:gmatch("%S+") do
    if not word:find("^%-[eux]*$") then
      return (word:find("^%-[ceux]+$") or word:find("^/")) ~= nil
    end
  end
  return false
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
    directory = directory, first_directory = directory,
    read_file = read_file, is_bash = basename(words[1] or "") == "bash",
    stops_at_errors = words[2] ~= "-c" and (words[2] or ""):find("^%-") ~= nil,
    tokens = script and #script <= SCRIPT_BYTES_MAX and tokenize(script) or nil, index = 1 }, Shell)
  if self.tokens then
    self.is_complete = has_plain_options(words, self.is_bash)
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
  local name, words = command.name, command.words
  local directory, arguments = words[1]:sub(1, -#name - 1), table.concat(words, " ", 2)
  return HARMLESS[name] ~= nil and not command.is_redirected
    and (directory == "" or directory == "/bin/")
    and (#words == 1 and name ~= "printf" or arguments:gsub("%%s", "s"):find(HARMLESS[name]) ~= nil)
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
      or not (HARMLESS[command.name] or FINITE[command.name] or FALLIBLE[command.name])
      or command.name == "env" and command.words[2] then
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
