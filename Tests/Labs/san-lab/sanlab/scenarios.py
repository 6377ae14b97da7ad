"""The scenarios. Each starts with a working cluster under load, and leaves one."""
import functools
import re
import time

from .array import DATA, META, SPARE, multipath_device
from .cluster import MOUNT_S, UNATTENDED
from .host import Failure, require, say
from .image import KERNELS
from .machines import CLUSTER, FABRICS
from .node import MOUNT_POINT, UNIT

SCENARIOS = {}

_ROLES = ('leader', 'follower')


class Scenario:
    def __init__(self, name, summary, action):
        self.name = name
        self.summary = summary
        self._action = action

    def run(self, cluster):
        """Returns the verdict, which starts with "passed" or "FAILED"."""
        say(f'{self.name}: {self.summary}')
        start = time.monotonic()
        cluster.problems.clear()
        try:
            for node in cluster.nodes:
                node.mark()
            self._action(cluster)
            cluster.verify()
        except Failure as failure:
            cluster.problems.append(str(failure))
        verdict = f'{"FAILED" if cluster.problems else "passed"} in {time.monotonic() - start:.0f} s'
        say('\n'.join([f'{self.name}: {verdict}', *cluster.problems]))
        return ' '.join([verdict, *(f'| {problem.splitlines()[0][:150]}' for problem in cluster.problems)])


def scenario(name, summary, variants=None):
    """Registers a scenario, or one for each variant. A variant replaces {} and is the function's second argument."""
    def register(action):
        for variant in variants or [None]:
            bound = functools.partial(lambda value, cluster: action(cluster, value), variant) if variants else action
            SCENARIOS[name.format(variant)] = Scenario(name.format(variant), summary.format(variant), bound)
        return action

    return register


def _node_as(cluster, role):
    node = cluster.roles()[_ROLES.index(role)]
    say(f'the {role} is {node}, on Linux {node.kernel}')
    return node


def _await_isolation(cluster, node):
    reason = cluster.lab.wait(f'{node} to isolate itself', 120, node.isolation)
    say(f'{node} is isolated: {reason}')
    return reason


@scenario('upgrade', 'the nodes of --earlier are upgraded one by one, and each release leads the other')
def upgrade(cluster):
    leader, follower = cluster.roles()
    for node, other in [(follower, leader), (leader, follower)]:
        say(f'upgrading {node}')
        with cluster.undisturbed([other]):
            node.run(f'systemctl stop lab-writer; systemctl stop {UNIT}')
            cluster.await_writes([other])
            node.install(cluster.package)
            node.run(f"sed -i 's/cluster,allow_other/&,{UNATTENDED}/' /etc/scoutfs/scoutfs.json")
            node.run(f'systemctl start {UNIT}; systemctl start lab-writer', MOUNT_S)
        with cluster.undisturbed(cluster.nodes):
            cluster.await_writes(cluster.nodes)
            other.run(f'scoutfs cluster move-leader --to {node.number - 1} {MOUNT_POINT}')


@scenario('one-path', 'each fabric fails in turn; nobody notices')
def one_path(cluster):
    with cluster.undisturbed(cluster.nodes):
        for fabric in FABRICS:
            cluster.array.unplug(fabric)
            for node in cluster.nodes:
                node.await_paths(1)
            cluster.await_writes(cluster.nodes)
            cluster.array.plug(fabric)
            for node in cluster.nodes:
                node.await_paths(2)


@scenario('no-paths-{}', 'the {} loses all paths and is fenced; the other node continues', _ROLES)
def no_paths(cluster, role):
    victim = _node_as(cluster, role)
    with cluster.failover(victim):
        victim.unplug(*FABRICS)
    _await_isolation(cluster, victim)
    victim.plug(*FABRICS)
    cluster.await_return([victim])


@scenario('no-paths-all', 'the array is unreachable for 60 s; all nodes wait, and nobody is fenced')
def no_paths_all(cluster):
    with cluster.undisturbed(cluster.nodes):
        cluster.array.unplug(*FABRICS)
        cluster.lab.sleep(60)
        cluster.array.plug(*FABRICS)


