-- `replisim list scenarios --markdown`: the index of a folder of scenarios, such as docs/scenarios.md.
local terminal = require "sim.cli.views.terminal"
local group, map = terminal.group, terminal.map
local scenarios = {}

--- Returns the path relative to the listed folder `root`. A file given directly on the command line keeps its parent
--- folder, by which the index groups scenarios.
local function relative_path(path, root)
  local folder = root:match("^(.-)/*$") .. "/"
  if path:sub(1, #folder) == folder then return path:match("^/*(.*)", #folder) end
  return path:match("[^/]*/[^/]*$") or path
end

--- Formats the properties that a scenario violates, by release: "`no-replay` in phase3, arc; `converges` in phase2".
local function breaks_cell(breaks)
  return table.concat(map(group(breaks, function(row) return row.property end), function(rows)
    local releases = map(rows, function(row) return row.release end)
    return ("`%s` in %s"):format(rows[1].property, table.concat(releases, ", "))
  end), "; ")
end

--- Prints one table for each folder. A file that could not be read has only a path.
---@param out terminal.Output
---@param page { root: string, scenarios: table[] } the scenarios are sorted by path
function scenarios.page(out, page)
  local themes = {}
  for _, scenario in ipairs(page.scenarios) do
    scenario.path = relative_path(scenario.path, page.root)
    local name = scenario.path:match("(.+)/") or "."
    if #themes == 0 or themes[#themes].name ~= name then themes[#themes + 1] = { name = name } end
    table.insert(themes[#themes], scenario)
  end
  out.raw("# Scenarios\n\n`replisim run FILE.lua` runs one, and `replisim describe FILE.lua` shows "
    .. "its parameters, which `--set KEY=VALUE`\nchanges. *Breaks* names the older releases that "
    .. "fail there (`--set release=arc`), and the property that they\nviolate; "
    .. "`replisim matrix FILE.lua` checks this.\n")
  out.raw("This page is made by `replisim list scenarios --markdown %s`: %d scenarios, %d themes.",
    page.root, #page.scenarios, #themes)
  for _, theme in ipairs(themes) do
    out.raw("\n## %s: %d\n", theme.name, #theme)
    out.raw("| file | name | what it shows, and why it matters | breaks |")
    out.raw("| --- | --- | --- | --- |")
    for _, scenario in ipairs(theme) do
      if scenario.breaks then
        out.raw("| `%s` | `%s` | %s | %s |", scenario.path, scenario.name or "",
          (scenario.about or ""):gsub("|", "\\|"):gsub("[\r\n]", " "), breaks_cell(scenario.breaks))
      end
    end
  end
end

return scenarios
