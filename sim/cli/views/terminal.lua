-- Runs a view, and holds what all views need. A view is a function(out, document) that prints through `out`.
local native = ...
local list = require "sim.base.lua.list"
local terminal = { map = list.map, head = list.head, group = list.group }

local COLOURS = {
  plain = "\27[0m", bold = "\27[1m", dim = "\27[2m",
  red = "\27[31m", green = "\27[32m", yellow = "\27[33m",
}

--- Escapes text so that it stays on one line and cannot act as a terminal escape or CI command (sim/base/printable.h).
---@type fun(text: string): string
terminal.escape = native.one_line

---@class terminal.Output
---@field line fun(template: string, ...) prints an escaped line; text from a scenario or a user needs this
---@field raw fun(template: string, ...) prints a line as it is, such as one with colours
---@field command fun(template: string, ...) prints an escaped line with a command, which must not be wrapped
---@field item fun(importance: screen.Importance, noun?: string) starts an item of a screen; elsewhere it does nothing
---@field write fun(text: string) prints text as it is, without a line end
---@field colour fun(name: string): string returns the code that starts a colour, or "" without colours
---@field paint fun(name: string, text: string): string returns the text in a colour

--- Returns what a view prints. cli_view calls this function.
---@param request { view: string, has_colour: boolean, document: any }
---@return string
function terminal.render(request)
  local parts, out = {}, {}
  function out.write(text) parts[#parts + 1] = text end
  function out.raw(template, ...) out.write(template:format(...) .. "\n") end
  function out.line(template, ...) out.write(terminal.escape(template:format(...)) .. "\n") end
  out.command = out.line
  function out.item() end
  function out.colour(name) return request.has_colour and COLOURS[name] or "" end
  function out.paint(name, text) return out.colour(name) .. text .. out.colour("plain") end
  local module, name = request.view:match("(.*)%.(.*)")
  require("sim.cli.views." .. module)[name](out, request.document)
  return table.concat(parts)
end

--- Returns "1 file" or "2 files".
---@param number integer
---@param singular string
---@param plural? string by default the singular and an s
---@return string
function terminal.count(number, singular, plural)
  return number .. " " .. (number == 1 and singular or plural or singular .. "s")
end

--- Returns `label` followed by the words of `text`, in lines of at most 100 columns that start at `column`.
---@param label string it gets a line of its own if it reaches the column
---@param text string
---@param column integer
---@return string
function terminal.wrap(label, text, column)
  local lines, words, width = {}, {}, column
  for word in text:gmatch("[^ \n]+") do
    if #words > 0 and width + #word > 100 then
      lines[#lines + 1], words, width = table.concat(words, " "), {}, column
    end
    words[#words + 1], width = word, width + #word + 1
  end
  lines[#lines + 1] = table.concat(words, " ")
  local indent = "\n" .. (" "):rep(column)
  local gap = label ~= "" and #label >= column and indent or (" "):rep(column - #label)
  return label .. gap .. table.concat(lines, indent)
end

return terminal
