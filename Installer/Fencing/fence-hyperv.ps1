# A fence program for ScoutFS that turns off a Hyper-V virtual machine.
# The file fence-hyperv.json beside scoutfs.json names the Hyper-V hosts and the VM of each node address; see
# "Fence with a program" in the manual. It needs the Hyper-V module for PowerShell.
# scoutfs-fence-check: 1
$ErrorActionPreference = 'Stop'
$pending = @{}
$failures = @()

# Application control runs scripts that it does not trust in this mode, which forbids most calls of .NET.
$isConstrained = $ExecutionContext.SessionState.LanguageMode -ne 'FullLanguage'

function Read-Settings {
    $folder = $env:SCOUTFS_CONFIG_DIR
    if (-not $folder) { $folder = Join-Path $env:ProgramData 'ScoutFs' }
    $file = Join-Path $folder 'fence-hyperv.json'
    try { $settings = Get-Content -LiteralPath $file -Raw -Encoding UTF8 | ConvertFrom-Json }
    catch { throw "$file cannot be read: $($_.Exception.Message)" }
    $unknown = @($settings.PSObject.Properties.Name | Where-Object { $_ -notin 'hosts', 'nodes', 'powerOn' })
    if ($unknown) { throw "$file has the unknown key $($unknown[0]). Valid keys are hosts, nodes and powerOn." }
    if (-not $settings.hosts) { throw "$file has no list of Hyper-V hosts. Add the key hosts." }
    if ($null -ne $settings.powerOn -and $settings.powerOn -isnot [bool]) {
        throw "powerOn in $file must be true or false."
    }
    $name = $settings.nodes.$address
    if ($name -isnot [string] -or -not $name) { throw "$file names no VM for $address. Add it to nodes." }
    $settings
}

# A saved or paused VM does not count: it can resume, and complete its writes.
function Test-Off($vm) { "$($vm.State)" -in 'Off', 'OffCritical' }

