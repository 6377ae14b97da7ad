"""A host of the cluster, as its administrator sees it."""
import re

from .array import LUNS, multipath_device
from .machines import FABRICS, Guest

MOUNT_POINT = '/mnt/archive'
UNIT = 'scoutfs@archive'

_LOG = '/var/log/scoutfs/archive.log'


class Node(Guest):
    def __init__(self, lab, number, kernel, shares):
        super().__init__(lab, f'node{number}', number, kernel, memory_mb=3072, shares=shares)
        self._log_offset = 0
        self._journal_offset = 0

    def log_in(self, array):
        self.run(f'modprobe iscsi_tcp; iscsiadm -m discovery -t sendtargets -p {array.portals[0]}\n'
                 'systemctl restart open-iscsi')
        self.await_paths(len(FABRICS))

    def await_paths(self, count):
        """Waits until multipath has exactly this many working paths to each LUN."""
        def has_paths():
            maps = dict(re.findall(r'^(\w+): (.*)', self.run('dmsetup status --target multipath'), re.MULTILINE))
            statuses = [maps.get(multipath_device(lun).rpartition('/')[2]) for lun in LUNS]
            return all(status and len(re.findall(r' \d+:\d+ A ', status)) == count for status in statuses)

        self.lab.wait(f'{self} to have {count} paths to each LUN', 180, has_paths)

    def install(self, package):
        self.run(f'dpkg --install "{package}"; sync', seconds=600)

    def mark(self):
        """Starts the period that log and errors cover."""
        self._log_offset = int(self.run(f'sync {_LOG}; stat --format %s {_LOG}'))
        self._journal_offset = len(self.journal.read_text())

    def log(self):
        return self.run(f'tail --bytes +{self._log_offset + 1} {_LOG}')

    def isolation(self):
        """Returns the reason if the node has isolated itself since the mark."""
        match = re.search(r'The mount is isolated[^:\n]*: (.*)', self.log())
        return match and match[1]

    def last_term_led(self):
        return max(map(int, re.findall(r'elected leader of term (\d+)', self.run(f'cat {_LOG}'))), default=0)

    def is_remounting(self):
        return re.search(r' (Starting scoutfsd|Mounted /dev/)', self.log()) is not None

    def errors(self):
        return set(re.findall(r'^error (.*)', self.journal.read_text()[self._journal_offset:], re.MULTILINE))

    def acknowledged(self):
        """Returns the names of all files that the workload has synced on this node."""
        return re.findall(r'^ok (\w{16})$', self.journal.read_text(), re.MULTILINE)

    def save_logs(self):
        (self.lab.folder / f'{self}.log').write_text(self.attempt(f'cat {_LOG}', seconds=30)[1])
        (self.lab.folder / f'{self}.journal').write_text(self.attempt('journalctl --no-pager', seconds=60)[1])
