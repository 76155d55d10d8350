// Preloaded into a program, moves its wall clock by SECONDS_AHEAD, which is given to the compiler.
// libfaketime cannot do this: it allocates while it starts, jemalloc then asks for the time, and
// the program hangs.
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec* now) {
  if (syscall(SYS_clock_gettime, clock, now) != 0) return -1;
  if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE) now->tv_sec += SECONDS_AHEAD;
  return 0;
}
