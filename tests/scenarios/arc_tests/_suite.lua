-- Makes one scenario of several restated tests of Arc. The parameter `test` selects one:
--
--   replisim run tests/scenarios/arc_tests/puller.lua --release arc-27.01 --set test=TestPullerPending
--
-- Without it, the scenario lists its tests. Arc violates properties in most of these runs, so only the checks and waits
-- of a test decide. `assert` guards the set-up, and its failure is an error.

---@class Suite
---@field tests table<string, { set_up: table, run: fun(c: Cluster) }>
---@field listing string[]
---@field origin string
local Suite = {}
Suite.__index = Suite

--- Names the source of the tests that follow.
---@param model string the model of the first release that has these tests
---@param file string below internal/cluster in Arc's repository
---@param commit string at which the file was read
function Suite:source(model, file, commit)
  self.origin = ("%s %s %s"):format(model, file, commit)
end

---@param name string of Arc's test function
---@param set_up table the scenario's `cluster`
---@param run fun(c: Cluster)
function Suite:test(name, set_up, run)
  assert(not self.tests[name], name .. " is restated twice")
  self.tests[name] = { set_up = set_up, run = run }
  self.listing[#self.listing + 1] = ("test %s %s"):format(name, self.origin)
end

---@param name string
---@param storage? table
---@return table scenario
function Suite:scenario(name, storage)
  return {
    name = "arc-tests-" .. name,
    params = { test = "" },
    cluster = function(params)
      local test = self.tests[params.test]
      return test and test.set_up or {}
    end,
    storage = storage,
    closing = "short",
    limit = "1h",
    -- Only the restated assertions decide. A loss must not stand in for one that is expected to fail on an older model.
    expect = { properties = "report", may_have_no_effect = true,
      at_most = { lost = "any", never_visible = "any", refused = 1000000 } },
    run = function(c)
      if c.params.test == "" then
        for _, line in ipairs(self.listing) do print(line) end
        return
      end
      assert(self.tests[c.params.test], "unknown test").run(c)
    end,
  }
end

---@return Suite
return function() return setmetatable({ tests = {}, listing = {}, origin = "" }, Suite) end
