# The hosts of `soak manual`. GuideSoak runs this, followed by one scenario, in new mount, network and PID namespaces.
# Host nodeN has the address 10.0.0.N, and its own processes, mounts, /dev, /etc, state and boot ID. All hosts share two
# image files as /dev/sdb and /dev/sdc. systemctl and ipmitool are the fakes in Fakes.
[ $$ = 1 ] || { echo "Run this only through soak manual." >&2; exit 2; }
set -euo pipefail
umask 022
export LAB=$1 SOURCES=$2 SCOUTFSD=$4
scoutfs=$3 token= mount_id= freeze_id=
PATH=$SOURCES/Tests/Labs/ScoutFs.Soak/Guides/Fakes:${3%/*}:${4%/*}:${5%/*}:$PATH
truncate -s 64G "$LAB/meta.img" "$LAB/data.img"
ip link add switch up type bridge

fail() {
  echo "FAILED: $*"
  tail -n 15 "$LAB"/node?/log/*.log
  exit 1
}
trap 'fail "$BASH_COMMAND"' ERR

# The first process of a host. The real /dev is hidden, so no command can reach a real disk.
host_init() {
  local host=$LAB/$1 name
  mount -t tmpfs -o mode=755 dev "$host/dev"
  for name in null zero full random urandom fuse; do cp -a "/dev/$name" "$host/dev"; done
  ln -s /proc/self/fd "$host/dev/fd"
  mkdir "$host/dev/shm"
  touch "$host/dev/sdb" "$host/dev/sdc"
  mount --rbind "$host/dev" /dev
  mount --bind "$LAB/meta.img" /dev/sdb
  mount --bind "$LAB/data.img" /dev/sdc
  mount --bind "$host/etc" /etc
  mount -t overlay -o "lowerdir=$host/sbin:/usr/sbin" sbin /usr/sbin
  mount -t tmpfs -o mode=755 run /run
  mkdir -p /run/systemd/system
  mount -m --bind "$host/state" /var/lib/scoutfs
  mount -m --bind "$host/log" /var/log/scoutfs
  mount --bind "$host/mnt" /mnt
  cat /proc/sys/kernel/random/uuid >/run/boot_id
  mount --bind /run/boot_id /proc/sys/kernel/random/boot_id
  hostname "$1"
  touch "$host/on"

  # The host and all its processes end when something removes this file.
  while [ -e "$host/on" ]; do sleep 0.5; done
}

# boot HOST...: installs the hosts if necessary, powers them on, and starts their enabled units.
boot() {
  local name host
  for name; do
    host=$LAB/$name
    if [ ! -d "$host" ]; then
      mkdir -p "$host"/{dev,cwd,log,mnt,sbin,state}
      cp -a /etc "$host/etc"
      rm -rf "$host/etc/scoutfs"
      install -D -m 644 "$SOURCES/Installer/Debian/scoutfs.json" "$host/etc/scoutfs/scoutfs.json"
      ln -s "$scoutfs" "$host/sbin/mount.scoutfs"
      ln -s "$scoutfs" "$host/sbin/umount.fuse.scoutfs"
    fi

    # The lock is held until the last process of the host has exited.
    flock -o "$host/power" unshare --mount --net --uts --pid --fork --mount-proc \
      bash -ec "$(declare -f host_init); host_init $name" "init-$name" &
    until [ -e "$host/on" ]; do kill -0 $!; sleep 0.05; done
    pgrep -P "$(pgrep -P $!)" >"$host/pid"
    ip link add "port$!" up master switch type veth peer name eth0 netns "$(cat "$host/pid")"
    on "$name" "ip link set lo up; ip link set eth0 up; ip address add 10.0.0.${name#node}/24 dev eth0; systemctl boot"
  done
}

power_off() {
  local name
  for name; do rm -f "$LAB/$name/on"; done
  for name; do flock "$LAB/$name/power" true; done
}

# on HOST SCRIPT: runs it there as root.
on() {
  timeout -k 5 180 nsenter --target "$(cat "$LAB/$1/pid")" --mount --net --uts --pid \
    bash -e -o pipefail -c "cd '$LAB/$1/cwd'; $2" </dev/null
}

# await HOST SCRIPT: repeats it until it succeeds.
await() {
  local deadline=$((SECONDS + 180))
  until on "$@" >"$LAB/await.log" 2>&1; do
    [ "$SECONDS" -lt "$deadline" ] || fail "timed out on $1: $2: $(cat "$LAB/await.log")"
    sleep 0.7
  done
}

await_mounts() { for name; do await "$name" 'grep -q " /mnt/archive " /proc/mounts'; done; }

await_exits() { for name; do await "$name" '! pgrep -x scoutfsd'; done; }

# status HOST FIELD: prints a field of the node's status. It fails if the field is missing or false.
status() { on "$1" "{ scoutfs status --json /mnt/archive || true; } | jq -er '[.. | .$2? | values][0]'"; }

# await_status HOST CONDITION: waits until the jq condition is true of an object in the node's status.
await_status() { await "$1" "{ scoutfs status --json /mnt/archive || true; } | jq -e 'any(.. | objects; $2)'"; }

# Makes node1 the leader, as in the manual's examples.
elect_node1() {
  local deadline=$((SECONDS + 180)) name
  until status node1 is_leading >/dev/null; do
    [ "$SECONDS" -lt "$deadline" ] || fail "node1 does not become the leader"

    # Only the leader accepts the command.
    for name in node2 node3; do
      if on "$name" "scoutfs cluster move-leader --to 0 /mnt/archive" >/dev/null 2>&1; then break; fi
    done
  done
}

# Reads the join token that "cluster init" has stored.
read_token() { token=$(on node1 'cat /etc/scoutfs/certs/*/join-token'); }

# enter POSITION STATUS HOST COMMAND: a command of the manual, which must exit with STATUS.
enter() {
  local command=${4//TOKEN/$token} status=0
  command=${command//FREEZE_ID/$freeze_id}
  echo "--- $1 at $SECONDS s"
  echo "$3# $4"
  on "$3" "${command//MOUNT_ID/$mount_id}" >"$LAB/output" 2>&1 || status=$?
  cat "$LAB/output"
  [ "$status" = "$2" ] || fail "$1: the exit status is $status, not $2"
}

# save PATH TEXT: a file of the manual, on node1.
save() {
  mkdir -p "$LAB/node1${1%/*}"
  echo "$2" >"$LAB/node1$1"
}
