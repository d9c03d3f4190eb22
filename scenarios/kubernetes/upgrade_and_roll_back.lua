-- Arc's release notes for 27.01.1, "compaction commit stays on once enabled". Three writers and two readers go from
-- 26.09 to 27.01 under the load of clients, while a partition keeps one old writer. That upgrade is rolled back, and
-- every old pod joins again. The second upgrade is complete, and the new pods restart once, so that the cluster turns
-- staged compaction on. The next roll-back fails: the cluster refuses the first old pod.
--
-- Verdicts, with seeds 1 to 20:
--   current    cannot be played: the upgrade begins with arc-26.09
--   arc-27.01  cannot be played: likewise
--   arc-26.09  violates scenario-check; may violate registers-all: the last roll-back is refused, and old writers
--              leave files unregistered
--   arc        cannot be played: the upgrade begins with arc-26.09
--   phase3     cannot be played: likewise
--   phase2     cannot be played: likewise
local operations = require "replisim.operations"

local OLD, NEW = "arc-26.09", "arc-27.01"

local function partition(ordinal) return { rollingUpdate = { partition = ordinal } } end

return {
  name = "kubernetes-upgrade-and-roll-back",
  about = "An upgrade to Arc 27.01 can be rolled back while one old pod is left, but not once "
    .. "staged compaction is on.",
  params = { every = 5, bytes = 4096, patience = 420 },
  cluster = { writers = 3, readers = 2, release = OLD, advertise = "name" },
  closing = "short", limit = "2h",
  -- Old writers leave files unregistered.
  expect = { accept = { OLD, NEW }, violates = "scenario-check", at_most = { never_visible = "any" } },

  run = function(c)
    assert(c:leader().release == OLD, "the upgrade begins with " .. OLD)
    local sets = {}
    for _, role in ipairs{ "writer", "reader" } do
      sets[role] = c:statefulset{
        name = role, role = role, volumeClaimTemplates = {}, publishNotReadyAddresses = true,
        podManagementPolicy = "Parallel", readinessProbe = { path = "/ready" },
      }
    end
    local op = operations.begin(c, sets, c.params)
    op:watch_staging()
    local function apply(text, method, fields)
      c:step(text)
      for _, set in pairs(sets) do set[method](set, fields) end
      op:soak()
    end
    -- This violates liveness, so that scenario-check only means that the last roll-back was refused.
    local function require_now(is_true, what) c:wait(function() return is_true end, 0, what) end

    sets.writer:patch{ updateStrategy = partition(1) }
    apply("upgrade all pods but one", "rollout", { release = NEW, wait = false })
    require_now(not op.is_staged, "an old pod keeps staged compaction off")
    apply("roll back", "undo", { wait = false })
    for _, node in ipairs(c:nodes{ up = true }) do
      require_now(node.release == OLD and c:leader():members()[node.id] ~= nil,
        node.id .. " is a member with the old release")
    end

    sets.writer:patch{ updateStrategy = partition(0) }
    apply("upgrade all pods", "rollout", { release = NEW, wait = false })
    op:restart_pods()
    require_now(op.is_staged, "staged compaction is on")
    c:step("roll back the readers")
    sets.reader:undo{ wait = false }
    c:check(not c:wait_event("join-refused", { timeout = "2m" }), "the cluster refuses an old pod")
    sets.reader:undo{}
  end,
}
