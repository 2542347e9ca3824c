# Builds for arm64 with Debian's cross compiler, and runs the programs with qemu-user.
# `./faultline selftest --arm64` unpacks the libraries for arm64 into build/arm64-root.
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR aarch64)
set(CMAKE_CXX_COMPILER aarch64-linux-gnu-g++)
cmake_path(SET CMAKE_SYSROOT NORMALIZE ${CMAKE_CURRENT_LIST_DIR}/../../build/arm64-root)
set(CMAKE_CROSSCOMPILING_EMULATOR qemu-aarch64)
# The programs name their own loader and libraries. With qemu's option -L, they would also take that
# folder for the machine's root, and show it to the nodes.
set(libraries ${CMAKE_SYSROOT}/lib/aarch64-linux-gnu)
add_link_options(LINKER:--dynamic-linker=${libraries}/ld-linux-aarch64.so.1,--disable-new-dtags
  LINKER:-rpath=${libraries}:${CMAKE_SYSROOT}/usr/lib/aarch64-linux-gnu)
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
foreach(kind LIBRARY PACKAGE)
  set(CMAKE_FIND_ROOT_PATH_MODE_${kind} ONLY)
endforeach()
