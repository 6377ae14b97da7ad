# The tape tutorial.
boot node1
install -D -t "$LAB/lib/scoutfs" "$SOURCES/Installer/Tape/virtual-library"
on node1 "mount -t overlay -o 'lowerdir=$LAB/lib:/usr/lib' lib /usr/lib"
manual tutorials/first-volume-linux "1. Create the volume"
manual tutorials/first-volume-linux "2. Mount it"
manual tutorials/archive-to-tape "1. Start a library"
manual tutorials/archive-to-tape "2. Create the archive"
manual tutorials/archive-to-tape "3. Write a file to tape"
grep -q TAPE01L8 "$LAB/output"
on node1 "scoutfs stat /mnt/archive/numbers | grep -x 'online_blocks *0'; ! grep -rqx 999999 /mnt/cache"
manual tutorials/archive-to-tape "4. Recall it"
on node1 "seq 1000000 | cmp - /mnt/archive/numbers"
manual tutorials/archive-to-tape "5. Stop the library"
