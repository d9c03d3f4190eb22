---@meta
-- `replisim list calls --lua` generates this file.

---@alias replisim.Duration number|string seconds, "1m30s", or a range such as "1ms..5ms"
---@alias replisim.Size number|string bytes, "64KiB", or a range such as "1KiB..1MiB"
---@alias replisim.Count number|string a whole number, or a range such as "3..7"
---@alias replisim.Rate number|string bytes per second, or "1Gbit/s"
---@alias replisim.Probability number|string from 0 to 1, or "25%"
---@alias replisim.Config table<string, number|string|boolean> keys of `replisim list config`
---@alias replisim.NodeOrId replisim.Node|string
---@alias replisim.Nodes replisim.NodeOrId|replisim.NodeOrId[] "all" selects all nodes
---@alias replisim.Capture { type: string, fields: table, bytes: string, from: string, to: string }

---@class (exact) replisim.Scenario.cluster.consensus
---@field kind "raft"|"ideal"
---@field delay? replisim.Duration

---@class (exact) replisim.Scenario.cluster.license
---@field clustering? boolean

---@class (exact) replisim.Scenario.cluster.files
---@field count replisim.Count
---@field bytes? replisim.Size

---@class (exact) replisim.Scenario.cluster.limits
---@field deletion_memory? replisim.Count deletions, former registrations and requests that the manifest remembers
---@field page_size? replisim.Count entries in one page of the manifest or of a listing
---@field registrar_queue? replisim.Count files that wait for their registration
---@field registrar_window? replisim.Count registrations that are proposed concurrently
---@field registrar_batch? replisim.Count registrations in one command of a stopping Arc node
---@field rewrite_chain? replisim.Count versions that an unregistered rewrite may descend from
---@field merge_batch? replisim.Count files that one command of a merge replaces
---@field forward_queue? replisim.Count commands that wait to be forwarded to the leader
---@field delete_queue? replisim.Count local copies that wait for their removal in Arc's releases
---@field partial_files? replisim.Count partial downloads that are kept for a later attempt
---@field handover_files? replisim.Count files that one message of a hand-over names
---@field crowded_nodes? replisim.Count records from which the node table forgets absent nodes early

---@class (exact) replisim.Scenario.cluster
---@field name? string
---@field writers? replisim.Count
---@field readers? replisim.Count
---@field compactors? replisim.Count
---@field consensus? "raft"|"ideal"|replisim.Scenario.cluster.consensus|fun(params: table, drawn: table): any
---@field voters? replisim.Count
---@field config? replisim.Config|fun(params: table, drawn: table): any
---@field release? string
---@field releases? table<string, string>|fun(params: table, drawn: table): any
---@field configs? table<string, replisim.Config>|fun(params: table, drawn: table): any
---@field zones? table<string, string>|fun(params: table, drawn: table): any
---@field tls? boolean
---@field license? replisim.Scenario.cluster.license|fun(params: table, drawn: table): any
---@field leader? string
---@field files? replisim.Scenario.cluster.files|fun(params: table, drawn: table): any
---@field restart? replisim.Duration
---@field capacities? table<string, replisim.Size>|fun(params: table, drawn: table): any
---@field seeds? any[]|fun(params: table, drawn: table): any
---@field bootstrap? any[]|fun(params: table, drawn: table): any
---@field advertise? "address"|"name"
---@field env? replisim.Config|fun(params: table, drawn: table): any
---@field limits? replisim.Scenario.cluster.limits|fun(params: table, drawn: table): any

---@class (exact) replisim.Scenario.network
---@field latency? replisim.Duration
---@field bandwidth? replisim.Rate
---@field loss? replisim.Probability
---@field redial? replisim.Duration

---@class (exact) replisim.Scenario.storage
---@field read? replisim.Rate
---@field write? replisim.Rate
---@field latency? replisim.Duration
---@field sync? replisim.Duration
---@field hash? replisim.Rate
---@field capacity? replisim.Size
---@field pieces? "coarse"|"fine"

---@class (exact) replisim.Scenario.expect
---@field violates? string
---@field accept? any[]
---@field judge? "all"|"current"
---@field lost? replisim.Count
---@field at_most? table<string, number|string>
---@field lag_tolerance? replisim.Duration
---@field properties? "fail"|"report"

---@class (exact) replisim.Scenario
---@field name string
---@field about? string
---@field phase? replisim.Count
---@field params? table<string, number|string|boolean>
---@field draw? table|fun(params: table, rng: replisim.Rng): table
---@field cluster? replisim.Scenario.cluster|fun(params: table, drawn: table): any
---@field network? replisim.Scenario.network|fun(params: table, drawn: table): any
---@field storage? replisim.Scenario.storage|fun(params: table, drawn: table): any
---@field closing? "full"|"short"|fun(params: table, drawn: table): any
---@field limit? replisim.Duration|fun(params: table, drawn: table): any
---@field expect? replisim.Scenario.expect|fun(params: table, drawn: table): any
---@field breaks? table<string, string>
---@field run fun(c: replisim.Cluster)

---@class (exact) replisim.Cluster.always
---@field every? replisim.Duration

---@class (exact) replisim.Cluster.wait_event
---@field node? replisim.NodeOrId
---@field count? replisim.Count
---@field timeout? replisim.Duration

---@class (exact) replisim.Cluster.fault_at
---@field node string
---@field kind "crash"|"power-cut"|"stop"|"partition"|"pause"|"kill"
---@field count? replisim.Count
---@field for_? replisim.Duration

---@class (exact) replisim.Cluster.warn
---@field first? boolean

---@class (exact) replisim.Cluster.nodes
---@field role? "writer"|"reader"|"compactor"
---@field up? boolean
---@field zone? string
---@field release? string
---@field votes? boolean

---@class (exact) replisim.Cluster.add
---@field role? "writer"|"reader"|"compactor"
---@field id? string
---@field volume? "new"
---@field release? string
---@field config? replisim.Config
---@field zone? string
---@field capacity? replisim.Size

