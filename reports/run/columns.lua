-- Columns for html.Section. Each constructor takes a title and a getter: the key of a member of the row, or a function
-- of the row. A cell whose value is nil stays empty.
local format = require "sim.base.lua.format"
local html = require "reports.run.html"

local columns = {}

---@param kind string
---@param show fun(value: any): html.Cell
---@return fun(title: string, getter: string|fun(row: any): any): html.Column
local function column_of(kind, show)
  return function(title, getter)
    return { title, kind, function(row)
      local value
      if type(getter) == "string" then value = row[getter] else value = getter(row) end
      return value and show(value) or ""
    end }
  end
end

local function as_is(value) return value end
local function as_code(text) return html.fragment("<code>%s</code>", html.path(text)) end
local function printf(template)
  return function(number) return template:format(number) end
end

columns.name = column_of("name", as_is)
columns.text = column_of("text", as_is)
columns.sentence = column_of("path", as_is)
columns.path = column_of("path", as_code)
columns.code = column_of("text", as_code)
columns.keyword = column_of("name", as_code)
columns.count = column_of("number", printf("%.0f"))
columns.real = column_of("number", printf("%.6g"))
columns.percent = column_of("number", printf("%.0f %%"))
columns.moment = column_of("number", printf("%.3f s"))
columns.seconds = column_of("number", format.seconds)
columns.bytes = column_of("number", format.bytes)

return columns
