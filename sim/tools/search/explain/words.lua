-- Says what each observation means, and which code decides it. The test rules.decisions checks that every kind
-- has a row, and that every function named here exists.
local words = {}

---@alias explain.Topic "files"|"start"|"log"|"votes"|"members"|"requests"|"stop"|"routine"

---@class explain.Words
---@field [1] explain.Topic
---@field [2] string|fun(seen: table): string follows the name of the node. $NAME stands for a field of the observation.
---@field [3] string|table<string, string> "FUNCTION FILE", or one for each value of the field `by`; "" is the default.
--- The position of a decision that `explains` the observation (protocol/decision.h) comes before it.
---@field by? string
---@field is_minor? boolean the step only connects others, unless it goes wrong
---@field is_shared? boolean the step matters to other nodes too
---@field is_life? boolean the step matters to its node whatever went wrong

local function either(field, if_set, otherwise)
  return function(seen) return seen[field] and seen[field] ~= 0 and if_set or otherwise end
end

local function by_outcome(texts)
  return function(seen) return texts[seen.outcome] or texts[1] end
end

---@type table<string, explain.Words>
words.KINDS = {
  applied = { "log", either("error", "refuses log entry $index, to $command",
    "applies log entry $index, to $command"), "rp_state_apply manifest_apply.c" },
  restored = { "log", either("index", "restores the snapshot of log entry $index",
    "restores a snapshot"),
    "rp_snapshot_read manifest_snapshot.c, rp_manifest_restore manifest.c", is_life = true },
  registered = { "files", either("has_waited", "learns that $file has replaced its sources",
    "learns of $file"), "on_registered node_apply.c" },
  deleted = { "files", either("successor", "learns that $file is merged into $successor",
    "learns that $file is deleted"), "on_deleted node_apply.c" },
  waits = { "files", "learns of $file, a merge output that waits", "on_waits node_apply.c" },
  announced = { "files", by_outcome { "does not queue $file ($source): $outcome",
    self = "does not pull $file, which it wrote itself",
    queued = "queues $file ($source)", replaced = "queues $file in place of another ($source)" },
    "announce puller.c" },
  ["pull-begin"] = { "files", "starts pulling $file", "take_job puller_worker.c" },
  attempt = { "files", "finds $candidates sources of $file in attempt $attempt",
    "list_candidates node_pull.c, rp_peers_candidates peers.c", is_minor = true },
  dial = { "files", either("offset", "resumes $file from $peer at offset $offset",
    "connects to $peer for $file"), "node_try_begin node_pull_try.c", is_minor = true },
  redial = { "files", "connects again to $peer for $file, which has named its process",
    "readdress node_fetch.c", is_minor = true },
  ack = { "files", function(seen)
    return seen.is_ok and "is offered $bytes bytes of $file by $peer"
      or "is refused $file by $peer" .. (seen.refusal and ": $refusal" or "")
  end, "judge_ack fetch_client.c", is_minor = true },
  ["fetch-end"] = { "files", by_outcome {
    "stops fetching $file from $peer after $bytes bytes: $reason",
    ok = "has fetched $bytes bytes of $file from $peer",
    not_on_peer = "learns that $peer does not have $file" },
    { [""] = "", not_on_peer = "classify_refusal fetch_client.c" }, by = "outcome" },
  ["publish-begin"] = { "files", "renames its download of $file into place",
    "publish node_pull_try.c, rp_puller_may_publish puller_worker.c", is_minor = true },
  published = { "files", function(seen)
    return seen.error and "cannot store $file" or seen.is_own and "wrote $file" or "has $file"
  end, { ["true"] = "on_published node_flush.c", [""] = "on_published node_pull_try.c" },
    by = "is_own", is_shared = true },
  ["pull-end"] = { "files", by_outcome { "ends its pull of $file as $outcome",
    failed = "gives up pulling $file" }, "" },
  ["pull-paused"] = { "files", "will retry $file later", "back_off puller_worker.c",
    is_minor = true },
  present = { "files", "accepts its copy of $file after hashing $hashed_bytes bytes",
    "rp_presence_judge presence.c" },
  absent = { "files", either("is_damaged", "finds its copy of $file damaged",
    "finds $file missing"),
    "rp_presence_judge presence.c", is_minor = true },
  removed = { "files", "removes $file from its disk ($reason)", "",
    is_shared = true },
  ["serve-begin"] = { "files", either("offset", "sends $file from offset $offset", "sends $file"),
    "check_manifest fetch_server.c", is_minor = true },
  ["serve-bytes"] = { "routine", "sends bytes of $file to $peer", "on_read fetch_server.c" },
  ["serve-end"] = { "files", "stops sending $file to $peer after $bytes bytes",
    "rp_fetch_server_step fetch_server.c", is_minor = true },
  ["flush-queued"] = { "files", "queues $file for registration", "take_flushed registrar.c" },
  proposed = { "routine", "submits a proposal", "rp_node_propose node_propose.c" },
  ["propose-end"] = { "log", either("error", "fails to $command", "is told that it could $command"),
    { [""] = "take_ack forward_client.c, judge_request forward_server.c",
      ["false"] = "node_commit_begin node_propose.c" }, by = "is_forwarded", is_minor = true },
  ["register-done"] = { "files", by_outcome { "gives up registering $file ($outcome)",
    done = "sees $file registered" }, "" },
  compaction = { "files", "records its merge of $sources files into $file as $state",
    "note_state node_compact.c", is_shared = true },
  ["owed-found"] = { "files", "finds $file, which it was waiting for",
    "may_be_missing node_catchup.c" },
  ["given-up"] = { "files", "stops waiting for $file, which no node has",
    "declare_files_lost node_lost.c" },
  rescan = { "files", "ends a rescan with $missing_files files missing",
    "rescan_page node_catchup.c" },
  unchanged = { "routine", "skips $files unchanged files", "node_pass_unchanged node_unchanged.c" },
  ["store-failed"] = { "files", "gets an error from its disk", "on_done node_call.c" },
  ["reconcile-begin"] = { "files", "starts scanning for orphans", "trigger reconcile.c",
    is_minor = true },
  ["reconcile-listed"] = { "files", either("is_complete", "has listed its $files files",
    "has listed only $files of its files"), "end_listing reconcile_list.c", is_minor = true },
  ["reconcile-delete"] = { "files", "deletes $file as an orphan $orphan",
    { file = "judge_file reconcile_diff.c, is_still_orphan reconcile_delete.c",
      [""] = "judge_entry reconcile_diff.c, is_still_orphan reconcile_delete.c" }, by = "orphan",
    is_shared = true },
  ["reconcile-swept"] = { "routine", "has looked for each orphan $orphan",
    "end_sweep reconcile_delete.c" },
  ["reconcile-end"] = { "files", "ends its scan for orphans as $outcome, with $deleted deleted",
    "reconcile_finish reconcile.c", is_minor = true },

  started = { "start", "starts", "rp_node_start node.c", is_life = true, is_shared = true },
  ["barrier-begin"] = { "start", "waits for an up-to-date manifest", "ask_barrier catchup.c",
    is_minor = true },
  ["barrier-end"] = { "start", either("error", "fails to pass its barrier",
    "passes its barrier at log entry $index"), "check_applied catchup.c, on_timer read_index.c" },
  ["walk-begin"] = { "start", "starts walking the $files files of log entry $index",
    "begin_walk catchup.c" },
  ["walk-end"] = { "start", either("is_complete", "has walked $files files",
    "abandons its walk after $files files"), "end_page catchup.c" },
  ready = { "start", function(seen)
    return seen.is_ready and "reports ready" or "is not ready: " .. (seen.reason or "it stops")
  end, { ["true"] = "is_rule_met readiness.c, is_settled readiness.c",
    [""] = "rp_readiness_staleness readiness.c" },
    by = "is_ready", is_life = true },
  ["stop-begin"] = { "stop", "starts shutting down", "begin_stop node_stop.c", is_life = true,
    is_shared = true },
  ["handover-begin"] = { "stop", "starts handing over its files",
    "node_handover_begin node_handover.c" },
  ["left-alone"] = { "files", "leaves with the only copy of $file",
    "node_handover_end node_handover.c", is_shared = true },
  ["handover-end"] = { "stop",
    "ends its handover with $files_left_alone files left and $takers takers",
    "node_handover_is_over node_handover.c" },
  stopped = { "stop", "has stopped", "on_timer node_stop.c", is_life = true, is_shared = true },
  crashed = { "stop", "crashes: $reason", "node_crash node_context.c", is_life = true,
    is_shared = true },

  leader = { "votes", function(seen)
    return seen.own_term ~= 0 and "leads in term $own_term"
      or seen.leader_raft_id == 0 and "knows no leader" or "follows $peer"
  end, "look_around bridge.c" },
  peer = { "members", "lists $peer as $state ($change)", { [""] = "rp_peers_register peers.c",
    removed = "rp_peers_remove peers.c", reported = "rp_peers_heartbeat peers.c",
    recovered = "pass_check peers.c", failed = "fail_check peers.c", died = "fail_check peers.c" },
    by = "change" },
  ["join-begin"] = { "members", "asks $address to admit it", "ask node_join.c", is_minor = true },
  ["join-said"] = { "routine", "sends its join request", "encode_request node_join.c" },
  ["join-believed"] = { "members", "accepts the join of $peer",
    "node_join_handle_request node_admit.c, node_join_prove node_join.c" },
  ["join-refused"] = { "members", "refuses the join of $peer, which is too old",
    "node_capability_refusal node_capability.c" },
  ["join-end"] = { "members",
    either("error", "fails to join at $address", "gets an answer to its join request"),
    "on_reply node_join.c" },
  alias = { "members", "continues as $alias", "take_alias node_registry.c", is_life = true },
  ["folder-refused"] = { "members", "exits because its data folder is refused",
    "check_joiner_data_folder node_folder.c, rp_folder_check_apply_verdict folder_check.c",
    is_life = true },
  ["staging-enabled"] = { "log", "enables staged compaction",
    "may_enable_staging node_capability.c" },
  heartbeat = { "routine", either("error", "fails to reach $peer with a heartbeat",
    "reaches $peer with a heartbeat"), "on_heartbeat_done node_health.c" },
  ["heartbeat-repeated"] = { "routine", "receives a heartbeat of $peer",
    "repeat_heartbeat node_health.c" },

  signed = { "requests", "signs a $request request", "list_fields auth.c, digest_fields auth.c" },
  accepted = { "requests", "accepts a $request request of $peer",
    "rp_auth_check auth.c, rp_nonce_cache_track nonce_cache.c" },
  refused = { "requests", either("reason", "refuses a $request request of $peer: $reason",
    "refuses a $request request of $peer"),
    { fetch = "on_start fetch_server.c",
    forward = "judge_request forward_server.c", [""] = "node_authenticate node_context.c" },
    by = "request" },
  ["wrong-process"] = { "routine", "refuses a $request request of $peer for another process",
    "rp_nonce_is_misaddressed nonce.c" },
  overtaken = { "routine", "ignores a $request request of $peer, which a later one has overtaken",
    "rp_request_order_judge request_order.c" },
}

