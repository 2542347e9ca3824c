find_package(LibLZMA REQUIRED)
find_package(OpenSSL REQUIRED COMPONENTS Crypto)
find_package(ZLIB REQUIRED)
find_package(zstd REQUIRED)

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
  LINK faultline_environments faultline_libarchive LibLZMA::LibLZMA OpenSSL::Crypto ZLIB::ZLIB
    zstd::libzstd_shared)
