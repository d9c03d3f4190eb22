target_sources(replisim_sim PRIVATE
    consensus_ideal.c
    consensus_raft.c
    raft_disk.c
    raft_folder.c
    raft_heap.c
    raft_message.c
    raft_voters.c
    raft_wire.c
    secrets.c
    snapshot_damage.c)
