# The first tutorial, and everything that needs no mount.
boot node1
manual how-to/install-linux "Verify the installation"
manual tutorials/first-volume-linux "1. Create the volume"
manual tutorials/first-volume-linux "2. Mount it"
manual tutorials/first-volume-linux "3. Write a file"
manual tutorials/first-volume-linux "4. Crash and recover" 1
await_exits node1
manual tutorials/first-volume-linux "4. Crash and recover" 2
grep -qx hello "$LAB/output"
manual tutorials/first-volume-linux "5. Unmount and check"
on node1 "rm meta.img data.img"

manual how-to/work-with-unmounted-volumes "Read a volume"
manual how-to/work-with-unmounted-volumes "Copy files out"
manual how-to/work-with-unmounted-volumes "Change a volume"
on node1 "scoutfs volume cat new-meta.img new-data.img /letters/2026/list | cmp - manifest.jsonl"

on node1 "scoutfs mkfs -V 1 -Q 0,10.0.0.1,5000 /dev/sdb /dev/sdc" >/dev/null
on node1 "scoutfs volume import out /dev/sdb /dev/sdc" >/dev/null
manual how-to/upgrade "Raise the format version"
manual how-to/check-and-salvage "Check a volume"
manual how-to/check-and-salvage "Salvage the files"
on node1 'sums() (cd $1; find . -type f -exec md5sum {} + | sort); diff <(sums out) <(sums rescued)'
manual how-to/check-and-salvage "Inspect the metadata"
manual how-to/dump-the-metadata "Create a dump"
manual how-to/dump-the-metadata "Restore a dump"
manual how-to/map-windows-users "Map characters in names"
manual how-to/repair-a-volume "Preview the repair"
manual how-to/repair-a-volume "Run the repair"
on node1 "grep -q '^Repaired' repair.txt"
