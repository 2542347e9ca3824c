"""A node that logs what it experiences, as lines of JSON. The registers are on n1 alone. It is
written in C, since the test starts it thousands of times.

A write of a value from 1000 up is a *look*, and changes nothing: the node tries its disk, reads
its clocks, and sends numbered datagrams to the other members, which log their arrival. After a
write of 77, commands of the operator wait for a write of 9.

usage: node NAME ADDRESSES
       node admin ADDRESSES COMMAND/ARGUMENT    fails unless all these nodes take the command
"""

SOURCE = r"""
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define LOG(event, format, ...) say("{\"event\": \"" event "\"" format "}\n", ##__VA_ARGS__)
#define say(...) ({ char line[999]; write(1, line, snprintf(line, sizeof line, __VA_ARGS__)); })

enum { kHttp = 7000, kDatagrams, kStream };  // the ports
enum { kNodes = 3, kPadding = 500, kBlock = 4096 };
enum { kImage = 128 * kBlock };  // A disk that returns wrong data may damage only one block in 32.

static char** arguments;
static char* addresses[kNodes + 1];  // by the node's number
static int me, datagrams, stream = -1;
static _Atomic int leader = 1, term = 1, position, members = 1 << 1 | 1 << 2 | 1 << 3;
static _Atomic bool operator_waits;
static struct { long key, value; } writes[1 << 14];  // as many as `position` says, on n1
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static double now(clockid_t clock) {
  struct timespec time;
  clock_gettime(clock, &time);
  return time.tv_sec + time.tv_nsec / 1e9;
}

static struct sockaddr_in address_of(const char* host, int port) {
  return (struct sockaddr_in){AF_INET, htons(port), {inet_addr(host)}};
}

static int bound(int type, int port) {
  const struct sockaddr_in address = address_of("0.0.0.0", port);
  const int one = socket(AF_INET, type | SOCK_CLOEXEC, 0);
  setsockopt(one, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (type == SOCK_DGRAM) setsockopt(one, SOL_SOCKET, SO_RCVBUF, &(int){1 << 20}, sizeof(int));
  if (bind(one, (void*)&address, sizeof address) || (type == SOCK_STREAM && listen(one, 64))) {
    perror("bind");
    exit(1);
  }
  return one;
}

// Returns -1 if it cannot connect.
static int connected(const char* host, int port, struct timeval patience) {
  const struct sockaddr_in address = address_of(host, port);
  const int one = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  setsockopt(one, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
  setsockopt(one, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
  if (connect(one, (void*)&address, sizeof address) == 0) return one;
  close(one);
  return -1;
}

// Returns the number of the error, or 0.
static int put(const char* name, const void* data, size_t size, bool syncs, int flags) {
  const int file = open(name, O_WRONLY | O_CREAT | flags, 0666);
  if (file < 0) return errno;
  const int error = write(file, data, size) < 0 || (syncs && fsync(file) != 0) ? errno : 0;
  close(file);
  return error;
}

// Returns the file's first megabyte and a zero, which the caller frees.
static char* contents(const char* name, size_t* size) {
  char* const text = calloc((1 << 20) + 1, 1);
  const int file = open(name, O_RDONLY);
  ssize_t got;
  for (*size = 0; (got = read(file, text + *size, (1 << 20) - *size)) > 0;) *size += got;
  close(file);
  return text;
}

static int count_notes(void) {
  size_t size;
  char* const text = contents("notes", &size);
  int count = 0;
  while (size > 0) count += text[--size] != 0;
  free(text);
  return count;
}

// Adds what went wrong to a list of JSON, such as "sync 5".
static void add_trouble(char* troubles, const char* what, int error) {
  char one[32];
  sprintf(one, error ? "\"%s %d\"" : "\"%s\"", what, error);
  if (!strstr(troubles, one)) strcat(strcat(troubles, *troubles ? ", " : ""), one);
}

static void try_disk(char* troubles) {
  char block[kBlock];
  memset(block, 'x', sizeof block);
  const int file = open("scratch", O_RDWR | O_CREAT | O_APPEND, 0666);
  const ssize_t written = file < 0 ? -1 : write(file, block, sizeof block);
  if (written < 0) add_trouble(troubles, file < 0 ? "create" : "write", errno);
  if (written >= 0 && written < kBlock) add_trouble(troubles, "short write", 0);
  if (written >= 0 && pread(file, block, 1, 0) < 0) add_trouble(troubles, "read", errno);
  close(file);
  const int error = put("synced", "", 0, true, O_APPEND);
  if (error) add_trouble(troubles, "sync", error);
}

// Returns the number of the error, or 0.
static int take_notes(void) {
  char note[1000];
  memset(note, 'x', sizeof note);
  int error = 0;
  for (int i = 0; i < 20 && !error; ++i) error = put("notes", note, sizeof note, false, O_APPEND);
  if (error) return error;
  LOG("noted", ", \"notes\": %d", count_notes());
  if ((error = put("mark.new", "x", 1, false, O_APPEND))) return error;
  return rename("mark.new", "mark") != 0 ? errno : 0;
}

// It fails if the network is not up yet, or if a packet rule refuses the datagram.
static void send_datagram(int peer, const char* text) {
  const struct sockaddr_in address = address_of(addresses[peer], kDatagrams);
  if (peer != me) sendto(datagrams, text, strlen(text), 0, (void*)&address, sizeof address);
}

static void look(int number) {
  const double begin = now(CLOCK_MONOTONIC);
  char troubles[400] = "", text[999];
  for (int i = 0; i < 8; ++i) try_disk(troubles);
  const int error = take_notes();
  if (error) add_trouble(troubles, "mark", error);
  LOG("look", ", \"look\": %d, \"troubles\": [%s], \"took\": %f, \"wall\": %f, \"clock\": %f",
      number, troubles, now(CLOCK_MONOTONIC) - begin, now(CLOCK_REALTIME), begin);
  for (int peer = 1; peer <= kNodes; ++peer) {
    for (int place = 0; place < 30 && (members >> me & members >> peer & 1); ++place) {
      sprintf(text, "look %d %d %d %f%*s", number, me, place, now(CLOCK_REALTIME), kPadding, "");
      send_datagram(peer, text);
    }
  }
  if (number < 900 || me != 1) return;  // The other looks use TCP, too.
  if (stream < 0) stream = connected(addresses[2], kStream, (struct timeval){0, 200000});
  if (write(stream, text, sprintf(text, "%d %f\n", number, now(CLOCK_REALTIME))) < 0) {
    LOG("broken", ", \"errno\": %d", errno);
  }
}

static bool store(long key, long value) {
  char text[64];
  pthread_mutex_lock(&lock);
  const int error = put("store", text, sprintf(text, "%ld %ld\n", key, value), true, O_APPEND);
  if (!error) {
    writes[position].key = key;
    writes[position].value = value;
    LOG("write", ", \"value\": %ld", value);
    if (++position % 5 == 0) LOG("saves a snapshot", "");
    if (value == 77 || value == 9) operator_waits = value == 77;
  }
  pthread_mutex_unlock(&lock);
  return !error;
}

static void administer(const char* command, const char* argument) {
  for (int i = 0; i < 400 && operator_waits; ++i) usleep(10000);
  say("{\"event\": \"%s\", \"argument\": \"%s\"}\n", command, argument);
  const int node = atoi(argument + 1);
  if (!strcmp(command, "lead")) leader = node, ++term;
  if (!strcmp(command, "add")) members |= 1 << node;
  if (!strcmp(command, "remove")) members &= ~(1 << node);
  if (strcmp(command, "reset") != 0) return;
  // The next case gets a new node in the same container.
  const char* const files[] = {"image", "store", "notes", "scratch", "synced", "mark", "mark.new"};
  for (size_t i = 0; i < sizeof files / sizeof *files; ++i) unlink(files[i]);
  execv(arguments[0], arguments);
}

static void write_status(char* body) {
  char list[32] = "";
  for (int node = 1; node <= kNodes; ++node) {
    if (members >> node & 1) sprintf(strchr(list, 0), "%s\"n%d\"", *list ? ", " : "", node);
  }
  sprintf(body, "{\"leader\": \"n%d\", \"term\": %d, \"members\": [%s], \"position\": %d}", leader,
          term, list, position);
}

// Fills in the status line and the body. An empty status means that there is no answer.
static void answer(const char* path, char* status, char* body) {
  char command[32], argument[32];
  long key, value;
  const bool is_write = sscanf(path, "/write/%ld/%ld", &key, &value) == 2;
  strcpy(status, "200 OK");
  if (!strcmp(path, "/status")) {
    write_status(body);
  } else if (sscanf(path, "/admin/%31[^/]/%31s", command, argument) == 2) {
    administer(command, argument);
  } else if (is_write && value >= 1000) {
    look(value - 1000);
    strcpy(status, "418 Looked");
  } else if (me != 1) {
    LOG("redirects", ", \"path\": \"%s\"", path);
    sprintf(status, "307 Elsewhere\r\nLocation: http://%s:%d%s", addresses[1], kHttp, path);
  } else if (is_write) {
    if (!store(key, value)) *status = 0;
  } else if (sscanf(path, "/read/%ld", &key) == 1) {
    int i = position;
    while (i > 0 && writes[i - 1].key != key) --i;
    if (i > 0) sprintf(body, "%ld", writes[i - 1].value);
    if (i == 0) strcpy(status, "404 No");
  }
}

static void serve(long connection) {
  char text[4096] = "", path[100], status[200], body[200] = "";
  if (recv(connection, text, sizeof text - 1, 0) > 0 && sscanf(text, "%*s %99s", path) == 1) {
    answer(path, status, body);
    sprintf(text, "HTTP/1.1 %s\r\nContent-Length: %zu\r\nConnection: close\r\n\r\n%s", status,
            strlen(body), body);
    if (*status) send(connection, text, strlen(text), 0);
  }
  close(connection);
}

static void receive_stream(long connection) {
  FILE* const lines = fdopen(connection, "r");
  int number;
  for (double sent; fscanf(lines, "%d %lf", &number, &sent) == 2;) {
    LOG("stream", ", \"look\": %d, \"latency\": %f", number, now(CLOCK_REALTIME) - sent);
  }
  fclose(lines);
}

static void receive_datagrams(long unused) {
  for (;;) {
    char text[2000];
    int number, sender, place, end;
    double sent;
    // Linux may copy a corrupted datagram into the buffer, drop it, and return a shorter one. So
    // the text must end at the returned size.
    const ssize_t size = recv(datagrams, text, sizeof text - 1, 0);
    text[size > 0 ? size : 0] = 0;
    if (sscanf(text, "look %d %d %d %lf%n", &number, &sender, &place, &sent, &end) == 4 &&
        strspn(text + end, " ") == kPadding) {
      LOG("datagram", ", \"latency\": %f, \"look\": %d, \"sender\": \"n%d\", \"place\": %d",
          now(CLOCK_REALTIME) - sent, number, sender, place);
    } else if (sscanf(text, "position %d", &number) != 1) {
      LOG("garbage", "");
    } else if (number > position) {
      position = number;
    }
  }
}

static void announce(long unused) {
  for (char text[32];; usleep(100000)) {
    sprintf(text, "position %d", position);
    for (int peer = 2; peer <= kNodes; ++peer) send_datagram(peer, text);
  }
}

static void spawn(void (*function)(long), long argument) {
  pthread_t thread;
  if (pthread_create(&thread, NULL, (void*)function, (void*)argument) == 0) pthread_detach(thread);
}

static void accept_streams(long listener) {
  for (;;) spawn(receive_stream, accept4(listener, NULL, NULL, SOCK_CLOEXEC));
}

static void shut_down(int signal) {
  LOG("shuts down", "");
  _exit(0);
}

static void load(void) {
  static char image[kImage];
  const bool is_new = access("image", F_OK) != 0;
  if (is_new) put("image", memset(image, 0xff, kImage), kImage, true, 0);  // the old blocks
  for (int at = 0; at < kImage; at += kBlock) memset(image + at, at / kBlock, kBlock);
  if (is_new) {
    put("image", image, kImage, true, 0);
    put("store", "", 0, true, O_APPEND);
    fsync(open(".", O_RDONLY | O_CLOEXEC));
  }
  size_t size;
  for (char* line = strtok(contents("store", &size), "\n"); line; line = strtok(NULL, "\n")) {
    position += sscanf(line, "%ld %ld", &writes[position].key, &writes[position].value) == 2;
  }
  const bool is_intact = !memcmp(contents("image", &size), image, kImage) && size == kImage;
  LOG("starts with", ", \"is_new\": %s, \"is_intact\": %s, \"notes\": %d",
      is_new ? "true" : "false", is_intact ? "true" : "false", count_notes());
}

static int send_command(const char* command) {
  int connections[kNodes + 1];
  for (int node = 1; node <= kNodes && addresses[node]; ++node) {
    if ((connections[node] = connected(addresses[node], kHttp, (struct timeval){8})) < 0) return 1;
  }
  for (int node = 1; node <= kNodes && addresses[node]; ++node) {
    char text[200];
    send(connections[node], text, sprintf(text, "GET /admin/%s HTTP/1.1\r\n\r\n", command), 0);
    // A node that is reset closes the connection without an answer.
    if (recv(connections[node], text, sizeof text, 0) < !strstr(command, "reset/")) return 1;
  }
  return 0;
}

int main(int count, char** words) {
  arguments = words;
  char* list = strdup(words[2]);
  for (int node = 1; node <= kNodes; ++node) addresses[node] = strsep(&list, ",");
  signal(SIGPIPE, SIG_IGN);
  if (!strcmp(words[1], "admin")) return send_command(words[3]);
  me = atoi(words[1] + 1);
  load();
  signal(SIGTERM, shut_down);
  datagrams = bound(SOCK_DGRAM, kDatagrams);
  spawn(receive_datagrams, 0);
  if (me == 1) spawn(announce, 0);
  spawn(accept_streams, bound(SOCK_STREAM, kStream));
  for (const int listener = bound(SOCK_STREAM, kHttp);;) {
    spawn(serve, accept4(listener, NULL, NULL, SOCK_CLOEXEC));
  }
}
"""
