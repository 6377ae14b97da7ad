"""Builds the guests' disk image and kernels from Debian packages, and caches them."""
import fcntl
import hashlib
import re
import shutil
import tempfile
from pathlib import Path

from .host import SOURCES, require, run, say

KERNELS = {'6.1': 'linux-image-amd64', '6.12': 'linux-image-6.12-amd64'}

_SUITE = 'bookworm'
_PACKAGES = ['systemd', 'systemd-sysv', 'udev', 'dbus', 'kmod', 'iproute2', 'procps', 'open-iscsi', 'multipath-tools',
             'sg3-utils', 'targetcli-fb', 'python3', 'strace', 'fuse3', 'libssl3', 'libstdc++6', 'attr', 'acl',
             'busybox-static', 'mtx', 'mt-st', 'age', 'jq']
_BOOT_MODULES = ['virtio_pci', 'virtio_blk', 'virtio_net', 'crc32c_generic', 'ext4', '9pnet_virtio', '9p']
_UNUSED_DRIVERS = ['gpu', 'sound', 'media', 'wireless', 'ethernet', 'iio', 'staging', 'infiniband', 'usb']
_UNUSED_UNITS = ['getty.target', 'timers.target', 'e2scrub_reap.service', 'systemd-pstore.service']


class Image:
    """The files in the cache folder. Several labs can use them at once, because no guest writes to them."""

    def __init__(self, cache):
        cache /= hashlib.sha256(' '.join(_PACKAGES).encode()).hexdigest()[:12]
        self._cache = cache
        self._root = cache / 'root'
        self._units = sorted((SOURCES / 'guest/units').iterdir())
        digest = hashlib.sha256(b''.join(file.read_bytes() for file in [*self._units, SOURCES / 'guest/init']))
        self._version = digest.hexdigest()[:12]
        self.disk = cache / f'disk-{self._version}.img'

    def kernel(self, version):
        return self._cache / f'vmlinuz-{version}'

    def initrd(self, version):
        return self._cache / f'initrd-{version}-{self._version}'

    def build(self):
        """Builds what is missing. Needs the network."""
        self._cache.mkdir(parents=True, exist_ok=True)
        with open(self._cache / 'lock', 'w', encoding='utf-8') as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if self.disk.exists():
                return
            say(f'building the guest image in {self._cache}')
            if not self._root.exists():
                self._bootstrap()
            for version in KERNELS:
                if not self.kernel(version).exists():
                    self._add_kernel(version)
                self._pack_initrd(version)
            self._configure()
            partial = self._cache / 'disk.partial'
            partial.unlink(missing_ok=True)
            run('mke2fs', '-q', '-t', 'ext4', '-d', self._root, partial, '16G')
            partial.rename(self.disk)

    def _bootstrap(self):
        mirrors = run('apt-get', 'indextargets', '--format', '$(REPO_URI)', f'Codename: {_SUITE}', 'Label: Debian')
        require(mirrors, f'apt has no source for Debian {_SUITE}. Use a Debian 12 host, and run `apt-get update`.')
        partial = self._cache / 'root.partial'
        shutil.rmtree(partial, ignore_errors=True)
        run('unshare', '--mount', 'debootstrap', '--variant=minbase', f'--include={",".join(_PACKAGES)}', _SUITE,
            partial, mirrors.split()[0])
        partial.rename(self._root)

    def _add_kernel(self, version):
        package = re.search(r'Depends: (linux-image-\S+)', run('apt-cache', 'depends', KERNELS[version]))[1]
        release = package.removeprefix('linux-image-')
        with tempfile.TemporaryDirectory(dir=self._cache) as name:
            folder = Path(name)
            run('apt-get', 'download', package, cwd=folder)
            run('bash', '-o', 'pipefail', '-c', 'dpkg-deb --fsys-tarfile ./*.deb | tar -x "$@"', 'unpack',
                *(f'--exclude={driver}' for driver in _UNUSED_DRIVERS), cwd=folder)
            modules = self._root / 'usr/lib/modules' / release
            shutil.rmtree(modules, ignore_errors=True)
            modules.parent.mkdir(exist_ok=True)
            next(folder.glob(f'**/modules/{release}')).rename(modules)
            run('depmod', '--basedir', self._root, release)
            (folder / f'boot/vmlinuz-{release}').rename(self.kernel(version))

    def _pack_initrd(self, version):
        release = next((self._root / 'usr/lib/modules').glob(f'{version}.*')).name
        plan = run('modprobe', '--dirname', self._root, '--set-version', release, '--show-depends', '--all',
                   *_BOOT_MODULES)
        with tempfile.TemporaryDirectory(dir=self._cache) as name:
            folder = Path(name)
            shutil.copy(self._root / 'bin/busybox', folder)
            shutil.copy(SOURCES / 'guest/init', folder)
            for order, module in enumerate(dict.fromkeys(re.findall(r'^insmod (\S+)', plan, re.MULTILINE))):
                run('sh', '-c', 'xz -dcf "$1" > "$2"', 'unpack', module, folder / f'{order:02}.ko')
            run('sh', '-c', 'ls | cpio --quiet -o -H newc > "$1"', 'pack', self.initrd(version), cwd=folder)

    def _configure(self):
        for unit in self._units:
            shutil.copy(unit, self._root / 'etc/systemd/system')
        run('chroot', self._root, 'systemctl', 'enable', *(unit.name for unit in self._units))
        run('chroot', self._root, 'systemctl', 'mask', *_UNUSED_UNITS)

        # Remove the host's identity; each guest generates its own.
        for name in ['etc/hostname', 'etc/resolv.conf', 'var/lib/dbus/machine-id']:
            (self._root / name).unlink(missing_ok=True)
        (self._root / 'etc/machine-id').write_text('')
        for package in (self._root / 'var/cache/apt/archives').glob('*.deb'):
            package.unlink()
