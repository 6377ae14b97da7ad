# Packs the files of the Debian package, which `build` passes as "staged", for Enterprise Linux 9 and later.

# Stripping would destroy the precompiled assemblies.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
%global _binary_payload w3.zstdio
%global programs /usr/lib/scoutfs

%global require_unmounted %{expand:
for process in /proc/[0-9]*; do
  if [ "$(readlink "$process/exe")" = %{programs}/scoutfsd ]; then
    echo "ScoutFS volumes are mounted. Unmount them first so that no data is lost; 'scoutfs status' lists them." >&2
    exit 1
  fi
done
if [ -d /run/systemd/system ]; then systemctl stop scoutfs-archiver.service 2>/dev/null || :; fi}

Name: scoutfs
Version: %{product_version}
Release: 1
Summary: Clustered archival filesystem, mounted through FUSE
Group: System/Filesystems
License: GPL-2.0-or-later AND Apache-2.0 AND BSD-3-Clause AND MIT
ExclusiveArch: x86_64

# The runtime's libraries are private, and its tracing library is optional.
AutoReqProv: no
Requires: libc.so.6(GLIBC_2.27)(64bit), libgcc_s.so.1()(64bit), libstdc++.so.6()(64bit), libssl.so.3()(64bit)
Requires: /usr/bin/mount
Requires(pre,preun): coreutils
Recommends: ca-certificates
Suggests: fence-agents-all, fuse3

%description
ScoutFS is a clustered filesystem for hierarchical storage management (HSM).
This package contains the programs that create, check and mount volumes, the
archiver, the web console, and their systemd units. The kernel module scoutfs
is not required.

%install
mkdir -p '%{buildroot}'
cd '%{buildroot}'
cp -a '%{staged}/etc' '%{staged}/usr' .
cp -a '%{staged}/lib/systemd' usr/lib
mv usr/share/zsh/vendor-completions usr/share/zsh/site-functions
rm -r usr/share/lintian
chmod 755 .%{programs}/*.so

%pre
%{require_unmounted}

%preun
if [ "$1" = 0 ]; then
%{require_unmounted}
if [ -d /run/systemd/system ]; then systemctl stop 'scoutfs-forward-recalls@*.service' scoutfs-console.service || :; fi
fi

%postun
if [ -d /run/systemd/system ]; then systemctl daemon-reload || :; fi

%posttrans
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload || :
  if systemctl --quiet is-enabled scoutfs-archiver.service; then systemctl start scoutfs-archiver.service || :; fi
  systemctl try-restart 'scoutfs-forward-recalls@*.service' scoutfs-console.service || :
fi

%files
%dir /etc/scoutfs
%config(noreplace) /etc/scoutfs/scoutfs.json
/usr/bin/*
/usr/sbin/*
%{programs}
/usr/lib/systemd/system/*
/usr/share/bash-completion/completions/*
/usr/share/fish/vendor_completions.d/*
/usr/share/zsh/site-functions/*
%doc /usr/share/doc/scoutfs
%doc /usr/share/man/man8/*

%changelog
* Wed Dec 30 2026 ScoutFs.Windows <scoutfs@example.org> - %{version}-1
- See /usr/share/doc/scoutfs/changelog.gz.
