# shellcheck shell=bash
# Functions that install a fresh Debian in a folder, for tests that need root. Source this file; do not run it.

# CTest reports exit code 77 as skipped.
cannot() { printf 'not tried: %s\n' "$*" && exit 77; }

# add_micromamba FOLDER: gives the Debian in FOLDER this machine's micromamba, and what that needs to reach conda-forge.
add_micromamba() {
  [[ $(type -P micromamba) ]] || cannot "there is no micromamba"
  install "$(type -P micromamba)" "$1/usr/local/bin/"
  install -D -m 644 /etc/ssl/certs/ca-certificates.crt "$1/etc/ssl/certs/ca-certificates.crt"
  cp /etc/hosts "$1/etc/"
}

# Sets `mirror` to the one from which this machine gets its own packages.
find_mirror() {
  # shellcheck disable=SC2016
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Origin: Debian' 'Component: main' | head -1)
  [[ $mirror ]] || cannot "apt's sources name no mirror of Debian, or apt-get update never ran"
}

# make_debian SUITE FOLDER: creates FOLDER, which must not exist yet, with a minimal Debian of the release SUITE.
make_debian() {
  local suite=$1 folder=$2 mirror
  [[ $EUID == 0 ]] || cannot "only root may fill a folder with another Debian"
  [[ $(type -P debootstrap) ]] || cannot "there is no debootstrap (bin/test --long installs it)"
  find_mirror
  if ! debootstrap --variant=minbase "$suite" "$folder" "$mirror" >"$folder.log" 2>&1; then
    ! grep -q "Failed getting release file" "$folder.log" || cannot "the mirror of Debian cannot be reached: $mirror"
    tail -n 20 "$folder.log"
    exit 1
  fi
  echo force-unsafe-io >"$folder/etc/dpkg/dpkg.cfg.d/no-syncs" # they would slow down the other tests
  # Keeps packages from starting their servers when a test installs them.
  printf '#!/bin/sh\nexit 101\n' >"$folder/usr/sbin/policy-rc.d" && chmod +x "$folder/usr/sbin/policy-rc.d"
}

# in_debian FOLDER COMMAND: runs the command with the bash of the Debian in FOLDER. All mounts and processes end with
# the command.
in_debian() {
  export debian=$1 command=$2
  # shellcheck disable=SC2016
  unshare --mount --pid --fork --kill-child bash -euc '
    mount --bind "$debian" "$debian"  # makes the root a mount point, as on a real machine
    mount -t proc proc "$debian/proc"
    mount --rbind /dev "$debian/dev"
    cd "$debian" && mount --move . /  # Linux refuses user namespaces in a plain chroot
    exec chroot . bash -euc "$command" </dev/null'
}

# build_image FILE CONTEXT FOLDER: carries out a Dockerfile on the Debian in FOLDER, which stands for its base image. Sets
# `workdir` and `entrypoint`, and exports the image's environment. A variable that is already set overrides an ARG.
# shellcheck disable=SC2034,SC2163
build_image() {
  local file=$1 context=$2 folder=$3 word rest from to
  workdir=/ entrypoint=
  export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
  while read -r word rest; do
    printf '%s %s\n' "$word" "$rest"
    case $word in
      FROM | CMD) ;;
      ARG) [[ -v ${rest%%=*} ]] || export "$rest" ;;
      ENV) export "$rest" ;;
      ENTRYPOINT) entrypoint=$(tr -d '[],' <<<"$rest") ;;
      RUN) in_debian "$folder" "cd $workdir; sh -c ${rest@Q}" ;;
      WORKDIR) workdir=$rest && mkdir -p "$folder$workdir" ;;
      COPY) # the contents of a folder, or files into a folder
        [[ $rest != --from=*micromamba* ]] || { add_micromamba "$folder" && continue; }
        read -r from to <<<"$rest"
        [[ $to == /* ]] || to=$workdir/$to
        [[ ! -d $context/$from ]] || from+=/.
        # shellcheck disable=SC2086
        mkdir -p "$folder$to" && cp -r "$context"/$from "$folder$to"
        ;;
      *) echo "FAILED: this test does not know $word" && exit 1 ;;
    esac
  done < <(sed -e '/^#/d;/^$/d' -e ':join' -e '/\\$/ {N; s/\\\n *//; b join}' "$file")
}
