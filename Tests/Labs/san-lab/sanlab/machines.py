"""The emulated hardware: guests, their cables and their clock."""
import ctypes
import json
import os
import shlex
import shutil
import socket
import subprocess
import sys
import time

from .host import REPOSITORY, SOURCES, Failure, require, run

# Guest N has the address 10.0.NETWORK.N on each network. Only the control network reaches the host.
CLUSTER, FABRIC_A, FABRIC_B, CONTROL = NETWORKS = range(4)
FABRICS = (FABRIC_A, FABRIC_B)

_AGENT_PORT = 7000
_LIBRARY = REPOSITORY / 'Installer/Tape/virtual-library'
_CLONE_NEWNET = 0x40000000
_KERNEL_OPTIONS = ('console=ttyS0 loglevel=5 net.ifnames=0 ipv6.disable=1 mitigations=off init_on_alloc=0 nowatchdog '
                   'no_timer_check tsc=reliable cryptomgr.notests rcupdate.rcu_cpu_stall_suppress=1')


class Lab:
    """What the guests share. All times in the lab are seconds of the guests' slowed clock."""

    def __init__(self, image, folder, slowdown):
        self.image = image
        self.folder = folder
        self.slowdown = slowdown
        self.clock_library = folder / 'slow-clock.so'
        self.guests = []
        self._epoch = time.time() - self.now()

    def create(self):
        """Moves this process into an empty network namespace, which ends with it, and creates the switches there."""
        require(ctypes.CDLL(None, use_errno=True).unshare(_CLONE_NEWNET) == 0,
                f'Cannot create a network namespace: {os.strerror(ctypes.get_errno())}.')
        run('gcc', '-O2', '-shared', '-fPIC', f'-DSLOWDOWN={self.slowdown}', '-o', self.clock_library,
            SOURCES / 'slow-clock.c')
        run('ip', 'link', 'set', 'lo', 'up')
        for network in NETWORKS:
            run('ip', 'link', 'add', f'switch{network}', 'address', f'52:54:00:00:{network:02}:fe', 'up',
                'type', 'bridge')
        run('ip', 'address', 'add', f'10.0.{CONTROL}.254/24', 'dev', f'switch{CONTROL}')

    def start_library(self):
        """Starts a virtual tape library, and returns the URLs of its changer and its drive."""
        return run(_LIBRARY, 'start', self.folder / 'tapes', '--drives', 1, '--cartridges', 5,
                   '--megabytes', 5).split()[1::2]

    def destroy(self):
        """Ends the guests and deletes their disks. The logs remain."""
        for guest in self.guests:
            guest.power_off()
        if (self.folder / 'tapes').exists():
            run(_LIBRARY, 'stop', self.folder / 'tapes')
            shutil.rmtree(self.folder / 'tapes')
        for pattern in ['*.qcow2', '*.lun', '*.so']:
            for file in self.folder.glob(pattern):
                file.unlink()

    def now(self):
        return time.monotonic() / self.slowdown

    def date(self):
        return time.strftime('%FT%T', time.gmtime(self._epoch + self.now()))

    def sleep(self, seconds):
        time.sleep(max(seconds, 0) * self.slowdown)

    def wait(self, what, seconds, probe):
        """Returns the first true result of probe."""
        deadline = self.now() + seconds
        while not (result := probe()):
            require(self.now() < deadline, f'Waited {seconds} s in vain for {what}.')
            self.sleep(1)
        return result


