-- A table that can be shown on a terminal, in Markdown and on a page. User text is never treated as markup.
local html = require "reports.run.html"
local list = require "sim.base.lua.list"

local grid = {}

---@class grid.Cell
---@field text string
---@field tone? "good"|"bad"|"warn"
---@field is_name? boolean The text comes from a user.
---@field importance? "minor"|"essential" that of the row which this cell names
---@field link? string another page of the report

---@class grid.Column: grid.Cell The cell that heads a column.
---@field is_number boolean
---@field cell_of fun(item: any): grid.Cell|string

---@class grid.Grid
---@field title string
---@field columns grid.Column[]
---@field rows grid.Cell[][]

--- Makes a table with a row for each item.
---@param title string
---@param items any[]
---@param columns grid.Column[]
---@return grid.Grid
function grid.new(title, items, columns)
  local rows = {}
  for index, item in ipairs(items) do
    rows[index] = {}
    for at, column in ipairs(columns) do
      local cell = column.cell_of(item)
      rows[index][at] = type(cell) == "string" and { text = cell } or cell
    end
  end
  return { title = title, columns = columns, rows = rows }
end

--- Exchanges the rows and the columns of a table.
---@param source grid.Grid
---@return grid.Grid
function grid.transpose(source)
  local function head_of(at) return source.columns[at] end
  local columns = { list.copy(source.columns[1], { cell_of = head_of }) }
  for _, row in ipairs(source.rows) do
    columns[#columns + 1] =
      list.copy(row[1], { is_number = true, cell_of = function(at) return row[at] end })
  end
  return grid.new(source.title,
    list.map(source.columns, function(_, at) return at > 1 and at end), columns)
end

--- Counts the characters of UTF-8 text, which need not be valid.
---@param text string
---@return integer
function grid.width(text)
  return #text:gsub("[\128-\191]", "")
end

grid.COLUMNS = 120

--- Returns lists of column numbers that each fit on a terminal, and begin with the columns that name a row.
local function split_columns(widths, key_count)
  local parts, used = {}, math.huge
  for at = key_count + 1, #widths do
    if used + widths[at] > grid.COLUMNS then
      parts[#parts + 1], used = {}, 0
      for key = 1, key_count do parts[#parts][key], used = key, used + widths[key] + 2 end
    end
    table.insert(parts[#parts], at)
    used = used + widths[at] + 2
  end
  return parts
end

--- Returns the table as aligned lines, without a final newline.
---@param source grid.Grid
---@param paint fun(tone: string, text: string): string
---@param key_count integer? splits a wide table, and repeats this many columns in each part
---@return string
function grid.terminal(source, paint, key_count)
  local rows = table.move(source.rows, 1, #source.rows, 2, { source.columns })
  local widths = {}
  for _, row in ipairs(rows) do
    for at, cell in ipairs(row) do widths[at] = math.max(widths[at] or 0, grid.width(cell.text)) end
  end
  local function align(row, columns)
    return table.concat(list.map(columns, function(at, place)
      local cell = row[at]
      local text = cell.tone and paint(cell.tone, cell.text) or cell.text
      local blank = (" "):rep(widths[at] - grid.width(cell.text))
      local padded = place < #columns and text .. blank or text
      return source.columns[at].is_number and blank .. text or padded
    end), "  "):match("^(.-) *$")
  end
  local parts = split_columns(widths, math.min(key_count or #widths, #widths - 1))
  return table.concat(list.map(parts, function(columns)
    return table.concat(list.map(rows, function(row) return align(row, columns) end), "\n")
  end), "\n\n")
end

--- Returns the text as a Markdown code span, so that nothing in it renders as markup, a link or an @mention.
---@param text string
---@return string
function grid.code(text)
  local longest = 0
  for ticks in text:gmatch("`+") do longest = math.max(longest, #ticks) end
  local fence, space = ("`"):rep(longest + 1), longest > 0 and " " or ""
  return fence .. space .. (text == "" and " " or text:gsub("[\r\n]", " ")) .. space .. fence
end

local function markdown_row(cells)
  local texts = {}
  for at, cell in ipairs(cells) do
    if cell.is_name then
      texts[at] = grid.code(cell.text):gsub("|", "\\|") -- A bar ends a cell even inside code.
    else
      local text = cell.text:gsub("%*", "\\*")
      texts[at] = cell.tone == "bad" and "**" .. text .. "**" or text
    end
  end
  return "| " .. table.concat(texts, " | ") .. " |\n"
end

--- Returns the first rows as Markdown, with a note if there are more.
---@param source grid.Grid
---@param row_count integer
---@return string
function grid.markdown(source, row_count)
  local parts = { markdown_row(source.columns), "|" }
  for _, column in ipairs(source.columns) do
    parts[#parts + 1] = column.is_number and " ---: |" or " --- |"
  end
  parts[#parts + 1] = "\n"
  for index = 1, row_count do parts[#parts + 1] = markdown_row(source.rows[index]) end
  if row_count < #source.rows then
    parts[#parts + 1] = ("\nThe first %d of %d rows.\n"):format(row_count, #source.rows)
  end
  return table.concat(parts)
end

--- In a narrow column, "9.1 s (8.8..9.5)" may wrap before the bracket and nowhere else.
local function html_number(text)
  local value, interval = text:match("^(.-) (%(.*)")
  return value and html.fragment('%s<span class="gap"> </span>%s', value, interval) or text
end

local WHOLE_BYTES_MAX = 12 -- A text such as "40/min" does not wrap after its slash.

--- Adds the table to an HTML page.
---@param page html.Page
---@param source grid.Grid
function grid.put(page, source)
  local columns = {}
  for at, column in ipairs(source.columns) do
    local kind = column.is_number and "number" or at == 1 and "name" or "text"
    columns[at] = { column.text, kind, link = column.link, function(row)
      local cell = row[at]
      local content = column.is_number and html_number(cell.text)
        or #cell.text > WHOLE_BYTES_MAX and html.path(cell.text) or cell.text
      if cell.tone then
        content = html.fragment('<span class="%s">%s</span>', cell.tone, content)
      end
      return cell.link and html.fragment('<a href="%s">%s</a>', cell.link, content) or content
    end }
  end
  page:put("<section>\n")
  page:table(source.title, columns, source.rows)
  page:put("</section>\n")
end

return grid
