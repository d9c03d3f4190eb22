-- All colours of plots and pages. A hue has one meaning everywhere. Greys have none: a label or a shape explains them.
local palette = {}

---@alias palette.Colour { [1]: string, [2]: string, name: string } its value on a light and on a dark ground
---@alias palette.Style { colour: string, dash: integer } `dash` is one of gnuplot's dash types

---@type palette.Colour[]
palette.GREYS = {
  { "#14181d", "#e8ebee", name = "ink" },
  { "#4a545e", "#a9b3bd", name = "soft" },
  { "#6c7783", "#8f9aa6", name = "neutral" },
  { "#8a94a0", "#6b7682", name = "axis" },
  { "#c5cbd2", "#4b545f", name = "band" },
  { "#e3e7eb", "#333b44", name = "grid" },
  { "#f6f7f9", "#12161a", name = "ground" },
  { "#ffffff", "#1b2026", name = "card" },
}

local NODE_COLOURS, SERIES_COLOURS = 9, 4

--- Red, orange and yellow are reserved for problems. Series are curves that are not nodes, such as scenarios.
---@type palette.Colour[]
palette.HUES = {
  { "#b3261e", "#ff7b72", name = "bad" }, -- a violation, a loss or a regression
  { "#ee7410", "#f58220", name = "incomplete" }, -- a node answers without the right rows
  { "#d9b100", "#ecd933", name = "fault" },
  { "#8a5a00", "#e6b35c", name = "warn" },
  { "#1f7a4d", "#3fbf88", name = "good" },
  { "#1f74e8", "#4d94ff", name = "node1" },
  { "#3fa021", "#5cc936", name = "node2" },
  { "#9147e6", "#a970ff", name = "node3" },
  { "#00989e", "#1fc4cc", name = "node4" },
  { "#e6478f", "#ff66ad", name = "node5" },
  { "#b565b8", "#cf8ad1", name = "node6" },
  { "#6688bb", "#7f9fcf", name = "node7" },
  { "#858c1f", "#9aa33a", name = "node8" },
  { "#a3705c", "#b98670", name = "node9" },
  { "#22288f", "#cfd0ff", name = "series1" },
  { "#7a1c48", "#ffc7d6", name = "series2" },
  { "#00504a", "#b5fff0", name = "series3" },
  { "#454508", "#eef7b0", name = "series4" },
}

--- The light value of each colour by its name. Pictures are drawn with these, and palette.css replaces them.
---@type table<string, string>
palette.light = {}
local ALL = {}
for _, colours in ipairs { palette.GREYS, palette.HUES } do
  for _, colour in ipairs(colours) do
    ALL[#ALL + 1], palette.light[colour.name] = colour, colour[1]
  end
end

palette.DASHES = { 1, 2, 4, 5, 3 }
palette.SERIES = { [SERIES_COLOURS + 1] = palette.light.neutral }
for index = 1, SERIES_COLOURS do palette.SERIES[index] = palette.light["series" .. index] end

--- Returns the style of a node, which depends only on its name. Readers count upwards through the styles and writers
--- downwards, so that up to 9 of them differ in colour, and up to 45 in colour or dashes.
---@param node string
---@return palette.Style
function palette.node(node)
  local digits = node:sub(-6):match("%d*$")
  local stem, number, index = node:sub(1, #node - #digits), tonumber(digits) or 0, 0
  if stem == "reader-" then
    index = number - 1
  elseif stem == "writer-" then
    index = -number
  elseif stem == "compactor-" then
    index = 22 + number -- The first one gets a colour that three writers and five readers leave free.
  else
    for at = 1, #stem do index = (index * 31 + stem:byte(at)) % 1000003 end
    index = index + number
  end
  return { colour = palette.light["node" .. index % NODE_COLOURS + 1],
    dash = palette.DASHES[index % #palette.DASHES + 1] }
end

--- Returns the CSS that defines a variable for each colour, and switches pages and their pictures to the dark scheme.
---@return string
function palette.css()
  local light, dark, rules = {}, {}, {}
  for index, colour in ipairs(ALL) do
    light[index] = ("--%s: %s;"):format(colour.name, colour[1])
    dark[index] = ("--%s: %s;"):format(colour.name, colour[2])
    rules[index] = ('[fill="%s"] { fill: %s; } [stroke="%s"] { stroke: %s; }')
      :format(colour[1], colour[2], colour[1], colour[2])
  end
  return (":root { %s }\n@media screen and (prefers-color-scheme: dark) {\n:root { %s }\n%s\n}")
    :format(table.concat(light, " "), table.concat(dark, " "), table.concat(rules, "\n"))
end

return palette
