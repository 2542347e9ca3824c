"""The C source of an echo node for Maelstrom, for spinning_test.py.

Its argument says how a second thread waits for each request.
"""
SOURCE = r'''
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>
#include <x86intrin.h>

static const char* mode;
static volatile int asked, answered, place;
static volatile unsigned long rounds;

static int is(const char* name) {
  return strcmp(mode, name) == 0;
}

static long microseconds(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

// Erlang's schedulers do this before they sleep.
static long spin_for_a_while(void) {
  const long begin = microseconds();
  for (int i = 1; i <= 10000; ++i) {
    _mm_pause();
    if (i % 50 == 0) sched_yield();
  }
  return microseconds() - begin;
}

#define WAIT(name, body) \
  if (is(name)) {        \
    while (!asked) {     \
      body;              \
    }                    \
  }

static void* work(void* unused) {
  const int epoll = epoll_create1(0);
  struct epoll_event event;
  for (;;) {
    WAIT("plain", for (int i = 0; i < 20; ++i) place = i)
    WAIT("count", ++rounds)
    WAIT("pause", _mm_pause(); ++rounds)
    WAIT("yield", sched_yield(); ++rounds)
    WAIT("clock", rounds = microseconds())
    WAIT("rdtsc", rounds = __rdtsc())
    WAIT("epoll", epoll_wait(epoll, &event, 1, 0); ++rounds)
    WAIT("getpid", getpid())
    WAIT("getppid", getppid())
    WAIT("compute", if (++rounds % 1000003 == 0) ++place)
    WAIT("storm", close(dup(epoll)))
    WAIT("bounded", rounds = spin_for_a_while(); usleep(1000))
    WAIT("gossip", usleep(1000))
    asked = 0;
    answered = 1;
  }
  return unused;
}

static const char* field(const char* line, const char* name, char* value) {
  const char* const at = strstr(line, name) + strlen(name);
  sscanf(at + strspn(at, "\": "), "%99[^\",}]", value);
  return value;
}

int main(int argc, char** argv) {
  char line[1000], src[100], dest[100], value[100];
  pthread_t thread;
  mode = argv[argc - 1];
  for (; fgets(line, sizeof line, stdin); fflush(stdout)) {
    printf("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{", field(line, "\"dest\"", dest),
           field(line, "\"src\"", src));
    if (strstr(line, "\"gossip\"")) {
      puts("\"type\":\"gossip\"}}");
      continue;
    }
    printf("\"in_reply_to\":%s,", field(line, "\"msg_id\"", value));
    if (strstr(line, "\"init\"")) {
      puts("\"type\":\"init_ok\"}}");
      pthread_create(&thread, NULL, work, NULL);
      continue;
    }
    // The log shows where the other thread was interrupted.
    fprintf(stderr, "at %d after %lu\n", place, rounds);
    asked = 1;
    while (!answered) continue;
    answered = 0;
    printf("\"type\":\"echo_ok\",\"echo\":\"%s\"}}\n", field(line, "\"echo\":", value));
    if (is("gossip")) puts("{\"src\":\"n0\",\"dest\":\"n1\",\"body\":{\"type\":\"gossip\"}}");
  }
}
'''
