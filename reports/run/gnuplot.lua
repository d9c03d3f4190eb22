-- Builds scripts for gnuplot, runs them, and puts the plots into pages. The plots themselves are in reports/plots.
local list = require "sim.base.lua.list"
local markup = require "sim.base.lua.markup"
local palette = require "reports.run.palette"

local gnuplot = {}

---@class report.Output What render.c lets a report do. A failure to read the template or to write ends the report.
---@field folder string
---@field plots_folder string the absolute path of the *.gp files
---@field read fun(path: string): string?, string?, boolean? returns the text, or nil, why, and whether the file exists
---@field split_record function see csv.h
---@field refuse fun(message: string) ends the report because of an unreadable or malformed input
---@field template fun(): string returns page.html.in
---@field script fun(): string, string returns timeline.js, and its SHA-256 in Base64
---@field write fun(name: string, text: string) writes a file of `folder`
---@field remove fun(name: string) removes a file of `folder`, if it exists
---@field gnuplot fun(script: string): integer, string runs gnuplot in `folder`; returns its exit code or -1, and errors

---@class gnuplot.Script
---@field output report.Output
---@field lines string[]
---@field files string[] the files that it draws
local Script = {}
Script.__index = Script

local LETTER, LETTERS_MAX = ".[\128-\191]*", 200

--- Limits the length of a text, and replaces control characters and the bytes that XML does not allow.
local function make_printable(text)
  return (gnuplot.shorten(text, LETTERS_MAX):gsub(LETTER, function(letter)
    local is_forbidden = letter:find("%c") or letter == "\u{FFFE}" or letter == "\u{FFFF}"
    if is_forbidden or not utf8.len(letter) then return "\u{FFFD}" end
  end))
end

--- Writes every byte but a letter in octal. A digit would otherwise extend the escape before it.
local function escape(text)
  return (text:gsub("%A", function(byte) return ("\\%03o"):format(byte:byte()) end))
end

---@param output report.Output
---@return gnuplot.Script
function gnuplot.script(output)
  local script = setmetatable({ output = output, lines = {}, files = {} }, Script)
  script:line('set encoding utf8\nhere = "%s"', escape(output.plots_folder))
  for name, colour in pairs(palette.light) do script:line("%s = '%s'", name, colour) end
  script:array("shade", palette.SERIES)
  script:array("dash", palette.DASHES)
  return script
end

--- Returns a string literal that gnuplot draws as `text`. All text reaches gnuplot through this function.
--- Never use the string as the label of a tic, which is a format.
---@param text string
---@param is_data? boolean The string is plotted "with labels", which decodes escapes a second time.
---@return string
function gnuplot.quote(text, is_data)
  -- gnuplot would copy "&#x" and "]]>" into an SVG file unescaped, so an invisible character splits them.
  text = make_printable(text):gsub("&#", "&\u{2060}#"):gsub("%]>", "]\u{2060}>")
  return '"' .. escape(is_data and escape(text) or text) .. '"'
end

