-- The labels and fields of a Node whose meaning is known, and whether each identifies the Node or its zone.

---@alias import.Level "node"|"zone"

---@type table<string, import.Level>
return {
  ["kubernetes.io/hostname"] = "node", ["metadata.name"] = "node",
  ["topology.kubernetes.io/zone"] = "zone", ["failure-domain.beta.kubernetes.io/zone"] = "zone",
  ["topology.ebs.csi.aws.com/zone"] = "zone", ["topology.gke.io/zone"] = "zone",
  ["topology.disk.csi.azure.com/zone"] = "zone",
}
