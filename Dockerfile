# The programs, the lab and its four languages, for x86-64 or arm64. compose.yaml starts it: see docs/start/platforms.md.
FROM debian:12
WORKDIR /opt/dynamocs

# The packages come first, so that a change of the sources does not install them again.
COPY cmake/debian-packages.txt cmake/
RUN apt-get update \
  && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends ca-certificates git golang-go sudo \
    $(awk '$1 == "run" || $1 == "lab" {print $2}' cmake/debian-packages.txt) \
  && rm -rf /var/lib/apt/lists/*
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
COPY cmake/toolchain.sh cmake/
RUN cmake/toolchain.sh /usr/local && micromamba clean --all --yes
# The user of the dev container. bin/test installs its packages by sudo.
RUN useradd --create-home --shell /bin/bash dev && echo 'dev ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/dev
# The volume of compose.yaml takes this mode, so that any user can keep a cache in it.
RUN install -d -m 1777 /var/cache/dynamocs

COPY . .
# Git for Windows checks out links as text files. So the links are made again, and this lab is used, not the clone's.
RUN for link in lab/*/*/*/part.h; do ln -sfr node/plugin/part.h "$link"; done \
  && for link in lab/*/*/*/protocol.* lab/*/*/*/retries.py; do ln -sfr "lab/protocol/${link##*/}" "$link"; done \
  && for link in lab/*/checks; do ln -sfrn lab/checks "$link"; done && chmod -R a+rX .
ENV DYNAMOCS_LAB=/opt/dynamocs/lab
# The private seed of `lab grade` must outlive the container, as the volume of compose.yaml does.
ENV XDG_STATE_HOME=/var/cache/dynamocs/state
# A laptop's Docker has many processors, but little memory for each compiler.
ARG JOBS=2
RUN CMAKE_BUILD_PARALLEL_LEVEL=$JOBS bin/harness version && cmake --install build/release && rm -rf build
# Without --build-arg SOLUTIONS=yes, the lab is an export. The layers above still have the clone, so the image for
# students is lab/Containerfile.
ARG SOLUTIONS=no
RUN [ "$SOLUTIONS" = yes ] || { harness lab export --self-study course && rm -r lab tests && mv course/lab lab && rm -r course; }

WORKDIR /dynamocs
ENTRYPOINT ["/opt/dynamocs/cmake/as_owner.sh"]
CMD ["bash"]
