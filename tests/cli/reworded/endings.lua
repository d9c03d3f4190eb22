-- Each variant ends in a different way. Without `--set ending=NAME`, the seed selects one of the first nine.
local ENDINGS = {}

function ENDINGS.pass(c)
  c:flush{}
  c:settle()
end

function ENDINGS.check(c)
  c:check(false, "the first check of seed " .. c.seed)
  c:check(false, "the second check")
end

function ENDINGS.wait(c)
  c:wait(function() return false end, "5s", "nothing happens")
end

-- The message differs between seeds, but the cause is the same.
function ENDINGS.settle(c)
  c.net:isolate(c:node("reader-" .. c.seed % 2 + 1))
  c:flush{ files = c.seed % 4 + 1, bytes = 100 }
  c:settle("10s")
end

ENDINGS["no-majority"] = function(c)
  c:flush{}
  c:node("reader-1"):kill()
  c:node("reader-2"):kill()
  c:sleep("10s")
  c:wait(function() return c:leader() end, "10s", "a leader is elected")
end

function ENDINGS.rollout(c)
  local set = c:statefulset{ name = "db", role = "reader", readinessProbe = {} }
  c.net:isolate(c:node("writer-1"))
  set:rollout{ timeout = "1m" }
end

function ENDINGS.endless(c)
  c:sleep("1h")
end

function ENDINGS.slow(c)
  c.net:isolate(c:node("reader-1"), { for_ = "5s" })
  c:flush{}
  c:settle()
end

function ENDINGS.mistake(c)
  c:node("reader-" .. c.seed + 2)
end

function ENDINGS.loss(c)
  c:node("writer-1"):flush{ bytes = "8MiB" }
  c:node("writer-1"):replace{ volume = "lost", grace = 0 }
end

-- Arc cannot serve an empty file.
function ENDINGS.defect(c)
  c:flush{ bytes = 0 }
  c:sleep("30s")
end

function ENDINGS.memory()
  local text = "x"
  while true do text = text .. text .. text .. text end
end

local function read_message(c, text)
  local _, message = pcall(c.node, c, "nobody")
  c:check(message:find(text, 1, true), message)
end

ENDINGS["reads-c"] = function(c) read_message(c, "unknown") end
ENDINGS["reads-lua"] = function(c) read_message(c, "known names") end

local BY_SEED = { "defect", "check", "wait", "settle", "no-majority", "rollout", "endless", "slow", "mistake" }

return {
  name = "endings",
  about = "Ends in the way that the parameter `ending` or the seed selects.",
  params = { ending = "", accept = false },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  limit = "5m",
  breaks = { arc = "converges" },
  expect = function(params) return { accept = params.accept and { "arc" } or nil } end,
  run = function(c)
    ENDINGS[c.params.ending ~= "" and c.params.ending or BY_SEED[(c.seed - 1) % #BY_SEED + 1]](c)
  end,
}
