# One volume in standalone mode, from mkfs to the take-over by another host.
boot node1 node2
manual how-to/prepare-disks "Format the disks"
manual how-to/mount-volumes "Mount manually"
manual how-to/mount-volumes "Unmount"
manual how-to/mount-volumes "mount(8) and /etc/fstab"
on node1 "mount /mnt/archive; umount /mnt/archive"
manual how-to/mount-volumes "Mount at boot"

manual how-to/set-quotas "Record usage"
await node1 "scoutfs read-xattr-totals -p /mnt/archive | grep 2097152"
manual how-to/set-quotas "Add a rule"
manual how-to/set-quotas "Verify it"
grep -q "Disk quota exceeded" "$LAB/output"
manual how-to/set-quotas "List, remove and restore rules"

manual how-to/trim-files "Trim files"

manual how-to/map-windows-users "Map a domain"
manual how-to/map-windows-users "Use Active Directory"
manual how-to/map-windows-users "Map individual accounts"

manual how-to/scrub-a-volume "Run a scrub"
grep -q "no findings" "$LAB/output"

manual how-to/monitor "Status"
manual how-to/monitor "Find what is slow"
manual how-to/monitor "Health and metrics"
manual how-to/monitor "Scrape from another host"
manual how-to/monitor "Logs"

manual how-to/grow-a-volume "Find the device that is full"
truncate -s 128G "$LAB/data.img"
manual how-to/grow-a-volume "With kernel-module nodes"
[ "$(status node1 total_data_bytes)" = $((128 << 30)) ]

manual how-to/run-the-selftest "Test a volume"
manual how-to/share-over-smb "From Linux with Samba"
on node1 "systemctl disable --now scoutfs@archive"
manual how-to/tune-performance "Tune performance"

on node1 "echo synced >/mnt/archive/last; sync /mnt/archive"
power_off node1
on node2 "mkdir /mnt/archive"
manual how-to/recover-after-a-crash "Take over a volume"
on node2 "grep -qx synced /mnt/archive/last; scoutfs umount /mnt/archive; scoutfs check /dev/sdb /dev/sdc" >/dev/null
