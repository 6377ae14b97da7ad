# Planned changes to the cluster of the tutorial.
boot node1 node2 node3 node4
manual tutorials/three-node-cluster "1. Write the fence program"
manual tutorials/three-node-cluster "2. Create the cluster"
read_token
manual tutorials/three-node-cluster "3. Join the other hosts"
await_mounts node1 node2 node3
elect_node1
manual how-to/manage-nodes "Add a node"
await_mounts node4
on node4 "echo kept >/mnt/archive/file"
manual how-to/manage-nodes "List the nodes"
manual how-to/manage-nodes "Remove a node"
manual how-to/manage-nodes "Transfer leadership"
manual how-to/upgrade "Upgrade a cluster"

manual how-to/manage-nodes "Stop and start the cluster" 1
await_exits node1 node2 node3
manual how-to/configure-fencing "Set or change the method"
manual how-to/manage-nodes "Change the quorum slots"
manual how-to/fence-with-a-program "Write your own"
[ ! -e "$LAB/node3/on" ]
manual how-to/set-up-tls "Replace the token" 1
read_token
manual how-to/set-up-tls "Replace the token" 2
await_mounts node1 node2
on node2 "grep -qx kept /mnt/archive/file"