---@class (exact) replisim.Cluster.rotate
---@field nodes? replisim.Nodes
---@field max_unavailable? replisim.Count
---@field grace? replisim.Duration
---@field identity? "new"|"stable"
---@field volume? "lost"|"keep"
---@field start_delay? replisim.Duration
---@field release? string
---@field config? replisim.Config
---@field ready_timeout? replisim.Duration
---@field address? "keep"|"new"

---@class (exact) replisim.Cluster.flush
---@field files? replisim.Count
---@field bytes? replisim.Size
---@field every? replisim.Duration
---@field database? string
---@field measurement? string
---@field from? string
---@field path? string
---@field sparse? boolean
---@field request_id? replisim.Count

---@class (exact) replisim.Cluster.compact
---@field inputs? replisim.Count
---@field timeout? replisim.Duration

---@class (exact) replisim.Cluster.reconcile
---@field act? boolean

---@class (exact) replisim.Cluster.snapshot
---@field wait? boolean

---@class (exact) replisim.Cluster.truncate_log
---@field wait? boolean

---@class (exact) replisim.Cluster.transfer_leader
---@field wait? boolean

---@class (exact) replisim.Cluster.force_election
---@field wait? boolean

---@class (exact) replisim.Cluster.cluster.consensus
---@field kind "raft"|"ideal"
---@field delay? replisim.Duration

---@class (exact) replisim.Cluster.cluster.license
---@field clustering? boolean

---@class (exact) replisim.Cluster.cluster.limits
---@field deletion_memory? replisim.Count deletions, former registrations and requests that the manifest remembers
---@field page_size? replisim.Count entries in one page of the manifest or of a listing
---@field registrar_queue? replisim.Count files that wait for their registration
---@field registrar_window? replisim.Count registrations that are proposed concurrently
---@field registrar_batch? replisim.Count registrations in one command of a stopping Arc node
---@field rewrite_chain? replisim.Count versions that an unregistered rewrite may descend from
---@field merge_batch? replisim.Count files that one command of a merge replaces
---@field forward_queue? replisim.Count commands that wait to be forwarded to the leader
---@field delete_queue? replisim.Count local copies that wait for their removal in Arc's releases
---@field partial_files? replisim.Count partial downloads that are kept for a later attempt
---@field handover_files? replisim.Count files that one message of a hand-over names
---@field crowded_nodes? replisim.Count records from which the node table forgets absent nodes early

---@class (exact) replisim.Cluster.cluster
---@field name? string
---@field writers? replisim.Count
---@field readers? replisim.Count
---@field compactors? replisim.Count
---@field consensus? "raft"|"ideal"|replisim.Cluster.cluster.consensus|fun(params: table, drawn: table): any
---@field voters? replisim.Count
---@field config? replisim.Config|fun(params: table, drawn: table): any
---@field release? string
---@field releases? table<string, string>|fun(params: table, drawn: table): any
---@field configs? table<string, replisim.Config>|fun(params: table, drawn: table): any
---@field zones? table<string, string>|fun(params: table, drawn: table): any
---@field tls? boolean
---@field license? replisim.Cluster.cluster.license|fun(params: table, drawn: table): any
---@field leader? string
---@field share_secret? boolean
---@field capacities? table<string, replisim.Size>|fun(params: table, drawn: table): any
---@field seeds? any[]|fun(params: table, drawn: table): any
---@field bootstrap? any[]|fun(params: table, drawn: table): any
---@field advertise? "address"|"name"
---@field env? replisim.Config|fun(params: table, drawn: table): any
---@field limits? replisim.Cluster.cluster.limits|fun(params: table, drawn: table): any

---@class (exact) replisim.Cluster.nemesis
---@field faults? string[]
---@field events? string[]
---@field every? replisim.Duration
---@field heal? replisim.Duration
---@field until_? replisim.Duration
---@field max_down? replisim.Count
---@field recoverable? boolean
---@field swarm? boolean

---@class (exact) replisim.Cluster.attacker
---@field on_path? replisim.Nodes[]|"all"
---@field member? replisim.NodeOrId

---@class (exact) replisim.Cluster.statefulset.updateStrategy.rollingUpdate
---@field maxUnavailable? replisim.Count
---@field partition? replisim.Count

---@class (exact) replisim.Cluster.statefulset.updateStrategy
---@field type? "RollingUpdate"|"OnDelete"
---@field rollingUpdate? replisim.Cluster.statefulset.updateStrategy.rollingUpdate

---@class (exact) replisim.Cluster.statefulset.volumeClaimTemplates
---@field storage? replisim.Size
---@field pinned? boolean

---@class (exact) replisim.Cluster.statefulset.persistentVolumeClaimRetentionPolicy
---@field whenScaled? "Retain"|"Delete"

---@class (exact) replisim.Cluster.statefulset.emptyDir
---@field sizeLimit? replisim.Size

---@class (exact) replisim.Cluster.statefulset.startupProbe
---@field path? "/healthz"|"/readyz"|"/health"|"/ready"
---@field initialDelaySeconds? replisim.Duration
---@field periodSeconds? replisim.Duration
---@field timeoutSeconds? replisim.Duration
---@field successThreshold? replisim.Count
---@field failureThreshold? replisim.Count

---@class (exact) replisim.Cluster.statefulset.readinessProbe
---@field path? "/healthz"|"/readyz"|"/health"|"/ready"
---@field initialDelaySeconds? replisim.Duration
---@field periodSeconds? replisim.Duration
---@field timeoutSeconds? replisim.Duration
---@field successThreshold? replisim.Count
---@field failureThreshold? replisim.Count

---@class (exact) replisim.Cluster.statefulset.livenessProbe
---@field path? "/healthz"|"/readyz"|"/health"|"/ready"
---@field initialDelaySeconds? replisim.Duration
---@field periodSeconds? replisim.Duration
---@field timeoutSeconds? replisim.Duration
---@field successThreshold? replisim.Count
---@field failureThreshold? replisim.Count

---@class (exact) replisim.Cluster.statefulset.podDisruptionBudget
---@field minAvailable? replisim.Count
---@field maxUnavailable? replisim.Count
---@field unhealthyPodEvictionPolicy? "IfHealthyBudget"|"AlwaysAllow"

