#!/bin/bash
# Usage: make.sh SCOUTFS SCOUTFS_ARCHIVER OUTPUT.tar.gz
# Has the programs of one build write a small volume and its archive. Run it as root. See README.md.
set -euo pipefail
scoutfs=$(realpath "$1") archiver=$(realpath "$2") output=$(realpath "$3")
work=$(mktemp -d)
cd "$work"
trap '! mountpoint -q mnt || "$scoutfs" umount mnt; rm -rf --one-file-system "$work"' EXIT

# fill PATH BYTES [TEXT]: the data is one line over and over, by default the path.
fill() { head -c "$2" <(yes "${3:-$1}") >"mnt/$1"; }

# archiver KEEP_DAYS START_PERCENT COMMAND...
archiver() {
  cat >archiver.json <<END
{ "volume": "$work/mnt", "name": "one", "store": { "directory": "$work/store" }, "archive": { "quietSeconds": 0 },
  "release": { "startPercent": $2, "stopPercent": 0, "minAgeHours": 0, "minSize": "1" }, "clean": { "keepDays": $1 } }
END
  sync mnt
  "$archiver" "${@:3}" --config archiver.json
}

umask 022
mkdir mnt store
truncate -s 4G meta.img data.img
"$scoutfs" mkfs -A -Q 0,127.0.0.1,5000 meta.img data.img >/dev/null
"$scoutfs" mount meta.img data.img mnt
archiver 30 90 init

# Most of the first container expires, so that the second cleaning repacks it.
for number in 1 2 3 4 5 6; do fill "expired$number" 9000; done
fill repacked1 3000
fill repacked2 5000
archiver 30 90 run --once
rm mnt/expired?
archiver 0 90 clean
sleep 2
archiver 0 90 clean

mkdir mnt/dir mnt/removed
fill dir/small 100
fill dir/large 17000000
fill dir/linked 7000
ln mnt/dir/linked mnt/link
ln -s dir/small mnt/symlink
fill sparse 5000
truncate -s 1M mnt/sparse
printf end >>mnt/sparse
setfattr -n user.note -v kept mnt/dir/small
chmod 640 mnt/dir/small
touch -d @1000000000 mnt/dir/small
fill overwritten 6000 first
fill removed/file 4000
archiver 30 90 run --once

# This cleaning records the deletions and merges the catalogue parts. Later parts follow it.
fill overwritten 6000 second
rm -r mnt/removed
archiver 30 90 run --once
archiver 30 90 clean
archiver 30 0 run --once
fill online 2000
archiver 30 90 run --once
archiver 30 90 verify

"$scoutfs" umount mnt
"$scoutfs" volume pack meta.img data.img volume.packed
tar --create --sort=name volume.packed store | gzip -9 >"$output"
