/* Preloaded into QEMU, divides the speed of its monotonic clock by SLOWDOWN, and lengthens its waits to match.
 * The guest then sees a CPU that is SLOWDOWN times faster, so the product's default timeouts hold under emulation. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <time.h>

#define BILLION 1000000000L

/* Longer waits are unlimited in effect, and later deadlines refer to the real-time clock. */
#define MAX_SECONDS (BILLION / SLOWDOWN)

static __typeof__(clock_gettime) *real_clock_gettime;
static __typeof__(ppoll) *real_ppoll;
static __typeof__(pthread_cond_timedwait) *real_timedwait;

/* The constructors of other libraries may read the clock before a constructor here could run. */
#define REAL(pointer, name) (pointer ? pointer : (pointer = dlsym(RTLD_NEXT, name)))

static const struct timespec *to_host(const struct timespec *guest, struct timespec *host)
{
    if (!guest || guest->tv_sec > MAX_SECONDS)
        return guest;
    host->tv_sec = guest->tv_sec * SLOWDOWN + guest->tv_nsec * SLOWDOWN / BILLION;
    host->tv_nsec = guest->tv_nsec * SLOWDOWN % BILLION;
    return host;
}

int clock_gettime(clockid_t clock, struct timespec *now)
{
    int status = REAL(real_clock_gettime, "clock_gettime")(clock, now);
    if (status == 0 && clock == CLOCK_MONOTONIC) {
        now->tv_nsec = (now->tv_sec % SLOWDOWN * BILLION + now->tv_nsec) / SLOWDOWN;
        now->tv_sec /= SLOWDOWN;
    }
    return status;
}

int ppoll(struct pollfd *files, nfds_t count, const struct timespec *timeout, const sigset_t *signals)
{
    struct timespec host;
    return REAL(real_ppoll, "ppoll")(files, count, to_host(timeout, &host), signals);
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline)
{
    struct timespec host;
    return REAL(real_timedwait, "pthread_cond_timedwait")(condition, mutex, to_host(deadline, &host));
}
