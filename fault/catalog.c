#include "fault/catalog.h"

#include "fault/disk.h"
#include "fault/hostile.h"

#define HOSTILE_ROW(name, text, about, explanation)                                                \
    {text, "hostile peer: " about, explanation, "n:hostile{ kind = \"" text "\", p = 0.5 }"},

#define DISK_ROW(name, text, value, member, about, explanation, example)                           \
    {"disk." text, about, explanation, example},

static const struct fault_kind kinds[] = {
    {"partition", "the network between two groups of nodes loses every packet",
     "Connections hang until they time out. Consensus continues in the group that has a majority "
     "of the voters.",
     "c.net:partition(a, b, { for_ = \"10s\" })"},
    {"isolate", "one node is cut off from all others", "A partition of one node against the rest.",
     "c.net:isolate(n, { for_ = \"10s\" })"},
    {"link", "a link has latency, loss, low bandwidth, resets or stalls",
     "It applies to both directions unless `oneway` is set. Lost packets are retransmitted after a "
     "delay.",
     "c.net:link(a, b, { latency = \"80ms\", loss = 0.01 })"},
    {"refuse", "connections to a node are refused immediately",
     "The client gets an error without waiting.", "c.net:refuse(n)"},
    {"blackhole", "connections to a node are never answered",
     "The client waits for its whole timeout.", "c.net:blackhole(n)"},
    {"firewall", "a firewall, NAT gateway or load balancer forgets connections that are idle",
     "Later data on them is dropped, or reset with action = \"reset\". New connections work. "
     "Keep-alive probes do not count as traffic.",
     "c.net:firewall(a, b, { idle = \"20s\" })"},
    {"stop", "a node is shut down gracefully: SIGTERM, and SIGKILL after the grace period",
     "It finishes its work, leaves the cluster and exits. Its disk stays as it is.",
     "n:stop{ grace = \"30s\" }"},
    {"kill", "a process is killed; with `host` its host loses power, and unsynced writes with it",
     "Other nodes notice when their requests time out. The next start finds the same disk.",
     "n:kill{ host = true }"},
    {"pause", "a process is frozen, as by SIGSTOP or a long garbage collection",
     "When it resumes, its overdue timers fire in the order of their deadlines.",
     "n:pause(\"15s\")"},
    {"replace", "a pod is moved to another host and gets a new address",
     "With volume = \"lost\" its disk is empty; with identity = \"new\" its name is new too.",
     "n:replace{ identity = \"new\", volume = \"lost\" }"},
    {"restore_volume", "the volume of a node that is down is restored from an older snapshot",
     "Newer files are gone, deleted ones are back, and so are the older log, term and vote.",
     "local s = n:snapshot_volume() n:kill() n:restore_volume(s) n:start()"},
    {"rotate", "many pods are replaced one after another, as Kubernetes does it",
     "Each pod gets SIGTERM, and SIGKILL after the grace period. Its successor has to be ready "
     "before the next pod is replaced.",
     "c:rotate{ volume = \"lost\" }"},
    {"clock", "the clock of a node is ahead or behind, jumps or drifts",
     "Nodes refuse each other's requests when their clocks are more than 5 minutes apart. Drift "
     "also makes timers early or late.",
     "n:clock{ skew = \"6m\" }"},
    {"memory", "allocations of a node fail",
     "The node abandons the operation and retries later. If it cannot apply the log, it exits.",
     "n:memory{ fail = 0.01, for_ = \"5s\" }"},
    {"corrupt", "a stored file is silently corrupted",
     "The node notices when it next checks the file: at a start, an update of the file or a scrub.",
     "n:corrupt(path, { kind = \"flip\" })"},
    {"remove", "a stored file is silently removed",
     "The node notices when it next checks or sends the file.", "n:remove(path)"},
    {"segment", "a link splits or joins the segments of a stream",
     "Data arrives byte by byte, in given sizes, or joined over a millisecond.",
     "c.net:segment(a, b, { sizes = { 1 } })"},
    {"late", "data and connection closes arrive late, even after the receiver has timed out",
     "A node must not mistake a late reply for the reply to a newer request.",
     "c.net:late(a, b, \"2s\")"},
    {"reuse_handles", "a new connection gets the handle of one that was just closed",
     "A node that still uses the old handle reaches the wrong peer.", "c.net:reuse_handles(true)"},
    {"stale_dns", "DNS still returns the old addresses of pods that were replaced",
     "Connections lead nowhere or, with `reuse`, to another pod that has the address now.",
     "c.net:stale_dns(\"30s\", { reuse = true })"},
    FAULT_DISK_TABLE(DISK_ROW) /* each with its comma */
    {"tamper", "an attacker between two nodes changes fields of their messages",
     "A node refuses a message whose signed fields (MAC) were changed. Replies are not signed, so "
     "changed ones can cost time.",
     "a:tamper{ type = \"FetchFile\", fields = { byte_offset = 7 } }"},
    {"drop", "an attacker between two nodes discards messages", "The sender gets no error.",
     "a:drop{ type = \"HeartbeatAck\", p = 0.5 }"},
    {"replay", "an attacker sends a recorded message again, as it was or with changed fields",
     "The call returns the node's reply, which shows whether it accepted the message.",
     "a:replay(cap, { to = n, after = \"1s\" })"},
    {"flood", "an attacker opens many connections to a node",
     "They stay silent, or send garbage, a byte a second, or requests that must be refused. Each "
     "may use up one of the node's slots for a while.",
     "a:flood(n, { connections = 200, rate = 100, kind = \"slow-frame\" })"},
    FAULT_HOSTILE_TABLE(HOSTILE_ROW) /* each with its comma */
    {"corrupt_snapshot", "the snapshot of the manifest that a node stores or receives is damaged",
     "A node exits if it cannot read a snapshot, and skips invalid entries. A leader does not send "
     "a damaged one.",
     "c:snapshot(n) n:corrupt_snapshot{ kind = \"bad_path\" }"},
    {"send", "a member signs an arbitrary fetch or command in any node's name",
     "The receiver cannot know who signed. It must refuse bad paths and offsets, and commands that "
     "the named sender may not issue.",
     "c:attacker{ member = n }:send(w, { type = \"FetchFile\", path = path, byte_offset = -1 })"},
};

size_t fault_catalog_count(void)
{
    return sizeof kinds / sizeof kinds[0];
}

const struct fault_kind *fault_catalog_at(size_t index)
{
    return &kinds[index];
}
