# A cluster with manual certificates and manual fencing, whose leader loses its network.
boot node1 node2 node3
on node1 "scoutfs mkfs -Q 0,10.0.0.1,5000 -Q 1,10.0.0.2,5000 -Q 2,10.0.0.3,5000 /dev/sdb /dev/sdc" >/dev/null
manual how-to/set-up-tls "Create certificates manually" 1
manual how-to/set-up-tls "Create certificates manually" 2
for name in node2 node3; do
  on "$name" "cp -r ../../node1/cwd/certs .; mkdir /mnt/archive
    scoutfs mount -o cluster,cluster_ca=\$PWD/certs/authority.crt,cluster_certificate=\$PWD/certs/$name.crt \
      /dev/sdb /dev/sdc /mnt/archive" >"$LAB/$name/log/mount.txt" 2>&1 &
done
await_mounts node2 node3
manual how-to/set-up-tls "Create certificates manually" 3
elect_node1

# The manual powers the host off before it confirms. This one is idle and stays on, to show the fenced node's side.
mount_id=$(status node1 rid)
on node1 "ip link set eth0 down"
await node2 "scoutfs fence /mnt/archive | grep $mount_id"
manual how-to/recover-a-cluster "The cluster is waiting"
manual how-to/configure-fencing "Fence manually"
on node2 "echo resumed >/mnt/archive/file"
on node1 "ip link set eth0 up"
await_status node1 '.state == "isolated"'
manual how-to/recover-a-cluster "A node is isolated"
manual how-to/recover-a-cluster "Find the cause"

await_exits node1
manual how-to/set-up-tls "Create certificates manually" 3
on node1 "grep -qx resumed /mnt/archive/file"

# Only a kernel-module node lets setfattr change a setting.
on node1 "! setfattr -n trusted.scoutfs.linux_nodes -v 'allow 10.0.0.11' /mnt/archive"
on node1 "scoutfs linux-nodes /mnt/archive allow 10.0.0.11 10.0.0.12 10.0.0.13"
manual how-to/join-a-kernel-cluster "Add a kernel-module node to a user-mode cluster"