---@class (exact) replisim.Cluster.statefulset
---@field name string
---@field role? "writer"|"compactor"|"reader"
---@field nodes? replisim.Nodes
---@field replicas? replisim.Count
---@field updateStrategy? replisim.Cluster.statefulset.updateStrategy
---@field podManagementPolicy? "OrderedReady"|"Parallel"
---@field minReadySeconds? replisim.Duration
---@field volumeClaimTemplates? replisim.Cluster.statefulset.volumeClaimTemplates
---@field persistentVolumeClaimRetentionPolicy? replisim.Cluster.statefulset.persistentVolumeClaimRetentionPolicy
---@field emptyDir? replisim.Cluster.statefulset.emptyDir
---@field terminationGracePeriodSeconds? replisim.Duration
---@field preStop? replisim.Duration
---@field startupProbe? replisim.Cluster.statefulset.startupProbe|false
---@field readinessProbe? replisim.Cluster.statefulset.readinessProbe|false
---@field livenessProbe? replisim.Cluster.statefulset.livenessProbe|false
---@field podAntiAffinity? boolean
---@field tolerationSeconds? replisim.Duration
---@field release? string
---@field config? replisim.Config
---@field crash_after? replisim.Duration|false
---@field podDisruptionBudget? replisim.Cluster.statefulset.podDisruptionBudget|table[]|false
---@field publishNotReadyAddresses? boolean
---@field start_delay? replisim.Duration
---@field dns_delay? replisim.Duration
---@field machines? string[]

---@class (exact) replisim.Cluster.deployment.strategy.rollingUpdate
---@field maxUnavailable? replisim.Count
---@field maxSurge? replisim.Count

---@class (exact) replisim.Cluster.deployment.strategy
---@field type? "RollingUpdate"|"Recreate"
---@field rollingUpdate? replisim.Cluster.deployment.strategy.rollingUpdate

---@class (exact) replisim.Cluster.deployment.persistentVolumeClaim
---@field storage? replisim.Size

---@class (exact) replisim.Cluster.deployment.emptyDir
---@field sizeLimit? replisim.Size

---@class (exact) replisim.Cluster.deployment.startupProbe
---@field path? "/healthz"|"/readyz"|"/health"|"/ready"
---@field initialDelaySeconds? replisim.Duration
---@field periodSeconds? replisim.Duration
---@field timeoutSeconds? replisim.Duration
---@field successThreshold? replisim.Count
---@field failureThreshold? replisim.Count

---@class (exact) replisim.Cluster.deployment.readinessProbe
---@field path? "/healthz"|"/readyz"|"/health"|"/ready"
---@field initialDelaySeconds? replisim.Duration
---@field periodSeconds? replisim.Duration
---@field timeoutSeconds? replisim.Duration
---@field successThreshold? replisim.Count
---@field failureThreshold? replisim.Count

---@class (exact) replisim.Cluster.deployment.livenessProbe
---@field path? "/healthz"|"/readyz"|"/health"|"/ready"
---@field initialDelaySeconds? replisim.Duration
---@field periodSeconds? replisim.Duration
---@field timeoutSeconds? replisim.Duration
---@field successThreshold? replisim.Count
---@field failureThreshold? replisim.Count

---@class (exact) replisim.Cluster.deployment.podDisruptionBudget
---@field minAvailable? replisim.Count
---@field maxUnavailable? replisim.Count
---@field unhealthyPodEvictionPolicy? "IfHealthyBudget"|"AlwaysAllow"

---@class (exact) replisim.Cluster.deployment
---@field name string
---@field role? "writer"|"compactor"|"reader"
---@field nodes? replisim.Nodes
---@field replicas? replisim.Count
---@field strategy? replisim.Cluster.deployment.strategy
---@field minReadySeconds? replisim.Duration
---@field progressDeadlineSeconds? replisim.Duration
---@field persistentVolumeClaim? replisim.Cluster.deployment.persistentVolumeClaim
---@field emptyDir? replisim.Cluster.deployment.emptyDir
---@field terminationGracePeriodSeconds? replisim.Duration
---@field preStop? replisim.Duration
---@field startupProbe? replisim.Cluster.deployment.startupProbe|false
---@field readinessProbe? replisim.Cluster.deployment.readinessProbe|false
---@field livenessProbe? replisim.Cluster.deployment.livenessProbe|false
---@field podAntiAffinity? boolean
---@field tolerationSeconds? replisim.Duration
---@field release? string
---@field config? replisim.Config
---@field crash_after? replisim.Duration|false
---@field podDisruptionBudget? replisim.Cluster.deployment.podDisruptionBudget|table[]|false
---@field publishNotReadyAddresses? boolean
---@field start_delay? replisim.Duration
---@field dns_delay? replisim.Duration
---@field machines? string[]

---@class (exact) replisim.Cluster
---@field params table
---@field drawn table
---@field seed integer
---@field net replisim.Net
---@field rng replisim.Rng
--- Lets virtual time pass.
---@field sleep fun(self: replisim.Cluster, duration: replisim.Duration)
--- Returns the virtual time in seconds.
---@field now fun(self: replisim.Cluster): number
--- Runs a function concurrently.
---@field go fun(self: replisim.Cluster, fn: function)
--- Runs a function concurrently at a virtual time.
---@field at fun(self: replisim.Cluster, time: replisim.Duration, fn: function)
--- Runs a function at an interval.
---@field every fun(self: replisim.Cluster, interval: replisim.Duration, fn: function)
--- Waits until a function returns true.
---@field wait fun(self: replisim.Cluster, fn: function, timeout?: replisim.Duration, what?: string): true
--- Waits until all running nodes have all files and are idle.
---@field settle fun(self: replisim.Cluster, timeout?: replisim.Duration): true
--- Requires a function to return true after every event.
---@field always fun(self: replisim.Cluster, name: string, fn: function, options?: replisim.Cluster.always)
--- Requires a function to return true within a time.
---@field eventually fun(self: replisim.Cluster, name: string, fn: function, within: replisim.Duration)
--- Waits for a protocol event, and returns its node, or nil on time-out.
---@field wait_event fun(self: replisim.Cluster, event: string, options?: replisim.Cluster.wait_event): replisim.Node, string
--- Lists the names of the protocol events.
---@field protocol_events fun(self: replisim.Cluster): string[]
--- Injects a fault when a node reports a protocol event.
---@field fault_at fun(self: replisim.Cluster, event: string, options: replisim.Cluster.fault_at)
--- Violates `scenario-check` if a value is false.
---@field check fun(self: replisim.Cluster, condition: any, message?: any)
--- Records whether a state was ever reached.
---@field sometimes fun(self: replisim.Cluster, name: string, condition: any)
--- Adds a warning to the verdict.
---@field warn fun(self: replisim.Cluster, text: string, options?: replisim.Cluster.warn)
--- Adds a sample to the result.
---@field metric fun(self: replisim.Cluster, name: string, value: number)
--- Begins a period with lag statistics of its own.
---@field window fun(self: replisim.Cluster, name: string)
--- Returns a node. In a drill, no id means the local node.
---@field node fun(self: replisim.Cluster, id?: replisim.NodeOrId): replisim.Node
--- Lists the nodes that match a filter, by id.
---@field nodes fun(self: replisim.Cluster, options?: replisim.Cluster.nodes): replisim.Node[]
--- Lists the writers.
---@field writers fun(self: replisim.Cluster): replisim.Node[]
--- Lists the readers.
---@field readers fun(self: replisim.Cluster): replisim.Node[]
--- Lists the compactors.
---@field compactors fun(self: replisim.Cluster): replisim.Node[]
--- Returns the leader, or nil if there is none.
---@field leader fun(self: replisim.Cluster): replisim.Node
--- Adds a pod, or a twin of one that exists.
---@field add fun(self: replisim.Cluster, options?: replisim.Cluster.add): replisim.Node
--- Lists the committed files, by path.
---@field manifest fun(self: replisim.Cluster): { path: string, sha256: string, origin_node_id: string, size_bytes: integer, lsn: integer }[]
--- Counts the events of a node since its start.
---@field events fun(self: replisim.Cluster, node: replisim.NodeOrId): integer
--- Counts the memory blocks of all nodes.
---@field allocations fun(self: replisim.Cluster): integer
--- Replaces pods, a few at a time.
---@field rotate fun(self: replisim.Cluster, options?: replisim.Cluster.rotate)
--- Stores new files on the primary writer.
---@field flush fun(self: replisim.Cluster, options?: replisim.Cluster.flush): string[], string
--- Deletes a file through consensus.
---@field delete fun(self: replisim.Cluster, path: string): { status: string, code: string, error: string }
--- Merges the oldest files, and returns the new path.
---@field compact fun(self: replisim.Cluster, options?: replisim.Cluster.compact): string, string
--- Compares a node's manifest with its disk.
---@field reconcile fun(self: replisim.Cluster, node: replisim.NodeOrId, options?: replisim.Cluster.reconcile): { orphan_manifest: integer, orphan_storage: integer, deleted: integer, deleted_manifest: integer, deleted_storage: integer, young: integer, held: integer, errors: integer, aborted: boolean, acted: boolean, reason: string }
--- Makes a node take a snapshot of the manifest.
---@field snapshot fun(self: replisim.Cluster, node: replisim.NodeOrId, options?: replisim.Cluster.snapshot): boolean, string
--- Makes all nodes take a snapshot and drop the log before it.
---@field truncate_log fun(self: replisim.Cluster, options?: replisim.Cluster.truncate_log): boolean, string
--- Makes a voter the leader.
---@field transfer_leader fun(self: replisim.Cluster, node: replisim.NodeOrId, options?: replisim.Cluster.transfer_leader): boolean, string
--- Makes another node lead in a later term.
---@field force_election fun(self: replisim.Cluster, options?: replisim.Cluster.force_election): boolean, string
--- Starts another cluster and waits until it is ready.
---@field cluster fun(self: replisim.Cluster, options: replisim.Cluster.cluster): replisim.Cluster
--- Injects random faults in the background.
---@field nemesis fun(self: replisim.Cluster, options?: replisim.Cluster.nemesis)
--- Creates an attacker.
---@field attacker fun(self: replisim.Cluster, options?: replisim.Cluster.attacker): replisim.Attacker
--- Creates a StatefulSet that adopts running nodes.
---@field statefulset fun(self: replisim.Cluster, options?: replisim.Cluster.statefulset): replisim.Controller
--- Creates a Deployment that adopts running nodes.
---@field deployment fun(self: replisim.Cluster, options?: replisim.Cluster.deployment): replisim.Controller
--- Returns a controller by its name.
---@field controller fun(self: replisim.Cluster, name: string): replisim.Controller
--- Returns a machine by its name, or that of a node.
---@field machine fun(self: replisim.Cluster, name_or_node: replisim.NodeOrId): replisim.Machine

---@class (exact) replisim.Node.stop
---@field grace? replisim.Duration
---@field volume? "lost"|"keep"

---@class (exact) replisim.Node.kill
---@field host? boolean

---@class (exact) replisim.Node.start
---@field release? string
---@field config? replisim.Config
---@field force_new_cluster? boolean|integer

---@class (exact) replisim.Node.restart
---@field down? replisim.Duration
---@field grace? replisim.Duration
---@field release? string
---@field config? replisim.Config
---@field force_new_cluster? boolean|integer

---@class (exact) replisim.Node.replace
---@field identity? "new"|"stable"
---@field volume? "lost"|"keep"
---@field grace? replisim.Duration
---@field address? "keep"|"new"
---@field release? string
---@field config? replisim.Config
---@field start_delay? replisim.Duration

---@class (exact) replisim.Node.clock
---@field skew? replisim.Duration
---@field drift_ppm? number
---@field jump? replisim.Duration

---@class (exact) replisim.Node.corrupt
---@field kind? "flip"|"truncate"|"zero"|"swap"