class Guest:
    """One QEMU machine. Its system disk survives power_off."""

    def __init__(self, lab, name, number, kernel, memory_mb, disks=(), shares=(), scsi_urls=()):
        self.lab = lab
        self.name = name
        self.number = number
        self.kernel = kernel
        self.address = f'10.0.{CLUSTER}.{number}'
        self.journal = lab.folder / f'{name}.acknowledged'
        self._memory_mb = memory_mb
        self._disks = disks
        self._shares = shares
        self._scsi_urls = scsi_urls
        self._process = None

    def __str__(self):
        return self.name

    def create(self):
        self.lab.guests.append(self)
        run('qemu-img', 'create', '-f', 'qcow2', '-F', 'raw', '-b', self.lab.image.disk, self._file('qcow2'))
        for network in NETWORKS:
            run('ip', 'tuntap', 'add', self._port(network), 'mode', 'tap')
        self.plug(*NETWORKS)

    def plug(self, *networks):
        for network in networks:
            run('ip', 'link', 'set', self._port(network), 'master', f'switch{network}', 'up')

    def unplug(self, *networks):
        """Drops all packets. The guest keeps its carrier, as when a switch fails further away."""
        for network in networks:
            run('ip', 'link', 'set', self._port(network), 'nomaster')

    def power_on(self):
        """Call this on the main thread: the kernel kills QEMU when the calling thread ends, for whatever reason."""
        with open(self._file('qemu.log'), 'ab') as log:
            self._process = subprocess.Popen(
                self._qemu_command(), stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=self.lab.folder,
                env={**os.environ, 'LD_PRELOAD': str(self.lab.clock_library)})

    def await_boot(self):
        def responds():
            require(self.is_on(), f'QEMU exited for {self}: {self._file("qemu.log").read_text()}')
            try:
                return self.succeeds('true')
            except Failure:
                return False

        self.lab.wait(f'{self} to boot', 600, responds)
        for index, share in enumerate(self._shares):
            path = shlex.quote(str(share))
            self.run(f'mkdir -p {path}; mount -t 9p -o trans=virtio,msize=512000,cache=mmap share{index} {path}')

    def is_on(self):
        return self._process is not None and self._process.poll() is None

    def power_off(self):
        if self.is_on():
            self._process.kill()
            self._process.wait()

    def pause(self):
        """Stops the CPU and the clocks, so the guest cannot tell afterwards how long it was paused."""
        self._monitor('stop')

    def resume(self):
        self._monitor('cont')

    def resize_disk(self, index, size):
        self._monitor('block_resize', device=f'virtio{index + 1}', size=size)

    def run(self, script, seconds=300):
        """Returns the output of a bash script that must succeed."""
        status, output = self.attempt(script, seconds)
        require(status == 0, f'On {self}, `{script}` exited with status {status}:\n{output[-4000:]}')
        return output

    def succeeds(self, script):
        return self.attempt(script)[0] == 0

    def attempt(self, script, seconds=300, echo=False):
        """Returns the exit status and the output of a bash script. Fails if it prints nothing for `seconds`."""
        response = b''
        try:
            with socket.create_connection((f'10.0.{CONTROL}.{self.number}', _AGENT_PORT), 30) as connection:
                connection.settimeout(seconds and seconds * self.lab.slowdown)
                connection.sendall(script.encode())
                connection.shutdown(socket.SHUT_WR)
                while chunk := connection.recv(65536):
                    response += chunk
                    if echo:
                        sys.stdout.buffer.write(chunk.partition(b'\0')[0])
                        sys.stdout.flush()
            output, _, status = response.rpartition(b'\0')
            return int(status), output.decode(errors='replace')
        except (OSError, ValueError) as error:
            raise Failure(f'On {self}, `{script}` did not finish: {error}') from error

    def _file(self, suffix):
        return self.lab.folder / f'{self.name}.{suffix}'

    def _port(self, network):
        return f'{self.name}-{network}'

    def _monitor(self, command, **arguments):
        request = json.dumps({'execute': command, 'arguments': arguments})
        with socket.socket(socket.AF_UNIX) as connection, connection.makefile('r') as responses:
            connection.connect(f'\0{self.name}')
            connection.sendall(b'{"execute": "qmp_capabilities"} ' + request.encode())
            results = (line for line in responses if line.startswith(('{"return"', '{"error"')))
            for result in (next(results), next(results)):
                require(result.startswith('{"return"'), f'QEMU refused `{command}` for {self}: {result}')

    def _qemu_command(self):
        image = self.lab.image
        command = [
            'setpriv', '--pdeathsig', 'KILL',
            'qemu-system-x86_64', '-nodefaults', '-display', 'none', '-accel', 'tcg,tb-size=512', '-cpu', 'Westmere',
            '-m', self._memory_mb, '-uuid', f'5a41ab00-0000-4000-8000-{self.number:012}',
            '-rtc', f'base={self.lab.date()},clock=vm', '-device', 'virtio-rng-pci',
            '-kernel', image.kernel(self.kernel), '-initrd', image.initrd(self.kernel),
            '-append', f'{_KERNEL_OPTIONS} lab_number={self.number} systemd.hostname={self.name}',
            '-chardev', f'socket,id=monitor,path={self.name},abstract=on,server=on,wait=off',
            '-mon', 'monitor,mode=control',
            '-drive', f'file={self.name}.qcow2,if=virtio,cache=unsafe',
            '-virtfs', f'local,path={SOURCES / "guest"},mount_tag=lab,security_model=none,readonly=on']
        for port, file in enumerate([self._file('console'), self.journal]):
            command += ['-chardev', f'file,id=tty{port},path={file.name},append=on', '-serial', f'chardev:tty{port}']
        for network in NETWORKS:
            mac = f'52:54:00:00:{network:02}:{self.number:02}'
            command += ['-netdev', f'tap,id=net{network},ifname={self._port(network)},script=no,downscript=no',
                        '-device', f'virtio-net-pci,netdev=net{network},mac={mac},romfile=']
        for disk in self._disks:
            command += ['-drive', f'file={disk},format=raw,if=virtio,cache=unsafe,discard=unmap']
        for index, share in enumerate(self._shares):
            command += ['-virtfs', f'local,path={share},mount_tag=share{index},security_model=none,multidevs=remap']
        for index, url in enumerate(self._scsi_urls):
            command += ['-drive', f'file={url},format=raw,if=none,id=unit{index}',
                        '-device', f'virtio-scsi-pci,id=adapter{index}',
                        '-device', f'scsi-generic,bus=adapter{index}.0,drive=unit{index}']
        return [str(word) for word in command]
