# Stores that run from container images (README.md).
target_sources(harness_hosts PRIVATE image.cc launcher.cc roots.cc)
target_link_libraries(harness_hosts PRIVATE nlohmann_json::nlohmann_json)

add_executable(harness-image enter.cc main.cc manifest.cc unpack.cc)
target_link_libraries(harness-image PRIVATE harness_hosts nlohmann_json::nlohmann_json fmt::fmt)
compile_as(cold harness-image)
if(libarchive_FOUND)
  target_sources(harness-image PRIVATE extract.cc)
  target_link_libraries(harness-image PRIVATE PkgConfig::libarchive)
  # conda's iconv.h belongs to a library of its own. FindIconv would see only that of the C library.
  find_library(ICONV_LIBRARY iconv)
  if(ICONV_LIBRARY)
    target_link_libraries(harness-image PRIVATE ${ICONV_LIBRARY})
  endif()
else()
  target_sources(harness-image PRIVATE extract_unavailable.cc)
endif()