---@class (exact) replisim.Node.stop_at
---@field event replisim.Count

---@class (exact) replisim.Node.kill_at
---@field event replisim.Count

---@class (exact) replisim.Node.flush
---@field files? replisim.Count
---@field bytes? replisim.Size
---@field every? replisim.Duration
---@field database? string
---@field measurement? string
---@field from? string
---@field path? string
---@field sparse? boolean
---@field request_id? replisim.Count

---@class (exact) replisim.Node.rewrite
---@field bytes? replisim.Size

---@class (exact) replisim.Node.query
---@field prefix? string

---@class (exact) replisim.Node.disk
---@field full? boolean every write fails for lack of space
---@field free? replisim.Size|false only the given number of bytes can still be written
---@field slow? replisim.Duration|false each operation takes longer
---@field stuck? replisim.Duration|false no operation completes for the given time
---@field read_error? replisim.Probability|false reads and opens fail by chance
---@field write_error? replisim.Probability|false writes and removals fail by chance
---@field short_write? replisim.Probability|false a write may store only a part of its bytes
---@field sync_error? replisim.Probability|false syncing a finished file fails by chance
---@field stat_error? replisim.Probability|false checking whether a file exists fails by chance
---@field list_error? replisim.Probability|false listings fail by chance
---@field torn? replisim.Probability|false a kill may leave half of a write that was not synced
---@field lose_unsynced? boolean the next kill loses all writes that were not synced, as a power cut does
---@field lie_about_sync? boolean the disk says that writes are synced, and loses them with the machine
---@field no_append? boolean partial files cannot be appended to
---@field uninterruptible? replisim.Duration|false each operation takes longer, and cannot be cancelled
---@field reorder? replisim.Duration|false each operation takes up to this much longer, and others overtake it
---@field no_timestamps? boolean files that are written get the modification time 0

---@class (exact) replisim.Node.memory
---@field fail? replisim.Probability
---@field for_? replisim.Duration

---@class (exact) replisim.Node.restore_volume
---@field from? replisim.NodeOrId

---@class (exact) replisim.Node.corrupt_snapshot
---@field kind? "flip"|"truncate"|"unfinished"|"bad_path"|"null_entry"|"bad_field"
---@field incoming? boolean

---@class (exact) replisim.Node.hostile
---@field kind "corrupt-body"|"self-consistent-forgery"|"short-body"|"long-body"|"wrong-hash"|"wrong-size"|"negative-size"|"huge-size"|"wrong-offset"|"stall"|"slow-drip"|"garbage-frame"|"huge-frame"|"zero-frame"|"wrong-type"|"malformed-json"|"not-found-lie"|"manifest-lie"|"auth-lie"|"bad-offset-lie"|"legacy-error-near-miss"|"close-early"|"reset"|"never-ack"|"code-text-mismatch"
---@field p? replisim.Probability
---@field for_? replisim.Duration
---@field paths? string[]|string
---@field after_bytes? replisim.Size

---@class (exact) replisim.Node.delete_pod
---@field grace? replisim.Duration
---@field force? boolean

---@class (exact) replisim.Node.evict
---@field reason? "DiskPressure"|"MemoryPressure"
---@field grace? replisim.Duration
---@field for_? replisim.Duration

---@class (exact) replisim.Node
---@field id string
---@field goes_by string
---@field role string
---@field addr string
---@field zone string
---@field release string
--- Returns whether the process runs.
---@field up fun(self: replisim.Node): boolean
--- Stops the process gracefully, and waits for its end.
---@field stop fun(self: replisim.Node, options?: replisim.Node.stop)
--- Cuts the power of the host, or kills the process.
---@field kill fun(self: replisim.Node, options?: replisim.Node.kill)
--- Starts the process.
---@field start fun(self: replisim.Node, options?: replisim.Node.start)
--- Stops the process, and waits until it runs again.
---@field restart fun(self: replisim.Node, options?: replisim.Node.restart)
--- Freezes the process.
---@field pause fun(self: replisim.Node, duration: replisim.Duration)
--- Replaces the pod, and returns its successor.
---@field replace fun(self: replisim.Node, options?: replisim.Node.replace): replisim.Node
--- Skews the wall clock. An empty table corrects it.
---@field clock fun(self: replisim.Node, options: replisim.Node.clock)
--- Returns whether a probe of the node would succeed.
---@field ready fun(self: replisim.Node, probe_path?: string): boolean
--- Returns whether the disk holds a file intact.
---@field has fun(self: replisim.Node, path: string): boolean
--- Returns the hash of the stored bytes of a file.
---@field sha256 fun(self: replisim.Node, path: string): string
--- Returns whether the disk holds every committed file.
---@field holds_all fun(self: replisim.Node): boolean
--- Lists the paths on the disk.
---@field files fun(self: replisim.Node): string[]
--- Returns the counters of the puller.
---@field stats fun(self: replisim.Node): table<string, integer>
--- Returns the state of the catch-up.
---@field status fun(self: replisim.Node): { ready: boolean, degraded: boolean, [string]: integer }
--- Returns the state of each member that the node lists.
---@field members fun(self: replisim.Node): table<string, string>
--- Damages a file on the disk.
---@field corrupt fun(self: replisim.Node, path: string, options?: replisim.Node.corrupt)
--- Removes a file from the disk.
---@field remove fun(self: replisim.Node, path: string)
--- Puts an unregistered file on the disk.
---@field put fun(self: replisim.Node, path: string, bytes: replisim.Size)
--- Stops the process at one of its events.
---@field stop_at fun(self: replisim.Node, options: replisim.Node.stop_at)
--- Kills the process at one of its events.
---@field kill_at fun(self: replisim.Node, options: replisim.Node.kill_at)
--- Stores new files and returns their paths.
---@field flush fun(self: replisim.Node, options?: replisim.Node.flush): string[], string
--- Proposes any command, as a member could.
---@field propose fun(self: replisim.Node, command: table): { status: string, code: string, error: string }
--- Gives a registered file new content.
---@field rewrite fun(self: replisim.Node, path: string, options?: replisim.Node.rewrite)
--- Reports what a query on the node would see.
---@field query fun(self: replisim.Node, options?: replisim.Node.query): { gated: boolean, complete: boolean, missing: integer, duplicated: integer }
--- Sets disk faults. An empty table ends all of them.
---@field disk fun(self: replisim.Node, options?: replisim.Node.disk)
--- Makes the node's allocations fail. An empty table ends that.
---@field memory fun(self: replisim.Node, options?: replisim.Node.memory)
--- Changes the size of the volume.
---@field resize fun(self: replisim.Node, size: replisim.Size)
--- Makes the node verify all its files.
---@field scrub fun(self: replisim.Node)
--- Takes a snapshot of the volume, and returns its name.
---@field snapshot_volume fun(self: replisim.Node, name?: string): string
--- Restores a snapshot while the node is down.
---@field restore_volume fun(self: replisim.Node, name: string, options?: replisim.Node.restore_volume)
--- Damages the stored snapshot of the manifest; false repairs it.
---@field corrupt_snapshot fun(self: replisim.Node, options?: replisim.Node.corrupt_snapshot|false): boolean
--- Makes the node answer fetches wrongly; nil ends that.
---@field hostile fun(self: replisim.Node, options?: replisim.Node.hostile)
--- Returns the status of the node's pod.
---@field pod fun(self: replisim.Node): { name: string, state: string, machine: string, ready: boolean, restarts: integer }
--- Deletes the pod, as kubectl does.
---@field delete_pod fun(self: replisim.Node, options?: replisim.Node.delete_pod)
--- Makes the kubelet evict the pod.
---@field evict fun(self: replisim.Node, options?: replisim.Node.evict)

