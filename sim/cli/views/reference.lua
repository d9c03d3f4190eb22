-- Renders the program's tables (sim/cli/commands/describe_tables.c) for `replisim describe`, and as the generated
-- pages docs/reference/properties.md, faults.md, config.md, defects.md and fields.md.
local calls = require("sim.cli.views.calls")
local defect_cards = require("sim.base.lua.defect_cards")
local FIELDS = require("sim.cli.views.fields")
local releases = require("sim.base.lua.releases")
local terminal = require("sim.cli.views.terminal")
local map = terminal.map
local reference = {}

---@class reference.Entry
---@field name string
---@field kind string
---@field text string paragraphs in Markdown, one on each line
---@field rows? { label: string, text: string }[] labelled paragraphs
---@field facts? string[][] rows of a label and a value; config.md omits those with `follows_rule`

local function sentence(text) return text:sub(1, 1):upper() .. text:sub(2) .. "." end
local function code(text) return "`" .. text .. "`" end

--- Returns a row for each distinct `text` of a list of { release, text }: the releases, and the text.
local function by_release(rows)
  return map(terminal.group(rows, function(row) return row.text end), function(group)
    return { releases.format(group), group[1].text }
  end)
end

--- Returns the lines on the releases that are known to violate a property.
local function known_violations(row)
  local lines = {}
  for _, known in ipairs(by_release(row.broken_by or {})) do
    -- The text has the form "[wire ]SECTIONS: REASON; SECTIONS: REASON".
    local wire, reasons = known[2]:match("^(%a*) ?(.*)")
    local cited = ("%%2 (%s.md, %%1)"):format(wire == "" and "behaviour" or wire)
    reasons = reasons:gsub("; ([%d., ]+: )", "\n%1"):gsub("(%d[%d., ]*): ([^\n]*)", cited)
    lines[#lines + 1] = ("- Known to be violated by %s: %s."):format(known[1],
      (reasons:gsub("\n", "; ")))
  end
  for _, source in ipairs(row.sources or {}) do
    local form = source.is_fixed and "- Fixed in %s: %s."
      or "- Where to find this defect in the source of %s: %s."
    lines[#lines + 1] = form:format(source.release, source.text)
  end
  return table.concat(lines, "\n")
end

local function config_entry(row)
  local facts = {
    { "value", row.type .. (row.unit ~= "" and ", in " .. row.unit or "") },
    { "default", row.default == "" and '""' or row.default },
    { "TOML key", (row.name:find("%.") and "" or "cluster.") .. row.name, follows_rule = true },
    { "variable", row.variable, follows_rule = true },
  }
  facts[#facts + 1] = row.max > 0 and { "range", "1 to " .. row.max } or nil
  facts[#facts + 1] = row.rule ~= "" and
    { "special", row.rule, follows_rule = row.rule == "<= 0: " .. row.default } or nil
  for _, alias in ipairs(row.aliases) do facts[#facts + 1] = { "alias", alias } end
  local text = sentence(row.about)
  for _, use in ipairs(row.uses) do
    if use.is_ignored then use.text = use.text and "ignored: " .. use.text or "ignored" end
  end
  for _, use in ipairs(by_release(row.uses)) do
    text = text .. ("\n- %s: %s."):format(use[1], use[2])
  end
  return { name = row.name, kind = "configuration key", text = text, facts = facts }
end

local function release_entry(row, tables)
  local broken = map(tables.properties, function(property)
    for _, known in ipairs(property.broken_by or {}) do
      if known.release == row.name then return property.name end
    end
  end)
  local text = #broken > 0 and "\nKnown to violate: " .. table.concat(broken, ", ") .. "." or ""
  local preview = releases.by_name[row.name].preview
  if preview then text = "\n" .. preview.text .. text end
  return { name = row.name, kind = "release", text = row.about .. text, facts = {
    { "all nodes", "replisim run FILE.lua --set release=" .. row.name },
    { "in a scenario", ('cluster = { release = "%s" }'):format(row.name) },
    { "one node", ('cluster = { releases = { ["reader-2"] = "%s" } }'):format(row.name) },
    { "at a restart", ('n:restart{ release = "%s" }'):format(row.name) },
  } }
end

local function measure_entry(row)
  local facts = { { "limit for each run", (row.is_service and "replisim run SCENARIO" or
    "replisim report new.db") .. (" --at-most %s=%s"):format(row.name, row.limit) } }
  facts[2] = not row.is_service and { "must not get worse", ("replisim report new.db --against " ..
    "old.db --gate %s=%s"):format(row.name, row.limit == "0" and "0" or "5%") } or nil
  return { name = row.name, kind = "metric", text = row.about, facts = facts }
end

local function defect_entry(row)
  local card = defect_cards.get(row.name)
  return { name = row.name, kind = "defect of Arc", text = "", rows = defect_cards.rows(row.name),
    facts = { { "in the model", "replisim describe " .. card.scenario } } }
end

--- Returns the random faults, followed by the actions.
local function nemesis_kinds(tables)
  local kinds = map(tables.nemesis, function(row)
    local variants = #row.variants > 1 and " (" .. table.concat(row.variants, ", ") .. ")" or ""
    return { name = row.name, about = row.about .. variants }
  end)
  for _, action in ipairs(require("sim.nemesis.actions").list) do
    kinds[#kinds + 1] = { name = action.name, about = "action: " .. action.about }
  end
  return kinds
end

local function group_members(group, tables)
  if group.name == "nemesis" then return nemesis_kinds(tables) end
  return map(tables.faults, function(fault)
    local name = fault.example:find("^n:disk") and "disk" or fault.example:find("^n:hostile") and
      "hostile" or (fault.example:find("^a:") or fault.example:find("^c:attacker")) and "attacker"
    return (name or "other") == group.name and { name = fault.name, example = fault.example,
      about = fault.about:gsub("^hostile peer: ", ""), effect = fault.effect }
  end)
end

--- Returns the fields of a kind of observation, with their enumerated values.
---@param row { fields: { name: string, values: string?, request: string? }[] }
---@return string
local function observation_fields(row)
  return #row.fields == 0 and "none" or table.concat(map(row.fields, function(field)
    return code(field.name) .. (field.request and " of a " .. field.request or "") ..
      (field.values and " (" .. field.values:gsub(" ", ", ") .. ")" or "")
  end), ", ")
end

-- Each function returns the entry of a row of the table with its name.
local ENTRIES = {
  config = config_entry, releases = release_entry, measures = measure_entry, defects = defect_entry,
  properties = function(row)
    return { name = row.name, kind = "property: " .. row.rank,
      text = table.concat({ sentence(row.about), row.details or "", known_violations(row),
        row.judged }, "\n") }
  end,
  faults = function(row)
    local call = row.example:match("[%w.]+:" .. row.name) or row.example:match("[%w.]+:[%w_]+")
    return { name = row.name, kind = "fault", text = sentence(row.about) .. " " .. row.effect,
      facts = { { "example", row.example }, { "options", "replisim describe " .. call } } }
  end,
  groups = function(row, tables)
    local lines = map(group_members(row, tables), function(member)
      return ("- `%s`: %s"):format(member.name, member.about)
    end)
    return { name = row.name, kind = "group of faults", facts = { { "example", row.example } },
      text = row.about .. "\n" .. table.concat(lines, "\n") }
  end,
  codes = function(row)
    return { name = row.name, kind = "code of a refused fetch", text = sentence(row.about) .. " " ..
      row.effect .. "\nRelease phase2 sends no codes, only a text." }
  end,
  nemesis = function(row)
    return { name = row.name, kind = "random fault", text = sentence(row.about),
      facts = { { "example", ('c:nemesis{ faults = { "%s" } }'):format(row.name) } } }
  end,
  observations = function(row)
    return { name = row.name, kind = "observation in a trace",
      text = ("%s.\nFields: %s."):format(row.about, observation_fields(row)),
      facts = { { "record it",
        "replisim run FILE.lua --trace t.jsonl --trace-kinds " .. row.name } } }
  end,
  events = function(row)
    return { name = row.name, kind = "protocol event", text = "Occurs when " .. row.about .. ".",
      facts = { { "wait for it", ('c:wait_event("%s")'):format(row.name) }, { "inject a fault",
        ('c:fault_at("%s", { node = "writer-1", kind = "crash" })'):format(row.name) } } }
  end,
}

local function print_entry(out, entry)
  out.raw("%s (%s)", out.paint("bold", entry.name), entry.kind)
  for paragraph in entry.text:gsub("%[([^]]+)%]%b()", "%1"):gmatch("[^\n]+") do
    local item = paragraph:match("^%- (.*)")
    out.raw("%s", terminal.wrap(item and "  -" or "", item or paragraph, item and 4 or 2))
  end
  local width = entry.rows and 14 or 10
  for _, row in ipairs(entry.rows or {}) do
    out.raw("%s", terminal.wrap("  " .. row.label, row.text, width + 3))
  end
  for _, fact in ipairs(entry.facts or {}) do width = math.max(width, #fact[1] + 1) end
  for _, fact in ipairs(entry.facts or {}) do
    out.raw("  %-" .. width .. "s %s", fact[1], fact[2])
  end
end

local function find_entries(tables, topics)
  local entries, name = {}, tables.name:lower()
  for _, topic in ipairs(topics) do
    for _, row in ipairs(topic == "nemesis" and nemesis_kinds(tables) or tables[topic]) do
      local is_match = row.name == name or row.name == "disk." .. name or
        (topic == "config" and row.name == tables.config_key)
      entries[#entries + 1] = is_match and ENTRIES[topic](row, tables) or nil
    end
  end
  return entries
end

local function field_rows(section)
  local rows = {}
  for names, text in section[2]:gsub("\n  ", " "):gmatch("(.-): (.-)\n") do
    rows[#rows + 1] = { names = code(names:gsub(", ", "`, `")), text = text }
  end
  return rows
end

--- Returns an entry with the result fields of that name, or with `is_thorough` those that mention it.
local function find_fields(name, is_thorough)
  local items, pattern = {}, "[`{ ]" .. name:gsub("%p", "%%%0") .. "[`,}]"
  for _, section in ipairs(FIELDS) do
    for _, row in ipairs(field_rows(section)) do
      local searched = row.names:lower() .. (is_thorough and row.text or "")
      if section[1] == name or searched:find(pattern) then
        items[#items + 1] = ("- %s %s: %s"):format(section[1], row.names, row.text)
      end
    end
  end
  local entry = { name = name, kind = "result field", text = table.concat(items, "\n") }
  return #items > 0 and { entry } or {}
end

--- Prints the entries for `tables.name`. Without `tables.calls` only the names that `replisim list` prints are found.
---@param out terminal.Output
---@param tables table
function reference.describe(out, tables)
  local entries = find_entries(tables,
    { "properties", "releases", "faults", "groups", "config", "codes", "defects" })
  local name = tables.name:lower()
  local function add(more) table.move(more, 1, #more, #entries + 1, entries) end
  if #entries > 0 then
    add(find_entries(tables, { "measures" })) -- `late` is both a fault and a metric.
  elseif tables.calls then
    add(find_entries(tables, { "measures", "events", "observations", "nemesis" }))
    add(calls.find(tables, name))
    add(find_fields(name, false))
  end
  if #entries == 0 and tables.calls then
    add(calls.find_mentions(tables, name))
    add(find_fields(name, true))
  end
  for index, entry in ipairs(entries) do
    if index > 1 then out.raw("") end
    print_entry(out, entry)
  end
end

local function by_rank(tables)
  local ranks = terminal.group(tables.properties, function(row) return row.rank end)
  table.sort(ranks, function(left, right) return left[1].order < right[1].order end)
  return ranks
end

--- Prints a line for each row of the table `tables.topic`. Properties come worst rank first.
---@param out terminal.Output
---@param tables table
function reference.list(out, tables)
  if tables.topic == "properties" then
    for _, rows in ipairs(by_rank(tables)) do
      for _, row in ipairs(rows) do out.raw("%-24s %s (%s)", row.name, row.about, row.rank) end
    end
  elseif tables.topic == "fields" then
    for _, section in ipairs(FIELDS) do
      local names = map(field_rows(section), function(row) return row.names:gsub("`", "") end)
      out.raw("%s", terminal.wrap(section[1], table.concat(names, ", "), 25))
    end
  elseif tables.topic == "defects" then
    for _, row in ipairs(tables.defects) do
      out.raw("%-28s %s", row.name, defect_cards.get(row.name).harm)
    end
  elseif tables.topic == "config" then
    for _, row in ipairs(tables.config) do
      local value = (row.default == "" and '""' or row.default) .. row.unit:gsub(".+", " %0")
      out.raw("%-40s %-12s %s", row.name, value, row.about)
    end
  else
    for _, row in ipairs(tables[tables.topic]) do out.raw("%-24s %s", row.name, row.about) end
  end
end

--- Prints docs/reference/properties.md.
---@param out terminal.Output
---@param tables table
function reference.properties(out, tables)
  calls.begin_page(out, "properties", "Properties", [[
A property is a rule that [every run checks](invariants.md), unless its entry says otherwise. Only
`--check-determinism` checks `same-seed-same-trace`. Properties are ranked by what a violation
costs. Numbers in parentheses are sections of [behaviour.md](../internals/behaviour.md), and the
[glossary](../internals/architecture.md#glossary) defines the terms.

The rules of protocol hygiene have exceptions, and their checks have blind spots; `replisim describe
PROPERTY` prints both, and the releases that are known to violate a property. `replisim describe
RELEASE` lists the properties that a release is known to violate.
]])
  for _, rows in ipairs(by_rank(tables)) do
    out.raw("\n## %s", sentence(rows[1].rank):sub(1, -2))
    for _, row in ipairs(rows) do
      local details = row.rank ~= "protocol hygiene" and row.details and "\n" .. row.details or ""
      out.raw("\n### %s\n\n%s%s", row.name, sentence(row.about), (details:gsub("\n", "\n\n")))
    end
  end
end

--- Prints docs/reference/config.md.
---@param out terminal.Output
---@param tables table
function reference.config(out, tables)
  calls.begin_page(out, "config", "Configuration keys", [[
A [real node](node.md) reads these keys from its TOML file, its environment and `--config`.
A scenario sets them in `cluster.config`. `replisim node` turns `enabled` and `replication_enabled`
on by default. A simulation of Arc has the [settings of Arc's image](arc-models.md#settings).
In a TOML file, a key without a dot belongs to `[cluster]`. A key's environment variable is `ARC_`
followed by its section and name in upper case, as in `ARC_CLUSTER_SEEDS` and `ARC_WAL_ENABLED`.
An integer of 0 or less selects the default, unless the entry has other special values.

A key applies to all releases unless a list under it says otherwise. The list under the first key
of the sections `reconciliation`, `ingest` and `wal` applies to the whole section.

## Keys
]])
  local seen = {}
  for _, row in ipairs(tables.config) do
    local entry, section = config_entry(row), row.name:match("^.*%.") or row.name
    local text = entry.text:gsub("\n[^\n]*", function(remark)
      seen[section .. remark] = seen[section .. remark] or row
      return seen[section .. remark] == row and "\n" .. remark or ""
    end)
    out.raw("\n### %s\n\n%s\n\n%s.", row.name, text, table.concat(map(entry.facts, function(fact)
      return not fact.follows_rule and sentence(fact[1]):sub(1, -2) .. ": " ..
        (fact[2]:find("^[^ ]*[._][^ ]*$") and code(fact[2]) or fact[2])
    end), ". "))
  end
end

--- Prints docs/reference/defects.md.
---@param out terminal.Output
---@param tables table
function reference.defects(out, tables)
  calls.begin_page(out, "defects", "Defects of Arc", [[
Failed runs and [`replisim check`](check.md) name these defects of clusters on local storage.
`replisim list defects` prints an overview. `replisim describe NAME` also shows where a defect is in
Arc's source, and where Arc's release notes or manual describe it.

Language models wrote this page from Arc's source, release notes and manual. The releases are those
of [replisim's models](arc-models.md); peer replication began with 26.05.1. Arc's server program
never ran, so the workarounds and the signs in production are untested. An entry has **Evidence**
only if a run of Arc's code is on record; the other defects were found by reading its source.
**To upgrade from a version before 26.09.2, stop all pods first.**
]])
  for _, row in ipairs(tables.defects) do
    local card = defect_cards.get(row.name)
    out.raw("\n## %s\n", row.name)
    for _, part in ipairs(defect_cards.rows(row.name)) do
      if not (part.is_default or part.label == "source" or part.label == "Arc's notes") then
        out.raw("- **%s** %s", sentence(part.label),
          part.label == "releases" and defect_cards.releases(card) or part.text)
      end
    end
    out.raw("- **Scenario.** `%s`", card.scenario)
  end
end

--- Prints docs/reference/faults.md.
---@param out terminal.Output
---@param tables table
function reference.faults(out, tables)
  calls.begin_page(out, "faults", "Faults", [[
A scenario injects these faults with [calls](calls.md). All faults end when its `run` function
returns. `replisim describe NAME` prints an example of a fault, and how a node should react to it.
]])
  local other = { name = "other", title = "Network, processes and files" }
  for _, group in ipairs({ other, table.unpack(tables.groups) }) do
    local has_examples = group == other or group.name == "attacker"
    out.raw("\n## %s\n\n%s%s", group.title,
      group.about and ("%s For example: `%s`.\n\n"):format(group.about, group.example) or "",
      has_examples and "| fault | what happens | effect | example |\n| --- | --- | --- | --- |"
      or "| kind | what happens |\n| --- | --- |")
    for _, row in ipairs(group_members(group, tables)) do
      out.raw("| `%s` | %s |%s", row.name, row.about,
        has_examples and (" %s | `%s` |"):format(row.effect, row.example) or "")
    end
  end
end

--- Prints docs/reference/fields.md.
---@param out terminal.Output
function reference.fields(out)
  calls.begin_page(out, "fields", "Result fields", [[
This page lists the fields that your scripts can read; [results.md](results.md) explains the files
and metrics. Results also contain fields for replisim's own reports. Those are not listed here, and
any release may change or remove them.

`{a, b}` is an object with the fields `a` and `b`, or a list of such objects. `a.b` is the field `b`
of `a`, or of each of its elements. Names that end in `_s` are in seconds. Gates use the
same names for metrics as limits do.
]])
  -- The words of summaries are not fields; only `describe` explains them.
  for _, section in ipairs(map(FIELDS, function(s) return s[1] ~= "Summaries" and s end)) do
    out.raw("\n## %s\n\n| name | meaning |\n| --- | --- |", section[1])
    for _, row in ipairs(field_rows(section)) do out.raw("| %s | %s |", row.names, row.text) end
  end
  out.raw("\n## Observations\n\n%s", [[
An observation is an event that a node records in a trace. `replisim list observations` lists the
kinds, and `replisim describe KIND` prints the fields of one kind and their possible values.]])
end

return reference