@scenario('target-restart', 'the target restarts and keeps its reservations (APTPL); nobody is fenced')
def target_restart(cluster):
    with cluster.undisturbed(cluster.nodes):
        cluster.array.restart_target(keep_reservations=True)


@scenario('target-forgets', 'the target restarts without its reservations; the nodes stop and name the array')
def target_forgets(cluster):
    cluster.array.restart_target(keep_reservations=False)
    for node in cluster.nodes:
        reason = _await_isolation(cluster, node)
        if 'array' not in reason:
            cluster.problems.append(f'{node} does not name the array: {reason}')
    cluster.await_return(cluster.nodes)


@scenario('pause', 'the leader is paused, fenced and resumed')
def pause(cluster):
    victim = _node_as(cluster, 'leader')
    with cluster.failover(victim):
        victim.pause()
    victim.resume()
    _await_isolation(cluster, victim)
    cluster.await_return([victim])


@scenario('partition', 'the cluster network fails; only the leader continues, and the follower serves no old data')
def partition(cluster):
    leader, follower = cluster.roles()
    file = f'{MOUNT_POINT}/partition'
    leader.run(f'echo old > {file}; sync {file}')
    follower.run(f'sleep 5; cat {file} {file}')
    with cluster.failover(follower):
        follower.unplug(CLUSTER)

    with cluster.undisturbed([leader]):
        count = len(follower.acknowledged())
        leader.run(f'echo new > {file}; sync {file}')

        # The read may block or fail.
        if 'old' in follower.run(f'cat {file} > /run/read 2>/dev/null & sleep 20; cat /run/read'):
            cluster.problems.append(f'{follower} read old data after it was fenced.')
        require(len(follower.acknowledged()) == count, f'{follower} acknowledged writes after it was fenced.')
        follower.plug(CLUSTER)
        _await_isolation(cluster, follower)
        cluster.await_return([follower])


@scenario('power-loss-{}', 'the {} loses power, is fenced, and boots again', _ROLES)
def power_loss(cluster, role):
    victim = _node_as(cluster, role)
    with cluster.failover(victim):
        victim.power_off()
    cluster.boot([victim])


@scenario('power-loss-all', 'both nodes lose power at once, and boot again')
def power_loss_all(cluster):
    for node in cluster.nodes:
        node.power_off()
    cluster.boot(cluster.nodes)


@scenario('poweroff-no-paths', 'a host without paths shuts down within 300 s')
def poweroff_no_paths(cluster):
    victim = _node_as(cluster, 'follower')
    start = cluster.lab.now()
    with cluster.failover(victim):
        victim.unplug(*FABRICS)
        victim.run('systemd-run --on-active=3 --timer-property=AccuracySec=1 systemctl poweroff')
    cluster.lab.wait(f'{victim} to power off', round(start + 300 - cluster.lab.now()), lambda: not victim.is_on())
    say(f'{victim} was off after at most {cluster.lab.now() - start:.0f} s')
    victim.plug(*FABRICS)
    cluster.boot([victim])


@scenario('cloned-lun', 'a node that is given a clone of the data LUN is refused')
def cloned_lun(cluster):
    leader, node = cluster.roles()

    def mount(data):
        devices = f'{multipath_device(META)} {multipath_device(data)}'
        return f'mkdir -p /mnt/other; scoutfs mount -o cluster {devices} /mnt/other'

    with cluster.undisturbed([leader]):
        node.run(f'systemctl stop lab-writer; systemctl stop {UNIT}')
        with cluster.frozen():
            cluster.array.copy(DATA, cluster.array.files[SPARE])
        status, output = node.attempt(mount(SPARE))
        require(status != 0, f'{node} mounted the clone.')
        say(f'{node} is refused: {output.strip()}')

        # The same command must work with the real LUN, or the refusal proves nothing.
        node.run(f'{mount(DATA)}; scoutfs umount /mnt/other')
        node.run(f'systemctl start {UNIT}; systemctl start lab-writer', MOUNT_S)


