-- `replisim list scenarios`: starting points and folders, a list, or an index in Markdown.
local releases = require("sim.base.lua.releases")
local terminal = require "sim.cli.views.terminal"
local count, group, map = terminal.count, terminal.group, terminal.map
local scenarios = {}

---@class cli.Listing
---@field root string the folder or file that is listed
---@field scenarios table[] sorted by path; a file that could not be read has only a path
---@field word? string the word to search for
---@field is_bundled boolean the root is the folder of the bundled scenarios
---@field is_terminal boolean

local BUNDLED_FOLDERS = {
  catchup = "a new or restarted node fetches the files that it is missing",
  clock = "clock skew, drift and jumps",
  compaction = "merging files while they are replicated",
  consensus = "elections, snapshots and membership of the Raft cluster",
  fetch = "file transfers: retries, resuming and choice of peers",
  incidents = "known failure patterns of replicated systems",
  kubernetes = "StatefulSets, Deployments, probes, drains and scaling",
  load = "how much load a cluster sustains, for sweep --vary",
  mixed = "clusters of several releases, upgrades and downgrades",
  models = "templates to copy with `replisim new NAME --like SCENARIO`",
  nemesis = "random faults, for sweeps over many seeds",
  origin = "the integration tests of Arc's pull requests 387 and 388",
  ports = "cases that depend on real disks, sockets and clocks",
  reference = "the known defects of Arc's releases",
  rotation = "replacing pods and volumes",
  security = "hostile peers, replayed messages, secrets and TLS",
  steps = "small scenarios for sweep --each-step",
  storage = "full, slow and corrupt disks, and crash recovery",
}

--- Bundled scenarios to begin with, by use. The template of each use comes first.
local STARTING_POINTS = {
  {
    use = "Pod rotations in CI",
    { "model-rollout", "StatefulSets are rolled under load, with a limit on lag" },
    { "model-k8s-rollout", "the workloads of your own --manifests are rolled under load" },
    { "pod-rotation", "the writer loses its volume while a new reader joins" },
    { "kubernetes-node-pool-upgrade", "Nodes are drained in turn, under a disruption budget" },
    { "mixed-upgrade", "a rolling upgrade from one release to another" },
  },
  {
    use = "Security of the fetch protocol",
    { "model-replay", "an attacker replays a fetch request with a valid HMAC" },
    { "model-hostile-peer", "a peer serves corrupt data to a new reader" },
    { "fetch-bad-hmac", "a fetch request has a wrong HMAC" },
    { "security-hostile-every-kind", "a member sends every kind of invalid response" },
  },
  {
    use = "Lag reports, with `replisim sweep NAME --out DIR`",
    { "rolling", "lag while every pod is restarted under load" },
    { "capacity", "the load that a cluster sustains, and what limits it" },
    { "catchup-many-new-readers", "how long new readers take to fetch all files" },
    { "nemesis-storm", "lag under three minutes of random faults" },
  },
}

