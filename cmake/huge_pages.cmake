# g++ follows pointers through a gigabyte of memory, which is faster with huge pages. Many kernels,
# such as Ubuntu's, give them only to programs that ask, so a preloaded library asks for g++.
# The compiler's output stays the same.
block(PROPAGATE CMAKE_CXX_COMPILER_LAUNCHER)
  set(setting /sys/kernel/mm/transparent_hugepage/enabled)
  if(EXISTS ${setting})
    file(READ ${setting} mode)
  endif()
  set(library ${PROJECT_BINARY_DIR}/huge_pages.so)
  if(mode MATCHES "\\[madvise\\]" AND NOT CMAKE_CROSSCOMPILING
      AND CMAKE_LIBRARY_ARCHITECTURE MATCHES "64-linux-gnu$"  # elsewhere mmap64 may be mmap
      AND NOT library MATCHES "[ :]")  # LD_PRELOAD splits its value there
    execute_process(COMMAND ${CMAKE_CXX_COMPILER} -shared -fPIC -o ${library}
      ${CMAKE_CURRENT_LIST_DIR}/huge_pages.cpp -nodefaultlibs -lc RESULT_VARIABLE failed)
    if(NOT failed)
      set(CMAKE_CXX_COMPILER_LAUNCHER
        env LD_PRELOAD=${library} GLIBC_TUNABLES=glibc.malloc.hugetlb=1)
    endif()
  endif()
endblock()
