# The steps of Test-Windows.ps1, in order. Each step after "drive" brings the service into the state that it needs, so
# that one failure does not hide the others. $State.Devices names the disks of the volume on S:.

$Steps = [ordered] @{}

# The only step whose failure ends the run.
$RequiredStep = 'drive'

# Servers have real-time scanning on, and it opens files behind applications.
$Steps['defender'] = { Enable-Defender }

# docs/tutorials/first-volume-windows.md as written, on two virtual disks.
$Steps['guide'] = {
    $null = Get-Download $WinFsp
    Copy-Item -LiteralPath $Package "$Work\ScoutFs.msi"
    New-TestTree $Tree
    $numbers = foreach ($path in $Disks) { New-TestDisk $path }
    $blocks = @(Get-GuideBlock $Guide 'From a bare server to a drive')

    # Like a reader, install first, and then take the disk IDs from "scoutfs disks".
    $split = @(0..($blocks.Count - 1) | Where-Object { $blocks[$_].Contains('naa.') })[0]
    Invoke-Guide $blocks[0..($split - 1)] @{}
    $State.Devices = foreach ($number in $numbers) { Get-DiskId $number }
    Invoke-Guide $blocks[$split..($blocks.Count - 1)] @{
        'naa.600a0b80001111aa' = $State.Devices[0]
        'naa.600a0b80001111bb' = $State.Devices[1]
        '10.0.0.1' = Get-OwnAddress
    }
}

# The self-test must also pass on NTFS: otherwise it does not test what Windows applications expect.
$Steps['selftest-ntfs'] = { Invoke-SelfTest ntfs $Work }

# If the guide got no drive from the virtual disks, the other steps get one from image files.
$Steps['drive'] = {
    try {
        Start-Drive
    } catch {
        Write-Host "Using image files, because the volume of the guide does not mount: $_"
        Reset-Nodes
        $meta, $data = $State.Devices = (Join-Path $Work 'meta.img'), (Join-Path $Work 'data.img')
        Invoke-ScoutFs mkfs --create '16G' -A -Q '0,127.0.0.1,5000' $meta $data
        $json = ConvertTo-Json @{ volumes = @{ archive = @{ meta = $meta; data = $data; mountPoint = 'S:' } } } -Depth 3
        [IO.File]::WriteAllText((Join-Path $ConfigurationFolder 'scoutfs.json'), $json)
        Start-Drive
    }
}

$Steps['copy'] = {
    Start-Drive
    Copy-Item -LiteralPath $Tree S:\tree -Recurse
    Assert-SameTree $Tree S:\tree
}

$Steps['selftest'] = {
    Start-Drive
    Invoke-SelfTest scoutfs S:\ --allow-disk-full --allow-disruption
    $null = Invoke-Program fltmc.exe instances -OutputFile (Join-Path $Results 'filters.txt')
    Assert-Checked scoutfs 'recall', 'smb'
}

# With tape, opens wait on a second volume. Where that does not work, reads wait.
$Steps['waits-in-open'] = { Test-LongWaits open 'recall_seconds=3600' }

$Steps['waits-in-read'] = { Test-LongWaits read 'recall_seconds=3600,wait_volume=0' }

