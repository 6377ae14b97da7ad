# The cluster tutorial, and then the loss of two hosts.
boot node1 node2 node3
manual tutorials/three-node-cluster "1. Write the fence program"
manual tutorials/three-node-cluster "2. Create the cluster"
read_token
manual tutorials/three-node-cluster "3. Join the other hosts"
await_mounts node1 node2 node3
elect_node1
manual tutorials/three-node-cluster "4. Use the volume"
manual tutorials/three-node-cluster "5. Test fencing"
[ ! -e "$LAB/node1/on" ]
boot node1
await_mounts node1
manual tutorials/three-node-cluster "6. Bring the node back"
on node1 "sync /mnt/archive"

power_off node2 node3
await_status node1 '.leader == ""'
manual how-to/recover-a-cluster "Confirm the cause"
manual how-to/recover-a-cluster "Continue on one host"
on node1 "printf 'hello\nagain\n' | cmp - /mnt/archive/greeting"
manual how-to/recover-a-cluster "Return to cluster mode"
boot node2 node3
manual how-to/manage-nodes "Stop and start the cluster" 2
await_mounts node1 node2 node3
on node3 "grep -qx again /mnt/archive/greeting"