---@class (exact) replisim.Net.partition
---@field oneway? boolean
---@field for_? replisim.Duration

---@class (exact) replisim.Net.isolate
---@field for_? replisim.Duration

---@class (exact) replisim.Net.firewall
---@field idle replisim.Duration
---@field action? "drop"|"reset"
---@field for_? replisim.Duration

---@class (exact) replisim.Net.link
---@field latency? replisim.Duration
---@field jitter? replisim.Duration
---@field loss? replisim.Probability
---@field bandwidth? replisim.Rate
---@field reset? replisim.Probability a packet resets its connection at both ends
---@field corrupt? replisim.Probability a bit of a packet flips, and the checksum of TCP misses it
---@field reorder? replisim.Probability a consensus message is overtaken
---@field duplicate? replisim.Probability a consensus message arrives twice
---@field stall? replisim.Duration
---@field oneway? boolean

---@class (exact) replisim.Net.segment
---@field sizes? replisim.Size[]|replisim.Size
---@field coalesce? boolean

---@class (exact) replisim.Net.stale_dns
---@field reuse? boolean

---@class (exact) replisim.Net
--- Drops all packets between a and b.
---@field partition fun(self: replisim.Net, a: replisim.Nodes, b: replisim.Nodes, options?: replisim.Net.partition)
--- Drops all packets to and from nodes.
---@field isolate fun(self: replisim.Net, nodes: replisim.Nodes, options?: replisim.Net.isolate)
--- Adds a firewall that forgets idle connections.
---@field firewall fun(self: replisim.Net, a: replisim.Nodes, b: replisim.Nodes, options?: replisim.Net.firewall)
--- Ends all network faults.
---@field heal fun(self: replisim.Net)
--- Replaces the properties of the links between a and b.
---@field link fun(self: replisim.Net, a: replisim.Nodes, b: replisim.Nodes, options: replisim.Net.link)
--- Delays all data and closes between a and b.
---@field late fun(self: replisim.Net, a: replisim.Nodes, b: replisim.Nodes, delay: replisim.Duration)
--- Splits or joins the bytes between a and b.
---@field segment fun(self: replisim.Net, a: replisim.Nodes, b: replisim.Nodes, options: replisim.Net.segment)
--- Refuses new connections to nodes; false ends that.
---@field refuse fun(self: replisim.Net, nodes: replisim.Nodes, on?: boolean)
--- Leaves new connections to nodes unanswered; false ends that.
---@field blackhole fun(self: replisim.Net, nodes: replisim.Nodes, on?: boolean)
--- Gives each new connection the lowest free handle.
---@field reuse_handles fun(self: replisim.Net, on: boolean)
--- Keeps the old addresses of replaced pods in DNS.
---@field stale_dns fun(self: replisim.Net, duration: replisim.Duration, options?: replisim.Net.stale_dns)

---@class (exact) replisim.Rng
--- Draws an integer from low to high.
---@field int fun(self: replisim.Rng, low: number, high: number): integer
--- Returns true with a probability.
---@field chance fun(self: replisim.Rng, p: replisim.Probability): boolean
--- Draws an element of a list.
---@field pick fun(self: replisim.Rng, list: any[]): any
--- Shuffles a list in place.
---@field shuffle fun(self: replisim.Rng, list: any[]): any[]
--- Draws seconds from a range.
---@field duration fun(self: replisim.Rng, range: replisim.Duration): number

---@class (exact) replisim.Attacker.replay
---@field to? replisim.NodeOrId
---@field after? replisim.Duration
---@field fields? table

---@class (exact) replisim.Attacker.capture
---@field type? string
---@field from? replisim.NodeOrId
---@field to? replisim.NodeOrId

---@class (exact) replisim.Attacker.tamper
---@field type string
---@field from? replisim.NodeOrId
---@field to? replisim.NodeOrId
---@field fields table
---@field match? function
---@field for_? replisim.Duration
---@field p? replisim.Probability

---@class (exact) replisim.Attacker.drop
---@field type? string
---@field from? replisim.NodeOrId
---@field to? replisim.NodeOrId
---@field match? function
---@field for_? replisim.Duration
---@field p? replisim.Probability

---@class (exact) replisim.Attacker.flood
---@field connections? replisim.Count
---@field rate? replisim.Count
---@field kind? "connect"|"garbage"|"slow-frame"|"refused"|"fetches"|"commands"
---@field for_? replisim.Duration

