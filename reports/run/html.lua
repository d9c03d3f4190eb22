-- Builds an HTML page as one file, without external resources. Every string that goes into it is escaped.
local list = require "sim.base.lua.list"
local markup = require "sim.base.lua.markup"
local palette = require "reports.run.palette"
local remarks = require "reports.run.remarks"

local html = {}

---@alias html.Cell string|markup.Raw

---@class html.Column
---@field [1] string the title
---@field [2] "text"|"path"|"name"|"number" names and numbers never wrap; a path gets more room than text
---@field [3] fun(item: any): html.Cell
---@field link string? the page to which the title leads

---@class html.Page
---@field parts string[]
---@field script { text: string, hash: string }? the only script that the page may run
local Page = {}
Page.__index = Page

---@return html.Page
function html.page()
  return setmetatable({ parts = {} }, Page)
end

--- Formats like markup.format, and marks the result so that it is not escaped again.
---@param template string
---@param ... html.Cell|number
---@return markup.Raw
function html.fragment(template, ...)
  return markup.raw(markup.format(template, ...))
end

--- Returns a path that may wrap after each slash.
---@param path string
---@return markup.Raw
function html.path(path)
  local escaped = markup.escape(path)
  return markup.raw(escaped:sub(1, -2):gsub("/", "/<wbr>") .. escaped:sub(-1))
end

---@param template string
---@param ... html.Cell|number
function Page:put(template, ...)
  self.parts[#self.parts + 1] = markup.format(template, ...)
end

--- Adds a paragraph unless `text` is nil.
---@param class? string
---@param text? html.Cell
function Page:paragraph(class, text)
  if text and class then self:put('<p class="%s">%s</p>\n', class, text) end
  if text and not class then self:put("<p>%s</p>\n", text) end
end

--- Escapes a text, and keeps a browser from breaking a line inside the name of an option.
local function with_whole_options(text)
  return markup.raw((markup.escape(text):gsub("%-%-%a[%a-]*", '<span class="name">%0</span>')))
end

---@class html.Row a labelled paragraph, or labelled commands
---@field [1] string the label
---@field [2] string[] paragraphs or commands; a row without any is not shown
---@field is_command? boolean
---@field language? string that of code which is not for a shell

---@param rows html.Row[]
function Page:rows(rows)
  self:put('<dl class="rows">\n')
  for _, row in ipairs(rows) do
    if row[2][1] then
      local is_warning = row[1] == "warning" or row[1] == "caution" or row[1] == "overloaded"
        or row[1] == "behind" or row[1] == "one-way"
      self:put(is_warning and '<dt class="warn">%s</dt>' or "<dt>%s</dt>", row[1])
      for _, text in ipairs(row.is_command and { table.concat(row[2], "\n") } or row[2]) do
        self:put(row.is_command and "<dd><pre>%s</pre></dd>\n" or "<dd>%s</dd>\n",
          with_whole_options(text))
      end
    end
  end
  self:put("</dl>\n")
end

--- Adds a row of key numbers.
---@param figures { [1]: string, [2]: string, is_bad: boolean? }[] each has a label and a value
function Page:figures(figures)
  self:put('<dl class="figures">\n')
  for _, figure in ipairs(figures) do
    self:put(figure.is_bad and '<div><dt>%s</dt><dd class="bad">%s</dd></div>\n'
      or "<div><dt>%s</dt><dd>%s</dd></div>\n", figure[1], figure[2])
  end
  self:put("</dl>\n")
end

local VERDICT_CLASSES = { pass = "pass", fail = "fail", error = "fail" }

---@param verdict string
---@return markup.Raw
function html.verdict(verdict)
  return html.fragment('<span class="verdict %s">%s</span>', VERDICT_CLASSES[verdict] or "open",
    verdict)
end

---@alias html.Header { verdict: string, title: string, reason: string?, outcome: html.Row[]?,
--- remarks: remarks.Remarks?, guarantees: string[]?, about: string? }

--- Begins a page with its verdict, the reason, the outcome, the guarantees, the release and further rows.
---@param header html.Header
---@param rows html.Row[]
function Page:header(header, rows)
  local collected = header.remarks
  self:put("<h1>%s %s</h1>\n", html.verdict(header.verdict), header.title)
  self:paragraph("answer", header.reason and with_whole_options(header.reason))
  for _, text in ipairs(collected and remarks.warnings(collected, true) or {}) do
    self:paragraph("answer warn", text)
  end
  if collected then
    table.insert(rows, 1, { "release", { remarks.release(collected) } })
    table.insert(rows, 2, { "manifests", { remarks.manifests(collected) } })
    table.insert(rows, { "warning", remarks.warnings(collected, false) })
  end
  table.insert(rows, 1, { "guarantees", header.guarantees or {} })
  self:rows(list.extend(list.extend({ { "about", { header.about } } }, header.outcome or {}), rows))
end

local TITLE_BYTES_MAX = 24 -- A longer title of a column, such as a configuration key, may wrap.
local CLASSES = {
  text = markup.raw(""),
  path = markup.raw(' class="path"'),
  name = markup.raw(' class="name"'),
  number = markup.raw(' class="number"'),
}

--- Adds a table that can be scrolled in a narrow window, also by keyboard. If the first column holds names, its cells
--- become row headers.
---@param label string what a screen reader calls the table
---@param columns html.Column[]
---@param items any[] each item is a row
function Page:table(label, columns, items)
  self:put('<div class="scroll" role="region" tabindex="0" aria-label="%s"><table>\n', label)
  self:put("<thead><tr>")
  for _, column in ipairs(columns) do
    local is_long_name = column[2] == "name" and #column[1] > TITLE_BYTES_MAX
    self:put('<th scope="col"%s>%s</th>', CLASSES[is_long_name and "path" or column[2]],
      column.link and html.fragment('<a href="%s">%s</a>', column.link, column[1]) or column[1])
  end
  self:put("</tr></thead>\n<tbody>\n")
  for _, item in ipairs(items) do
    self:put("<tr>")
    for index, column in ipairs(columns) do
      local is_head = index == 1 and column[2] == "name"
      self:put(is_head and '<th scope="row"%s>%s</th>' or "<td%s>%s</td>", CLASSES[column[2]],
        column[3](item))
    end
    self:put("</tr>\n")
  end
  self:put("</tbody>\n</table></div>\n")
end

---@class html.Section A list of columns, with these further members.
---@field label string
---@field rows_max? integer
---@field total? number the number of items, if the list is not complete
---@field more? string formats the note below a table that was cut, from the rows shown and the total

--- Adds a table in a box of its own.
---@param items any[]
---@param section html.Section
function Page:section(items, section)
  local rows = list.head(items, section.rows_max or #items)
  local total = section.total or #items
  self:put("<section>")
  self:table(section.label, section, rows)
  if #rows < total then self:put("<p>" .. section.more .. "</p>", #rows, total) end
  self:put("</section>\n")
end

---@return string
function Page:text()
  return table.concat(self.parts)
end

--- Returns the whole document, with the page as its body.
---@param template string the text of reports/page.html.in
---@param title string
---@return string
function Page:document(template, title)
  local script = self.script
  return (template:gsub("@(%u+)@", {
    TITLE = markup.escape(title), COLOURS = palette.css(), BODY = self:text(),
    SCRIPT = script and "<script>" .. script.text .. "</script>" or "",
    SCRIPTHASH = script and ("; script-src 'sha256-%s'"):format(script.hash) or "",
  }))
end

return html
