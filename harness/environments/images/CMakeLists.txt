find_package(LibLZMA REQUIRED)
find_package(OpenSSL REQUIRED COMPONENTS Crypto)
find_package(ZLIB REQUIRED)
find_package(zstd REQUIRED)

# The shared libarchive loads libxml2 and ICU, for formats that images do not use. From the static
# one the linker takes only the tar format and three filters. A static one that is not the
# system's may need libiconv.
find_package(LibArchive REQUIRED)
cmake_path(REPLACE_FILENAME LibArchive_LIBRARY libarchive.a OUTPUT_VARIABLE libarchive)
if(NOT EXISTS ${libarchive} OR NOT libarchive MATCHES "^/usr/lib")
  set(libarchive ${LibArchive_LIBRARY})
endif()

faultline_library(faultline_images COLD SOURCES
  configuration.cpp
  digest.cpp
  image_archive.cpp
  image_cache.cpp
  image_name.cpp
  image_store.cpp
  root_builder.cpp
  rooted_path.cpp
  tar_reader.cpp
  LINK faultline_environments ${libarchive} LibLZMA::LibLZMA OpenSSL::Crypto ZLIB::ZLIB
    zstd::libzstd_shared)
target_include_directories(faultline_images SYSTEM PRIVATE ${LibArchive_INCLUDE_DIRS})
