/* Tests which addresses sim/tools/peer/sockets.c lets the suite dial. The test dials
 * nothing, and resolves names itself. */
#include <stdio.h>
#include <stdlib.h>

#include "sim/tools/peer/sockets.h"
#include "tests/lib/test.h"

/* Host names, and the addresses that they resolve to in this test. */
static const struct test_host {
    const char *host, *first, *second;
    const char *problem; /* a part of the error; NULL if the name is accepted */
} NAMES[] = {
    {"own.test", "127.0.0.1", NULL, NULL},
    {"far-end.test", "127.255.0.9", "::1", NULL},
    {"mapped.test", "::ffff:127.0.0.1", NULL, NULL},
    {"foreign.test", "192.0.2.1", NULL, "--i-own-this-peer"},
    {"foreign-ipv6.test", "2001:db8::1", NULL, "--i-own-this-peer"},
    {"foreign-mapped.test", "::ffff:192.0.2.1", NULL, "--i-own-this-peer"},
    {"mixed.test", "127.0.0.1", "198.51.100.1", "--i-own-this-peer"},
    {"mixed-ipv6.test", "::1", "2001:db8::1", "--i-own-this-peer"},
    {"any.test", "0.0.0.0", NULL, "wildcard"},
    {"any-ipv6.test", "::", NULL, "wildcard"},
};
#define NAME_COUNT ((int)(sizeof NAMES / sizeof NAMES[0]))

static int parse_numeric_address(const char *address, const char *port, struct addrinfo **list_out)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM,
                                   .ai_flags = AI_NUMERICHOST | AI_NUMERICSERV};
    return getaddrinfo(address, port, &hints, list_out);
}

static int fake_getaddrinfo(const char *host, const char *port, const struct addrinfo *hints,
                            struct addrinfo **list_out)
{
    (void)hints;
    for (int i = 0; i < NAME_COUNT; i++) {
        if (strcmp(NAMES[i].host, host) == 0) {
            int status = parse_numeric_address(NAMES[i].first, port, list_out);
            return status != 0 || NAMES[i].second == NULL
                       ? status
                       : parse_numeric_address(NAMES[i].second, port, &(*list_out)->ai_next);
        }
    }
    return EAI_NONAME;
}

/* A name is refused if any of its addresses is not a loopback address. */
TEST(only_loopback_is_found, .end = NAME_COUNT)
{
    const struct test_host *name = &NAMES[_i];
    struct peer_target peer;
    char address[64];
    (void)snprintf(address, sizeof address, "%s:9100", name->host);
    const char *problem = peer_resolve(address, false, fake_getaddrinfo, &peer);
    ck_assert_msg(name->problem == NULL ? problem == NULL
                                        : problem != NULL && strstr(problem, name->problem) != NULL,
                  "%s", name->host);
    ck_assert_int_eq(peer.addresses != NULL, name->problem == NULL);
    peer_target_clear(&peer);
}

TEST(what_is_no_address_is_told)
{
    static const char *const WRONG[] = {"",          ":9100",          "own.test",
                                        "own.test:", "own.test:99999", "unheard-of.test:9100"};
    for (size_t i = 0; i < sizeof WRONG / sizeof WRONG[0]; i++) {
        struct peer_target peer;
        ck_assert_msg(peer_resolve(WRONG[i], true, fake_getaddrinfo, &peer) != NULL, "%s",
                      WRONG[i]);
        ck_assert_ptr_null(peer.addresses);
    }
}
