-- Parses Lua source into the statements, calls, fields and literals that the shrinker can remove or change.
--
-- Every valid program is accepted unless it is nested too deeply, and so are some invalid ones. Operators and names
-- get no nodes. The cost is linear in the length of the text.
local list = require "sim.base.lua.list"

local lua_tree = {}

local DEPTH_MAX = 180

---@class shrink.Node
---@field kind "block"|"statement"|"function"|"table"|"field"|"call"|"number"|"string"
---@field statement? "local"|"assignment"|"call"|"if"|"loop"|"do"|"return"|"other"
---@field name? string the method of a call, or the key of a field
---@field first integer the position of the first byte; a call begins at the name of its method
---@field last integer the position of the last byte; a field includes its separator
---@field parent? shrink.Node
---@field index integer the position in Tree.nodes
---@field after integer the index that follows the last descendant
---@field [integer] shrink.Node the children

---@class shrink.Tree
---@field text string
---@field nodes shrink.Node[] in source order, each parent before its children
---@field returned? shrink.Node the table constructor that the text returns

local KEYWORDS = list.set_of [[and break do else elseif end false for function goto if in local nil
  not or repeat return then true until while]]
local LONG_SYMBOLS = list.set_of "... .. == ~= <= >= << >> // ::"
local UNARY = list.set_of "not - # ~"
local BINARY = list.set_of "+ - * / // ^ % & ~ | >> << .. < <= > >= == ~= and or"
local CONSTANTS = list.set_of "nil true false ..."
local BLOCK_ENDS = list.set_of "<eof> end else elseif until"

-- Tokens ------------------------------------------------------------------------------------------

--- Returns the last byte of the long string that opens at `at`, or nil if none opens there.
local function long_string_end(text, at)
  local level, inside = text:match("^%[(=*)%[()", at)
  if not level then return nil end
  return select(2, text:find("]" .. level .. "]", inside, true)) or #text
end

--- Returns the position of the closing quote, or the end of the text if that is missing.
---@param text string
---@param at integer the position of the opening quote
---@return integer
function lua_tree.string_end(text, at)
  local special = "[\\" .. text:sub(at, at) .. "]"
  local found = text:find(special, at + 1)
  while found and text:sub(found, found) == "\\" do found = text:find(special, found + 2) end
  return found or #text
end

local function number_end(text, at)
  local signed_exponent = text:find("^0[xX]", at) and "^[pP][+-]" or "^[eE][+-]"
  while text:find("^[%w_.]", at) and not text:find("^%.%.", at) do
    at = at + (text:find(signed_exponent, at) and 2 or 1)
  end
  return at - 1
end

