#!/usr/bin/env bash
# confined.sh TRAIT,… COMMAND…: runs the command as on somebody else's machine. Needs root. All that it changes is in
# namespaces of its own, which end with the command.
set -euo pipefail
[[ $$ == 1 ]] || exec unshare --net --mount --pid --fork --kill-child --mount-proc "$BASH" "$0" "$@"
traits=$1 PATH=$PATH:/usr/sbin
shift
forbidden=() privileges=()
docker_capabilities=chown,dac_override,fowner,fsetid,kill,setgid,setuid,setpcap,net_bind_service,net_raw,sys_chroot,mknod,setfcap

hide() { [[ ! -e $1 ]] || mount --bind /dev/null "$1"; }
# show_setting FOLDER NAME VALUE: the command sees the setting; the kernel does not have it.
show_setting() { mount -t tmpfs none "/proc/sys/$1" && echo "$3" >"/proc/sys/$1/$2"; }

# The start is a plain machine without FUSE, whatever this one is.
ip link set lo up
mount -t tmpfs none /run
mkdir /run/dev
mount -t tmpfs -o mode=755 none /run/dev
cp -a /dev/{null,zero,random,urandom,fd,stdin,stdout,stderr} /run/dev
mkdir -m 1777 /run/dev/shm
mount --bind /run/dev /dev
hide /.dockerenv
unset container KUBERNETES_SERVICE_HOST

for trait in ${traits//,/ }; do
  case $trait in
    container)
      touch /run/.containerenv
      mount --bind -o ro /proc/sys /proc/sys
      hide /proc/keys
      forbidden+=(mounts)
      privileges=(setpriv --bounding-set "-all,+${docker_capabilities//,/,+}")
      ;;
    seccomp) forbidden+=(namespaces pidfd_getfd) ;; # Docker's default filter
    unconfined) forbidden=() ;;
    no-capabilities) privileges=(setpriv --bounding-set -all) ;;
    user) privileges=(setpriv --reuid 65534 --regid 65534 --clear-groups) ;;
    ubuntu) show_setting kernel apparmor_restrict_unprivileged_userns 1 && forbidden+=(capabilities) ;;
    hardened) show_setting kernel unprivileged_userns_clone 0 && forbidden+=(namespaces) ;;
    no-user-namespaces) # The limit belongs to the new user namespace.
      privileges=(unshare --map-root-user sh -c 'echo 0 >/proc/sys/user/max_user_namespaces && exec "$@"' sh
        setpriv --bounding-set -all)
      ;;
    fuse-*) mknod -m "${trait#fuse-}" /dev/fuse c 10 229 ;;
    no-iptables) for program in /usr/sbin/xtables-*-multi; do hide "$program"; done ;;
    *) echo "confined.sh: no such trait: $trait" >&2 && exit 2 ;;
  esac
done
set -- "${privileges[@]}" "$@"
((${#forbidden[@]} == 0)) || set -- python3 "${0%/*}/../lab/restricted.py" "$(IFS=, && echo "${forbidden[*]}")" "$@"
"$@"
