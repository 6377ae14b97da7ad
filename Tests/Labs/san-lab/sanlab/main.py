"""The command line."""
import argparse
import os
import shutil
import signal
import sys
import tempfile
import time
from pathlib import Path

from .cluster import Cluster
from .host import REPOSITORY, Failure, install_tools, require, say
from .image import KERNELS, Image
from .machines import Guest, Lab
from .scenarios import SCENARIOS


def main():
    options = _parse()
    if options.list:
        for scenario in SCENARIOS.values():
            print(f'{scenario.name:26}{scenario.summary}')
        return 0

    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        require(os.geteuid() == 0, 'The SAN lab needs root.')
        install_tools()
        image = Image(options.cache)
        image.build()
        options.dir.mkdir(parents=True, exist_ok=True)
        lab = Lab(image, Path(tempfile.mkdtemp(prefix=time.strftime('%m%d-%H%M-'), dir=options.dir)), options.slowdown)
        say(f'the logs are in {lab.folder}')
        try:
            lab.create()
            return _run_command(lab, options) if options.exec else _run_scenarios(lab, options)
        finally:
            lab.destroy()
    except Failure as failure:
        print(failure, file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130


def _parse():
    def path(text):
        return Path(text).resolve()

    artifacts = REPOSITORY / 'artifacts'
    parser = argparse.ArgumentParser(
        prog='soak san', allow_abbrev=False,
        description='Runs scenarios on two emulated hosts and an iSCSI array, which boot once. Needs root.')
    option = parser.add_argument
    option('names', nargs='*', metavar='SCENARIO', help='run in the given order, but `upgrade` first; or `all`')
    option('--list', action='store_true', help='list the scenarios')
    option('--deb', type=path, default=artifacts / 'deb/scoutfs.deb', help='default: artifacts/deb/scoutfs.deb')
    option('--earlier', type=path, metavar='DEB', help='the package that `upgrade` starts with')
    option('--soak', type=path, metavar='DIR', default=artifacts / 'bin/ScoutFs.Soak/release',
           help='the build of soak that the `posix` scenarios run')
    option('--cache', type=path, metavar='DIR', default=artifacts / 'san-lab/cache',
           help='keeps the guest image; default: artifacts/san-lab/cache')
    option('--dir', type=path, default=artifacts / 'san-lab',
           help='gets a folder for the disks and logs of each run; default: artifacts/san-lab')
    option('--slowdown', type=int, metavar='N', default=4,
           help='the guests\' clocks run N times slower; raise it on a busy host; default: 4')
    option = parser.add_argument_group('one guest instead of scenarios').add_argument
    option('--exec', metavar='SCRIPT', help='boot one guest, run this bash script in it, and exit with its status')
    option('--kernel', choices=KERNELS, default='6.1', help='default: 6.1')
    option('--share', type=path, metavar='DIR', action='append', default=[],
           help='mount this folder at the same path in the guest, like the .NET runtime; can be repeated')
    option('--tape', action='store_true', help='attach a virtual tape library with one drive and five cartridges')
    options = parser.parse_args()

    def check(condition, message):
        if not condition:
            parser.error(message)

    check([options.list, bool(options.names), bool(options.exec)].count(True) == 1,
          'give either scenarios, --list or --exec')
    check(options.exec or not options.tape, '--tape needs --exec')
    check(options.slowdown >= 1, '--slowdown must be at least 1')
    for share in options.share:
        check(share.is_dir(), f'{share} is not a folder')
    if options.names == ['all']:
        options.names = list(SCENARIOS)
    options.names = sorted(dict.fromkeys(options.names), key=lambda name: name != 'upgrade')
    for name in options.names:
        check(name in SCENARIOS, f'there is no scenario `{name}`; --list shows them')
        check(options.deb.is_file(), f'{options.deb} is missing; run `dotnet run build.cs deb`, or give --deb')
        check(name != 'upgrade' or options.earlier and options.earlier.is_file(),
              '`upgrade` needs --earlier with the package of an earlier release')
        check(not name.startswith('posix') or (options.soak / 'ScoutFs.Soak.dll').is_file(),
              f'`{name}` needs a build of soak in {options.soak}; run `dotnet run build.cs build`, or give --soak')
    return options


def _dotnet_root():
    program = shutil.which('dotnet')
    require(program, 'There is no dotnet in PATH. The guests use the .NET runtime of the host.')
    return Path(program).resolve().parent


def _run_command(lab, options):
    dotnet = _dotnet_root()
    guest = Guest(lab, 'guest', 1, options.kernel, memory_mb=3072, shares=[dotnet, *options.share],
                  scsi_urls=lab.start_library() if options.tape else ())
    guest.create()
    guest.power_on()
    guest.await_boot()
    say(f'Linux {options.kernel} has booted')
    prelude = f'export DOTNET_ROOT="{dotnet}" PATH="$PATH:{dotnet}"; modprobe --all fuse loop\n'
    return guest.attempt(prelude + options.exec, seconds=None, echo=True)[0]


def _run_scenarios(lab, options):
    results = dict.fromkeys(options.names, 'not run')
    with tempfile.TemporaryDirectory(dir=lab.folder) as packages:
        cluster = Cluster(lab, Path(packages), _dotnet_root(), options.soak)
        try:
            cluster.create(options.deb, options.earlier if 'upgrade' in results else None)
            for name in results:
                results[name] = SCENARIOS[name].run(cluster)
                if not results[name].startswith('passed'):
                    cluster.recover()
            cluster.stop()
        finally:
            cluster.save_logs()
            for name, result in results.items():
                print(f'{name:26}{result}')
    return 0 if all(result.startswith('passed') for result in results.values()) else 1
