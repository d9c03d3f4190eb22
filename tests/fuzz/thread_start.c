/* Prevents a false report of a leak in every target. libFuzzer starts a thread that watches memory, and the sanitizer
 * calls pthread_getattr_np in that thread before it scans the thread's stack for pointers. On a busy host, a check for
 * leaks can run in between, and would blame the current input for what that call has allocated. */
#include <pthread.h>
#include <sanitizer/lsan_interface.h>

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's option --wrap requires these names
int __real_pthread_getattr_np(pthread_t thread, pthread_attr_t *attributes);
int __wrap_pthread_getattr_np(pthread_t thread, pthread_attr_t *attributes);

int __wrap_pthread_getattr_np(pthread_t thread, pthread_attr_t *attributes)
{
    __lsan_disable();
    const int error = __real_pthread_getattr_np(thread, attributes);
    __lsan_enable();
    return error;
}

// NOLINTEND(bugprone-reserved-identifier)
