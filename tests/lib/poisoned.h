/* Checks what AddressSanitizer knows about memory (protocol/base/poison.h). */
#ifndef REPLISIM_TESTS_LIB_POISONED_H
#define REPLISIM_TESTS_LIB_POISONED_H

#include "protocol/base/poison.h"
#include "protocol/base/types.h"
#include "tests/lib/test.h"

/* Checks that the first `used_bytes` are accessible, and that the rest of `size_bytes` is poisoned. Without the
 * sanitizer, it checks only its arguments. */
static inline void check_poisoned_after(const void *bytes, size_t used_bytes, size_t size_bytes)
{
    ck_assert(bytes != NULL && used_bytes <= size_bytes);
#if RP_HAS_ASAN
    for (size_t i = 0; i < size_bytes; i++) {
        ck_assert_int_eq(__asan_address_is_poisoned((const char *)bytes + i), i >= used_bytes);
    }
#endif
}

#endif
