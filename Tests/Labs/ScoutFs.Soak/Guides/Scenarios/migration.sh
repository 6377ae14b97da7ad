# Ten times the volume's size is copied in on two nodes at once, and read back. The archivers have default settings.
truncate -s 128M "$LAB/data.img"
boot node1 node2
mkdir -p "$LAB"/srv/old/{a,b} "$LAB/store"
for name in a b; do head -c 640M /dev/urandom | split -b 4M -d -a 3 - "$LAB/srv/old/$name/"; done
on node1 "scoutfs cluster init --allow-small-size --node 10.0.0.1,10.0.0.2 /dev/sdb /dev/sdc /mnt/archive" >/dev/null
read_token
on node2 "scoutfs cluster join --token $token /dev/sdb /dev/sdc /mnt/archive" >/dev/null
await_mounts node1 node2
for name in node1 node2; do
  on $name "mount --bind $LAB/srv /srv; scoutfs-archiver init /mnt/archive $LAB/store
    setsid scoutfs-archiver run >/var/log/scoutfs/archiver.log 2>&1 &"
  await $name "grep -q Archiving /var/log/scoutfs/archiver.log"
done

on node2 "mkdir /mnt/archive/migrated"
on node2 "rsync -a /srv/old/b/ /mnt/archive/migrated/other/" &
other=$!
mkdir "$LAB/srv/first"
on node1 "mount --bind /srv/first /srv/old/b"
manual how-to/migrate-data "Copy with rsync"
wait $other
on node1 "umount /srv/old/b; mv -T /mnt/archive/migrated/other /mnt/archive/migrated/b"
manual how-to/migrate-data "Copy with rsync"

manual how-to/migrate-data "Check the result" 1
[ ! -s "$LAB/output" ]
manual how-to/migrate-data "Check the result" 2
on node2 "diff -r /srv/old/b /mnt/archive/migrated/b" &
other=$!
manual how-to/migrate-data "Check the result" 3
[ ! -s "$LAB/output" ]
wait $other
