<#
.SYNOPSIS
Installs ScoutFS on a disposable Windows machine and tests it there: see docs/internals/testing/windows.md.

.DESCRIPTION
Installs WinFsp and the iSCSI target, changes the SAN policy, the firewall and Defender's settings, creates local users
and shares, and uses the drives S: to V:. It formats only virtual disks and image files that it creates. Logs and
results go to artifacts\windows. Exit code 0: all steps passed.

.EXAMPLE
powershell -ExecutionPolicy Bypass -File .ci\windows\Test-Windows.ps1 -DisposableMachine
#>
#Requires -RunAsAdministrator
param(
    # Confirms that this machine may be changed.
    [switch] $DisposableMachine,
    # The package to test, and one with a higher version. Default: Build-Package.ps1 builds both.
    [string] $Package,
    [string] $NewerPackage,
    [ValidateSet('2.1', '2.2')] [string] $WinFsp = '2.2',
    # 4096 needs the Hyper-V cmdlets.
    [ValidateSet(512, 4096)] [int] $SectorBytes = 512,
    # Steps of Steps.ps1 to leave out, separated by commas. "iscsi" needs Windows Server.
    [string] $Skip,
    # A new folder on an NTFS drive with 20 GiB free.
    [string] $Work = "$env:SystemDrive\ScoutFsTest"
)

$ErrorActionPreference = 'Stop'
$ProgressPreference = 'SilentlyContinue'
. "$PSScriptRoot\Common.ps1"
. "$PSScriptRoot\Machine.ps1"
. "$PSScriptRoot\Scenarios.ps1"
. "$PSScriptRoot\Steps.ps1"

$skipped = @($Skip -split ',' -ne '')
foreach ($name in $skipped) {
    $isOptional = $Steps.Contains($name) -and $name -notin 'guide', $RequiredStep, 'copy'
    Assert-That $isOptional "Cannot skip '$name'. Steps: $($Steps.Keys)."
}
Assert-That $DisposableMachine 'This test changes the machine permanently. Confirm with -DisposableMachine.'
Assert-Equal $PSVersionTable.PSEdition 'Desktop' 'The edition of PowerShell (use powershell.exe)'
Assert-That (-not (Get-Service ScoutFs -ErrorAction Ignore)) 'ScoutFS is installed here. Use another machine.'
foreach ($path in $ConfigurationFolder, $Work, 'S:\', 'T:\', 'U:\', 'V:\') {
    Assert-That (-not (Test-Path $path)) "$path exists. Use another machine, or remove what an earlier run left."
}

$repository = (Resolve-Path "$PSScriptRoot\..\..").ProviderPath
if (-not $Package) {
    & "$PSScriptRoot\Build-Package.ps1"
    $Package, $NewerPackage = "$repository\artifacts\msi\ScoutFs.msi", "$repository\artifacts\msi\new.msi"
}
Assert-That ($NewerPackage -or $skipped -contains 'upgrade') 'Give -NewerPackage, or -Skip upgrade.'
$Package = (Resolve-Path -LiteralPath $Package).ProviderPath
if ($NewerPackage) { $NewerPackage = (Resolve-Path -LiteralPath $NewerPackage).ProviderPath }
$Guide = "$repository\docs\tutorials\first-volume-windows.md"
$Results = (New-Item "$repository\artifacts\windows" -ItemType Directory -Force).FullName
Get-ChildItem $Results | Remove-Item -Recurse -Force
$Work = (New-Item $Work -ItemType Directory).FullName
$Tree = "$Work\tree"
$Disks = "$Work\meta.vhdx", "$Work\data.vhdx"
$State = @{ Installed = "$Work\ScoutFs.msi"; Devices = @() }

$null = Start-Transcript "$Results\transcript.txt"
Push-Location $Work
try {
    # Users can write to new folders in C:\, and elevated nodes refuse certificates from such a folder.
    Invoke-Program icacls.exe $Work, '/inheritance:r', '/grant', "*${Administrators}:(OI)(CI)F",
        "*${LocalSystem}:(OI)(CI)F"
    $failures = Invoke-Steps $Steps @($Steps.Keys | Where-Object { $_ -notin $skipped }) $RequiredStep { Reset-Nodes }
    if ($skipped) { Write-Host "Skipped: $skipped" }
} finally {
    Pop-Location
    $ErrorActionPreference = 'Continue'
    Stop-Service ScoutFs -ErrorAction Ignore
    foreach ($path in $Disks) { if (Test-Path $path) { $null = Dismount-DiskImage -ImagePath $path } }
    Copy-Item "$Work\*.log", "$ConfigurationFolder\log" $Results -Recurse
    Get-WinEvent -FilterHashtable @{ LogName = 'Application'; ProviderName = 'ScoutFs' } -ErrorAction Ignore |
        Format-List TimeCreated, Id, Message | Out-File "$Results\events.txt"
    $null = Stop-Transcript
}
exit [int] ($failures -gt 0)
