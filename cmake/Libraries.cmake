# Libraries from Debian 12 or 13, each as one target. A folder links exactly those that it uses, so the link lines show
# the layers of the architecture.
find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)
find_package(fmt 9 REQUIRED)
find_package(CLI11 REQUIRED)
pkg_check_modules(libevent REQUIRED IMPORTED_TARGET libevent)
pkg_check_modules(libevent_pthreads REQUIRED IMPORTED_TARGET libevent_pthreads)
pkg_check_modules(hiredis REQUIRED IMPORTED_TARGET hiredis)
pkg_check_modules(tomlplusplus REQUIRED IMPORTED_TARGET tomlplusplus)
pkg_check_modules(lmdb REQUIRED IMPORTED_TARGET lmdb)
pkg_check_modules(libseccomp REQUIRED IMPORTED_TARGET libseccomp>=2.5.4)
# The programs make millions of small allocations, and libc's allocator takes up to a third of their time.
function(allocate_by_jemalloc program)
  if(JEMALLOC AND NOT DYNAMOCS_SANITIZE AND NOT DYNAMOCS_SANITIZE_THREADS)
    # No code names a symbol of jemalloc, so the linker must be told to keep it.
    target_link_libraries(${program} PRIVATE -Wl,--push-state,--no-as-needed ${JEMALLOC} -Wl,--pop-state)
  endif()
endfunction()
