# The administrator of `soak archiver-manual`. ManualWalkthrough runs this in new mount, network and PID namespaces,
# after replacing each line `manual PAGE "HEADING"` by the code blocks of that section.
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

# Runs a command line. A plain `run` works until it is stopped, so it goes to the background. The version number in the
# manual's example stands for a real one.
enter() {
  echo "\$ $1"
  if [[ $1 =~ ^scoutfs-archiver\ run\ *(#.*)?$ ]]; then
    eval "exec $1" >run.log 2>&1 &
    archiver=$!
    until [ -s run.log ]; do kill -0 "$archiver"; sleep 0.1; done
  else
    eval "${1/--version 1042.9/--version ${version-}}" >output.log 2>&1 || { cat output.log; exit 1; }
    show output.log
  fi
}

# Merges keys into the configuration.
configure() {
  echo "configure $1"
  python3 - "$1" <<'END'
import json, pathlib, sys
file, keys = pathlib.Path("/etc/scoutfs/archiver.json"), sys.argv[1]
file.write_text(json.dumps(json.loads(file.read_text()) | json.loads(keys)))
END
}

# Starts the packaged unit's command. Tests/Labs/installer/debian has the package under a real systemd.
systemctl() {
  [ "$*" = "enable --now scoutfs-archiver" ]
  $(sed -n 's,^ExecStart=/usr/bin/,,p' "$sources/Installer/Debian/scoutfs-archiver.service") >run.log 2>&1 &
  archiver=$!
}

stop_archiver() {
  kill "$archiver"
  wait "$archiver"
  show run.log
  rm run.log
}

# One file's name has an escape character, which must never reach a terminal.
show() {
  cat -v "$1"
  if grep -q $'\e' "$1"; then echo "A file name was printed without escaping."; exit 1; fi
}

mount_new_volume() {
  rm -f meta.img data.img
  truncate -s 64G meta.img data.img
  scoutfs mkfs -Q 0,127.0.0.1,5000 meta.img data.img >/dev/null
  mkdir -p "$1"
  scoutfs mount meta.img data.img "$1"
}

list() { (cd "$1" && find . -mindepth 1 -printf '%p %y %m %U %G %T@\n' | sort); }

mount_new_volume /mnt/archive
manual how-to/write-an-archive-agent "Try the cycle in a shell"
seq 100000 | cmp - /mnt/archive/film
rm /mnt/archive/film

mkdir /mnt/archive/{drafts,home,projects}
seq 500 >/mnt/archive/drafts/letter
seq 1000 >/mnt/archive/report.odt
seq 2000 >/mnt/archive/home/notes
seq 300000 >/mnt/archive/projects/results
seq 3000 >/mnt/archive/projects/$'clear\e[2J\nscreen'
sync /mnt/archive

manual tutorials/archive-and-recall "1. Create the archive"
manual tutorials/archive-and-recall "2. Archive a file"
manual tutorials/archive-and-recall "3. Release it"
grep -q '^online_blocks  *0$' output.log
manual tutorials/archive-and-recall "4. Recall it"
seq 1000000 | cmp - /mnt/archive/numbers
stop_archiver

manual how-to/run-the-archiver "Choose what is copied and released"
manual how-to/manage-stores "Add a store"
manual how-to/run-the-archiver "Set policies for directories"
manual how-to/run-the-archiver "Run it as a service"

enter "scoutfs-archiver archive /mnt/archive"
manual how-to/restore-files "Undelete a directory"
seq 500 | cmp - /mnt/archive/drafts/letter
mkdir /mnt/archive/film
seq 3000 | tee /mnt/archive/film/0041.dpx >/mnt/archive/film/0042.dpx
enter "scoutfs-archiver archive /mnt/archive/film"
rm /mnt/archive/film/0042.dpx
manual how-to/restore-files "Restore only what is missing"
grep -q '^1 restored.* 1 unchanged' output.log
enter "scoutfs-archiver recall /mnt/archive/film"
seq 3000 | cmp - /mnt/archive/film/0042.dpx
enter "scoutfs-archiver clean"

enter "scoutfs-archiver explain /mnt/archive/report.odt /mnt/archive/projects/clear*"
version=$(sed -En '/inode/ { s/.*inode +([0-9]+), data_version ([0-9]+).*/\1.\2/p; q }' output.log)
seq 4000 >report.new
mv report.new /mnt/archive/report.odt
manual how-to/restore-files "Restore an earlier version"
seq 1000 | cmp - /mnt/archive/report-old.odt

cp -a /mnt/archive expected
enter "scoutfs-archiver release /mnt/archive/projects"
grep -q '^2 released' output.log
enter "scoutfs-archiver status"
diff -r expected /mnt/archive
stop_archiver

enter "scoutfs-archiver run --once"
manual how-to/verify-the-archive "Check the copies"
manual how-to/verify-the-archive "Find corrupt files"
scoutfs umount /mnt/archive

# A copy of the metadata has the original's tags, and must leave its archive alone.
scoutfs metadump meta.img data.img volume.metadump
scoutfs volume unpack volume.metadump copy-meta.img copy-data.img
scoutfs mount copy-meta.img copy-data.img /mnt/archive
list /backup >backup.before
for command in "run --once" clean "init --take-over"; do
  if scoutfs-archiver $command >output.log 2>&1; then echo "\"$command\" accepted a metadump."; exit 1; fi
  grep 'restored from a "scoutfs metadump"' output.log || { cat output.log; exit 1; }
done
list /backup | diff backup.before -
scoutfs umount /mnt/archive
mount_new_volume /mnt/new

manual how-to/rebuild-from-the-archive "Rebuild a lost volume"

# The first report was deleted after the last cleaning, and another file has its name.
seq 1000 | cmp - /mnt/new/lost+found/*
rm -r /mnt/new/lost+found
diff <(list expected) <(list /mnt/new)
diff -r expected /mnt/new
stop_archiver

# The archive moves to an encrypted store.
mkdir /mnt/usb /mnt/new/marked
for number in $(seq 1000); do echo "marker-text-$number" >"/mnt/new/marked/marker-name-$number"; done
seq -f 'marker-%.0f' 1500000 >/mnt/new/large
seq 5000 | dd of=/mnt/new/sparse bs=1M seek=3 status=none
truncate -s 9M /mnt/new/sparse
configure '{ "policies": [] }'
manual how-to/encrypt-a-store "Add an encrypted store"
manual how-to/encrypt-a-store "Manage keys"
enter "scoutfs-archiver run --once"
if grep -r marker- /backup/vault || find /backup/vault | grep marker-; then exit 1; fi
if grep -rL '^age-encryption.org/v1$' /backup/vault/*/ | grep .; then exit 1; fi
rm -r expected
cp -a /mnt/new expected
enter "scoutfs-archiver release /mnt/new"

# Changed, truncated and swapped objects are repaired from the plain store.
object_of() { ls /backup/vault/volumes/*/contents/*/"$(printf %x "$(stat -c %i "/mnt/new/$1")")".*.map; }
large=$(object_of large) sparse=$(object_of sparse)
printf changed | dd of="$(ls -S /backup/vault/volumes/*/contents/tar/* | head -n 1)" bs=1 seek=99999 conv=notrunc
truncate -s $((184 + 20 * 65552)) "${large%.map}"
cp "$large" "$sparse"
if scoutfs-archiver verify >output.log 2>&1; then echo "The damage was not found."; exit 1; fi
for name in large sparse marker-name; do grep -m 1 "$name.*repaired from another store" output.log; done
enter "scoutfs-archiver verify"

# The script does not guess among several volumes, and accepts every key file that prove-key does.
if (
manual how-to/encrypt-a-store "Recover files without the archiver"
); then exit 1; fi
grep 'Set FSID' output.log
FSID=$(basename "${large%/contents/*}")
sed 's/.*/  \L&\r/' /mnt/usb/vault.key.*.recovery | iconv -t UTF-16 >edited
cp edited /mnt/usb/vault.key.*.recovery

# A deletion counts unless an expiry cancels it, as after a snapshot rollback.
part=/backup/vault/volumes/$FSID/catalogue/deletions deleted=$(stat -c %i /mnt/new/marked/marker-name-8)
printf '{"ino":%s,"seq":999999999,"time":1,"%s":true}\n' "$deleted" gone \
  "$(stat -c %i /mnt/new/large)" gone "$(stat -c %i /mnt/new/large)" expired | age -e -i store.key -o "$part"
manual how-to/encrypt-a-store "Recover files without the archiver"
rm "$part"
[ ! -e "recovered/$deleted" ]
for name in large sparse marked/marker-name-7; do cmp "expected/$name" "recovered/$(stat -c %i "/mnt/new/$name")"; done
open "$(ls -S /backup/vault/volumes/*/contents/tar/* | head -n 1)" | tar -xO marked/marker-name-7 | grep marker-text-7

# Only the encrypted store and its recovery key are left.
configure '{ "store": {} }'
enter "scoutfs-archiver init"
scoutfs umount /mnt/new
rm -r /etc/scoutfs store.key
mount_new_volume /mnt/new
enter "scoutfs-archiver init /mnt/new /backup/vault --key-file /mnt/usb/vault.key.*.recovery"
enter "scoutfs-archiver rebuild /mnt/new --from $volume"
enter "scoutfs-archiver recall /mnt/new"
diff -r -x lost+found expected /mnt/new
enter "scoutfs-archiver export-key /etc/scoutfs/vault.key"
scoutfs umount /mnt/new
