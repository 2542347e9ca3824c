"""The programs that debug_test.py looks into.

Each ticker has a second thread, which calls `tick` ten times a second. That adds its argument, the
number of the call, to `total`.
"""

C_TICKER = r"""
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

long total;
long same;
int *nothing;

void tick(long count) {
  total += count;  // the sum
  same = 7;
  printf("%ld %ld\n", count, total);
  fflush(stdout);
}

void child(void) { _exit(0); }

void *work(void *manner) {
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, 0);
  for (long count = 1;; ++count) {
    usleep(100000);
    tick(count);
    if (count == 12 && *(char *)manner == 'c') *nothing = 1;  // the crash
    if (count == 12 && *(char *)manner == 'e') exit(3);
    if (count % 5 == 0 && fork() == 0) child();
    int status = 0;
    if (count % 5 == 0) wait(&status);
    pthread_sigmask(SIG_BLOCK, 0, &all);
    printf("%d %d %d\n", status, sigismember(&all, SIGILL), sigismember(&all, SIGTRAP));
  }
}

int main(int count, char **words) {
  pthread_t thread;
  pthread_create(&thread, 0, work, count > 1 ? words[1] : "");
  puts("up");
  fflush(stdout);
  pthread_join(thread, 0);
}
"""
RUST_TICKER = """
use std::{thread, time::Duration};

#[no_mangle]
static mut total: i64 = 0;

#[inline(never)]
fn tick(count: i64) {
    unsafe { total += count }; // the sum
    println!("{} {}", count, unsafe { total });
}

fn main() {
    println!("up");
    let worker = thread::spawn(|| {
        for count in 1.. {
            thread::sleep(Duration::from_millis(100));
            tick(count);
        }
    });
    worker.join().unwrap();
}
"""
GO_TICKER = """
package main

import (
    "fmt"
    "time"
)

var total int64
var seen = map[string]int64{}

//go:noinline
func tick(count int64) {
    total += count // the sum
    seen["last"] = count
    fmt.Println(count, total)
}

func work() {
    for count := int64(1); ; count++ {
        time.Sleep(100 * time.Millisecond)
        tick(count)
    }
}

func main() {
    fmt.Println("up")
    go work()
    select {}
}
"""
# Each second n1 sends n2 an entry. n2 acknowledges it, but from the third on it names the next one.
HASTY_FOLLOWER = r"""
#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int udp;
struct sockaddr_in other = {AF_INET};

void acknowledge(int match) {
  char text[20];
  sendto(udp, text, sprintf(text, "%d", match), 0, (void *)&other, sizeof other);
}

int main(int count, char **words) {
  udp = socket(AF_INET, SOCK_DGRAM, 0);
  other.sin_port = htons(7000);
  bind(udp, (void *)&other, sizeof other);
  int leads = words[1][1] == '1';
  other.sin_addr.s_addr = inet_addr(leads ? "10.99.0.2" : "10.99.0.1");
  write(1, "up\n", 3);
  for (int index = 1;; ++index) {
    char text[20] = "";
    if (leads) {
      sleep(1);
      sendto(udp, text, sprintf(text, "%d %d", index, index - 1), 0, (void *)&other, sizeof other);
    } else {
      recv(udp, text, 19, 0);
      acknowledge(atoi(text) + (index >= 3));
    }
  }
}
"""
# It keeps one register in memory only, and answers /read and /write/VALUE. n2 redirects to n1.
FORGETFUL_STORE = r"""
#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

char value[20] = "null";

void answer(int client, const char *request) {
  char text[99];
  write(client, text, sprintf(text, "HTTP/1.0 200 OK\r\n\r\n%s", value));
}

int main(int count, char **words) {
  int server = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in own = {AF_INET, htons(7000)};
  bind(server, (void *)&own, sizeof own);
  listen(server, 9);
  write(1, "up\n", 3);
  for (;;) {
    char request[999] = "";
    int client = accept(server, 0, 0);
    read(client, request, 998);
    sscanf(request, "GET /write/%19s", value);
    if (words[1][1] == '1') answer(client, request);
    else dprintf(client, "HTTP/1.0 307 X\r\nLocation: http://10.99.0.1:7000/read\r\n\r\n");
    close(client);
  }
}
"""
