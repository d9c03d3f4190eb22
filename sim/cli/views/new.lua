-- The files that `replisim new` writes.
local new = {}

---@class cli.NewScenario
---@field file string the new file, without its folder
---@field name string
---@field types string the folder of the definitions
---@field original? { name: string, file: string, source: string } the scenario of --like

local SCENARIO = [[
-- replisim run FILE                      runs this scenario once
-- replisim run FILE --release arc-26.09  runs it on the model of Arc
-- replisim sweep FILE --seeds 1..100     runs it with 100 random seeds
-- replisim list calls                    lists the calls; `replisim describe c:settle` explains one

---@type replisim.Scenario
return {
  name = "NAME",
  about = "A reader loses its volume, and fetches all files again from its peers.",

  -- Override a parameter on the command line, as in --set files=500.
  params = { files = 20 },

  -- The nodes are named writer-1, reader-1 and reader-2.
  cluster = { writers = 1, readers = 2 },
  network = { latency = "1ms..3ms" },

  -- `c` is the running cluster. Time is virtual, so waiting costs no real time.
  run = function(c)
    -- Write files, and wait at most a minute until every node has them.
    c:flush{ files = c.params.files, bytes = "64KiB" }
    c:settle("1m")

    -- Inject a fault: replace a pod by one with an empty volume.
    local reader = c:node("reader-1"):replace{ identity = "stable", volume = "lost" }
    c:wait(function() return reader:ready() end, "5m", "the new reader never became ready")

    -- Every run checks all of `replisim list properties`. Add your own conditions with c:check.
    c:check(reader:holds_all(), "the new reader is ready but is missing files")
  end,
}
]]

---@param out terminal.Output
---@param scenario cli.NewScenario
function new.scenario(out, scenario)
  out.write((SCENARIO:gsub("%u+", { FILE = scenario.file, NAME = scenario.name })))
end

--- Prints the original with the new name, also in the commands of its comments.
---@param out terminal.Output
---@param scenario cli.NewScenario
function new.copy(out, scenario)
  local original = assert(scenario.original)
  local declaration = "(name%s*=%s*[\"'])" .. original.name:gsub("%p", "%%%0") .. "([\"'])"
  local source = original.source:gsub(declaration, "%1" .. scenario.name .. "%2", 1)
  source = source:gsub("(replisim %l+ )([%w_./-]*%w)", function(command, word)
    local is_original = word == original.name or word:match("[^/]*$") == original.file
    return command .. (is_original and scenario.file or word)
  end)
  out.write(source)
end

---@param out terminal.Output
---@param scenario cli.NewScenario
function new.editor_settings(out, scenario)
  local escaped = scenario.types:gsub('[%c"\\]', function(byte)
    return ("\\u%04x"):format(byte:byte())
  end)
  out.raw('{\n  "runtime.version": "Lua 5.4",\n  "workspace.library": ["%s"]\n}', escaped)
end

return new
