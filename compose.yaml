# `docker compose run --rm dynamocs` opens a shell that has `harness` and this folder: see docs/start/platforms.md.
services:
  # For the lab, checks, kills and pauses, and simulated runs of the built-in store and of Maelstrom's nodes.
  dynamocs:
    build: .
    init: true
    cap_add:
      - SYS_PTRACE # for virtual time; it reaches only the container's own processes
    volumes:
      - .:/dynamocs
      - cache:/var/cache/dynamocs # keeps the unpacked images of stores, and the private seed of the lab

  # Also for network faults, images, and simulated databases.
  dynamocs-faults:
    extends: dynamocs
    profiles: [faults] # only when it is named
    security_opt:
      - seccomp=unconfined # Docker's own filter forbids the user namespace in which partitions are made
      - apparmor=unconfined # so does its profile on Debian 13; elsewhere it forbids the mounts of images and virtual time

  # Also for disk faults. `docker compose run` has no --device, and a host may lack /dev/fuse.
  dynamocs-full:
    extends: dynamocs-faults
    profiles: [full]
    devices:
      - /dev/fuse

volumes:
  cache:
