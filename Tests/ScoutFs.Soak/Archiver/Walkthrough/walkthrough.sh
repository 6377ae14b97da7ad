# The administrator of `soak archiver-manual`. ManualWalkthrough runs this in new mount, network and PID namespaces,
# after replacing each line `manual "HEADING"` by the commands of that section of docs/ARCHIVER.md.
[ $$ = 1 ] || { echo "Run this only through soak archiver-manual." >&2; exit 2; }
set -euo pipefail
place=$1 PATH=$2:$PATH sources=$3

# A private root directory, so that the manual's paths do not touch the host. Only $place is on a disk.
root=$place/root
mount -m -t tmpfs -o mode=755 root "$root"
for entry in /*; do
  case $entry in
    /backup | /mnt | /proc | /run | /var) mkdir "$root$entry" ;;
    /etc) cp -a /etc "$root"; rm -rf "$root/etc/scoutfs" ;;
    *)
      if [ -L "$entry" ]; then
        cp -P "$entry" "$root"
      elif [ -d "$entry" ]; then
        mount -m --rbind "$entry" "$root$entry"
      fi
      ;;
  esac
done
for entry in "$place" "$sources"; do mount -m --bind "$entry" "$root$entry"; done
mount -t proc proc "$root/proc"
mkdir -p "$root"/{backup,host}
cd "$root"
pivot_root . host
umount -l /host
cd "$place"

# Runs a command line. A plain `run` works until it is stopped, so it goes to the background.
enter() {
  echo "\$ $1"
  if [[ $1 =~ ^scoutfs-archiver\ run\ *(#.*)?$ ]]; then
    eval "exec $1" >run.log 2>&1 &
    archiver=$!
    until [ -s run.log ]; do kill -0 "$archiver"; sleep 0.1; done
  else
    eval "$1"
  fi
}

stop_archiver() {
  kill "$archiver"
  wait "$archiver"
  cat run.log
  rm run.log
}

mount_new_volume() {
  rm -f meta.img data.img
  truncate -s 4G meta.img data.img
  scoutfs mkfs -A -Q 0,127.0.0.1,5000 meta.img data.img >/dev/null
  mkdir -p "$1"
  scoutfs mount meta.img data.img "$1"
}

list() { (cd "$1" && find . -mindepth 1 -printf '%p %y %m %U %G %T@\n' | sort); }

mount_new_volume /mnt/archive
cp -a "$sources/docs" /mnt/archive
sync /mnt/archive

manual "First steps"
stop_archiver

# The table of commands.
enter "scoutfs-archiver run --once"
enter "scoutfs-archiver explain /mnt/archive/docs/ARCHIVER.md"
enter "scoutfs-archiver verify"
enter "scoutfs-archiver clean"

cp -a /mnt/archive expected
scoutfs umount /mnt/archive
mount_new_volume /mnt/new

manual "After a loss"
sed -i 's,/mnt/archive,/mnt/new,' /etc/scoutfs/archiver.json
enter "scoutfs-archiver run"
diff <(list expected) <(list /mnt/new)
diff -r expected /mnt/new
stop_archiver
scoutfs umount /mnt/new