@scenario('grow', 'the array enlarges both LUNs; the volume grows online once both hosts have rescanned')
def grow(cluster):
    def rescan(node):
        names = ' '.join(multipath_device(lun).rpartition('/')[2] for lun in (META, DATA))
        node.run('for path in /sys/block/sd*; do echo 1 > $path/device/rescan; done\n'
                 f'for name in {names}; do multipathd resize map $name; done')

    leader, follower = cluster.roles()
    command = f'scoutfs cluster grow {MOUNT_POINT}'
    with cluster.undisturbed(cluster.nodes):
        cluster.array.enlarge()
        cluster.await_writes(cluster.nodes)
        rescan(leader)
        status, output = leader.attempt(command)
        say(output)
        require(status != 0 and follower.address in output, f'No rescan on {follower} was requested.')
        rescan(follower)
        output = follower.run(command)
        require(output.count('96.00 GB') == 2, f'The volume has not grown to both LUNs: {output}')

        # More than the earlier size of the data LUN.
        file = f'{MOUNT_POINT}/large'
        follower.run(f'fallocate --length 70G {file}; echo end | dd of={file} bs=1M seek=71679 conv=notrunc,fsync')
        leader.run(f'tail --bytes 1M {file} | grep --text end > /dev/null; rm {file}; sync {MOUNT_POINT}')


@scenario('mapping', 'each kernel stores through a shared mapping, and the other one maps the result')
def mapping(cluster):
    def on_mapping(node, statement):
        node.run(f'python3 -ISc "import mmap; view = mmap.mmap(0, 0); {statement}" <> {MOUNT_POINT}/mapped')

    with cluster.undisturbed(cluster.nodes):
        cluster.nodes[0].run(f'head --bytes 65536 /dev/zero > {MOUNT_POINT}/mapped')
        for writer, reader in [cluster.nodes, reversed(cluster.nodes)]:
            text = f"b'{writer}'.ljust(65536, b'{writer.number}')"
            on_mapping(writer, f'view[:] = {text}; view.flush()')
            on_mapping(reader, f'assert view[:] == {text}')


@scenario('selftest-{}', '`scoutfs selftest` on two nodes of a second volume, on Linux {}', KERNELS)
def selftest(cluster, kernel):
    # The coherence checks need two mounts on one host, which fence=scsi does not allow.
    with cluster.undisturbed(cluster.nodes):
        output = cluster.node_with(kernel).run('''
            cd "$(mktemp --directory --tmpdir=/var/tmp)"
            scoutfs up --nodes 2 --size 4G "$PWD/volume" & up=$!
            trap 'kill $up; wait $up' EXIT
            until mountpoint -q volume/1 && mountpoint -q volume/2; do kill -0 $up; sleep 2; done
            scoutfs selftest --no-speed --timeout 600 volume/1 volume/2
            scoutfs status volume/1''', seconds=900)
    (cluster.lab.folder / f'selftest-{kernel}.log').write_text(output)
    skipped = re.findall(r'^skipped +(\S+)', output, re.MULTILINE)
    require(not skipped, f'The self-test skipped {", ".join(skipped)}.')
    require('expiry of cached names' not in ' '.join(output.split()), f'Linux {kernel} ran without its name cache.')


@scenario('posix-{}', '`soak posix` compares 3000 calls on three nodes with ext4, on Linux {}', KERNELS)
def posix(cluster, kernel):
    with cluster.undisturbed(cluster.nodes):
        output = cluster.node_with(kernel).run(
            f'modprobe loop; "{cluster.dotnet}/dotnet" "{cluster.soak}/ScoutFs.Soak.dll" posix --calls 3000 '
            '--dir /var/tmp --program /usr/lib/scoutfs/scoutfs', seconds=1800)
    (cluster.lab.folder / f'posix-{kernel}.log').write_text(output)
