-- Fits a summary on one screen. A view prints items of different importance; the screen wraps their lines, keeps the
-- most important items that fit, and says what it has omitted. An item is printed whole or not at all.
local list = require "sim.base.lua.list"
local terminal = require "sim.cli.views.terminal"
local screen = {}

screen.COLUMNS = 120

local LABEL_COLUMNS, WRAPPED_LINES_MAX, ELLIPSIS = 15, 3, " [...]"

--- An essential item is printed even if it does not fit, and a verbose one is never printed on a screen.
---@alias screen.Importance "essential"|"high"|"medium"|"low"|"verbose"
local IMPORTANCE = { essential = 1, high = 2, medium = 3, low = 4, verbose = 5 }

---@class screen.Page: terminal.Output
---@field finish fun(lines_max: integer, has_more?: boolean) prints the page; `has_more` mentions --verbose in any case

--- Returns the columns that a text takes. Colour codes take none, and a character that may be wide takes two.
---@param text string
---@return integer
function screen.width(text)
  local plain = text:gsub("\27%[%d+m", ""):gsub("\t", (" "):rep(8)):gsub("[\128-\191]", "")
  return #plain + select(2, plain:gsub("[\225-\255]", ""))
end

--- Returns the longest beginning of a text that fits in `columns`.
---@param text string
---@param columns integer
---@return string
function screen.truncate(text, columns)
  local kept = text:sub(1, 4 * columns + 1):match("^(.*)[^\128-\191]") or ""
  if #text <= 4 * columns then kept = text end
  while screen.width(kept) > columns do
    local surplus_bytes = (screen.width(kept) - columns - 1) // 8 -- No byte is wider than a tab.
    kept = kept:sub(1, #kept - surplus_bytes):match("^(.*)[^\128-\191]") or ""
  end
  return kept
end

--- Breaks a line at spaces, if possible not between a number and its unit. No new line begins with a colon, which a CI
--- system could take for a command.
---@param text string
---@return string[] lines
---@return boolean is_truncated
local function wrap(text)
  local indent = (" "):rep(text:find("^  %S") and LABEL_COLUMNS or #text:match("^ *") + 2)
  local lines = {}
  while screen.width(text) > screen.COLUMNS do
    local head = screen.truncate(text, screen.COLUMNS + 2)
    local cut = head:match("^.*%S() [^%s:]")
    if cut and text:find("^%d %a%a?%a?%f[%A]", cut - 1) then
      cut = head:sub(1, cut - 1):match("^.*%S() [^%s:]") or cut
    end
    if not cut or cut <= #indent or #lines + 1 == WRAPPED_LINES_MAX then
      lines[#lines + 1] = screen.truncate(text, screen.COLUMNS - #ELLIPSIS) .. ELLIPSIS
      return lines, true
    end
    lines[#lines + 1], text = text:sub(1, cut - 1), indent .. text:sub(cut + 1)
  end
  lines[#lines + 1] = text
  return lines, false
end

--- Marks the items that fit, and returns the others. After one item of a kind is omitted, so are the later ones.
local function select_items(items, lines_max)
  local room, is_closed = lines_max, {}
  local ranked = list.filter(items, function(item) return item.rank < IMPORTANCE.verbose end)
  list.sort_by(ranked, function(item) return item.rank end)
  return list.filter(ranked, function(item)
    item.is_shown = item.rank == IMPORTANCE.essential
      or #item.lines <= room and not is_closed[item.noun]
    if item.is_shown then
      room = room - #item.lines
    elseif item.noun then
      is_closed[item.noun] = true
    end
    return not item.is_shown and #item.lines > 0
  end)
end

local function describe_omitted(omitted)
  local counts = list.map(list.group(omitted, function(item) return item.noun end),
    function(items) return terminal.count(#items, "more " .. items[1].noun) end)
  return counts[1] and table.concat(counts, ", ") .. " and the details" or "the details"
end

--- Returns an output that collects items. It does not wrap what `command` prints, since users paste that.
---@param out terminal.Output
---@return screen.Page
function screen.new(out)
  local page, items, is_truncated = { colour = out.colour, paint = out.paint }, {}, false
  function page.item(importance, noun)
    items[#items + 1] = { rank = assert(IMPORTANCE[importance]), noun = noun, lines = {} }
  end
  function page.raw(template, ...)
    for text in (template:format(...) .. "\n"):gmatch("(.-)\n") do
      local lines, is_cut = wrap(text)
      list.extend(items[#items].lines, lines)
      is_truncated = is_truncated or is_cut
    end
  end
  function page.line(template, ...) page.raw("%s", terminal.escape(template:format(...))) end
  function page.command(template, ...)
    table.insert(items[#items].lines, terminal.escape(template:format(...)))
  end
  function page.finish(lines_max, has_more)
    local omitted = select_items(items, lines_max - 1)
    for _, item in ipairs(items) do
      for _, line in ipairs(item.is_shown and item.lines or {}) do out.raw("%s", line) end
    end
    if omitted[1] or is_truncated or has_more then
      out.raw("  --verbose shows %s", describe_omitted(omitted))
    end
  end
  return page
end

return screen
