# Compiles through ccache if it is installed, in such a way that all clones share their objects. The
# cache is ccache's usual one. Include this file after huge_pages.cmake, whose launcher it extends.

# Unity files include their sources by absolute paths, which __FILE__ would put into the objects.
# ccache passes other paths relative to the build. With these flags, both start at the tree's root.
file(RELATIVE_PATH way_to_sources ${PROJECT_BINARY_DIR} ${PROJECT_SOURCE_DIR})
foreach(prefix ${PROJECT_SOURCE_DIR} ${way_to_sources})
  cmake_path(APPEND prefix "")
  add_compile_options(-fmacro-prefix-map=${prefix}=)
endforeach()

# The launcher looks for ccache each time, so that installing it does not rebuild everything.
list(APPEND CMAKE_CXX_COMPILER_LAUNCHER
  ${CMAKE_CURRENT_LIST_DIR}/compiler_cache.sh ${PROJECT_SOURCE_DIR})
