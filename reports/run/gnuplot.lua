-- Builds scripts for gnuplot, runs them, and puts the plots into pages. The plots themselves are in reports/plots.
local markup = require "sim.base.lua.markup"

local gnuplot = {}

---@class report.Output What render.c lets a report do. A failure to read the template or to write ends the report.
---@field folder string
---@field plots_folder string the absolute path of the *.gp files
---@field read fun(path: string): string?, string?, boolean? returns the text, or nil, why, and whether the file exists
---@field split_record function see csv.h
---@field refuse fun(message: string) ends the report because of an unreadable or malformed input
---@field template fun(): string returns page.html.in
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

--- Sets the words with which the following plots label a delay.
---@param delay run.Delay
function Script:name_delay(delay)
  self:line("delay = '%s'\nended = '%s %s'", delay.name, delay.samples, delay.done)
  self:line("never = '%s never %s'", delay.samples, delay.done)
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
  self:line("set terminal %s size %d,%.0f noenhanced background '#ffffff'", variant.terminal,
    variant.width, height)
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

-- These SVG parts are removed, because they are useless or conflict when one page embeds several SVG files.
local DROPPED = { "<defs>.-</defs>", "<title>.-</title>", "<desc>.-</desc>", ' id=".-"' }

local function put_svg(page, text, class, description)
  local body = text and text:match("<svg(.*)")
  if not body then return end
  for _, part in ipairs(DROPPED) do body = body:gsub(part, "") end
  page:put('<svg class="%s" role="img" aria-label="%s"%s', class, description, markup.raw(body))
end

--- Adds a plot to a page in both sizes, if it was drawn. The style of page.html.in shows the size that fits.
---@param page html.Page
---@param output report.Output
---@param path string the plot's path without its ending
---@param description string for screen readers
function gnuplot.put_figure(page, output, path, description)
  local wide = output.read(path .. gnuplot.WIDE.ending)
  if not wide then return end
  page:put("<figure>\n")
  put_svg(page, wide, "plot", description)
  put_svg(page, output.read(path .. gnuplot.NARROW.ending), "plot plot-narrow", description)
  page:put("</figure>\n")
end

return gnuplot
