-- The kinds of problem that the importer finds: reasons why pods would not start, join a cluster or copy files.
--
-- Stored baselines contain the ids, so the `id` of a kind must never change. Its message and remedy may.
local job = require "sim.tools.import.job"

local problems = {}

--- A problem also has the fields that the templates of its kind name. Those from the input must be printable.
---@class import.Problem
---@field code? string the key in KINDS
---@field workload? string absent if the problem concerns all workloads, or all that set `variable`
---@field is_doubtful? boolean the input does not prove the mistake, so it is only a warning
---@field depends_on? string a variable; the problem is doubtful if a source that is not in the input may set it
---@field source? string an object or file that is not in the input, and may correct the mistake
---@field variable? string the setting that has the mistake
---@field other_variable? string the setting to point at if the manifests do not name `variable`
---@field probe? string such as "readinessProbe"
---@field field? string the path of the mistake: from the container, unless it begins with "spec."
---@field object? integer the number of the object that has `field`, if that is not the workload
---@field file? string with `line`, the place of the mistake, if it has no `field`
---@field value? string the value that `field` should have
---@field correction? any the value that `field` of `object` should have, or its member `key`
---@field meant_workload? string the workload that the finding names, if that is not the one in its id
---@field is_about_absent_pods? boolean it is a finding although the workload has no replicas
---@field id? string problems.report sets this field and the following ones
---@field full_id? string the id before it was cut, which tells problems with the same `id` apart
---@field spares_one_pod? boolean it is harmless in a cluster of one pod
---@field text? string
---@field sentence? string replaces the usual first sentence of the finding
---@field remedy? string one sentence that says what to change
---@field [string] any

local ID_BYTES = 60
problems.ANYWAY = " The simulation assumes that this is fixed."

--- The parts of messages that vary with the fields of a problem.
local PHRASES = {
  kubernetes = function() return "Kubernetes 1.34" end,
  assumption = function(problem)
    return problem.source and (" The simulation assumes that %s corrects this by setting %s.")
      :format(problem.source, problem.depends_on) or problems.ANYWAY
  end,
  elsewhere = function(problem)
    local source = problem.source
    return source and (" It may be enabled in %s, which is not in the input."):format(source) or ""
  end,
  image = function(problem)
    return problem.name and "The image " .. problem.name .. " is not Arc"
      or "The input names no image"
  end,
  advice = function(problem)
    return problem.is_doubtful and " (--release)"
      or ". If it is a build of Arc, give its version with --release"
  end,
  address_remedy = function(problem)
    return "Write both advertised addresses in `env` as " .. (problem.kind == "StatefulSet"
      and "$(POD_NAME).SERVICE:PORT, where SERVICE is the serviceName and an earlier entry sets "
        .. "POD_NAME from metadata.name."
      or "$(POD_IP):PORT, where an earlier entry sets POD_IP from status.podIP.")
  end,
  consequence = function(problem)
    return problem.probe == "readinessProbe" and "no rollout ends"
      or "the kubelet keeps killing the other pods"
  end,
  subject = function(problem)
    return (problem.runner:gsub("%-", " ")) .. (problem.name == "" and "" or " " .. problem.name)
  end,
  fails = function(problem) return problem.is_doubtful and "may fail" or "would always fail" end,
  tls = function(problem) return problem.value == "HTTPS" and "on" or "off" end,
}

local EXITS, STAYS_ALONE = "Arc would not start", "Arc would not join a cluster"
local SET_VARIABLE = "Set $variable."
local IN_SECRET = "which is in a Secret"
local USE_QUOTES = "Put the value in quotes."
local USE_ANY_HOST = "Remove $variable, or use the host 0.0.0.0."
local USE_HTTP_PORT = "Give the $probe the number of the node's HTTP port."

local function missing_setting(id, effect)
  return { id = id, remedy = SET_VARIABLE,
    message = effect .. ": $other_variable is on, and $variable is missing.$assumption" }
end

local function wrong_probe_port(id, port)
  return { id = id, remedy = USE_HTTP_PORT,
    message = "the $probe does not use " .. port .. ", so it $fails.$assumption" }
