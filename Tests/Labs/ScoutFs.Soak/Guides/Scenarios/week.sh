# Rules, usage, the journal, quotas and alerts on two nodes, each judged by other programs.
truncate -s 1G "$LAB/data.img"
boot node1 node2
mkdir "$LAB/backup"
chmod go+x "$LAB"
on node1 "scoutfs cluster init --allow-small-size --node 10.0.0.1,10.0.0.2 /dev/sdb /dev/sdc /mnt/archive" >/dev/null
read_token
on node2 "scoutfs cluster join --token $token /dev/sdb /dev/sdc /mnt/archive" >/dev/null
await_mounts node1 node2
for name in node1 node2; do
  on $name "mount -m --bind $LAB/backup /mnt/backup; echo alice:x:4711:4711::/:/bin/sh >>/etc/passwd"
done

manual tutorials/first-week "1. Start two archivers with two stores"
printf '#!/bin/sh\ncat >>/var/log/scoutfs/alerts.log\n' >"$LAB/node1/etc/scoutfs/alert"
chmod 700 "$LAB/node1/etc/scoutfs/alert"
config=etc/scoutfs/archiver.json
jq '.metricsAddress = "127.0.0.1:9118"' "$LAB/node1/$config" >"$LAB/node2/$config"
jq '.alerts.program = "/etc/scoutfs/alert"' "$LAB/node2/$config" >"$LAB/node1/$config"
for name in node1 node2; do
  on $name "setsid scoutfs-archiver run >/var/log/scoutfs/archiver.log 2>&1 &"
  await $name "grep -q Archiving /var/log/scoutfs/archiver.log"
done
manual how-to/set-up-alerts "Test them"

# Prints the checksums of the file data in a store.
sums_in() {
  find "$LAB/backup/$1"/volumes/*/contents -type f -exec sha256sum {} + | cut -c 1-64 | sort
}

# Waits until usage equals the sums of find.
await_usage() {
  local sums
  sums=$(on node1 "find /mnt/archive -type f -printf '%i %U %s\n'" | sort -u |
    awk '{ sum[$2] += $3 } END { for (uid in sum) print uid "=" sum[uid] }' | sort | paste -s -d ,)
  await node1 "scoutfs-archiver usage --by owner --json |
    jq -e '.current and ([.rows[] | \"\(.uid)=\(.bytes)\"] | sort | join(\",\")) == \"$sums\"'"
}

manual tutorials/first-week "2. State your wishes"
manual tutorials/first-week "3. Add files"
await node1 "scoutfs stat /mnt/archive/footage/take1 | grep -q 'online_blocks *0'"
await_usage
manual tutorials/first-week "4. See what uses the space"
grep -q "2  16 MiB .* offsite" "$LAB/output"
manual tutorials/first-week "5. Ask whether everything is safe"
grep -q "No copy  0 B, and 8 MiB" "$LAB/output"

manual tutorials/first-week "6. Find out who recalled a file" 1
await node1 "scoutfs-archiver history --by user --json |
  jq -es 'any(.name == \"alice\" and .recalled_bytes == 8388608)'"
manual tutorials/first-week "6. Find out who recalled a file" 2
on node2 "exec 3<>/dev/tcp/127.0.0.1/9118; printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3
  grep -c 'archiver_recalled_bytes_total.* 8388608' <&3"
[ "$(sums_in primary)" = "$(on node1 'sha256sum /mnt/archive/{footage,proxies,projects}/* | cut -c 1-64 | sort')" ]
[ "$(sums_in offsite)" = "$(on node1 'sha256sum /mnt/archive/{footage,projects}/* | cut -c 1-64 | sort')" ]

manual tutorials/first-week "7. Limit a user" 1
await node2 "! runuser -u alice -- sh -c 'echo >/mnt/archive/projects/probe'"
manual tutorials/first-week "7. Limit a user" 2
grep -q "Disk quota exceeded" "$LAB/output"
manual how-to/set-quotas "Limit a user, group or project"

proxy=$(on node1 "sha256sum </mnt/archive/proxies/take1")
manual tutorials/first-week "8. Get a deleted folder back" 1
manual tutorials/first-week "8. Get a deleted folder back" 2
grep -q "The rule proxies has no effect" "$LAB/output"
await node1 "grep -q 'raised rule-folder-missing' /var/log/scoutfs/alerts.log"
manual tutorials/first-week "8. Get a deleted folder back" 3
[ "$(on node2 'sha256sum </mnt/archive/proxies/take1')" = "$proxy" ]

manual how-to/set-rules "Add or change a rule"
cut=$(on node2 "sha256sum </mnt/archive/projects/cut | cut -c 1-64")
on node2 "ln /mnt/archive/scratch/render /mnt/archive/scratch/link; mv /mnt/archive/projects/cut /mnt/archive/proxies"
await_usage
await node1 "scoutfs-archiver status --json | jq -e '.open_changes == 0'"
sums_in offsite | grep -c "$cut"
manual how-to/set-rules "Choose the stores"
[ "$(sums_in offsite | grep -c "$cut" || true)" = 0 ]
manual how-to/set-rules "Keep versions for longer"
manual how-to/set-rules "Hold files"
grep -q -- "-i-.* /mnt/archive/projects/" "$LAB/output"
manual how-to/account-for-space "Find out who recalled it"
manual how-to/account-for-space "See what uses the space"
await node1 "grep -q 'cleared rule-folder-missing' /var/log/scoutfs/alerts.log"
on node1 "scoutfs-archiver verify"