---@class (exact) replisim.Attacker
--- Sends a message or bytes, and returns the reply.
---@field send fun(self: replisim.Attacker, node: replisim.NodeOrId, message: table|string): { type: string, fields: table, status: string, code: string, error: string, sha256: string, size_bytes: integer, body_bytes: integer }
--- Sends a captured message again.
---@field replay fun(self: replisim.Attacker, capture: replisim.Capture, options?: replisim.Attacker.replay): { type: string, fields: table, status: string, code: string, error: string, sha256: string, size_bytes: integer, body_bytes: integer }
--- Ends floods, tampering and drops.
---@field stop fun(self: replisim.Attacker)
--- Waits for a passing message and returns a copy.
---@field capture fun(self: replisim.Attacker, options?: replisim.Attacker.capture): replisim.Capture
--- Changes fields of passing messages.
---@field tamper fun(self: replisim.Attacker, options: replisim.Attacker.tamper)
--- Discards passing messages.
---@field drop fun(self: replisim.Attacker, options: replisim.Attacker.drop)
--- Floods a node with connections.
---@field flood fun(self: replisim.Attacker, node: replisim.NodeOrId, options?: replisim.Attacker.flood)

---@class (exact) replisim.Controller.rollout.updateStrategy.rollingUpdate
---@field maxUnavailable? replisim.Count
---@field partition? replisim.Count

---@class (exact) replisim.Controller.rollout.updateStrategy
---@field type? "RollingUpdate"|"OnDelete"
---@field rollingUpdate? replisim.Controller.rollout.updateStrategy.rollingUpdate

---@class (exact) replisim.Controller.rollout.strategy.rollingUpdate
---@field maxUnavailable? replisim.Count
---@field maxSurge? replisim.Count

---@class (exact) replisim.Controller.rollout.strategy
---@field type? "RollingUpdate"|"Recreate"
---@field rollingUpdate? replisim.Controller.rollout.strategy.rollingUpdate

---@class (exact) replisim.Controller.rollout.volumeClaimTemplates
---@field storage? replisim.Size
---@field pinned? boolean

---@class (exact) replisim.Controller.rollout.persistentVolumeClaim
---@field storage? replisim.Size

---@class (exact) replisim.Controller.rollout.persistentVolumeClaimRetentionPolicy
---@field whenScaled? "Retain"|"Delete"

---@class (exact) replisim.Controller.rollout.emptyDir
---@field sizeLimit? replisim.Size

---@class (exact) replisim.Controller.rollout.startupProbe
---@field path? "/healthz"|"/readyz"|"/health"|"/ready"
---@field initialDelaySeconds? replisim.Duration
---@field periodSeconds? replisim.Duration
---@field timeoutSeconds? replisim.Duration
---@field successThreshold? replisim.Count
---@field failureThreshold? replisim.Count

---@class (exact) replisim.Controller.rollout.readinessProbe
---@field path? "/healthz"|"/readyz"|"/health"|"/ready"
---@field initialDelaySeconds? replisim.Duration
---@field periodSeconds? replisim.Duration
---@field timeoutSeconds? replisim.Duration
---@field successThreshold? replisim.Count
---@field failureThreshold? replisim.Count

---@class (exact) replisim.Controller.rollout.livenessProbe
---@field path? "/healthz"|"/readyz"|"/health"|"/ready"
---@field initialDelaySeconds? replisim.Duration
---@field periodSeconds? replisim.Duration
---@field timeoutSeconds? replisim.Duration
---@field successThreshold? replisim.Count
---@field failureThreshold? replisim.Count

---@class (exact) replisim.Controller.rollout.podDisruptionBudget
---@field minAvailable? replisim.Count
---@field maxUnavailable? replisim.Count
---@field unhealthyPodEvictionPolicy? "IfHealthyBudget"|"AlwaysAllow"

---@class (exact) replisim.Controller.rollout
---@field wait? boolean
---@field timeout? replisim.Duration
---@field replicas? replisim.Count
---@field updateStrategy? replisim.Controller.rollout.updateStrategy
---@field strategy? replisim.Controller.rollout.strategy
---@field podManagementPolicy? "OrderedReady"|"Parallel"
---@field minReadySeconds? replisim.Duration
---@field progressDeadlineSeconds? replisim.Duration
---@field volumeClaimTemplates? replisim.Controller.rollout.volumeClaimTemplates
---@field persistentVolumeClaim? replisim.Controller.rollout.persistentVolumeClaim
---@field persistentVolumeClaimRetentionPolicy? replisim.Controller.rollout.persistentVolumeClaimRetentionPolicy
---@field emptyDir? replisim.Controller.rollout.emptyDir
---@field terminationGracePeriodSeconds? replisim.Duration
---@field preStop? replisim.Duration
---@field startupProbe? replisim.Controller.rollout.startupProbe|false
---@field readinessProbe? replisim.Controller.rollout.readinessProbe|false
---@field livenessProbe? replisim.Controller.rollout.livenessProbe|false
---@field podAntiAffinity? boolean
---@field tolerationSeconds? replisim.Duration
---@field release? string
---@field config? replisim.Config
---@field crash_after? replisim.Duration|false
---@field podDisruptionBudget? replisim.Controller.rollout.podDisruptionBudget|table[]|false
---@field publishNotReadyAddresses? boolean
---@field start_delay? replisim.Duration
---@field dns_delay? replisim.Duration
---@field machines? string[]

---@class (exact) replisim.Controller.patch.updateStrategy.rollingUpdate
---@field maxUnavailable? replisim.Count
---@field partition? replisim.Count

---@class (exact) replisim.Controller.patch.updateStrategy
---@field type? "RollingUpdate"|"OnDelete"
---@field rollingUpdate? replisim.Controller.patch.updateStrategy.rollingUpdate

---@class (exact) replisim.Controller.patch.strategy.rollingUpdate
---@field maxUnavailable? replisim.Count
---@field maxSurge? replisim.Count

---@class (exact) replisim.Controller.patch.strategy
---@field type? "RollingUpdate"|"Recreate"
---@field rollingUpdate? replisim.Controller.patch.strategy.rollingUpdate

