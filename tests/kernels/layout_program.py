"""A program in C that prints where it has its stack, its heap and its mappings."""
import subprocess
from pathlib import Path

SOURCE = r"""
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <sys/auxv.h>
#include <sys/mman.h>

static char* map(size_t size) {
  return mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
}

int main(void) {
  const size_t size = 4 << 20;
  char* const first = map(size + 4096);
  char* const second = map(size);
  second[0] = 7;
  char* const moved = mremap(second, size, 2 * size, MREMAP_MAYMOVE);
  printf("address gaps %zu %zu, content %d\n", first - second - size, second - moved - 2 * size,
         moved[0]);
  printf("address frame %lu, rseq %lu\n", getauxval(51), getauxval(27));
  printf("address code %p, stack %p, heap %p, mapping %p\n", (void*)main, (void*)&size, malloc(1),
         (void*)first);
  return 0;
}
"""


def build(program: Path, flags: list[str]) -> None:
    subprocess.run(["cc", *flags, "-x", "c", "-", "-o", program], input=SOURCE, text=True,
                   check=True)