# Constrained language mode has no runspaces, and often no jobs. There a process asks whether the host has the VM.
function Start-Query($computer) {
    if (-not $isConstrained) {
        $shell = [powershell]::Create().AddCommand('Get-VM').AddParameter('ComputerName', $computer)
        return @{ Shell = $shell; Call = $shell.BeginInvoke() }
    }

    # It becomes one quoted argument, so it needs semicolons and must have no double quotes.
    $command = {
        $session = $ExecutionContext.SessionState;
        if ($session.LanguageMode -eq 'FullLanguage') { $session.LanguageMode = 'ConstrainedLanguage' };
        $reply = try {
            @(Get-VM -ComputerName $env:SCOUTFS_QUERY_HOST -ErrorAction Stop |
                Where-Object { $env:SCOUTFS_QUERY_VM -in $_.Name, [string] $_.Id }).Count
        }
        catch { $_.Exception.Message };
        Set-Content -LiteralPath $env:SCOUTFS_QUERY_FILE -Value $reply -Encoding UTF8
    } -replace '\s+', ' '
    $file = (New-TemporaryFile).FullName
    $env:SCOUTFS_QUERY_HOST, $env:SCOUTFS_QUERY_VM, $env:SCOUTFS_QUERY_FILE = $computer, $name, $file
    $program = Join-Path $PSHOME $(if ($PSEdition -eq 'Core') { 'pwsh' } else { 'powershell' })
    $process = Start-Process $program "-NoProfile -NonInteractive -Command `"$command`"" -NoNewWindow -PassThru
    @{ Process = $process; File = $file }
}

function Receive-Query($computer, $query) {
    if (-not $isConstrained) {
        $query.Shell.EndInvoke($query.Call)
        if ($query.Shell.Streams.Error.Count) { throw $query.Shell.Streams.Error[0] }
        return
    }

    $reply = "$(Get-Content -LiteralPath $query.File)"
    Remove-Item -LiteralPath $query.File -ErrorAction SilentlyContinue
    if (-not $reply) { throw 'PowerShell exited without a result.' }
    if ($reply -notmatch '^\d+$') { throw $reply }
    if ($reply -ne '0') { Get-VM -ComputerName $computer -ErrorAction Stop }
}

# Queries all hosts concurrently, because a request to one that hangs can take longer than the fence may. Once a fence
# has found the VM running, the other hosts get 3 more seconds.
function Find-Vm($computers) {
    $end = [DateTime]::MaxValue
    foreach ($computer in $computers | Sort-Object -Unique) { $pending[$computer] = Start-Query $computer }
    while ($pending.Count -and [DateTime]::UtcNow -lt $end) {
        Start-Sleep -Milliseconds 20
        foreach ($computer in @($pending.Keys)) {
            $query = $pending[$computer]
            if (-not ($query.Call.IsCompleted -or $query.Process.HasExited)) { continue }
            $pending.Remove($computer)
            try {
                $vms = @(Receive-Query $computer $query | Where-Object { $name -in $_.Name, "$($_.Id)" })
                $isRunning = $vms | Where-Object { "$($_.State)" -eq 'Running' }
                if ($isRunning -and -not $isCheck) { $end = [DateTime]::UtcNow.AddSeconds(3) }
                $vms
            }
            catch { $script:failures += "$computer cannot be queried: $($_.Exception.Message)" }
        }
    }
    foreach ($computer in $pending.Keys) { $script:failures += "$computer does not respond." }
}

# PowerShell would wait for a runspace that hangs, and leave a process running.
function Exit-Script($status) {
    if ($pending.Count -and -not $isConstrained) { [Environment]::Exit($status) }
    foreach ($query in $pending.Values) {
        Stop-Process -InputObject $query.Process -Force -ErrorAction SilentlyContinue
        Remove-Item -LiteralPath $query.File -ErrorAction SilentlyContinue
    }
    exit $status
}

function Read-Vm($vm) { Get-VM -ComputerName $vm.ComputerName -Id $vm.Id }

try {
    $isCheck = -not $env:SCOUTFS_FENCE_IP
    $address = if ($isCheck) { $env:SCOUTFS_FENCE_CHECK_IP } else { $env:SCOUTFS_FENCE_IP }
    if (-not $address) { throw 'Set SCOUTFS_FENCE_IP to fence a node, or SCOUTFS_FENCE_CHECK_IP to check it.' }
    $settings = Read-Settings
    $name = $settings.nodes.$address
    if (-not (Get-Command Get-VM -ErrorAction SilentlyContinue)) {
        throw 'The Hyper-V module is missing. Run: Install-WindowsFeature Hyper-V-PowerShell'
    }

    # Get-VM -Name would expand wildcards, and fails alike for a missing VM and an unreachable host.
    $found = @(Find-Vm $settings.hosts)

    # A replica has the name of its primary, and is off while that runs.
    $found = @($found | Where-Object { "$($_.ReplicationMode)" -notlike '*Replica' -or -not (Test-Off $_) })
    if ($found.Count -ne 1) {
        throw "The Hyper-V hosts have $($found.Count) VMs that match $name, and exactly one must. $failures"
    }

    # A copy that is off proves nothing about the VM on a host that does not respond.
    $vm = $found[0]
    if ($failures.Count -and ($isCheck -or "$($vm.State)" -ne 'Running')) { throw "$failures" }

    # The integration services report the guest's addresses. That of a failed link may be missing.
    $addresses = @($vm.NetworkAdapters | ForEach-Object { $_.IPAddresses })
    $others = @($addresses | Where-Object { $_ -and $settings.nodes.$_ -and $settings.nodes.$_ -ne $name })
    if ($address -notin $addresses -and $others) {
        throw "The VM $name has the address $($others[0]), not $address. Correct fence-hyperv.json."
    }

    $where = "the VM $name on $($vm.ComputerName)"
    if ($isCheck) {
        if ($address -in $addresses) { "can fence ${address}: $where has that address and is $($vm.State)." }
        elseif (Test-Off $vm) { "Hyper-V reports that $where is off." }
        else { "Hyper-V does not report that $where has the address $address." }
        exit 0
    }

    $wasOff = Test-Off $vm
    if ("$($vm.State)" -like '*Saved*') { Remove-VMSavedState -VM $vm -Confirm:$false }

    # The state may be out of date. For a VM that is off, this only warns.
    Stop-VM -VM $vm -TurnOff -Force -Confirm:$false -WarningAction SilentlyContinue
    $vm = Read-Vm $vm
    if (-not (Test-Off $vm)) { throw "Hyper-V reports that $where is $($vm.State), not off." }
    "Hyper-V reports that $where is off."
    if ($settings.powerOn -and -not $wasOff) {
        try { Start-VM -VM $vm }
        catch { "It could not be started again: $($_.Exception.Message)" }
    }
    Exit-Script 0
}
catch {
    $message = $_.Exception.Message -replace '\s+', ' '
    if ($isConstrained) { $message } else { [Console]::Error.WriteLine($message) }
    Exit-Script 1
}
