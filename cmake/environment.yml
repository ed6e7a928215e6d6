# The compiler and the libraries for any x86-64 Linux with glibc 2.34 or later, without root. bin/harness creates this environment
# in build/environment if it cannot install Debian's packages (docs/start/install.md).
channels:
  - conda-forge
  - nodefaults
dependencies:
  - lld
  - gxx=16
  - sysroot_linux-64=2.34
  - cmake=4.4
  - ninja
  - pkg-config
  - cli11
  - fmt
  - jemalloc
  - libarchive
  - libboost-headers
  - libevent
  - libhiredis
  - libseccomp
  - lmdb
  - nlohmann_json
  - rapidcheck
  - rapidjson
  - tomlplusplus
  - utfcpp
  - xxhash
  - python # for the examples and the lab
  - unzip
