# Years of changes to a cluster, while node1 and node2 write, node2 holds a file lock, and neither mounts again.
boot node1 node2 node3 node4 node5
tool=$SOURCES/Tests/Labs/ScoutFs.Soak/Guides/online.py
on node1 "scoutfs cluster init --node 10.0.0.1,10.0.0.2 /dev/sdb /dev/sdc /mnt/archive" >/dev/null
read_token
join="scoutfs cluster join --token $token /dev/sdb /dev/sdc /mnt/archive"
on node2 "$join --no-service" >/dev/null
certificate=$(echo "$LAB"/node2/etc/scoutfs/certs/*/node.crt)
on node1 "$tool reissue $token $certificate 45"
expiry=$((SECONDS + 46))
on node2 "systemctl enable --now scoutfs@archive"
rids=$(status node1 rid; status node2 rid)
for name in node1 node2; do on $name "setsid $tool write $name >$LAB/$name/log/writer.log 2>&1 &"; done
await node1 "test -e /mnt/archive/node2/0"

truncate -s 128G "$LAB/meta.img" "$LAB/data.img"
manual how-to/grow-a-volume "Resize the volume"
[ "$(status node2 total_data_bytes) $(status node2 total_meta_bytes)" = "$((128 << 30)) $((128 << 30))" ]

manual how-to/manage-nodes "Add a voter"
for n in 4 5; do
  on node2 "scoutfs cluster add-voter /mnt/archive 10.0.0.$n"
  on node$n "$join" >/dev/null
done
await_status node2 '(.slots | length) == 5'

# The handover makes new connections, after node2's first certificate has expired.
while [ "$SECONDS" -lt "$expiry" ]; do sleep 1; done
on node1 "scoutfs cluster move-leader --to 3 /mnt/archive"
manual how-to/manage-nodes "Remove a voter"
on node5 "systemctl stop scoutfs@archive"
on node2 "scoutfs cluster remove-voter /mnt/archive 10.0.0.5"
manual how-to/manage-nodes "Change a voter's address"
await_status node4 '(.slots | length) == 3 and .role == "follower"'
before=$(cksum <"$certificate")
manual how-to/set-up-tls "Renew a certificate"
[ "$(cksum <"$certificate")" = "$before" ]
on node1 "$tool reissue $token $certificate $((20 * 365 * 86400))
  scoutfs cluster renew /mnt/archive | grep 'node2 .* is kept'"

on node1 "! scoutfs cluster revoke /mnt/archive node2"
manual how-to/set-up-tls "Revoke a host"
on node3 "{ scoutfs mount -o cluster /dev/sdb /dev/sdc /mnt/archive || true; } 2>&1 | grep revoked"
on node3 "$tool connect 10.0.0.2"
await node2 "grep 'node3 is revoked' /var/log/scoutfs/*.log"

on node1 "! scoutfs cluster set-fence /mnt/archive program"
for name in node1 node2 node4; do
  install /dev/stdin "$LAB/$name/etc/scoutfs/fence" <<'END'
#!/bin/sh
# scoutfs-fence-check: 1
echo "can fence $SCOUTFS_FENCE_CHECK_IP: the wrong VM is off."
END
done
on node1 "{ scoutfs cluster set-fence /mnt/archive program || true; } 2>&1 | grep 'running, but is reported as off'"
rm "$LAB"/node{1,2,4}/etc/scoutfs/fence
manual tutorials/three-node-cluster "1. Write the fence program"
for name in node2 node4; do cp -p "$LAB/node1/etc/scoutfs/fence" "$LAB/$name/etc/scoutfs"; done
manual how-to/configure-fencing "Change the method online"
[ "$(status node4 fence)" = program ]

mkdir "$LAB/store"
archiver() {
  echo "{ \"volume\": \"/mnt/$2\", \"store\": { \"directory\": \"$LAB/store\" }, \"clean\": { \"keepDays\": 0 } }" \
    >"$LAB/$1/etc/scoutfs/archiver.json"
  on "$1" "scoutfs-archiver $3"
}
on node4 "seq 200000 >/mnt/archive/offline"
for command in init {archive,release}" /mnt/archive/offline"; do archiver node4 archive "$command"; done
on node4 "echo unsynced >/mnt/archive/last"
cat "$LAB"/node[12]/cwd/acknowledged >"$LAB/before"
touch "$LAB/freeze"
manual how-to/take-a-snapshot "Freeze and thaw" 1
freeze_id=$(sed -n 's/^ID: //p' "$LAB/output")
cp --sparse=always "$LAB/data.img" "$LAB/sde"
sleep 6
cp --sparse=always "$LAB/meta.img" "$LAB/sdd"
manual how-to/take-a-snapshot "Freeze and thaw" 2
touch "$LAB/thaw"
on node5 "umount /dev/sdb /dev/sdc
  for disk in sdd sde; do touch /dev/\$disk; mount --bind $LAB/\$disk /dev/\$disk; done"
manual how-to/take-a-snapshot "Mount it on a backup host"
on node5 "grep -qx unsynced /mnt/snapshot/last; $tool verify /mnt/snapshot $LAB/before"

# An administrator's mistake on the snapshot must not cost the original its only copy of a file.
on node5 "scoutfs umount /mnt/snapshot; scoutfs mount /dev/sdd /dev/sde /mnt/snapshot; rm /mnt/snapshot/offline
  sync /mnt/snapshot"
for _ in 1 2; do sleep 2; archiver node5 snapshot "clean --full"; done
archiver node4 archive "recall /mnt/archive/offline"
on node4 "seq 200000 | cmp - /mnt/archive/offline"

manual how-to/troubleshooting "Anything else"
on node1 "python3 -m zipfile -e node1.zip bundle; jq -e . bundle/status.json */*/counters.json >/dev/null
  grep -q 'is thawed' bundle/logs/*; ! grep -r -e $token -e 'PRIVATE KEY' bundle"

on node1 "! flock -n /mnt/archive/node2/lock true"
touch "$LAB/stop"
for name in node1 node2; do
  await $name "test -s /var/log/scoutfs/writer.log"
  grep '^No call has failed' "$LAB/$name/log/writer.log"
  on node4 "$tool verify /mnt/archive $LAB/$name/cwd/acknowledged"
done
[ "$(status node1 rid; status node2 rid)" = "$rids" ]