--- Returns the first position from `at` on that is neither white space nor part of a comment.
local function skip_blank(text, at)
  while true do
    at = text:match("^%s*()", at)
    if not text:find("^%-%-", at) then return at end
    at = (long_string_end(text, at + 2) or text:find("\n", at, true) or #text) + 1
  end
end

--- Returns the token at `at` and its last byte. Keywords and symbols are their own text.
local function scan(text, at)
  local word = text:match("^[%a_][%w_]*", at)
  if word then return KEYWORDS[word] and word or "<name>", at + #word - 1 end
  local byte = text:sub(at, at)
  if byte == "" then return "<eof>", at - 1 end
  if byte == '"' or byte == "'" then return "<string>", lua_tree.string_end(text, at) end
  if text:find("^%.?%d", at) then return "<number>", number_end(text, at) end
  local last = byte == "[" and long_string_end(text, at)
  if last then return "<string>", last end
  local symbol = text:match("^%.%.%.", at) or text:sub(at, at + 1)
  if LONG_SYMBOLS[symbol] then return symbol, at + #symbol - 1 end
  return byte, at
end

-- The parser raises SYNTAX_ERROR at the first token that does not fit. ----------------------------

local SYNTAX_ERROR = {}
local Parser = {}
Parser.__index = Parser

function Parser:advance()
  self.previous_last = self.last
  self.first = skip_blank(self.text, self.last + 1)
  self.token, self.last = scan(self.text, self.first)
end

function Parser:accept(token)
  if self.token ~= token then return false end
  self:advance()
  return true
end

function Parser:expect(token)
  if not self:accept(token) then error(SYNTAX_ERROR) end
end

--- Adds a node for the tokens that `rule` consumes.
function Parser:node(kind, rule)
  local parent, index = self.parent, #self.nodes + 1
  local node = { kind = kind, first = self.first, parent = parent, index = index }
  if parent then parent[#parent + 1] = node end
  self.nodes[index], self.parent = node, node
  rule(self, node)
  node.last, node.after = math.max(self.previous_last, node.first - 1), #self.nodes + 1
  self.parent = parent
end

function Parser:nest(levels)
  self.depth = self.depth + levels
  if self.depth > DEPTH_MAX then error(SYNTAX_ERROR) end
end

-- Expressions -------------------------------------------------------------------------------------

function Parser:expressions()
  repeat self:expression() until not self:accept(",")
end

function Parser:block_and_end()
  self:node("block", self.block)
  self:expect("end")
end

function Parser:function_body()
  self:expect("(")
  while not self:accept(")") do
    if not self:accept("...") then self:expect("<name>") end
    if self.token ~= ")" then self:expect(",") end
  end
  self:block_and_end()
end

function Parser:anonymous_function()
  self:expect("function")
  self:function_body()
end

function Parser:field(node)
  if self.token == "<name>" and scan(self.text, skip_blank(self.text, self.last + 1)) == "=" then
    node.name = self.text:sub(self.first, self.last)
    self:advance()
    self:expect("=")
  elseif self:accept("[") then
    self:expression()
    self:expect("]")
    self:expect("=")
  end
  self:expression()
  if not self:accept(",") then self:accept(";") end
end

function Parser:constructor()
  self:expect("{")
  while not self:accept("}") do self:node("field", self.field) end
end

--- Parses the arguments of a call. Returns false if no argument list follows.
function Parser:arguments()
  if self.token == "<string>" then
    self:node("string", self.advance)
  elseif self.token == "{" then
    self:node("table", self.constructor)
  elseif self:accept("(") then
    if self.token ~= ")" then self:expressions() end
    self:expect(")")
  else
    return false
  end
  return true
end

function Parser:method_call(node)
  node.name = self.text:sub(self.first, self.last)
  self:expect("<name>")
  if not self:arguments() then error(SYNTAX_ERROR) end
end

function Parser:suffixed_expression()
  if self:accept("(") then
    self:expression()
    self:expect(")")
  else
    self:expect("<name>")
  end
  while true do
    if self:accept(".") then
      self:expect("<name>")
    elseif self:accept("[") then
      self:expression()
      self:expect("]")
    elseif self:accept(":") then
      self:node("call", self.method_call)
    elseif not self:arguments() then
      return
    end
  end
end

function Parser:operand()
  while UNARY[self.token] do self:advance() end
  if self.token == "<number>" then return self:node("number", self.advance) end
  if self.token == "<string>" then return self:node("string", self.advance) end
  if self.token == "{" then return self:node("table", self.constructor) end
  if self.token == "function" then return self:node("function", self.anonymous_function) end
  if CONSTANTS[self.token] then return self:advance() end
  return self:suffixed_expression()
end

--- Parses an expression. Ignores operator precedence, which has no effect on where an expression ends.
function Parser:expression()
  self:nest(1)
  repeat self:operand() until not (BINARY[self.token] and self:accept(self.token))
  self:nest(-1)
end

-- Statements --------------------------------------------------------------------------------------

--- Parsers by a statement's first token. Each parses the rest, and returns the statement's kind (Node.statement).
local statements = {}

statements["if"] = function(parser)
  repeat
    parser:expression()
    parser:expect("then")
    parser:node("block", parser.block)
  until not parser:accept("elseif")
  if parser:accept("else") then parser:node("block", parser.block) end
  parser:expect("end")
  return "if"
end

statements["for"] = function(parser)
  repeat parser:expect("<name>") until not parser:accept(",")
  if not parser:accept("=") then parser:expect("in") end
  parser:expressions()
  parser:expect("do")
  parser:block_and_end()
  return "loop"
end

statements["while"] = function(parser)
  parser:expression()
  parser:expect("do")
  parser:block_and_end()
  return "loop"
end

statements["repeat"] = function(parser)
  parser:node("block", parser.block)
  parser:expect("until")
  parser:expression()
  return "loop"
end

statements["do"] = function(parser)
  parser:block_and_end()
  return "do"
end

statements["local"] = function(parser)
  if parser:accept("function") then
    parser:expect("<name>")
    parser:function_body()
    return "local"
  end
  repeat
    parser:expect("<name>")
    if parser:accept("<") then
      parser:expect("<name>")
      parser:expect(">")
    end
  until not parser:accept(",")
  if parser:accept("=") then parser:expressions() end
  return "local"
end

statements["return"] = function(parser)
  if not BLOCK_ENDS[parser.token] and parser.token ~= ";" then parser:expressions() end
  parser:accept(";")
  return "return"
end

statements["function"] = function(parser)
  repeat parser:expect("<name>") until not (parser:accept(".") or parser:accept(":"))
  parser:function_body()
end

statements["::"] = function(parser)
  parser:expect("<name>")
  parser:expect("::")
end

statements["goto"] = function(parser) parser:expect("<name>") end
statements["break"] = function() end
statements[";"] = function() end

function Parser:statement(node)
  local rule = statements[self.token]
  if rule then
    self:advance()
    node.statement = rule(self) or "other"
    return
  end
  repeat self:suffixed_expression() until not self:accept(",")
  node.statement = self:accept("=") and "assignment" or "call"
  if node.statement == "assignment" then self:expressions() end
end

function Parser:block()
  self:nest(1)
  while not BLOCK_ENDS[self.token] do self:node("statement", self.statement) end
  self:nest(-1)
end

-- Trees -------------------------------------------------------------------------------------------

local function returned_table(text, chunk)
  for index = #chunk, 1, -1 do
    local statement, value = chunk[index], chunk[index][1]
    if statement.statement == "return" then
      local is_table = value and value.kind == "table" and value.last == statement.last
        and value.first == skip_blank(text, statement.first + #"return")
      return is_table and value or nil
    end
  end
end

--- Returns nil if the text has a syntax error or is nested too deeply.
---@param text string
---@return shrink.Tree?
function lua_tree.parse(text)
  local shebang = text:match("^#[^\n]*") or ""
  local parser = setmetatable({ text = text, nodes = {}, last = #shebang, depth = 0 }, Parser)
  parser:advance()
  local is_parsed, problem = pcall(parser.node, parser, "block", parser.block)
  if not is_parsed and problem ~= SYNTAX_ERROR then error(problem, 0) end
  if not is_parsed or parser.token ~= "<eof>" then return nil end
  return { text = text, nodes = parser.nodes, returned = returned_table(text, parser.nodes[1]) }
end

---@param tree shrink.Tree
---@param node shrink.Node
---@return string
function lua_tree.source(tree, node)
  return tree.text:sub(node.first, node.last)
end

--- Returns the field with this key in the table constructor of the parsed file's `return` statement.
---@param tree shrink.Tree
---@param key string
---@return shrink.Node?
function lua_tree.returned_field(tree, key)
  for _, field in ipairs(tree.returned or {}) do
    if field.name == key then return field end
  end
  return nil
end

return lua_tree
