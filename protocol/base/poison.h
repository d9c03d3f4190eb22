/* Shows AddressSanitizer which parts of an allocation are unused. In other builds, these macros generate no code.
 *
 * Unpoison memory before it is resized or released, because an rp_alloc may read or reuse it. The number and the sizes
 * of allocations must not depend on the sanitizer, because simulations count them. Inline functions use these macros,
 * so all files of a program must be compiled with the sanitizer, or none. */
#ifndef REPLISIM_PROTOCOL_BASE_POISON_H
#define REPLISIM_PROTOCOL_BASE_POISON_H

#if defined(__SANITIZE_ADDRESS__)
#define RP_HAS_ASAN 1
#elif defined(__has_feature)
#define RP_HAS_ASAN __has_feature(address_sanitizer)
#else
#define RP_HAS_ASAN 0
#endif

#if RP_HAS_ASAN
#include <sanitizer/asan_interface.h>
#define RP_POISON(bytes, length_bytes)   __asan_poison_memory_region(bytes, length_bytes)
#define RP_UNPOISON(bytes, length_bytes) __asan_unpoison_memory_region(bytes, length_bytes)
#else
#define RP_POISON(bytes, length_bytes)   ((void)0)
#define RP_UNPOISON(bytes, length_bytes) ((void)0)
#endif

#endif