---@class (exact) replisim.Controller.patch.volumeClaimTemplates
---@field storage? replisim.Size
---@field pinned? boolean

---@class (exact) replisim.Controller.patch.persistentVolumeClaim
---@field storage? replisim.Size

---@class (exact) replisim.Controller.patch.persistentVolumeClaimRetentionPolicy
---@field whenScaled? "Retain"|"Delete"

---@class (exact) replisim.Controller.patch.emptyDir
---@field sizeLimit? replisim.Size

---@class (exact) replisim.Controller.patch.startupProbe
---@field path? "/healthz"|"/readyz"|"/health"|"/ready"
---@field initialDelaySeconds? replisim.Duration
---@field periodSeconds? replisim.Duration
---@field timeoutSeconds? replisim.Duration
---@field successThreshold? replisim.Count
---@field failureThreshold? replisim.Count

---@class (exact) replisim.Controller.patch.readinessProbe
---@field path? "/healthz"|"/readyz"|"/health"|"/ready"
---@field initialDelaySeconds? replisim.Duration
---@field periodSeconds? replisim.Duration
---@field timeoutSeconds? replisim.Duration
---@field successThreshold? replisim.Count
---@field failureThreshold? replisim.Count

---@class (exact) replisim.Controller.patch.livenessProbe
---@field path? "/healthz"|"/readyz"|"/health"|"/ready"
---@field initialDelaySeconds? replisim.Duration
---@field periodSeconds? replisim.Duration
---@field timeoutSeconds? replisim.Duration
---@field successThreshold? replisim.Count
---@field failureThreshold? replisim.Count

---@class (exact) replisim.Controller.patch.podDisruptionBudget
---@field minAvailable? replisim.Count
---@field maxUnavailable? replisim.Count
---@field unhealthyPodEvictionPolicy? "IfHealthyBudget"|"AlwaysAllow"

---@class (exact) replisim.Controller.patch
---@field replicas? replisim.Count
---@field updateStrategy? replisim.Controller.patch.updateStrategy
---@field strategy? replisim.Controller.patch.strategy
---@field podManagementPolicy? "OrderedReady"|"Parallel"
---@field minReadySeconds? replisim.Duration
---@field progressDeadlineSeconds? replisim.Duration
---@field volumeClaimTemplates? replisim.Controller.patch.volumeClaimTemplates
---@field persistentVolumeClaim? replisim.Controller.patch.persistentVolumeClaim
---@field persistentVolumeClaimRetentionPolicy? replisim.Controller.patch.persistentVolumeClaimRetentionPolicy
---@field emptyDir? replisim.Controller.patch.emptyDir
---@field terminationGracePeriodSeconds? replisim.Duration
---@field preStop? replisim.Duration
---@field startupProbe? replisim.Controller.patch.startupProbe|false
---@field readinessProbe? replisim.Controller.patch.readinessProbe|false
---@field livenessProbe? replisim.Controller.patch.livenessProbe|false
---@field podAntiAffinity? boolean
---@field tolerationSeconds? replisim.Duration
---@field release? string
---@field config? replisim.Config
---@field crash_after? replisim.Duration|false
---@field podDisruptionBudget? replisim.Controller.patch.podDisruptionBudget|table[]|false
---@field publishNotReadyAddresses? boolean
---@field start_delay? replisim.Duration
---@field dns_delay? replisim.Duration
---@field machines? string[]

---@class (exact) replisim.Controller.undo
---@field wait? boolean
---@field timeout? replisim.Duration

---@class (exact) replisim.Controller.scale
---@field wait? boolean
---@field timeout? replisim.Duration

---@class (exact) replisim.Controller
---@field name string
--- Sets fields and rolls out a new revision.
---@field rollout fun(self: replisim.Controller, options?: replisim.Controller.rollout)
--- Sets fields without waiting.
---@field patch fun(self: replisim.Controller, options: replisim.Controller.patch)
--- Rolls back to the previous revision.
---@field undo fun(self: replisim.Controller, options?: replisim.Controller.undo)
--- Changes the number of replicas.
---@field scale fun(self: replisim.Controller, replicas: replisim.Count, options?: replisim.Controller.scale)
--- Waits until the rollout is complete.
---@field wait fun(self: replisim.Controller, timeout?: replisim.Duration)
--- Returns the node of a pod. Ordinals begin with 0.
---@field pod fun(self: replisim.Controller, ordinal: replisim.Count): replisim.Node
--- Lists the nodes of all pods.
---@field pods fun(self: replisim.Controller): replisim.Node[]
--- Returns the status of the controller.
---@field status fun(self: replisim.Controller): { replicas: integer, readyReplicas: integer, availableReplicas: integer, updatedReplicas: integer, terminatingReplicas: integer, disruptionsAllowed: integer, complete: boolean, progressDeadlineExceeded: boolean }
--- Lists the Kubernetes events of the pods.
---@field events fun(self: replisim.Controller): { time: number, reason: string, pod: string, message: string, node: replisim.Node }[]

---@class (exact) replisim.Machine.drain
---@field wait? boolean
---@field timeout? replisim.Duration

---@class (exact) replisim.Machine.power_off
---@field for_? replisim.Duration

---@class (exact) replisim.Machine.disconnect
---@field for_? replisim.Duration
---@field peers? boolean

---@class (exact) replisim.Machine
---@field name string
--- Keeps new pods away.
---@field cordon fun(self: replisim.Machine)
--- Admits new pods again.
---@field uncordon fun(self: replisim.Machine)
--- Cordons the machine and evicts its pods.
---@field drain fun(self: replisim.Machine, options?: replisim.Machine.drain): boolean, string
--- Cuts the power of the machine.
---@field power_off fun(self: replisim.Machine, options?: replisim.Machine.power_off)
--- Cuts the kubelet off from the control plane.
---@field disconnect fun(self: replisim.Machine, options?: replisim.Machine.disconnect)
--- Restores power and connections.
---@field recover fun(self: replisim.Machine)
--- Removes the machine and its local volumes.
---@field destroy fun(self: replisim.Machine)
