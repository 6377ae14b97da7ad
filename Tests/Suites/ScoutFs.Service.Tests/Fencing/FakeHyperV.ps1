# Runs fence-hyperv.ps1 in several situations against Hyper-V cmdlets that behave as Microsoft documents them, and
# prints one line for each: its name, the exit status, the changes made and the script's last message.
# The test sets $languageMode, and $selection, a pattern for the names, before this text.
Set-StrictMode -Off

function New-FakeVm($Name = 'node2', $State = 'Running', $On = 'hv1', $Address = '10.0.1.2', $Replication = 'None') {
    @{
        Name = $Name; Id = [guid]::NewGuid(); State = $State; ComputerName = $On; ReplicationMode = $Replication
        NetworkAdapters = @([pscustomobject]@{ IPAddresses = @($Address, 'fe80::1') })
    }
}

# Errors are non-terminating, and objects are snapshots. It is in a module, which any process can load.
$module = New-Item -ItemType Directory "$PSScriptRoot/modules/FakeHyperV"
$env:PSModulePath += [IO.Path]::PathSeparator + $module.Parent.FullName
Set-Content -LiteralPath "$($module.FullName)/FakeHyperV.psm1" @'
function Get-VM {
    [CmdletBinding()] param([string[]] $Name = '*', [guid] $Id, [string[]] $ComputerName)
    $case = Get-Content -LiteralPath "$env:SCOUTFS_CONFIG_DIR/case.json" -Raw | ConvertFrom-Json
    if ($ComputerName[0] -eq $case.Down) { Write-Error 'The RPC server is unavailable.'; return }
    if ($ComputerName[0] -eq $case.Hung) {
        if ($case.IsConstrained) { Start-Sleep 600 } else { [Threading.Thread]::Sleep(-1) }
    }
    $state = @{ Name = 'State'; Expression = { if ($case.Reported) { $case.Reported } else { $_.State } } }
    $case.Vms | Where-Object { $_.ComputerName -eq $ComputerName[0] -and $_.Name -like $Name[0] } |
        Where-Object { -not $Id -or $_.Id -eq $Id } |
        Select-Object Name, Id, $state, ComputerName, ReplicationMode, NetworkAdapters
}
'@

function Save-Case { $case | ConvertTo-Json -Depth 9 | Set-Content -LiteralPath "$env:SCOUTFS_CONFIG_DIR/case.json" }

function Set-FakeState($vm, $change, $from, $to) {
    $global:changes += "$change $($vm.Name)@$($vm.ComputerName)"
    $real = $global:case.Vms | Where-Object Id -eq $vm.Id
    if ($global:case.Fails -eq $change) { Write-Error 'You do not have the required permission.' }
    elseif ($real.State -in $from -and -not $global:case.IsStuck) { $real.State = $to; Save-Case }
}

# Without -TurnOff it asks the guest to shut down, which a hung one ignores.
function Stop-VM {
    [CmdletBinding(SupportsShouldProcess)] param($VM, [switch] $TurnOff, [switch] $Force, [switch] $Save)
    if ($TurnOff) { Set-FakeState $VM stop ('Running', 'Paused') Off }
}

function Remove-VMSavedState { [CmdletBinding(SupportsShouldProcess)] param($VM) Set-FakeState $VM discard Saved Off }

function Start-VM { [CmdletBinding()] param($VM) Set-FakeState $VM start ('Off', 'Saved') Running }

$cases = [ordered]@{
    running = @{ Vms = (New-FakeVm node22 -Address 10.0.1.22), (New-FakeVm -On hv2) }
    off = @{ Vms = New-FakeVm -State Off; PowerOn = $true }
    reportedOff = @{ Vms = New-FakeVm; Reported = 'Off' }
    paused = @{ Vms = New-FakeVm -State Paused }
    saved = @{ Vms = New-FakeVm -State Saved }
    restarted = @{ Vms = New-FakeVm; PowerOn = $true }
    startFails = @{ Vms = New-FakeVm; PowerOn = $true; Fails = 'start' }
    denied = @{ Vms = New-FakeVm; Fails = 'stop' }
    stuck = @{ Vms = New-FakeVm; IsStuck = $true }
    missing = @{ Vms = New-FakeVm node3 }
    twice = @{ Vms = (New-FakeVm -State Off), (New-FakeVm -On hv2) }
    replica = @{ Vms = (New-FakeVm -State Off -Replication Replica), (New-FakeVm -On hv2 -Replication Primary) }
    otherHostDown = @{ Vms = New-FakeVm; Down = 'hv2' }
    ownHostDown = @{ Vms = (New-FakeVm -State Off), (New-FakeVm -On hv2); Down = 'hv2' }
    wrongVm = @{ Vms = New-FakeVm -Address 10.0.1.1 }
    noEntry = @{ Vms = New-FakeVm; Address = '10.0.1.9' }
    check = @{ Vms = New-FakeVm; IsCheck = $true }
    checkWithoutAddress = @{ Vms = New-FakeVm -Address $null; IsCheck = $true }
    checkOff = @{ Vms = New-FakeVm -State Off -Address $null; IsCheck = $true }
    checkHostDown = @{ Vms = New-FakeVm; Down = 'hv2'; IsCheck = $true }
    otherHostHung = @{ Vms = New-FakeVm -On hv2; Hung = 'hv1' }
}
$isConstrained = $languageMode -eq 'ConstrainedLanguage'
$ExecutionContext.SessionState.LanguageMode = $languageMode
Set-Content -LiteralPath "$PSScriptRoot/mode.ps1" '"$($ExecutionContext.SessionState.LanguageMode)"'
& "$PSScriptRoot/mode.ps1"
foreach ($title in @($cases.Keys) -match "^($selection|otherHostHung)$") {
    $global:case = $cases[$title]
    $case.IsConstrained = $isConstrained
    Save-Case
    $global:changes = @()
    $nodes = @{ '10.0.1.1' = 'node1'; '10.0.1.2' = 'node2' }
    @{ hosts = 'hv1', 'hv2'; nodes = $nodes; powerOn = [bool] $case.PowerOn } | ConvertTo-Json |
        Set-Content -LiteralPath "$env:SCOUTFS_CONFIG_DIR/fence-hyperv.json" -Encoding Unicode
    $target = if ($case.Address) { $case.Address } else { '10.0.1.2' }
    $env:SCOUTFS_FENCE_IP, $env:SCOUTFS_FENCE_CHECK_IP = if ($case.IsCheck) { $null, $target } else { $target, $null }
    if (-not $isConstrained) {
        $errors = [IO.StringWriter]::new()
        [Console]::SetError($errors)
    }

    # With a runspace that hangs, the script ends the process itself.
    if ($case.Hung) { & "$PSScriptRoot/fence-hyperv.ps1" }
    if ($case.Hung -and $isConstrained) { exit $LASTEXITCODE }
    $output = @(& "$PSScriptRoot/fence-hyperv.ps1")
    "$title $LASTEXITCODE [$changes] $($output | Select-Object -Last 1)$errors".Trim()
}
exit 1