--- Adds a line. Text from a result must go through gnuplot.quote.
---@param template string
---@param ... string|number
function Script:line(template, ...)
  self.lines[#self.lines + 1] = template:format(...)
end

--- Shortens a text in the middle, since names differ at their end as often as at their beginning.
---@param text string
---@param letters_max integer
---@return string
function gnuplot.shorten(text, letters_max)
  local letters = {}
  for letter in text:gmatch(LETTER) do letters[#letters + 1] = letter end
  if #letters <= letters_max then return text end
  return table.concat(letters, "", 1, (letters_max - 2) // 2) .. ".."
    .. table.concat(letters, "", #letters + 1 - (letters_max - 1) // 2)
end

--- Defines an array. gnuplot has no empty arrays, so an empty list defines nothing.
---@param name string
---@param values (string|number)[]
---@param is_data? boolean see gnuplot.quote
function Script:array(name, values, is_data)
  if #values == 0 then return end
  self:line("array %s[%d] = [%s]", name, #values, table.concat(list.map(values, function(value)
    return type(value) == "string" and gnuplot.quote(value, is_data) or ("%.9g"):format(value)
  end), ", "))
end

--- Defines NAME_count, and an array NAME_KEY for each of the keys of some rows.
---@param name string
---@param rows table[]
---@param keys string[]
---@param is_data? boolean see gnuplot.quote
function Script:columns(name, rows, keys, is_data)
  self:line("%s_count = %d", name, #rows)
  for _, key in ipairs(keys) do
    self:array(name .. "_" .. key, list.map(rows, function(row) return row[key] end), is_data)
  end
end

--- Sets the words with which the following plots label a delay.
---@param delay run.Delay
function Script:name_delay(delay)
  self:line("delay = '%s'\nsamples = '%s'", delay.name:gsub("^%l", string.upper), delay.samples)
end

---@class gnuplot.Variant One size and format of a plot. Sizes are in pixels.
---@field ending string
---@field terminal string
---@field width integer
---@field font integer
---@field is_narrow boolean? A page shows this variant on narrow screens.

gnuplot.WIDE = { ending = ".svg", terminal = "svg dynamic font 'sans-serif,14'", width = 960,
  font = 14 }
gnuplot.NARROW = { ending = "-narrow.svg", terminal = "svg dynamic font 'sans-serif,13'",
  width = 400, font = 13, is_narrow = true }
gnuplot.PNG = { ending = ".png", terminal = "pngcairo font 'sans,16' linewidth 1.5", width = 1440,
  font = 21 }

--- Draws `kind`.gp with the data that the script has set so far.
---@param kind string
---@param name string the file name without its ending
---@param variant gnuplot.Variant
---@param height number
---@param lane_height? number
function Script:draw(kind, name, variant, height, lane_height)
  self.files[#self.files + 1] = name .. variant.ending
  self:line("set terminal %s size %d,%.0f noenhanced background '%s'", variant.terminal,
    variant.width, height, palette.light.card)
  self:line("set output '%s%s'", name, variant.ending)
  self:line("width = %d.0\nheight = %.0f.0", variant.width, height)
  if lane_height then self:line("lane_height = %.2f", lane_height) end
  self:line("font = %d.0\nis_narrow = %d", variant.font, variant.is_narrow and 1 or 0)
  self:line("load here.'/%s.gp'\nreset", kind)
end

local EXIT_NOT_INSTALLED = 127

--- Runs the script if it draws anything. If gnuplot is missing or fails, leaves no plots and returns a warning.
---@return string?
function Script:run()
  if #self.files == 0 then return nil end
  self:line("unset output\n")
  local code, errors = self.output.gnuplot(table.concat(self.lines, "\n"))
  if code == 0 then return nil end
  for _, name in ipairs(self.files) do self.output.remove(name) end
  if code == EXIT_NOT_INSTALLED and errors == "" then
    return "gnuplot is not installed: the report has no plots"
  end
  local message = errors:reverse():match("%S[^\n]*") or "" -- The last line has the cause.
  return ("the report has no plots, because gnuplot failed with exit code %d: %s")
    :format(code, make_printable(message:reverse():match("%s*(.*)")))
end

-- These rules adapt gnuplot's SVG to a page that embeds several, where ids would conflict.
local REWRITES = {
  -- Text loses its quotation marks to entities, so that no rule below can take it for an attribute.
  { ">[^<]+", function(text) return (text:gsub('"', "&quot;"):gsub("'", "&#39;")) end },
  { "<defs>.-</defs>", "" }, { "<title>.-</title>", "" }, { "<desc>.-</desc>", "" },
  -- In a multiplot, the letter numbers the plot. timeline.js relies on these classes.
  { ' id="gnuplot_plot_%d+a"', ' class="ticks"' },
  { ' id="gnuplot_plot_%d+(%l)"', ' class="data" data-plot="%1"' },
  { ' id=".-"', "" }, { "<g [^>]*>%s*</g>%s*", "" },
  -- The symbols of points were among the definitions, so each point becomes a dot.
  { "<use xlink:href='#gpPt%d+' (transform='.-') color=", "<circle r='1' stroke='none' %1 fill=" },
  -- palette.css finds colours by their hexadecimal value.
  { "['\"]rgb%( *(%d+), *(%d+), *(%d+)%)['\"]", function(red, green, blue)
    return ('"#%02x%02x%02x"'):format(tonumber(red), tonumber(green), tonumber(blue))
  end },
}

local function put_svg(page, text, class, description)
  local body = text and text:match("<svg(.*)")
  if not body then return end
  for _, rule in ipairs(REWRITES) do body = body:gsub(rule[1], rule[2]) end
  page:put('<svg class="%s" role="img" aria-label="%s"%s', class, description, markup.raw(body))
end

--- Adds a plot to a page in both sizes, if it was drawn. The style of page.html.in shows the size that fits.
---@param page html.Page
---@param output report.Output
---@param path string the plot's path without its ending
---@param description string for screen readers
---@param timeline? string the data of timeline.js, which makes the figure interactive
function gnuplot.put_figure(page, output, path, description, timeline)
  local wide = output.read(path .. gnuplot.WIDE.ending)
  if not wide then return end
  page:put(timeline and '<figure data-timeline="%s">\n' or "<figure>\n", timeline)
  if timeline and not page.script then
    local text, hash = output.script()
    page.script = { text = text, hash = hash }
  end
  put_svg(page, wide, "plot", description)
  put_svg(page, output.read(path .. gnuplot.NARROW.ending), "plot plot-narrow", description)
  page:put("</figure>\n")
end

return gnuplot
