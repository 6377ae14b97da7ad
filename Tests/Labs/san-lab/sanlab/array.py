"""The storage array: the kernel's LIO target, with one iSCSI portal on each fabric."""
import re

from .host import run
from .machines import FABRICS, Guest

META, DATA, SPARE = LUNS = range(3)

_TARGET = 'iqn.2026-01.test.san:array'
_CONFIGFS = '/sys/kernel/config/target'
_LUN_BYTES = 64 << 30


def multipath_device(lun):
    """Returns the path of a LUN on the nodes. LIO derives the WWN from the serial number."""
    return f'/dev/mapper/36001405{_serial_number(lun).replace("-", "")[:25]}'


def _serial_number(lun):
    return f'5a41ab0{lun}-0000-0000-0000-000000000000'


class Array(Guest):
    def __init__(self, lab):
        self.files = [lab.folder / f'{lun}.lun' for lun in LUNS]
        super().__init__(lab, 'array', 9, '6.1', memory_mb=512, disks=self.files)
        self.portals = [f'10.0.{fabric}.{self.number}' for fabric in FABRICS]

    def create(self):
        super().create()
        run('truncate', '--size', _LUN_BYTES, *self.files)

    def export_to(self, nodes):
        commands = ['set global auto_add_default_portal=false', f'/iscsi create {_TARGET}',
                    f'/iscsi/{_TARGET} create 2']
        for lun in LUNS:
            commands.append(f'/backstores/block create lun{lun} /dev/vd{"bcd"[lun]} wwn={_serial_number(lun)}')
        for number, portal in enumerate(self.portals, 1):
            group = f'/iscsi/{_TARGET}/tpg{number}'
            commands.append(f'{group}/portals create {portal}')
            commands += [f'{group}/luns create /backstores/block/lun{lun}' for lun in LUNS]
            commands += [f'{group}/acls create iqn.2026-01.test.san:host{node.number}' for node in nodes]
        script = '\n'.join([*commands, 'saveconfig', 'exit'])

        # LIO saves the reservations (APTPL) only if the folder `pr` exists.
        self.run(f'modprobe iscsi_target_mod; targetcli <<END\n{script}\nEND\n'
                 f'mkdir -p "$(cat {_CONFIGFS}/dbroot)"/{{pr,alua}}')

    def restart_target(self, keep_reservations):
        forget = '' if keep_reservations else f'rm "$(cat {_CONFIGFS}/dbroot)"/pr/*'
        self.run(f'targetctl clear\n{forget}\nsleep 5; targetctl restore')

    def enlarge(self):
        """Adds half of their initial size to all LUNs. The nodes see it after a rescan."""
        for lun in LUNS:
            self.resize_disk(lun, self.files[lun].stat().st_size + _LUN_BYTES // 2)

    def keys(self, node):
        """Returns the (LUN, reservation key) pairs of a node's host, which must have them to write."""
        registrations = self.run(f'grep -H "" {_CONFIGFS}/core/*/lun*/pr/res_pr_registered_i_pts')
        return set(re.findall(rf'/(lun\d)/.*:host{node.number}\b.* Key: (\w+)', registrations))

    def copy(self, lun, destination):
        """Takes a snapshot of a LUN. The array must be paused."""
        run('cp', '--sparse=always', self.files[lun], destination)