end

local function wrong_advertised_port(id, port)
  return { id = id, remedy = "Advertise the port of $depends_on, by default $port.",
    message = "$variable does not use the node's " .. port .. ".$assumption" }
end

local function blocked_port(id, port)
  return { id = id, message = "NetworkPolicy $name blocks $direction on the " .. port
      .. ", so the pods cannot form a cluster.$assumption",
    remedy = "Allow the peer port and the Raft port (by default 9100 and 9200) between all pods. "
      .. "If another NetworkPolicy does so, add it to the input." }
end

local function wrong_address(id, mistake)
  return { id = id, remedy = "$address_remedy",
    message = "$variable " .. mistake .. ".$assumption" }
end

local function wrong_seed(id, mistake)
  return { id = id,
    message = "$variable " .. mistake .. ", so a restarted pod may be unable to join.$assumption",
    remedy = "Write each seed address as POD.SERVICE:PORT, with the StatefulSet's serviceName and "
      .. "the port of coordinator_addr. Separate them with commas." }
end

--- In `id`, `message` and `remedy`, $name stands for a field of the problem or for one of PHRASES. An id is cut to
--- ID_BYTES before repeated dashes are merged, so their number matters. A new kind needs no id: its code serves as one.
local KINDS = {
  -- Settings
  no_shared_secret = missing_setting("arc-would-not-start-without-a-shared-secret-arc-cluster-ena",
    EXITS .. " without a shared secret"),
  no_server_cert = missing_setting("arc-would-not-start-without-a-certificate-arc-server-tls-en",
    EXITS .. " without a certificate"),
  no_server_key = missing_setting("arc-would-not-start-without-a-private-key-arc-server-tls-en",
    EXITS .. " without a private key"),
  no_hub_id = missing_setting("arc-would-not-start-without-a-hub-id-arc-edge-sync-enabled-",
    EXITS .. " without a hub id"),
  no_encryption_key = missing_setting("arc-would-not-start-without-an-encryption-key-arc-edge-sync",
    EXITS .. " without an encryption key"),
  no_cluster_cert = missing_setting("arc-would-not-join-a-cluster-without-a-certificate-arc-clus",
    STAYS_ALONE .. " without a certificate"),
  no_cluster_key = missing_setting("arc-would-not-join-a-cluster-without-a-private-key-arc-clus",
    STAYS_ALONE .. " without a private key"),
  no_node_secret = { id = "the-node-would-not-start-without-a-shared-secret-arc-cluste",
    message = "the node would not start without a shared secret: $variable is missing.$assumption",
    remedy = SET_VARIABLE },
  invalid_memory_limit = { id = "arc-would-not-start-because-database-memory-limit-is-not-a-",
    message = EXITS .. ", because database.memory_limit is not a size such as 4GB.$assumption",
    remedy = "Write database.memory_limit with one of Arc's units, such as 4GB." },
  system_directory = { id = "arc-would-not-start-because-storage-local-path-is-in-a-syst",
    message = EXITS .. ", because storage.local_path is in a system directory.$assumption",
    remedy = "Set storage.local_path to a directory on the data volume." },
  invalid_setting = { id = "invalid-setting-$variable",
    remedy = "Change $variable so that it is $expected.",
    message = "since $version, Arc does not start unless $variable is $expected.$assumption" },
  backups_overlap = { remedy = "Set $variable to a directory outside storage.local_path, or set "
      .. "ARC_BACKUP_ENABLED=false. Do not change storage.local_path without moving the files.",
    message = "since $version, Arc does not start if one of storage.local_path and "
      .. "backup.local_path (by default ./data/backups) contains the other.$assumption" },
  unknown_role = { id = "arc-would-not-start-because-cluster-role-is-not-writer-rea",
    message = EXITS .. ", because cluster.role is not writer, reader, compactor or standalone."
      .. "$assumption", remedy = "Set cluster.role to one of these, in lower case." },
  unknown_node_role = { id = "unknown-role", remedy = "Set cluster.role to one of these.",
    message = "The node would not start, because cluster.role is not writer, reader, compactor \z
      or standalone." },
  bootstrap_without_vote = { id = "arc-would-not-start-because-raft-bootstrap-is-set-for-a-rol",
    message = EXITS .. ", because raft_bootstrap is set for a role that does not vote.$assumption",
    remedy = "Set raft_bootstrap only for a writer." },
  several_bootstraps = { remedy = "Set $variable only in the first pod of the writers.",
    message = "several pods set $variable, so on a first install each forms a cluster of its own. "
      .. "The simulation assumes that one cluster already exists." },
  invalid_heartbeat = { id = "arc-would-not-join-a-cluster-because-raft-heartbeat-timeout",
    message = STAYS_ALONE .. ", because raft_heartbeat_timeout is below 500 or above "
      .. "raft_election_timeout.",
    remedy = "Set raft_heartbeat_timeout to a value from 500 to raft_election_timeout." },
  invalid_toml = { id = "arc-would-not-start--because-$path-is-not-valid-toml--line-$line-",
    message = EXITS .. ", because $path is not valid TOML: line $line: $cause.",
    remedy = "Correct that line of the file." },
  clustering_off = { id = "clustering-is-off-arc-cluster-enabled-so-each-pod-runs-st",
    message = "clustering is off ($variable), so each pod runs standalone and has only its own "
      .. "files. To count lost files, the pods are simulated as a cluster without replication.",
    remedy = "Set $variable=true." },
  replication_off = { id = "replication-is-off-arc-cluster-replication-enabled-so-the",
    message = "replication is off ($variable), so the pods copy no files.$elsewhere",
    remedy = "Set $variable=true." },
  same_node_id = { id = "all-pods-have-the-same-arc-cluster-node-id-so-the-cluster-w",
    message = "all pods have the same $variable, so the cluster would treat them as one node. "
      .. "The simulation gives each its own id.",
    remedy = "Set $variable from the pod's metadata.name, with valueFrom.fieldRef." },
  wal_on_reader = { remedy = "Set $variable=false in the readers, and keep it on in the writers.",
    message = "the write-ahead log ($variable) is on in a reader, which then stores the rows that "
      .. "a writer streams to it and also pulls their files, so queries count them twice."
      .. "$assumption" },
  unknown_image = { message = "$image, so only its Kubernetes settings are used. It was imported "
    .. "as the release current, replisim's own implementation$advice." },

  misspelled_setting = { id = "misspelled-setting-$name", remedy = "Rename it to $meant.",
    message = "$name has no effect, because the node has no such setting. It resembles $meant." },

  -- What runs in the pod
  deletes_data = { id = "deletes-data-$runner-$name",
    message = "the $subject deletes the node's data from its volume.$assumption",
    remedy = "Remove that command, or limit it to temporary files." },
  sidecar_exits = { id = "sidecar-exits-$name",
    message = "the command of the $subject exits, so the kubelet keeps restarting it, and the pod "
      .. "is not ready meanwhile.$assumption",
    remedy = "Move it to initContainers, without restartPolicy, or give it a command that keeps "
      .. "running." },
  init_never_succeeds = { id = "never-succeeds-$runner-$name",
    message = "the $subject fails or never ends, so the pod never becomes ready.$assumption",
    remedy = "Let its command end with exit code 0. A sidecar needs restartPolicy: Always." },
  node_never_starts = { message = "the container's command does not start the node.$assumption",
    remedy = "End the command by starting the node with exec." },
  too_little_memory = { remedy = "Give Arc a memory limit of at least 1Gi.",
    message = "the memory limit is at most 64Mi, which is too little for Arc.$assumption" },
  unwritable_directory = { id = "unwritable-directory-$key",
    message = EXITS .. ", because $key keeps it from creating the directory of $setting, which is "
      .. "on no volume.$assumption",
    remedy = "Set $setting to a directory on a writable volume." },
  program_is_hidden = { remedy = "Mount the volume at /app/data.",
    message = "a volume is mounted at /app, and hides Arc's program.$assumption" },

  -- Addresses
  no_cluster_dns = { remedy = "Set dnsPolicy: $value.",
    message = "the pods use their Node's DNS servers because of $key, so they cannot resolve "
      .. "each other's names.$assumption" },
  http_on_loopback = { id = "arc-server-host-is-on-loopback-so-clients-and-probes-cannot",
    message = "$variable is on loopback, so clients and probes cannot connect.$assumption",
    remedy = USE_ANY_HOST },
  peers_on_loopback = { id = "$variable-is-on-loopback--so-peers-cannot-connect",
    message = "$variable is on loopback, so peers cannot connect.$assumption",
    remedy = USE_ANY_HOST },
  no_raft_address = { remedy = "$address_remedy",
    message = "$variable names no host, so the pods are ready but run standalone, outside the "
      .. "cluster.$assumption" },
  wrong_peer_port = wrong_advertised_port(
    "arc-cluster-advertise-addr-does-not-use-the-node-s-peer-port", "peer port"),
  wrong_raft_port = wrong_advertised_port(
    "arc-cluster-raft-advertise-addr-does-not-use-the-node-s-raft", "Raft port"),
  blocked_peer_port = blocked_port(
    "networkpolicy-$name-blocks-$direction-on-the-peer-port--so-the-pods-cannot", "peer port"),
  blocked_raft_port = blocked_port(
    "networkpolicy-$name-blocks-$direction-on-the-raft-port--so-the-pods-cannot", "Raft port"),
  blocked_dns = { message = "NetworkPolicy $name blocks egress to DNS, so the pods cannot resolve "
      .. "the names of their peers.$assumption",
    remedy = "Allow egress to port 53, with UDP and TCP. If another NetworkPolicy does so, add it "
      .. "to the input." },
  blocked_forwarding = { message = "NetworkPolicy $name blocks $direction on the HTTP port between "
      .. "the writers, so a standby cannot forward writes to the primary.$assumption",
    remedy = "Allow the HTTP port (by default 8000) between the writers. If another NetworkPolicy "
      .. "does so, add it to the input." },
  blocked_clients = { message = "NetworkPolicy $name admits no clients to the pods' HTTP port."
      .. "$assumption",
    remedy = "Allow ingress to that port from the clients. If another NetworkPolicy does so, add "
      .. "it to the input." },
  no_governing_service = { message = "the input has Services for the pods, but not $name, which is "
      .. "the serviceName. Without it, the advertised addresses do not resolve.",
    remedy = "Add a Service $name with clusterIP: None, publishNotReadyAddresses: true and the "
      .. "labels of the pod template as its selector." },
  no_seeds = wrong_seed(nil, "is not set"),
  seed_no_pod = wrong_seed(nil, "names only pods that do not exist"),
  address_unexpanded = wrong_address("$variable-has-a-variable-that-is-not-expanded",
    "has a variable that is not expanded. Kubernetes expands only $(NAME), only in `env`, and only "
    .. "if NAME is defined earlier"),
  address_shared = wrong_address("$variable-is-the-same-for-all-pods--so-peers",
    "is the same for all pods, so peers cannot reach a particular one"),
  address_loopback = wrong_address(nil, "is a loopback address, so peers cannot reach the pod"),
  address_wrong_service = wrong_address("$variable-is-not-the-pod-s-dns-name--because",
    "is not the pod's DNS name, because it does not use $name, the StatefulSet's serviceName"),
  address_not_headless = wrong_address(nil,
    "names a Service that is not headless (clusterIP: None), so the pod may have no DNS name"),
  address_no_namespace = wrong_address("$variable-lacks-the-namespace-before--svc--the",
    "lacks the namespace before .svc"),
  address_no_svc = wrong_address("$variable-lacks--svc-after-the-namespace--the",
    "lacks .svc after the namespace"),
  address_wrong_namespace = wrong_address("$variable-names-a-namespace-in-which-the-pods",
    "names a namespace in which the pods do not run"),
  seed_no_comma = wrong_seed("arc-cluster-seeds-has-two-addresses-without-a-comma-between-",
    "has two addresses without a comma between them"),
  seed_wrong_service = wrong_seed("arc-cluster-seeds-names-a-pod-with-the-wrong-service-or-port",
    "names a pod with the wrong Service or port"),
  seed_no_namespace = wrong_seed("arc-cluster-seeds-lacks-the-namespace-before-svc-so-a-rest",
    "lacks the namespace before .svc"),
  seed_no_svc = wrong_seed("arc-cluster-seeds-lacks-svc-after-the-namespace-so-a-resta",
    "lacks .svc after the namespace"),
  seed_wrong_namespace = wrong_seed("arc-cluster-seeds-names-a-namespace-in-which-the-pods-do-not",
    "names a namespace in which the pods do not run"),

  -- Probes
  probe_scheme = { id = "the-$probe-has-the-wrong-scheme--arc-serves-only-$value-",
    message = "the $probe has the wrong scheme: Arc serves only $value, because "
      .. "server.tls_enabled is $tls.$assumption",
    remedy = "Set scheme: $value in the $probe." },
  probe_node_scheme = { id = "$probe-scheme", remedy = "Set scheme: HTTP in the $probe.",
    message = "the $probe has the wrong scheme: the node serves only HTTP.$assumption" },
  probe_host = { id = "$probe-host", remedy = "Remove host from the $probe.",
    message = "the $probe has a loopback address as its host, so the kubelet probes its own Node "
      .. "and not the pod.$assumption" },
  probe_grpc = { id = "$probe-grpc", remedy = "Use httpGet in the $probe.",
    message = "the $probe uses gRPC, which the node does not serve, so it $fails.$assumption" },
  probe_on_loopback = { id = "the-kubelet-s-probes-cannot-reach-the-node-because-control-",
    message = "the kubelet's probes cannot reach the node, because control_addr is on loopback."
      .. "$assumption",
    remedy = "Set $variable=:9300. If the command has --listen, add --config control_addr=:9300 "
      .. "after it instead." },
  probe_quoted_port = { id = "the-port-of-the-$probe-is-a-number-in-quotes--so-kubernetes",
    message = "the port of the $probe is a number in quotes, so $kubernetes refuses the pods."
      .. "$assumption", remedy = USE_HTTP_PORT },
  probe_unknown_port = { id = "the-$probe-never-succeeds--because-the-container-declares",
    message = "the $probe never succeeds, because the container declares no port named $name."
      .. "$assumption", remedy = USE_HTTP_PORT },
  probe_arc_port = wrong_probe_port("the-$probe-does-not-use-arc-s-http-port--$port--so-it-would",
    "Arc's HTTP port, $port"),
  probe_arc_secret_port = wrong_probe_port(
    "the-$probe-does-not-use-arc-s-http-port--which-is-in-a", "Arc's HTTP port, " .. IN_SECRET),
  probe_node_port = wrong_probe_port(
    "the-$probe-does-not-use-the-node-s-http-port--$port--so-it", "the node's HTTP port, $port"),
  probe_node_secret_port = wrong_probe_port(
    "the-$probe-does-not-use-the-node-s-http-port--which-is",
    "the node's HTTP port, " .. IN_SECRET),
  probe_arc_path = { id = "the-$probe-would-always-fail--because-arc-has-no-such-http",
    message = "the $probe would always fail, because Arc has no such HTTP route. It is simulated "
      .. "as $path.", remedy = "Let the $probe request $path with httpGet." },
  probe_needs_token = { remedy = "Let the $probe request $path.",
    message = "the $probe would always fail, because Arc's metrics need a token unless "
      .. "auth.metrics_public is set. It is simulated as $path." },
  probe_primary_only = { remedy = "Let the $probe request $path. Only a load balancer should "
      .. "request /ready/write.",
    message = "the $probe requests /ready/write, which succeeds only on the primary writer, so "
      .. "$consequence. It is simulated as $path." },
  probe_node_path = { id = "the-$probe-requests-a-path-that-the-node-does-not-serve",
    message = "the $probe requests a path that the node does not serve. It is simulated as "
      .. "$path.", remedy = "Let the $probe request $path." },

  -- The clients' Services
  service_selects_none = { id = "selects-none-$name", sentence = "Service $name selects no pod.",
    message = "Service $name selects no pod, so its clients reach nothing.$assumption",
    remedy = "Give the Service's selector the labels of the pod template." },
  service_without_pods = { id = "no-replicas-$name",
    message = "Service $name selects only a workload without replicas, so its clients reach "
      .. "nothing. The simulated clients use the other pods.",
    remedy = "Raise replicas, or let the Service select pods that run." },
  service_wrong_role = { id = "wrong-role-$name",
    message = "Service $name is named for the role $role, but no Service for clients "
      .. "selects a pod with that role.",
    remedy = "Give the Service's selector the labels of those pods." },
  service_other_pods = { id = "other-pods-$name",
    message = "Service $name also selects the pods of $other, which get a share of the "
      .. "requests.$assumption",
    remedy = "Add a label to the selector that only the database's pods have." },
  service_closed_port = { id = "closed-port-$name",
    message = "Service $name targets port $port, on which the pods serve no clients.$assumption",
    remedy = "Give the Service a TCP port whose targetPort is the pods' HTTP port." },
  service_unready_pods = { id = "unready-pods-$name",
    message = "Service $name publishes pods that are not ready, so clients reach pods that are "
      .. "starting or stopping.$assumption",
    remedy = "Give clients a Service without publishNotReadyAddresses." },
  service_local_traffic = { id = "local-traffic-$name",
    message = "Service $name has internalTrafficPolicy: Local, so it drops the requests of clients "
      .. "on a Node without a ready pod.$assumption",
    remedy = "Set internalTrafficPolicy: Cluster." },
  route_unknown_port = { id = "unknown-port-$name",
    message = "$kind $name sends requests to port $port of Service $service, which has no such "
      .. "port.$assumption", remedy = "Use a port of the Service, and not its targetPort." },

  -- Volumes
  read_only_volume = { id = "the-data-volume-is-mounted-read-only-so-the-node-cannot-sto",
    message = "the data volume is mounted read-only, so the node cannot store files.$assumption",
    remedy = "Remove readOnly from the volumeMount." },
  unknown_volume = { id = "the-volumemount-$name-names-no-volume--so-kubernetes-refuses-the-pods",
    message = "the volumeMount $name names no volume, so $kubernetes refuses the pods.",
    remedy = "Give the volumeMount the name of an entry of volumes or volumeClaimTemplates." },
  unused_claim = { id = "volume-claim--$name--holds-none-of-the-files--because-it-is-mounted",
    message = 'volume claim "$name" holds none of the files, because it is mounted at $path and '
      .. "storage.local_path is outside that directory.",
    remedy = "Mount the claim at storage.local_path, or set that to a directory on the claim." },
  shared_volume = { id = "$name--the-data-volume-is-shared-or-of-a-type-that-is-not-simulated",
    message = "$name: the data volume is shared or of a type that is not simulated. Each pod gets "
      .. "an emptyDir instead, which may lose files that the volume keeps." },

  -- Placement
  unschedulable = { id = "unschedulable-$name",
    message = "a pod of $name stays Pending, because no Node$scope satisfies the $rule.$assumption",
    remedy = "Relax the $rule, or allow more Nodes. If the cluster has more than three zones, name "
      .. "them in a required node affinity." },
  surge_unschedulable = { id = "surge-unschedulable-$name",
    message = "a rollout of $name never ends: it adds a pod before it deletes one, and no "
      .. "Node$scope satisfies the $rule for that pod.$assumption",
    remedy = "Set maxUnavailable: 1 in the strategy of $name, or relax the $rule." },

  -- The rules of sim/tools/import/admission
  invalid = { id = "invalid-$kind-$name-$short_path", remedy = "$correction",
    message = "$kubernetes refuses $kind $name: $path $mistake." },
  forbidden = { id = "forbidden-$short_path", remedy = "$correction",
    message = "the policy of $policy refuses the pods in $kubernetes: $path $mistake." },
  unstartable = { id = "unstartable-$short_path", remedy = "$correction",
    message = "the kubelet cannot start the pods: $path $mistake." },

  -- Other fields and objects
  unknown_field = { id = "unknown-field-$key-$name-$path",
    message = "$kubernetes has no field $path, so it refuses $kind $name, or drops the field.$hint",
    remedy = "Correct the spelling or the indentation of $key." },
  wrong_type = { id = "wrong-type-$key-$name-$path", remedy = "Write $key as $expected.",
    message = "$path is not $expected, so $kubernetes refuses $kind $name." },
  wrong_selector = { id = "the-selector-does-not-match-the-labels-of-the-pod-template-",
    message = "the selector does not match the labels of the pod template, so $kubernetes refuses "
      .. "the $kind.", remedy = "Give the pod template the labels of the selector." },
  wrong_service_selector = {
    id = "service-$name-does-not-select-these-pods--so-nothing-reaches-them-through",
    sentence = "Service $name does not select the pods of $workload.",
    message = "Service $name does not select these pods, so nothing reaches them through it."
      .. "$assumption", remedy = "Give the Service's selector the labels of the pod template." },
  unquoted_variable = { id = "the-value-of-the-variable-$name-is-not-a-string--so-kubernetes-refu",
    message = "the value of the variable $name is not a string, so $kubernetes refuses the $kind."
      .. "$assumption", remedy = USE_QUOTES },
  unquoted_key = { id = "the-value-of-$key-in-$name-is-not-a-string--so-kubernetes-refuses",
    message = "the value of $key in $name is not a string, so $kubernetes refuses that object."
      .. "$assumption", remedy = USE_QUOTES },
  not_base64 = { remedy = "Put plain text into stringData.",
    message = "the value of $key in $name is not valid base64, so $kubernetes refuses that object."
      .. "$assumption" },
  missing_key = { id = "the-pods-would-not-start--because-$name-has-no-key-$key-",
    message = "the pods would not start, because $name has no key $key.",
    remedy = "Add the key, or correct the reference to it." },
}

local function expand(template, problem)
  return template and (template:gsub("%$([%l_]+)", function(name)
    return assert(PHRASES[name] and PHRASES[name](problem) or problem[name], name)
  end))
end

--- The problems that are certain, each once. `replisim check` reports them as findings.
---@type import.Problem[]
problems.certain = {}
local is_reported = {}

local HARMLESS_FOR_ONE_POD = { clustering_off = true, replication_off = true,
  no_raft_address = true, address_loopback = true }

--- Adds a problem to the notes of the import, and to `problems.certain`. A doubtful one is not judged instead.
---@param code string
---@param problem import.Problem
---@param place? table where a doubtful problem is shown, unless it has a `file`
---@return import.Unjudged? item that of a doubtful problem
function problems.report(code, problem, place)
  local kind, key = KINDS[code], code
  for name, member in pairs(problem) do
    -- The same mistake in several fields, such as those of two containers, is one problem.
    if member and name ~= "field" then key = ("%s\n%s=%s"):format(key, name, member) end
  end
  problem.full_id = expand(kind.id or code, problem)
  problem.id = problem.full_id:sub(1, ID_BYTES):lower():gsub("%W+", "-")
  problem.text, problem.remedy = expand(kind.message, problem), expand(kind.remedy, problem)
  problem.sentence = expand(kind.sentence, problem)
  problem.code, problem.spares_one_pod = code, HARMLESS_FOR_ONE_POD[code]
  job.note_about(problem.is_doubtful and "warning" or "severe", problem.workload, problem.text)
  if not (problem.is_doubtful or is_reported[key]) then table.insert(problems.certain, problem) end
  is_reported[key] = true
  if not problem.is_doubtful then return nil end
  local words = { (code:gsub("_", "-")), problem.workload }
  words[#words + 1] = problem.probe or problem.variable or problem.short_path or problem.name
  place = problem.file and { file = problem.file, line = problem.line } or place
  return job.tie(job.leave_unjudged(words, place, "%s", problem.text),
    { problem.full_id, problem.port, problem.other })
end

return problems
