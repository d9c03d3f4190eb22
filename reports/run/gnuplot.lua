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
---@field gnuplot fun(script: string): integer runs gnuplot in `folder`, and returns its exit code or -1

---@class gnuplot.Script
---@field output report.Output
---@field lines string[]
---@field files string[] the files that it draws
local Script = {}
Script.__index = Script

---@param output report.Output
---@return gnuplot.Script
function gnuplot.script(output)
  local script = setmetatable({ output = output, lines = {}, files = {} }, Script)
  script:line("set encoding utf8\nhere = '%s'", (output.plots_folder:gsub("'", "''")))
  for name, colour in pairs(palette.light) do script:line("%s = '%s'", name, colour) end
  script:array("shade", palette.SERIES)
  script:array("dash", palette.DASHES)
  return script
end

--- Quotes text as printable ASCII. Any byte that gnuplot could interpret becomes "?".
---@param text string
---@return string
function gnuplot.quote(text)
  return "'" .. text:sub(1, 200):gsub("[^ -~]", "?"):gsub("['\"`\\;]", "?") .. "'"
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
  if #text <= letters_max then return text end
  return text:sub(1, (letters_max - 2) // 2) .. ".." .. text:sub(-((letters_max - 1) // 2))
end

--- Defines an array. gnuplot has no empty arrays, so an empty list defines nothing.
---@param name string
---@param values (string|number)[]
function Script:array(name, values)
  if #values == 0 then return end
  self:line("array %s[%d] = [%s]", name, #values, table.concat(list.map(values, function(value)
    return type(value) == "string" and gnuplot.quote(value) or ("%.9g"):format(value)
  end), ", "))
end

--- Defines NAME_count, and an array NAME_KEY for each of the keys of some rows.
---@param name string
---@param rows table[]
---@param keys string[]
function Script:columns(name, rows, keys)
  self:line("%s_count = %d", name, #rows)
  for _, key in ipairs(keys) do
    self:array(name .. "_" .. key, list.map(rows, function(row) return row[key] end))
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
  local code = self.output.gnuplot(table.concat(self.lines, "\n"))
  if code == 0 then return nil end
  for _, name in ipairs(self.files) do self.output.remove(name) end
  if code == EXIT_NOT_INSTALLED then return "gnuplot is not installed: the report has no plots" end
  return ("gnuplot failed (exit code %d): the report has no plots"):format(code)
end

-- These rules adapt gnuplot's SVG to a page that embeds several, where ids would conflict.
local REWRITES = {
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
