-- Columns for html.Section. Each constructor takes a title and a getter: the key of a member of the row, or a function
-- of the row. A cell whose value is nil stays empty.
local format = require "sim.base.lua.format"
local html = require "reports.run.html"

local columns = {}

---@param kind string
---@param show fun(value: any): html.Cell
---@return fun(title: string, getter: string|fun(row: any): any): html.Column
local function make_column_constructor(kind, show)
  return function(title, getter)
    return { title, kind, function(row)
      local value
      if type(getter) == "string" then value = row[getter] else value = getter(row) end
      return value and show(value) or ""
    end }
  end
end

local function format_unchanged(value) return value end
local function format_as_code(text) return html.fragment("<code>%s</code>", html.path(text)) end
local function make_number_formatter(template)
  return function(number) return template:format(number) end
end

columns.name = make_column_constructor("name", format_unchanged)
columns.text = make_column_constructor("text", format_unchanged)
columns.sentence = make_column_constructor("path", format_unchanged)
columns.path = make_column_constructor("path", format_as_code)
columns.keyword = make_column_constructor("name", format_as_code)
columns.count = make_column_constructor("number", make_number_formatter("%.0f"))
columns.real = make_column_constructor("number", make_number_formatter("%.6g"))
columns.percent = make_column_constructor("number", make_number_formatter("%.0f %%"))
columns.moment = make_column_constructor("number", make_number_formatter("%.3f s"))
columns.seconds = make_column_constructor("number", format.seconds)
columns.bytes = make_column_constructor("number", format.bytes)

return columns