words.FETCH_REFUSALS = {
  auth = "check_mac fetch_server.c", auth_expired = "check_mac fetch_server.c, is_fresh auth.c",
  auth_binding = "check_mac fetch_server.c, needs_binding fetch_server.c",
  auth_replay = "is_replay fetch_server.c, rp_nonce_cache_track nonce_cache.c",
  wrong_process = "check_mac fetch_server.c, rp_nonce_is_misaddressed nonce.c",
  manifest = "check_manifest fetch_server.c", offset = "is_offset_fine fetch_server.c",
  not_found = "on_opened_before_ack fetch_server.c",
  backend_error = "on_opened_before_ack fetch_server.c",
}
words.RAFT_VOTER = "rp_guards_tick libraft_guards.c, receive_vote_request libraft_guards.c"
words.RAFT_RECEIVER = "rp_guards_receive libraft_guards.c"

--- Maps the types of log commands (protocol/manifest/command.h) to what they ask for, and the code that does it.
local COMMANDS = {
  [1] = { "add $subject", "apply_add_or_update_node" },
  [2] = { "remove $subject", "apply_remove_node" },
  [3] = { "update the record of $subject", "apply_add_or_update_node" },
  [4] = { "mark $subject as $state", "update_node_state" },
  [5] = { "make $subject the primary", "apply_promote_writer" },
  [6] = { "make $subject a standby writer", "apply_demote_writer" },
  [7] = { "register $file", "apply_register" },
  [8] = { "delete $file", "apply_delete" },
  [9] = { "make $subject the compactor", "apply_assign_compactor" },
  [10] = { "apply an empty batch", "apply_file_operations" },
  [11] = { "update $file", "apply_register" },
  [30] = { "record a barrier", "apply_barrier" },
  [45] = { "enable staged compaction" }, [46] = { "stage $file" }, [47] = { "hold $file" },
  [48] = { "commit the staged $file" }, [49] = { "abort the staged $file" },
}

--- Returns what a command asks for, and where it is applied. Of a batch it describes the operation on `path`.
---@param command? table see push_command in explain.c
---@param path string
---@return string, string?, table? operation
function words.command(command, path)
  if not command then return "commit a command" end
  local operation = command[1]
  for _, other in ipairs(command) do operation = other.path == path and other or operation end
  local row = COMMANDS[command.type == 10 and operation and operation.type or command.type]
  if not row or command.is_malformed then return "apply a malformed command", nil, operation end
  local text = command.type < 45 and operation and (
    operation.successor and "replace $file by $successor"
    or operation.takes_back and "take back the merge output $file"
    or operation.is_merge_output and "register the merge output $file") or row[1]
  return text .. (#command > 1 and (" (one of %d operations)"):format(#command) or ""),
    row[2] and row[2] .. " manifest_apply.c", operation
end

--- The topics that bear on each property. Other properties are about files, or about anything that the node does if the
--- violation names no file.
---@type table<string, string>
words.TOPICS = {}
for topics, properties in pairs {
  ["files log"] = "manifest-agreement apply-deterministic all-or-nothing apply-nonblocking \z
    manifest-clean index-consistent callback-order roles-hold stays-deleted merge-is-current",
  ["files start"] = "walk-complete query-complete crash-durable stays-ready stays-complete \z
    readable",
  ["files start votes"] = "becomes-ready walk-ends liveness",
  ["files stop"] = "kept last-copy registers-all nothing-forgotten first-copy-first",
  ["files stop votes members"] = "stops-in-time",
  ["files members"] = "asks-every-peer best-source retry-budget",
  ["requests members"] = "auth-before-effect mac-binds-all no-replay freshness-window \z
    uniform-refusal stays-available bounded-allocation fail-closed-start",
  ["votes log start stop"] = "consensus-safe consensus-authenticated no-vain-election \z
    refuses-alone",
  ["votes members start stop"] = "keeps-majority fails-over lists-members own-folder available",
} do
  for property in properties:gmatch("%S+") do words.TOPICS[property] = topics end
end

--- Topics for the limits on outages. All other limits are about files.
words.TOPICS_OF_LIMIT = {
  no_reader = "start stop votes", no_writer = "votes members start stop",
  no_leader = "votes members start stop",
}

--- Topics for a word of the place, where a property has checks of several parts of the node.
words.TOPICS_OF_PLACE = {
  unready = "files start votes", refusing = "start votes members",
  rescan = "files", reconcile = "files", fetch = "files", serve = "files", partials = "files",
  barrier = "start votes", walk = "start files", catchup = "start files",
  join = "members", health = "members", peers = "members", greetings = "members",
  proposal = "log votes", forward = "log votes", sessions = "log votes",
  ["no-leader"] = "votes members", ["log-behind"] = "log votes start",
  nonces = "requests", connection = "requests", inbound = "requests", received = "requests",
  sent = "requests",
}

return words
