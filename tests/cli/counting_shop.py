"""An application of three services for musl: a database of counters, an API, and a client.

The API adds by reading and then writing, so its replicas lose updates, unless ATOMIC is set. With
LAZY the database does not sync its log.
"""
import subprocess
from pathlib import Path

SOURCE = r'''
#include <fcntl.h>
#include <netdb.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

static void limit(int s, long ms) {
  struct timeval time = {ms / 1000, ms % 1000 * 1000};
  setsockopt(s, SOL_SOCKET, SO_RCVTIMEO, &time, sizeof time);
  setsockopt(s, SOL_SOCKET, SO_SNDTIMEO, &time, sizeof time);
}

/* Returns 1 with the answer in *value, 0 if there is none, and -1 if nothing was sent. */
static int ask(const char* host, long ms, const char* verb, long key, long* value) {
  struct addrinfo hints = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM}, *found;
  if (getaddrinfo(host, "7000", &hints, &found)) return -1;
  int s = socket(AF_INET, SOCK_STREAM, 0), result = -1;
  char text[64] = "";
  limit(s, ms);
  if (connect(s, found->ai_addr, found->ai_addrlen) == 0) {
    dprintf(s, "%s %ld %ld\n", verb, key, *value);
    result = read(s, text, sizeof text - 1) > 0 && sscanf(text, "%ld", value) == 1;
  }
  freeaddrinfo(found);
  close(s);
  return result;
}

static void serve(int (*handle)(const char* verb, long key, long* value)) {
  struct sockaddr_in any = {.sin_family = AF_INET, .sin_port = htons(7000)};
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(listener, (struct sockaddr*)&any, sizeof any) || listen(listener, 64)) exit(1);
  for (;;) {
    int s = accept(listener, 0, 0);
    char text[64] = "", verb[8];
    long key, value;
    limit(s, 100);
    if (read(s, text, sizeof text - 1) > 0 && sscanf(text, "%7s %ld %ld", verb, &key, &value) == 3
        && handle(verb, key % 1000, &value) > 0) dprintf(s, "%ld\n", value);
    close(s);
  }
}

static long counters[1000];
static int journal;

static int store(const char* verb, long key, long* value) {
  if (strcmp(verb, "get") != 0) {
    counters[key] = *value + (strcmp(verb, "add") == 0 ? counters[key] : 0);
    long record[2] = {key, counters[key]};
    if (write(journal, record, sizeof record) != sizeof record) exit(1);
    if (!getenv("LAZY") && fsync(journal) != 0) exit(1);
  }
  *value = counters[key];
  return 1;
}

static int forward(const char* verb, long key, long* value) {
  if (strcmp(verb, "add") != 0 || getenv("ATOMIC")) return ask("db", 200, verb, key, value);
  long old = 0;
  if (ask("db", 200, "get", key, &old) <= 0) return 0;
  *value += old;
  return ask("db", 200, "set", key, value);
}

static long field(const char* line, const char* name) {
  const char* at = strstr(line, name);
  return at ? atol(at + strlen(name)) : 0;
}

int main(int argc, char** argv) {
  long value = 0, record[2];
  signal(SIGPIPE, SIG_IGN);
  if (strcmp(argv[1], "db") == 0) {
    journal = open("journal", O_RDWR | O_CREAT | O_APPEND, 0600);
    while (read(journal, record, sizeof record) == sizeof record) counters[record[0]] = record[1];
    serve(store);
  }
  if (strcmp(argv[1], "api") == 0) serve(forward);
  if (strcmp(argv[1], "ping") == 0) return ask("localhost", 500, "get", 0, &value) != 1;
  for (char line[200]; fgets(line, sizeof line, stdin); fflush(stdout)) {
    int adds = strstr(line, "\"add\"") != 0;
    value = field(line, "\"value\":");
    int result = ask(getenv("FAULTLINE_ADDRESS"), 900, adds ? "add" : "get",
                     field(line, "\"key\":"), &value);
    if (result <= 0) printf("{\"type\":\"%s\"}\n", adds && result == 0 ? "info" : "fail");
    else if (adds) puts("{\"type\":\"ok\"}");
    else printf("{\"type\":\"ok\",\"value\":%ld}\n", value);
  }
}
'''

COMPOSE = """
services:
  db:
    image: shop:1
    command: db
    user: shop
    working_dir: /var/lib/shop
    environment: [LAZY]
    volumes: [data:/var/lib/shop]
    healthcheck: {test: shop ping, interval: 200ms}
  api:
    image: shop:1
    command: api
    environment: [ATOMIC]
    deploy: {replicas: 2}
    depends_on: {db: {condition: service_healthy}}
  client:
    image: shop:1
    entrypoint: sleep 9999
volumes: {data: {}}
"""

TARGET = {"compose": "compose.yaml", "client_service": "client",
          "roles": {"api": {"ready": {"tcp": 7000}}, "db": {"clients": False}},
          "client": ["shop", "client"], "workloads": ["counter"]}


def build(program: Path, *flags: str) -> Path:
    subprocess.run(["musl-gcc", "-x", "c", "-o", str(program), *flags, "-"], input=SOURCE,
                   text=True, check=True)
    return program
