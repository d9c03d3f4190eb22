-- Describes each defect of protocol/release_defects.c for operators. defect_cards.lua adds what that
-- table has. Quote only log lines, fields and metrics that Arc's source contains.

---@class defect_texts.Row
---@field harm string what clients or data suffer, in one sentence of at most 90 characters
---@field meanwhile string what to do without a fix
---@field signs string how the defect shows in production
---@field source string the place in Arc's source; a path without internal/ or cmd/ is under internal/cluster/
---@field notes string|false where Arc describes the defect; false if the texts that were read do not
---@field run? string what was seen when Arc's own code ran

local KEEP_VOLUMES = "Keep the writers' volumes, and leave ARC_RECONCILIATION_ENABLED off or \z
  in dry run, because that feature deletes unregistered files."
local UNLISTED = "The writer's volume has Parquet files that GET /api/v1/cluster/files does \z
  not list."
local GIVES_UP = 'the error "File pull giving up after max attempts"'
local GATED = 'Queries get 503 with "replication_catch_up_in_progress"'
local RESCAN = "cluster.replication_reconciliation_interval_seconds"

---@type table<string, defect_texts.Row>
return {
  ["registration-not-retried"] = {
    harm = "Rows written while no leader is reachable stay on one writer; readers never get them.",
    meanwhile = "Pause writes while writers restart. " .. KEEP_VOLUMES,
    signs = 'The writer logs "Failed to register file in cluster manifest": from 26.09.3 on as a \z
      rate-limited warning, before that only at debug level. ' .. UNLISTED,
    source = "file_registrar.go, process",
    run = "rolling restarts under load left files unregistered",
    notes = "the release notes of 26.09.3 (issue 1014), as a remaining limit",
  },
  ["last-flush-not-registered"] = {
    harm = "The last rows before a writer stops stay on that writer; readers never get them.",
    meanwhile = "Move clients away from a writer before it stops. " .. KEEP_VOLUMES,
    signs = "No error is logged. " .. UNLISTED,
    source = "cmd/arc/main.go, the order of shutdown hooks; file_registrar.go, Stop",
    notes = "the release notes of 26.09.3 (issue 1014)",
  },
  ["unregistered-after-restart"] = {
    harm = "Rows flushed just before a writer crashes stay on that writer; readers never get them.",
    meanwhile = KEEP_VOLUMES,
    signs = "No error is logged. " .. UNLISTED,
    source = "file_registrar.go, RegisterFile, whose queue is only in memory",
    notes = "its issue 1209",
  },
  ["replay-not-registered"] = {
    harm = "Rows that a writer recovers after a crash stay on that writer; readers never get them.",
    meanwhile = KEEP_VOLUMES,
    signs = 'No error follows "WAL recovery complete". ' .. UNLISTED,
    source = "cmd/arc/main.go, where RecoverWithOptions precedes SetFileRegistrar",
    notes = "the draft release notes of 27.01.1 (issue 1206)",
  },
  ["last-flush-stays-behind"] = {
    harm = "Queries miss a stopped writer's last rows, which are lost if its volume is deleted.",
    meanwhile = "Move clients away from a writer before it stops, and keep its volume. A preStop \z
      sleep does not move clients that keep their connections. From 26.09.2 on, a lower "
      .. RESCAN .. " brings the rows sooner after its return.",
    signs = "Other pods log " .. GIVES_UP .. " just after a writer has stopped.",
    source = "coordinator.go, Stop",
    notes = false,
  },
  ["compaction-not-atomic"] = {
    harm = "During compaction, queries miss rows or, before 27.01, count them twice.",
    meanwhile = "Run queries that must be exact between compaction cycles. Do not delete the \z
      compactor's volume during a cycle.",
    signs = "Queries get no error. Counts over a past hour change briefly, and differ \z
      between pods.",
    source = "coordinator.go, runDeleteWorker; in 27.01 compaction_staged.go, waitStagedAdoption",
    notes = "the draft release notes of 27.01.1, as far as rows count twice",
  },
  ["ready-before-catch-up"] = {
    harm = "With the query gate on, a rollout can leave no reader that answers queries.",
    meanwhile = "Set minReadySeconds of the readers above the time that catch-up takes. It does \z
      not delay evictions, so wait that long between Node drains.",
    signs = GATED .. " from pods that are Ready.",
    source = "internal/api/server.go, readyHandler",
    notes = false,
  },
  ["no-primary-handover"] = {
    harm = "When the primary writer stops, all writes can be refused until it is replaced.",
    meanwhile = "Before you stop the primary, send POST /api/v1/cluster/writers/{id}/demote \z
      to the leader, with an admin token. Make clients retry on 503.",
    signs = "Writes get 503, and /ready/write fails on all writers.",
    source = "coordinator.go, Stop and handleLeaveNotify; writer_failover.go, checkPrimaryHealth",
    notes = false,
  },
  ["no-leadership-transfer"] = {
    harm = "When the leader stops, new rows reach no reader until another leader is elected.",
    meanwhile = "Run three writers under stable names, and restart one at a time. Remove a node \z
      that will not return with DELETE /api/v1/cluster/nodes/{id}.",
    signs = "raft.leader_id in GET /api/v1/cluster is empty after the stop.",
    source = "coordinator.go, Stop and handleLeaveNotify",
    run = "a leader that stopped gracefully transferred nothing and kept its vote",
    notes = "the release notes of 26.09.2 (issues 858 and 862), as a side effect",
  },
  ["catch-up-without-leader"] = {
    harm = "A pod that has just started can return incomplete results, even with the query \z
      gate on.",
    meanwhile = "Restart readers only while the cluster has a leader. Before 26.09.2 that is not \z
      enough, so also keep queries away until the pod has its files.",
    signs = 'The pod logs a warning that ends in "proceeding against possibly-stale manifest".',
    source = "coordinator.go, runCatchUpOnce",
    run = "a restarted reader finished catch-up without its files, although there was a leader",
    notes = "its clustering manual (issue 799)",
  },
  ["lost-file-blocks-queries"] = {
    harm = "With the query gate on, one lost file makes each restarted pod refuse all queries.",
    meanwhile = "Restore the file, or turn the query gate off. From 26.09.2 on, DELETE \z
      /api/v1/cluster/files removes its entry, and with it any remaining copy.",
    signs = GATED .. ", and catchup_failed in that response stays above 0.",
    source = "filereplication/puller.go, FullyCaughtUp",
    notes = "its clustering manual (issue 759)",
  },
  ["pull-not-retried"] = {
    harm = "After a short outage, a pod's queries miss rows until that pod restarts.",
    meanwhile = "Restart a pod that has given up a pull. A higher \z
      cluster.replication_retry_max_attempts covers longer outages.",
    signs = "The pod logs " .. GIVES_UP .. ".",
    source = "filereplication/puller.go, processEntry",
    notes = "its issue 393",
  },
  ["pull-queue-overflows"] = {
    harm = "After a burst of files, a pod's queries miss rows until its next rescan or restart.",
    meanwhile = "Raise cluster.replication_queue_size above the number of files that are written \z
      while a pod is down.",
    signs = 'The pod logs the rate-limited warning "File puller queue full".',
    source = "filereplication/puller.go, Enqueue",
    notes = "its clustering manual",
  },
  ["walk-sorts-each-page"] = {
    harm = "With many files, a restarted pod misses rows or refuses queries for minutes.",
    meanwhile = "Keep compaction running, and raise ingest.max_buffer_age_ms to write fewer \z
      files. Do not lower " .. RESCAN .. ".",
    signs = 'Minutes pass between "File puller catch-up started" and "File puller catch-up \z
      completed" in the log.',
    source = "raft/fsm.go, GetFilesPaginated",
    notes = "its issue 1341",
  },
  ["own-files-not-pulled"] = {
    harm = "After a writer loses its volume, its queries permanently miss the rows that it wrote.",
    meanwhile = "Give a writer with an empty volume a new cluster.node_id, and remove the \z
      old node. Leave ARC_RECONCILIATION_ENABLED off or in dry run, because that feature \z
      deletes such files on all pods.",
    signs = "No error is logged. The writer returns fewer rows than the readers.",
    source = "filereplication/puller.go, Enqueue",
    notes = "its clustering manual (issue 959)",
  },
  ["dead-writer-asked-first"] = {
    harm = "While a writer's Node is down, a new pod misses rows or refuses queries for minutes.",
    meanwhile = "Do not replace readers while a writer is unreachable. A higher \z
      cluster.replication_pull_workers shortens the wait.",
    signs = 'Catch-up is slow. Only at debug level, the pod logs "Peer fetch failed, trying next \z
      candidate".',
    source = "coordinator.go, the resolver in startFilePullerLocked",
    run = "a new reader was behind for minutes while its first peer did not answer",
    notes = false,
  },
  ["writer-refuses-new-file"] = {
    harm = "New rows reach readers late, especially while another pod is unreachable.",
    meanwhile = "No setting prevents it. Do not lower cluster.replication_retry_max_attempts, \z
      because a later attempt gets the file.",
    signs = 'Readers log the warning "File pull attempt failed on all candidate peers". At debug \z
      level, the writer logs "FetchFile: path not in manifest".',
    source = "coordinator.go, handleFetchFile",
    notes = false,
  },
  ["fetch-without-timeout"] = {
    harm = "If a peer hangs during a transfer, a pod misses those rows, and can stop replicating.",
    meanwhile = "Restart the pod whose transfer hangs.",
    signs = "No error is logged. A .part file on the pod's volume stops growing.",
    source = "filereplication/fetch_client.go, Fetch",
    notes = "the release notes of 26.09.2 (issue 796)",
  },
  ["leader-does-not-rejoin"] = {
    harm = "After the leader restarts, the rows that it receives may never reach a reader.",
    meanwhile = "After each restart of a writer, check that the other pods list it. If they do \z
      not, restart it again while another pod leads.",
    signs = "The pod is Ready, but GET /api/v1/cluster/nodes on the other pods does not list it.",
    source = "coordinator.go, discoverPeers",
    notes = "the release notes of 26.09.2 (issue 858)",
  },
  ["wal-replays-flushed-rows"] = {
    harm = "After a writer crashes, queries count some rows twice.",
    meanwhile = "Stop writers gracefully. Compaction removes the duplicates only from \z
      measurements that have tags.",
    signs = 'No error is logged. Counts are too high after "WAL recovery complete". Before \z
      26.09.1, wal-deleted-at-start hides it in a newly started writer.',
    source = "internal/wal/recovery.go, RecoverWithOptions",
    notes = "the release notes of 26.09.3 (issue 948)",
  },
  ["wal-deleted-at-start"] = {
    harm = "A crash in a writer's first hour or 100 MiB destroys rows despite the write-ahead log.",
    meanwhile = "Keep ingest.max_buffer_age_ms low, so that few rows are only in memory.",
    signs = 'No error is logged. At debug level, a starting writer logs "Deleted empty WAL file".',
    source = "cmd/arc/main.go, which calls RecoverWithOptions without SkipActiveFile",
    notes = "the release notes of 26.09.1 (issue 594)",
  },
  ["part-file-counts-as-present"] = {
    harm = "After a failed transfer, a pod's queries can permanently miss the rows of that file.",
    meanwhile = "Stop the pod, delete the .part files on its volume, and start it again.",
    signs = "No error is logged when the file is skipped. The volume has an old .part file \z
      without its Parquet file.",
    source = "internal/storage/local.go, StatFile; filereplication/puller.go, processEntry",
    notes = "the release notes of 26.09.3 (issue 963)",
  },
  ["first-start-hashes-all"] = {
    harm = "An upgraded pod misses new rows, or refuses queries, until it has read all its files.",
    meanwhile = "For the upgrade, set minReadySeconds above the time that a pod needs to read its \z
      whole volume.",
    signs = "The pod is Ready while it reads its whole volume. With the query gate on, \z
      queries get 503.",
    source = "filereplication/catchup.go, walkManifest",
    notes = "its clustering manual (issue 1182)",
  },
  ["no-pre-vote"] = {
    harm = "A returning writer forces an election, during which new rows reach no reader.",
    meanwhile = "No setting prevents it. Restart one writer at a time, and wait for a leader.",
    signs = "raft.leader_id in GET /api/v1/cluster changes or is briefly empty when a \z
      writer returns.",
    source = "raft/node.go, Start, which uses hashicorp/raft 1.6.0",
    notes = "the draft release notes of 27.01.1 (issue 1272)",
  },
  ["pre-vote-unanswered"] = {
    harm = "If the leader fails during the upgrade, new rows may reach no reader until it returns.",
    meanwhile = "Set cluster.raft_pre_vote to false for the upgrade, and remove it afterwards.",
    signs = 'According to Arc\'s notes, old pods log "unknown rpc type", and new pods log "failed \z
      to make requestVote RPC".',
    source = "hashicorp/raft 1.6.0, handleCommand",
    notes = "the draft release notes of 27.01.1 (issue 1272), as a limit of the upgrade",
  },
  ["empty-volume-votes"] = {
    harm = "If one writer loses its volume while another is down, readers may never get some rows.",
    meanwhile = "Keep cluster.raft_data_dir on a persistent volume. Replace a writer's \z
      volume only while all other writers are up and have caught up.",
    signs = "No log line is known. Files disappear from GET /api/v1/cluster/files after an \z
      election.",
    source = "raft/node.go, Start; hashicorp/raft, requestVote",
    notes = false,
  },
  ["file-not-in-journal"] = {
    harm = "Rows that an older version or a power loss left unregistered never reach a reader.",
    meanwhile = "Turn wal.enabled on, which also syncs the journal. " .. KEEP_VOLUMES,
    signs = "No log line is known. " .. UNLISTED,
    source = "registration_outbox.go, RegisterFile and NewRegistrationOutbox",
    notes = "the draft release notes of 27.01.1 (issue 1206), for the files of older versions",
  },
  ["corrupt-peer-asked-again"] = {
    harm = "A pod's queries miss the rows of a file, although another pod has an intact copy.",
    meanwhile = "Replace the damaged copy with an intact one, and restart the pods that lack it.",
    signs = "The pod that lacks the file logs " .. GIVES_UP .. ", with a checksum mismatch.",
    source = "filereplication/puller.go, processEntry",
    notes = "its issue 999",
  },
  ["replay-accepted"] = {
    harm = "Whoever records a fetch request can download its file from any pod for five minutes.",
    meanwhile = "Enable TLS between the pods, and let only them reach the coordinator's port.",
    signs = "No error is logged, because the request is valid.",
    source = "coordinator.go, handleFetchFile; security/auth.go, ComputeFetchHMAC",
    notes = false,
  },
  ["reader-wal-doubles-rows"] = {
    harm = "Queries on a reader with a write-ahead log count the rows of one writer twice.",
    meanwhile = "Set wal.enabled (ARC_WAL_ENABLED) only on writers, as Arc's chart does. A reader \z
      that had it keeps its duplicates, so give it an empty volume.",
    signs = 'The reader logs "Replication receiver started (reader mode)". Its volume has \z
      Parquet files that GET /api/v1/cluster/files does not list.',
    source = "coordinator.go, buildReplicationIngestHandler",
    notes = "the draft release notes of 27.01.1 (issue 888), which remove the stream",
  },
  ["failed-flush-not-replayed"] = {
    harm = "Queries miss the rows of a failed flush, and the writer's next rollout destroys them.",
    meanwhile = "After a failed flush, do not stop the writer gracefully, even to upgrade it. \z
      Move its clients away, let its buffer flush, and end Arc with SIGKILL, so that the next \z
      start finds the log. Before 27.01, replay-not-registered then applies.",
    signs = 'Since its last start, the writer has logged "Flush failed - data preserved in WAL \z
      for recovery".',
    source = "cmd/arc/main.go, the periodic recovery with SkipActiveFile, and wal-purge",
    notes = "the draft release notes of 27.01.1 (pull request 1118), as reproduced on 26.09.4",
  },
  ["missed-deletion-stays"] = {
    harm = "A pod that was down returns deleted rows, or counts merged rows twice.",
    meanwhile = "Give a reader an empty volume after a long absence, or after it was scaled in. \z
      27.01 removes such files after 15 to 20 minutes. They can stay for ever if they arrived in \z
      the second before a crash, or are at least 1,000 and over half of the pod's files.",
    signs = "No error is logged. The pod returns more rows than the others, and its volume has \z
      Parquet files that GET /api/v1/cluster/files does not list.",
    source = "raft/fsm.go, Restore; in 27.01 stale_local.go, staleLocalPass",
    notes = "the draft release notes of 27.01.1 (issue 1071)",
  },
  ["rewrite-not-forwarded"] = {
    harm = "A deletion of rows reports success, but queries keep returning the deleted rows.",
    meanwhile = "Delete rows only while the primary writer is also the Raft leader, and check on \z
      a reader that they are gone. Deletions of whole files are not affected.",
    signs = 'The writer logs "Failed to update manifest after partial rewrite", and the leader \z
      "ForwardApply rejected: command type not allowed via forwarding".',
    source = "forward_apply.go, handleForwardApply; internal/api/delete.go, \z
      updateManifestAfterRewrite",
    notes = false,
  },
  ["query-gate-off"] = {
    harm = "A new or restarted pod returns incomplete results until it has pulled its files.",
    meanwhile = "From 26.06.1 on, set cluster.query_gate_on_catchup to true, and make clients \z
      retry on 503. /ready ignores the gate, so also follow ready-before-catch-up. With older \z
      versions, keep queries away from a pod until it has its files.",
    signs = 'Queries get no error. A starting pod does not log "Query catch-up gate enabled".',
    source = "internal/api/query.go, checkReplicationReady",
    notes = "the release notes of 26.06.1 (issue 392), as a deliberate default",
  },
  ["wal-off"] = {
    harm = "When a writer crashes, the acknowledged rows in its buffer are lost.",
    meanwhile = "Set wal.enabled (ARC_WAL_ENABLED) on writers, and keep their volumes. Before \z
      27.01, a power loss still takes what the log has not synced, and replay-not-registered \z
      applies. A lower ingest.max_buffer_age_ms leaves fewer rows in memory.",
    signs = 'A starting writer logs "WAL is DISABLED". The loss itself is not logged.',
    source = "internal/config/config.go, the default of wal.enabled",
    notes = "its README, which calls the write-ahead log optional",
  },
}
