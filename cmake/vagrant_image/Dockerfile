# What a Vagrant box would have: a plain Debian with ssh, rsync, micromamba, and the user `vagrant`, who may use sudo.
# Unlike the Dockerfile at the top of the tree, it builds nothing, because the machines follow the README from its beginning.
FROM debian:12
RUN apt-get update \
  && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends \
    ca-certificates netbase openssh-server procps rsync sudo \
  && rm -rf /var/lib/apt/lists/* && mkdir -p /run/sshd
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
RUN useradd --create-home --shell /bin/bash vagrant && echo 'vagrant ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/vagrant
# A laptop's Docker has many processors, but little memory for each compiler. ENV would not reach an ssh session.
RUN echo CMAKE_BUILD_PARALLEL_LEVEL=2 >>/etc/environment

# Vagrant's well-known public key, which Vagrant replaces at its first login.
ARG FIRST_LOGIN
RUN mkdir -m 700 ~vagrant/.ssh && echo "$FIRST_LOGIN" >~vagrant/.ssh/authorized_keys && chown -R vagrant: ~vagrant/.ssh
CMD ["/usr/sbin/sshd", "-D", "-e"]
