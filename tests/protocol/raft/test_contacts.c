#include "protocol/raft/contacts.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

#define MEMBER_COUNT 70u

static bool raft_id_is_multiple(void *context, uint64_t raft_id)
{
    return raft_id % *(const uint64_t *)context == 0;
}

/* Members are added to the contact table out of id order. rp_contacts_trim then keeps all, some or none of them. */
TEST(trim_keeps_what_is_known_of_those_that_stay, .end = 3)
{
    uint64_t step = (const uint64_t[]){1, 3, MEMBER_COUNT + 1}[_i];
    struct test_alloc memory;
    test_alloc_init(&memory);
    struct rp_contacts contacts = {.alloc = &memory.alloc};
    for (uint64_t turn = 0; turn < MEMBER_COUNT; turn += 1) {
        uint64_t raft_id = 1 + turn * 11 % MEMBER_COUNT;
        rp_contacts_obtain(&contacts, raft_id)->heard_ns = 1000 + raft_id;
    }
    rp_contacts_trim(&contacts, raft_id_is_multiple, &step);
    ck_assert_uint_eq(contacts.count, MEMBER_COUNT / step);
    for (uint64_t raft_id = 1; raft_id <= MEMBER_COUNT; raft_id += 1) {
        const struct rp_contact *contact = rp_contacts_find(&contacts, raft_id);
        ck_assert_uint_eq(rp_contact_silent_since(contact, 0),
                          raft_id % step == 0 ? 1000 + raft_id : 0);
    }
    rp_contacts_clear(&contacts);
    ck_assert_uint_eq(memory.live_count, 0);
}