$Steps['preshutdown'] = {
    foreach ($attempt in 1..10) {
        Stop-Drive
        Start-Drive
        foreach ($verb in 'query', 'interrogate', 'query') {
            $status = ConvertFrom-ScQuery (Invoke-Program sc.exe $verb, 'ScoutFs')
            Assert-Equal $status.State 'RUNNING' 'The service state'
            Assert-That ($status.Controls -contains 'ACCEPTS_PRESHUTDOWN') `
                "After start $attempt, 'sc $verb' shows $($status.Controls)."
        }
    }
}

$Steps['permissions'] = {
    Start-Drive
    Assert-Protected $ConfigurationFolder 'Synchronize'
    Assert-Protected "$env:ProgramFiles\ScoutFs" 'ReadAndExecute, Synchronize'
    Assert-Firewall 'Any'

    # A new file gives administrators full control, and nothing to its creator's primary group that others lack.
    Set-Content S:\inherits.txt 'text'
    $rules = @(Get-AccessRule S:\inherits.txt)
    $full = $rules | Where-Object { $_.IdentityReference.Value -eq $Administrators -and $_.IsInherited }
    Assert-That ($full.FileSystemRights -contains 'FullControl') 'A new file does not inherit from S:\.'
    $group = $rules | Where-Object { $_.IdentityReference.Value -match '^S-1-5-21-.*-513$|^S-1-1-0$' }
    Assert-That (-not ($group | Where-Object { $_.FileSystemRights -band 2 })) 'All users can write to a new file.'
}

# A mistake in the configuration must reach the event log as readable text.
$Steps['event-log'] = {
    Stop-Drive
    $file = "$ConfigurationFolder\scoutfs.json"
    $good = [IO.File]::ReadAllText($file)
    try {
        [IO.File]::WriteAllText($file, '{ "misspelledKey": 1 }')
        Start-Service ScoutFs -ErrorAction SilentlyContinue
        Wait-Until 'the event log names the unknown key' 60 {
            Get-WinEvent -FilterHashtable @{ LogName = 'Application'; ProviderName = 'ScoutFs' } -ErrorAction Ignore |
                Where-Object Message -Match 'misspelledKey'
        }
    } finally {
        [IO.File]::WriteAllText($file, $good)
    }
}

$Steps['cmdlets'] = {
    Start-Drive
    # In another process, so that the module's files are not in use during the upgrade.
    $script = @'
        $ErrorActionPreference = 'Stop'
        Get-ScoutFsVolume S: | Out-String
        Get-ScoutFsDisk | Out-String
        Copy-Item S:\tree\plain\65537.bin S:\released.bin -Force
        Get-ScoutFsFile S:\released.bin | Invoke-ScoutFsRelease -Confirm:$false | Out-Null
        if ((Get-ScoutFsFile S:\released.bin).OnlineBytes) { throw 'The file was not released.' }
        Get-ScoutFsFile S:\released.bin | Invoke-ScoutFsStage -ArchivePath S:\tree\plain\65537.bin | Out-Null
'@
    foreach ($policy in 'RemoteSigned', 'Restricted') {
        Invoke-Program powershell.exe '-NoProfile', '-NonInteractive', '-ExecutionPolicy', $policy, '-Command', $script
        Assert-Equal (Get-FileHash S:\released.bin).Hash (Get-FileHash S:\tree\plain\65537.bin).Hash 'The staged hash'
    }
}

# WinFsp's own suite, without the tests that exceed limits in docs/reference/ntfs-compatibility.md.
$Steps['winfsp-tests'] = {
    Start-Drive
    Expand-Archive (Get-Download tests) "$Work\winfsp-tests"
    $installed = (Get-ItemProperty HKLM:\SOFTWARE\WOW6432Node\WinFsp).InstallDir
    $env:Path += ";$(Join-Path $installed 'bin')"
    $program = (Get-ChildItem "$Work\winfsp-tests" -Recurse -Filter winfsp-tests-x64.exe).FullName
    $options = '--external', '--resilient',
        '-create_namelen_test', '-querydir_namelen_test', '-stream_rename_flipflop_test'
    Invoke-Program $program $options -Folder (New-Item S:\winfsp-tests -ItemType Directory).FullName
}

$Steps['stop-with-open-file'] = {
    Start-Drive
    $bytes = New-Content 1 100000
    $file = [IO.File]::Create('S:\open.bin')
    try {
        $file.Write($bytes, 0, $bytes.Length)
        $file.Flush()
        Assert-Consistent $State.Devices
    } finally {
        try { $file.Dispose() } catch { Write-Host "Closing the file after the unmount: $_" }
    }
    Start-Drive
    $kept = [Convert]::ToBase64String([IO.File]::ReadAllBytes('S:\open.bin'))
    Assert-That $kept.Equals([Convert]::ToBase64String($bytes)) 'S:\open.bin lost data that was not flushed.'
}

$Steps['kill'] = {
    Start-Drive
    foreach ($round in 1..3) {
        $victim = (Get-Node S:).process_id
        Test-FaultUnderWrites "S:\kill-$round" { Stop-Process -Id $victim -Force } {
            Wait-Until 'the service has mounted S: again' 300 { Get-Node S: | Where-Object process_id -ne $victim }
        }
    }
    Assert-Consistent $State.Devices
}

$Steps['disk-returns'] = {
    Assert-That ($State.Devices[0] -notlike '*.img') 'S: is not on the virtual disks; see the step "guide".'
    Start-Drive
    Test-FaultUnderWrites S:\disk-returns {
        $null = Dismount-DiskImage -ImagePath $Disks[1]
        Start-Sleep 30
    } {
        Set-DiskOffline (Mount-TestDisk $Disks[1])
        Wait-Drive S:
    }
    Assert-Consistent $State.Devices
}

$Steps['two-nodes'] = {
    Start-Drive
    Test-TwoNodes (New-WorkFolder cluster) (Get-OwnAddress) 'T:', 'U:'
}

# As on an isolated server, where Windows cannot download certificate trust lists.
$Steps['two-nodes-isolated'] = {
    Start-Drive
    $rule = New-NetFirewallRule -DisplayName 'ScoutFS test' -Direction Outbound -Protocol TCP -RemotePort 80 `
        -Action Block
    try {
        Test-TwoNodes (New-WorkFolder isolated) (Get-OwnAddress) 'T:', 'U:'
    } finally {
        $rule | Remove-NetFirewallRule
    }
}

# The copy that an elevated "up" suggests must work without elevation.
$Steps['up'] = {
    Test-Up (New-WorkFolder up) T: T: {
        param($Printed)
        $suggestion = @($Printed -match '^  xcopy ')[0]
        Assert-That $suggestion 'The command "up" suggests no copy.'
        Invoke-AsUser ([scriptblock]::Create("$suggestion; exit `$LASTEXITCODE"))
        Assert-That (Test-Path T:\example\win.ini) 'The suggested command copied nothing.'
    }
}

$Steps['up-disks'] = {
    Stop-Drive
    $meta, $data = $State.Devices
    $log = "$Work\up-disks.log"
    $up = Start-ScoutFs $log up T: --meta $meta --data $data
    Invoke-WhileUp $up $log T: { Assert-SameTree $Tree T:\tree }
}

$Steps['up-nodes'] = { Test-Up (New-WorkFolder up-nodes) T: 'T:', 'U:', 'V:' }

$Steps['user'] = {
    Start-Drive
    Invoke-AsUser {
        New-TestTree S:\user
        Assert-SameTree S:\tree S:\user
        Remove-Item S:\user -Recurse
        Assert-Fails denied { [IO.File]::WriteAllText('S:\user.txt', 'text') }
        Assert-Fails denied { [IO.File]::WriteAllText('S:\tree\plain\1.bin', 'text') }
        Assert-Fails denied { [IO.File]::Delete('S:\tree\plain\1.bin') }
        Assert-Fails 'failed with exit code' { Invoke-ScoutFs umount S: }
        Test-Up $PWD.ProviderPath T: T:
    }
    Assert-SameTree $Tree S:\tree
}

$Steps['fence-script'] = {
    # The service would restart the killed node.
    Stop-Drive
    Test-FenceScript (New-WorkFolder fence) T: "$ConfigurationFolder\state\mounts"
}

$Steps['cluster-init'] = {
    Start-Drive
    $folder = New-WorkFolder cluster-init
    $meta, $data, $program = "$folder\meta.img", "$folder\data.img", "$folder\fence.ps1"
    $file = "$ConfigurationFolder\scoutfs.json"
    $original = [IO.File]::ReadAllText($file)
    Set-Content $program 'exit 1'
    Invoke-ScoutFs mkfs --create '16G' -A -Q '0,127.0.0.1,5060' $meta $data
    try {
        $setup = ConvertFrom-Json (Invoke-ScoutFs cluster init --json --fence-program $program $meta $data T:)
        Assert-Equal $setup.state 'mounted' 'The state after "cluster init"'
        $token = $setup.token
        Invoke-ScoutFs cluster join --token $token --fence-program $program $meta $data T:
        Invoke-ScoutFs cluster test $meta $data
        Stop-Drive
        Start-Drive
        Wait-Drive T:
    } finally {
        [IO.File]::WriteAllText($file, $original)
        Stop-Drive
    }
    Invoke-ScoutFs check $meta $data
}

$Steps['repair-volume'] = { Test-Repair (New-WorkFolder repair) T: }

$Steps['smb-share'] = {
    Start-Drive
    $folder = (New-Item S:\shared -ItemType Directory).FullName
    $share = "\\$env:COMPUTERNAME\ScoutFsFiles"
    $null = New-SmbShare ScoutFsFiles $folder -FullAccess "$env:USERDOMAIN\$env:USERNAME"
    try {
        Copy-Item -LiteralPath $Tree "$share\tree" -Recurse
        Assert-SameTree $Tree "$folder\tree"
        Stop-Drive
        Start-Drive
        Wait-Until 'the share is back' 120 { [IO.Directory]::Exists("$share\tree") }
        Assert-SameTree $Tree "$share\tree"
    } finally {
        Remove-SmbShare ScoutFsFiles -Force -ErrorAction Continue
    }
}

# The service runs the archiver, with a store on a share that at first admits only the administrator.
$Steps['archiver'] = {
    $folder = New-WorkFolder archiver
    $meta, $data, $settings = "$folder\meta.img", "$folder\data.img", "$folder\archiver.json"
    $store = New-WorkFolder store
    $share = "\\$env:COMPUTERNAME\ScoutFsArchive"
    $file = "$ConfigurationFolder\scoutfs.json"
    $original = [IO.File]::ReadAllText($file)
    $volume = @{ meta = $meta; data = $data; mountPoint = 'T:'; metricsAddress = '127.0.0.1:9117' }
    $restart = {
        Stop-Drive
        [IO.File]::WriteAllText($file, (ConvertTo-Json @{ volumes = @{ archived = $volume } } -Depth 3))
        Start-Service ScoutFs
        Wait-Drive T:
    }
    Invoke-ScoutFs mkfs --create '16G' -A -Q '0,127.0.0.1,5050' $meta $data
    Invoke-Program icacls.exe $store, '/grant', '*S-1-5-11:(OI)(CI)M'
    $null = New-SmbShare ScoutFsArchive $store -FullAccess "$env:USERDOMAIN\$env:USERNAME"
    try {
        & $restart
        $printed = Invoke-Archiver init T: $share --config $settings
        Assert-That ($printed -notmatch 'The daemon can use') 'The share was not checked as the service.'
        $null = Grant-SmbShareAccess ScoutFsArchive -AccountName Everyone -AccessRight Change -Force
        Wait-Until 'the service can use the share' 120 {
            (Invoke-Archiver init --config $settings) -match 'The daemon can use .* as SYSTEM'
        }
        $volume.archiver = $settings
        & $restart
        Test-Archiver T:\tree $settings
        $metrics = (Invoke-WebRequest http://127.0.0.1:9117/metrics -UseBasicParsing).Content
        Assert-That ($metrics -match '(?m)^scoutfs_data_free_bytes') 'The node serves no metrics.'
    } finally {
        [IO.File]::WriteAllText($file, $original)
        Stop-Drive
        Remove-SmbShare ScoutFsArchive -Force -ErrorAction Continue
    }
}

# Persistent reservations, and LUNs that go away, with the iSCSI target of Windows Server on the loopback address.
$Steps['iscsi'] = {
    $null = Install-WindowsFeature FS-iSCSITarget-Server
    Set-ItemProperty 'HKLM:\SOFTWARE\Microsoft\iSCSI Target' AllowLoopBack 1 -Type DWord
    Restart-Service WinTarget
    Start-Service MSiSCSI
    $initiator = @(Get-InitiatorPort | Where-Object NodeAddress -Like 'iqn.*')[0].NodeAddress
    $target = "$((New-IscsiServerTarget scoutfs-test -InitiatorIds "IQN:$initiator").TargetIqn)"
    $luns = "$Work\lun0.vhdx", "$Work\lun1.vhdx"
    $file = "$ConfigurationFolder\scoutfs.json"
    $original = [IO.File]::ReadAllText($file)
    try {
        foreach ($path in $luns) {
            $null = New-IscsiVirtualDisk $path -SizeBytes 64GB
            Add-IscsiVirtualDiskTargetMapping scoutfs-test $path
        }
        $null = New-IscsiTargetPortal -TargetPortalAddress 127.0.0.1
        $null = Connect-IscsiTarget -NodeAddress $target
        $attached = { Get-IscsiSession | Where-Object TargetNodeAddress -eq $target | Get-Disk }
        Wait-Until 'both LUNs are attached' 60 { @(& $attached).Count -eq 2 }
        $meta, $data = foreach ($disk in & $attached) {
            Set-DiskOffline $disk.Number
            Get-DiskId $disk.Number
        }
        Invoke-ScoutFs mkfs -Q '0,127.0.0.1,5020' $meta $data
        Stop-Drive
        $volume = @{ meta = $meta; data = $data; mountPoint = 'S:'; options = 'cluster,fence=scsi' }
        [IO.File]::WriteAllText($file, (ConvertTo-Json @{ volumes = @{ iscsi = $volume } } -Depth 3))
        Start-Drive
        Assert-Reserved $meta $data $true
        Invoke-SelfTest iscsi S:\ --no-speed
        Stop-Drive
        Assert-Reserved $meta $data $false
        Start-Drive

        # Longer than the 60 s for which the initiator holds requests before it removes the disks.
        Test-FaultUnderWrites S:\target-returns {
            Stop-Service WinTarget -Force
            Start-Sleep 90
        } {
            Start-Service WinTarget
            Wait-Until 'both LUNs are back' 180 { @(& $attached).Count -eq 2 }
            Wait-Drive S:
        }
        Assert-Consistent $meta, $data
    } finally {
        [IO.File]::WriteAllText($file, $original)
        Stop-Drive
        Start-Service WinTarget
        Disconnect-IscsiTarget -NodeAddress $target -Confirm:$false -ErrorAction Continue
        Remove-IscsiServerTarget scoutfs-test -ErrorAction Continue
        foreach ($path in $luns) { Remove-IscsiVirtualDisk $path -ErrorAction Continue }
    }
}

# For check-images, which reads the volume on Linux.
$Steps['images'] = {
    Assert-Consistent $State.Devices
    $meta, $data = $State.Devices
    Invoke-ScoutFs volume pack $meta $data "$Results\volume.packed"
    [IO.File]::WriteAllText("$Results\manifest.jsonl", (Invoke-ScoutFs volume export --manifest $meta $data))
    [IO.File]::WriteAllText("$Results\tree.txt", ((Get-TreeListing $Tree) -join "`n") + "`n")
}

$Steps['upgrade'] = {
    Start-Drive
    Invoke-ScoutFs setup --firewall add --ports 5000
    $node = (Get-Node S:).process_id
    Invoke-Installer again "/i `"$($State.Installed)`""
    Assert-Equal (Get-Node S:).process_id $node 'After the same package was installed again, the process of S:'

    Invoke-Installer upgrade "/i `"$NewerPackage`""
    $State.Installed = $NewerPackage
    Wait-Drive S:
    Assert-SameTree $Tree S:\tree
    Assert-Firewall '5000'
    Invoke-Installer downgrade "/i `"$Work\ScoutFs.msi`"" 1603
}

$Steps['repair'] = {
    Invoke-ScoutFs setup --firewall add --ports 5000
    Stop-Drive
    Remove-Item "$env:ProgramFiles\ScoutFs\scoutfs-archiver.exe"
    Invoke-Installer repair "/fa `"$($State.Installed)`""
    Assert-That (Test-Path "$env:ProgramFiles\ScoutFs\scoutfs-archiver.exe") 'The repair did not restore a file.'
    Wait-Drive S:
    Assert-SameTree $Tree S:\tree
    Assert-Firewall '5000'
}

$Steps['uninstall'] = {
    Start-Drive
    Invoke-Installer uninstall "/x `"$($State.Installed)`""
    Assert-That (-not [IO.Directory]::Exists('S:\')) 'S: is still mounted.'
    Assert-That (-not (Get-Service ScoutFs -ErrorAction Ignore)) 'The service still exists.'
    Assert-That (-not (Test-Path "$env:ProgramFiles\ScoutFs")) 'The program folder still exists.'
    Assert-That (-not (Get-NetFirewallRule -DisplayName 'ScoutFS cluster*')) 'Firewall rules still exist.'
    Assert-That (Test-Path "$ConfigurationFolder\scoutfs.json") 'The configuration was removed.'
}

# Runs after "uninstall".
$Steps['install-folder'] = {
    $install = "/i `"$Work\ScoutFs.msi`" STARTSERVICE=0"
    $open = New-WorkFolder open
    Invoke-Program icacls.exe $open, '/grant', '*S-1-5-32-545:(OI)(CI)M'
    foreach ($case in @{ Folder = $open; Code = 2 }, @{ Folder = "$open\ScoutFs"; Code = 3 }) {
        Invoke-Installer "refused-$($case.Code)" "$install INSTALLDIR=`"$($case.Folder)`"" 1603
        $reason = "CheckInstallFolder returned actual error code $($case.Code)"
        Assert-That (Select-String $reason "$Work\refused-$($case.Code).log") "The log does not say: $reason"
    }

    # Below the root of a drive, where users may add files to new folders.
    $folder = "$Work Programs"
    Invoke-Installer folder "$install INSTALLDIR=`"$folder`""
    try {
        Assert-Protected $folder 'ReadAndExecute, Synchronize'
        Invoke-Program "$folder\scoutfs.exe" (@('check') + $State.Devices)
    } finally {
        Invoke-Installer folder-uninstall "/x `"$Work\ScoutFs.msi`""
    }
}
