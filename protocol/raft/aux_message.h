/* The first byte of the messages that members send each other besides libraft's own. */
#ifndef REPLISIM_PROTOCOL_RAFT_AUX_MESSAGE_H
#define REPLISIM_PROTOCOL_RAFT_AUX_MESSAGE_H

enum rp_aux_kind {
    RP_AUX_INDEX_ASK = 1, /* read_index.c */
    RP_AUX_INDEX_ANSWER = 2,
    RP_AUX_LEAVE_ASK = 3, /* voters_leave.c */
    RP_AUX_LEAVE_GIVEN = 4,
    RP_AUX_LEAVE_TAKEN = 5,
    /* voters_leave.c: each is followed by a little-endian 64-bit number. They travel as ReadIndex messages, and older
     * versions ignore them. */
    RP_AUX_POLL = 6, /* a number that the answer repeats */
    RP_AUX_POLL_ANSWER = 7,
    RP_AUX_MEMBER_STAYS = 8, /* the raft id of the newest member that is not known to stop */
    /* bridge_hearing.c: likewise followed by a number, the raft id of a third member. */
    RP_AUX_HEARD_ASK = 9,
    RP_AUX_HEARD = 10
};

#endif
