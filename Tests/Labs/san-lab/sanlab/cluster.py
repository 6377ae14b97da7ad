"""Two nodes and an array: their set-up as the manual describes it, and what must hold after each scenario."""
import contextlib
import hashlib
import re
import tempfile
from pathlib import Path

from guest.writer import contents

from .array import DATA, META, Array, multipath_device
from .host import Failure, in_parallel, require, run, say
from .image import KERNELS
from .machines import FABRICS, NETWORKS
from .node import MOUNT_POINT, UNIT, Node

# Limits in seconds: from a fault until the remaining nodes work, and from a start until the volume is mounted.
FAILOVER_S = 120
MOUNT_S = 300

# The mount option with which an isolated node mounts again by itself.
UNATTENDED = 'exit_when_isolated=1'


def _list(nodes):
    return ' and '.join(map(str, nodes))


class Cluster:
    """Runs one node on each kernel."""

    def __init__(self, lab, packages, dotnet, soak):
        self.lab = lab
        self.dotnet = dotnet
        self.soak = soak
        self.array = Array(lab)
        shares = [folder for folder in (packages, dotnet, soak) if folder.is_dir()]
        self.nodes = [Node(lab, number, kernel, shares) for number, kernel in enumerate(KERNELS, 1)]
        self.package = packages / 'current.deb'
        self.problems = []
        self._scoutfs = packages / 'current/usr/lib/scoutfs/scoutfs'
        self._read_back = set()

    def create(self, package, earlier):
        """Sets the cluster up, with the earlier package if there is one, and starts the workload."""
        guests = [self.array, *self.nodes]
        for guest in guests:
            guest.create()
            guest.power_on()
        first = self._decompress(package, 'current')
        if earlier:
            first = self._decompress(earlier, 'earlier')
        in_parallel(lambda guest: guest.await_boot(), guests)
        say('installing the package and exporting the LUNs')
        in_parallel(lambda guest: guest.export_to(self.nodes) if guest is self.array else guest.install(first), guests)
        in_parallel(lambda node: node.log_in(self.array), self.nodes)

        say('creating the cluster')
        place = f'{multipath_device(META)} {multipath_device(DATA)} {MOUNT_POINT}'
        if not earlier:
            place = f'-o {UNATTENDED} {place}'
        addresses = ','.join(node.address for node in self.nodes)
        output = self.nodes[0].run(f'scoutfs cluster init --node {addresses} --fence scsi {place}')
        token = re.search(r'join token: +(\w+)', output)[1]
        self.nodes[1].run(f'scoutfs cluster join --token {token} {place}')
        self.nodes[1].run(f'mountpoint {MOUNT_POINT}; mkdir {MOUNT_POINT}/load')
        in_parallel(lambda node: node.run('cp /lab/lab-writer.service /etc/systemd/system\n'
                                          'systemctl enable --now lab-writer; sync'), self.nodes)
        self.await_writes(self.nodes)

    def stop(self):
        say('stopping the cluster')
        in_parallel(lambda node: node.run('systemctl stop lab-writer'), self.nodes)
        in_parallel(lambda node: node.run(f'systemctl stop {UNIT}; ! systemctl is-failed {UNIT}'), self.nodes)
        self._check_luns()

    def recover(self):
        """Makes the cluster work again after a failed scenario, for the next one."""
        self.save_logs()
        for guest in self.lab.guests:
            guest.plug(*NETWORKS)
            if guest.is_on():
                guest.resume()
        try:
            self.await_writes(self.nodes, 30)
        except Failure:
            say('rebooting the nodes')
            for node in self.nodes:
                node.power_off()
            self.boot(self.nodes)

    def save_logs(self):
        for node in self.nodes:
            if node.is_on():
                with contextlib.suppress(Failure):
                    node.save_logs()

    def node_with(self, kernel):
        return next(node for node in self.nodes if node.kernel == kernel)

    def roles(self):
        """Returns the leader and the follower."""
        return sorted(self.nodes, key=Node.last_term_led, reverse=True)

    def boot(self, nodes):
        for node in nodes:
            node.power_on()
        in_parallel(lambda node: node.await_boot(), nodes)
        self.await_writes(nodes, MOUNT_S)

    def await_writes(self, nodes, seconds=FAILOVER_S):
        """Waits for writes that start after this call. The first one to be acknowledged may be older."""
        goals = {node: len(node.acknowledged()) + 3 for node in nodes}
        self.lab.wait(f'writes on {_list(nodes)}', seconds,
                      lambda: all(len(node.acknowledged()) >= goal for node, goal in goals.items()))

    def await_return(self, nodes):
        """Waits for isolated nodes to work again. Records a problem if they need the administrator's restart."""
        in_parallel(lambda node: node.await_paths(len(FABRICS)), nodes)
        try:
            self.lab.wait('a new mount to begin', 30, lambda: all(node.is_remounting() for node in nodes))
        except Failure:
            self.problems.append(f'A person had to run `systemctl restart {UNIT}` on {_list(nodes)}.')
            in_parallel(lambda node: node.run(f'systemctl restart {UNIT}', MOUNT_S), nodes)
        self.await_writes(nodes, MOUNT_S)

    @contextlib.contextmanager
    def undisturbed(self, nodes):
        """Requires that the nodes keep their reservation keys, see no error, and work afterwards."""
        before = {node: self._keys(node) for node in nodes}
        yield
        self.await_writes(nodes)
        for node in nodes:
            require(self.array.keys(node) >= before[node], f'{node} has lost its reservation keys.')
            require(not node.errors(), f'Writes failed on {node}: {node.errors()}')

    @contextlib.contextmanager
    def failover(self, victim):
        """Requires that after the enclosed fault, the array locks the victim out and the other node continues."""
        survivors = [node for node in self.nodes if node is not victim]
        keys = self._keys(victim)
        with self.undisturbed(survivors):
            yield
            start = self.lab.now()
            self.lab.wait(f'{victim} to be fenced', FAILOVER_S, lambda: not keys & self.array.keys(victim))
            fenced_s = self.lab.now() - start
            self.await_writes(survivors, FAILOVER_S - fenced_s)
        say(f'{victim} was fenced after {fenced_s:.0f} s, and {survivors[0]} continues')

    @contextlib.contextmanager
    def frozen(self):
        """Stops all guests and their clocks, which they cannot notice."""
        for guest in self.lab.guests:
            guest.pause()
        try:
            yield
        finally:
            for guest in self.lab.guests:
                guest.resume()

    def verify(self):
        """Requires that all nodes work, that no acknowledged write is lost, and that the volume is consistent."""
        self.await_writes(self.nodes)
        in_parallel(lambda node: node.await_paths(len(FABRICS)), self.nodes)
        names = self._acknowledged() - self._read_back
        self._read_back |= names
        sums = ''.join(f'{hashlib.md5(contents(name)).hexdigest()}  {name}\n' for name in names)

        # While the workload runs, each lookup waits for the directory's lock.
        self._signal_workload('STOP')
        try:
            in_parallel(lambda node: node.run(f'cd {MOUNT_POINT}/load; md5sum --check --quiet <<END\n{sums}END'),
                        self.nodes)
        finally:
            self._signal_workload('CONT')
        self._check_luns()

    def _signal_workload(self, signal):
        in_parallel(lambda node: node.run(f'systemctl kill --signal {signal} lab-writer'), self.nodes)

    def _acknowledged(self):
        return {name for node in self.nodes for name in node.acknowledged()}

    def _keys(self, node):
        keys = self.array.keys(node)
        require(len({lun for lun, _ in keys}) == 2, f'{node} is not registered on both LUNs: {keys}')
        return keys

    def _check_luns(self):
        """Reads a snapshot of the LUNs on the host, which bypasses the nodes' caches."""
        with tempfile.TemporaryDirectory(dir=self.lab.folder) as name:
            meta, data, files = (Path(name) / part for part in ('meta', 'data', 'files'))
            with self.frozen():
                names = self._acknowledged()
                self.array.copy(META, meta)
                self.array.copy(DATA, data)
            run(self._scoutfs, 'check', meta, data)
            run(self._scoutfs, 'volume', 'export', meta, data, '/load', files)
            lost = [name for name in names
                    if not (files / name).exists() or (files / name).read_bytes() != contents(name)]
        require(not lost, f'{len(lost)} of {len(names)} acknowledged writes are not on the LUNs: {lost[:10]}')
        say(f'0 of {len(names)} acknowledged writes are lost, and the check is clean')

    def _decompress(self, package, name):
        """Repacks a package without compression, which is slow under emulation, and keeps its files for the host."""
        files = self.package.parent / name
        run('dpkg-deb', '--raw-extract', package, files)
        run('dpkg-deb', '--build', '-Znone', files, files.with_suffix('.deb'))
        return files.with_suffix('.deb')