--- Returns the path relative to the listed folder `root`. A file given directly on the command line keeps its parent
--- folder, by which the index groups scenarios.
local function relative_path(path, root)
  local folder = root:match("^(.-)/*$") .. "/"
  if path:sub(1, #folder) == folder then return path:match("^/*(.*)", #folder) end
  return path:match("[^/]*/[^/]*$") or path
end

--- Returns the scenarios grouped by folder. Each gets its `relative` path and its `folder`.
local function by_folder(listing)
  return group(listing.scenarios, function(scenario)
    scenario.relative = relative_path(scenario.path, listing.root)
    scenario.folder = scenario.relative:match("(.+)/") or "."
    return scenario.folder
  end)
end

--- Prints the starting points, and then the folders with their counts.
---@param out terminal.Output
---@param listing cli.Listing
function scenarios.folders(out, listing)
  for _, points in ipairs(STARTING_POINTS) do
    out.raw("%s", out.paint("bold", points.use .. ":"))
    for _, point in ipairs(points) do out.raw("  %-30s%s", point[1], point[2]) end
  end
  out.raw("`replisim run NAME` runs one, and `replisim describe NAME` shows its parameters.\n")
  out.line("%s in %s:", count(#listing.scenarios, "scenario"), listing.root)
  for _, folder in ipairs(by_folder(listing)) do
    local name = folder[1].folder
    local about = listing.is_bundled and BUNDLED_FOLDERS[name]
    out.line("  %-12s %3d%s", name, #folder, about and "  " .. about or "")
  end
  out.raw("\nList a folder with `replisim list scenarios %s`, or search with "
    .. "`replisim list scenarios WORD`.", listing.is_bundled and "FOLDER" or "scenarios/FOLDER")
  if not listing.is_bundled then out.raw("The search includes the bundled scenarios.") end
  out.raw("List all with `replisim list scenarios | less`.")
end

--- Prints the folders as candidates for shell completion.
---@param out terminal.Output
---@param listing cli.Listing
function scenarios.candidates(out, listing)
  for _, folder in ipairs(by_folder(listing)) do
    out.raw("%s\t%s", terminal.escape(folder[1].folder), count(#folder, "scenario"))
  end
end

--- Returns whether the name, the file name or the description contains the word, in any case.
local function mentions(scenario, word)
  local texts = { scenario.name or "", scenario.path:match("[^/]*$"), scenario.about or "" }
  return table.concat(texts, "\n"):lower():find(word:lower(), 1, true)
end

--- Prints nothing if no scenario matches.
---@param out terminal.Output
---@param listing cli.Listing
function scenarios.list(out, listing)
  local matches = map(listing.scenarios, function(scenario)
    return scenario.breaks and (not listing.word or mentions(scenario, listing.word)) and scenario
  end)
  for _, scenario in ipairs(matches) do
    local name, about = scenario.name or "(no name)", scenario.about
    if listing.is_terminal then
      out.raw("%s  %s", out.paint("bold", terminal.escape(name)),
        out.paint("dim", terminal.escape(scenario.path)))
      if about then out.raw("%s", terminal.wrap("", terminal.escape(about), 4)) end
    else
      out.line("%-24s %s", name, scenario.path)
      if about then out.line("%-24s %s", "", about) end
    end
  end
  if listing.is_terminal and #matches > 0 then
    out.raw("\n%s. Run one with `replisim run NAME`.", count(#matches, "scenario"))
  end
end

--- Formats the properties that a scenario violates, by release: "`no-replay` in phase3, arc; `converges` in phase2".
local function breaks_cell(breaks)
  return table.concat(map(group(breaks, function(row) return row.property end), function(rows)
    return ("`%s` in %s"):format(rows[1].property, releases.format(rows))
  end), "; ")
end

--- Returns the text as it can stand in a cell of a Markdown table.
local function cell(text) return (text:gsub("|", "\\|"):gsub("[\r\n]", " ")) end

--- Prints one table for each folder.
---@param out terminal.Output
---@param listing cli.Listing
function scenarios.page(out, listing)
  local folders = by_folder(listing)
  out.raw("<!-- Generated by replisim list scenarios --markdown %s. Do not edit. -->", listing.root)
  out.raw("# Scenarios\n\nThis page lists %s in %s. `replisim run NAME` runs one, and "
    .. "`replisim describe NAME`\nshows its parameters, which `--set KEY=VALUE` changes. The last "
    .. "column names the property that an Arc\nrelease violates in the scenario "
    .. "(`--set release=arc`); `replisim matrix NAME` verifies this. The column also says where\n"
    .. "the defect is in Arc's source, or what fixed it.",
    count(#listing.scenarios, "scenario"), count(#folders, "folder"))
  for _, folder in ipairs(folders) do
    out.raw("\n## %s: %d\n", folder[1].folder, #folder)
    out.raw("| file | name | what it shows | violated by Arc |\n| --- | --- | --- | --- |")
    for _, scenario in ipairs(folder) do
      if scenario.breaks then
        local violated = breaks_cell(scenario.breaks)
        if scenario.source then
          violated = violated .. (violated == "" and "" or ". ") .. cell(scenario.source)
        end
        out.raw("| `%s` | `%s` | %s | %s |", scenario.relative, scenario.name or "",
          cell(scenario.about or ""), violated)
      end
    end
  end
end

return scenarios
