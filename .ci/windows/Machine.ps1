# Operations on the Windows test machine: downloads, packages, the service, disks and permissions.

$Administrators = 'S-1-5-32-544'
$LocalSystem = 'S-1-5-18'
$ConfigurationFolder = "$env:ProgramData\ScoutFs"

$Releases = 'https://github.com/winfsp/winfsp/releases/download'
# The hashes are those in the winget manifests of WinFsp.WinFsp.
$Downloads = @{
    '2.1' = 'v2.1/winfsp-2.1.25156.msi', '073A70E00F77423E34BED98B86E600DEF93393BA5822204FAC57A29324DB9F7A'
    '2.2' = 'v2.2/winfsp-2.2.26323.msi', '36CE01F9EEDBBE6842B7FB4BEDC79D7D4F71983E8ACEB6877B46A07B331C7E19'
    tests = 'v2.2/winfsp-tests-2.2.26323.zip', '17BDAE984B2683F9A6E37D3B2D394C7FBD71CB9295C4B450370641648A8A0276'
}

# Downloads into the work folder and returns the path.
function Get-Download([string] $Name) {
    $address, $hash = $Downloads[$Name]
    $path = Join-Path $Work ($address -split '/')[-1]
    [Net.ServicePointManager]::SecurityProtocol = [Net.SecurityProtocolType]::Tls12
    Invoke-WebRequest "$Releases/$address" -OutFile $path -UseBasicParsing
    Assert-Equal (Get-FileHash $path -Algorithm SHA256).Hash $hash "The SHA-256 of $path"
    $path
}

# Runs Windows Installer with the log NAME.log. msiexec has its own quoting rules, so the arguments are one string.
function Invoke-Installer([string] $Name, [string] $Arguments, [int] $ExitCode = 0) {
    Write-Host "> msiexec $Arguments"
    $log = Join-Path $Work "$Name.log"
    $process = Start-Process msiexec -Wait -PassThru -ArgumentList "$Arguments /qn /l*v `"$log`""
    Assert-Equal $process.ExitCode $ExitCode "The exit code of msiexec (see $log)"
}

function Get-Node([string] $Drive) {
    try {
        ConvertFrom-JsonArray (Invoke-ScoutFs status --json $Drive) | Where-Object state -eq 'mounted'
    } catch {
        # Nothing is mounted there yet.
        Start-Sleep 1
    }
}

function Wait-Drive([string] $Drive) {
    Wait-Until "$Drive is mounted" 300 { (Get-Node $Drive) -and [IO.Directory]::Exists("$Drive\") }
}

function Start-Drive {
    Start-Service ScoutFs
    Wait-Drive S:
}

# Returns when all volumes are unmounted.
function Stop-Drive { Invoke-ScoutFs setup --stop-service }

# Ends the nodes that a failed step has left. A hung S: or an occupied T: would fail the following steps too.
function Reset-Nodes {
    try { Stop-Drive } catch { Write-Host "The service does not stop, so its nodes are killed: $_" }
    Get-Process scoutfsd -ErrorAction Ignore | Stop-Process -Force
}

# The reasons why Defender would not scan a file that an application opens.
function Get-DefenderGap {
    $status, $preference = (Get-MpComputerStatus), (Get-MpPreference)
    if ($status.AMRunningMode -ne 'Normal') { "its mode is '$($status.AMRunningMode)'" }
    foreach ($name in 'RealTimeProtectionEnabled', 'OnAccessProtectionEnabled') {
        if (-not $status.$name) { "$name is false" }
    }
    foreach ($path in $preference.ExclusionPath) { "it excludes $path" }
}

# Runner images turn real-time scanning off, exclude whole drives, and may force the passive mode.
function Enable-Defender([int] $Seconds = 120) {
    $policy = 'HKLM:\SOFTWARE\Policies\Microsoft\Windows Advanced Threat Protection'
    if (Test-Path $policy) { Set-ItemProperty $policy ForceDefenderPassiveMode 0 -Type DWord }
    foreach ($path in (Get-MpPreference).ExclusionPath) { Remove-MpPreference -ExclusionPath $path }
    Set-MpPreference -DisableRealtimeMonitoring $false -DisableBehaviorMonitoring $false -DisableIOAVProtection $false
    try {
        Wait-Until 'Defender scans files' $Seconds { -not (Get-DefenderGap) }
    } catch {
        throw "Defender does not scan files: $((Get-DefenderGap) -join '; '). Correct that, or use -Skip defender."
    }
}

function Assert-Consistent([string[]] $Devices) {
    Stop-Drive
    Invoke-ScoutFs check $Devices[0] $Devices[1]
}

# Attaches a virtual disk and returns its disk number.
function Mount-TestDisk([string] $Path) {
    $null = Mount-DiskImage -ImagePath $Path -NoDriveLetter
    (Get-DiskImage -ImagePath $Path).Number
}

# Creates and attaches a dynamic VHDX of 64 GiB and returns its disk number.
function New-TestDisk([string] $Path) {
    if ($SectorBytes -eq 512) {
        Set-Content "$Path.txt" "create vdisk file=`"$Path`" maximum=65536 type=expandable" -Encoding Ascii
        $null = Invoke-Program diskpart.exe '/s', "$Path.txt"
    } else {
        # diskpart cannot set the sector size.
        $null = New-VHD $Path -Dynamic -SizeBytes 64GB -LogicalSectorSizeBytes 4096 -PhysicalSectorSizeBytes 4096
    }
    Mount-TestDisk $Path
}

function Get-DiskId([int] $Number) {
    $id = (ConvertFrom-JsonArray (Invoke-ScoutFs disks --json "\\.\PhysicalDrive$Number")).id
    Assert-That $id "Disk $Number has no unique ID."
    $id
}

function Set-DiskOffline([int] $Number) {
    Set-Disk -Number $Number -IsOffline $true
    Set-Disk -Number $Number -IsReadOnly $false
}

function Get-AccessRule([string] $Path) {
    (Get-Acl -LiteralPath $Path).GetAccessRules($true, $true, [Security.Principal.SecurityIdentifier])
}

# Administrators own the folder, it inherits nothing, and others have no more than $Allowed.
function Assert-Protected([string] $Path, [Security.AccessControl.FileSystemRights] $Allowed) {
    $acl = Get-Acl -LiteralPath $Path
    Write-Host "$Path $($acl.Sddl)"
    Assert-Equal $acl.GetOwner([Security.Principal.SecurityIdentifier]) $Administrators "The owner of $Path"
    Assert-That $acl.AreAccessRulesProtected "$Path inherits permissions."
    foreach ($rule in Get-AccessRule $Path) {
        $isTrusted = $rule.IdentityReference.Value -in $Administrators, $LocalSystem
        $excess = [int] $rule.FileSystemRights -band -bnot [int] $Allowed
        Assert-That ($isTrusted -or $excess -eq 0) "$($rule.IdentityReference) has $($rule.FileSystemRights) on $Path."
    }
}

function Assert-Firewall([string] $Ports) {
    foreach ($protocol in 'TCP', 'UDP') {
        $rules = @(Get-NetFirewallRule -DisplayName "ScoutFS cluster ($protocol)")
        Assert-Equal $rules.Count 1 "The number of $protocol rules"
        Assert-Equal $rules[0].Profile 'Any' "The profile of the $protocol rule"
        Assert-Equal ($rules[0] | Get-NetFirewallPortFilter).LocalPort $Ports "The port of the $protocol rule"
        $program = ($rules[0] | Get-NetFirewallApplicationFilter).Program
        Assert-That ($program -like '*\ScoutFs\scoutfsd.exe') "The $protocol rule is for $program."
    }
}

function Assert-Reserved([string] $Meta, [string] $Data, [bool] $Expected) {
    $shown = @((ConvertFrom-Json (Invoke-ScoutFs reservation show --json $Meta $Data)).disks)
    Assert-Equal $shown.reserved "$Expected $Expected" 'Whether the disks are reserved'
}

function New-WorkFolder([string] $Name) { (New-Item "$Work\$Name" -ItemType Directory).FullName }

# Runs code, which can call the functions of these scripts, as a new member of Users. It starts in an empty folder.
function Invoke-AsUser([scriptblock] $Code) {
    $name = "scoutfs$(Get-Random -Maximum 1000000)"
    $password = ConvertTo-SecureString "Aa1!$([guid]::NewGuid())" -AsPlainText -Force
    $account = New-LocalUser $name -Password $password
    try {
        Add-LocalGroupMember -SID S-1-5-32-545 -Member $account
        # Outside the work folder, which only administrators can read.
        $top = (New-Item "$Work-$name" -ItemType Directory).FullName
        $null = Invoke-Program icacls.exe $top, '/grant', "*$($account.SID):(OI)(CI)F"
        Copy-Item "$PSScriptRoot\*.ps1" $top
        Set-Content "$top\Run.ps1" @'
$ErrorActionPreference = 'Stop'
$env:Path += ";$env:ProgramFiles\ScoutFs"
foreach ($name in 'Common', 'Machine', 'Scenarios') { . "$PSScriptRoot\$name.ps1" }
'@, "$Code"
        Invoke-Program powershell.exe '-NoProfile', '-ExecutionPolicy', 'Bypass', '-File', "$top\Run.ps1" `
            -Folder (New-Item "$top\work" -ItemType Directory).FullName -User (New-Object pscredential $name, $password)
    } finally {
        Remove-LocalUser $name
    }
}

function Get-OwnAddress {
    $route = Get-NetRoute -DestinationPrefix 0.0.0.0/0 | Sort-Object RouteMetric | Select-Object -First 1
    @(Get-NetIPAddress -InterfaceIndex $route.InterfaceIndex -AddressFamily IPv4)[0].IPAddress
}

# Runs the recall checks, also through SMB, with other mount options for S:. $Way is what "status" must report.
function Test-LongWaits([string] $Way, [string] $Options) {
    $file = Join-Path $ConfigurationFolder 'scoutfs.json'
    $original = [IO.File]::ReadAllText($file)
    $volume = @{ meta = $State.Devices[0]; data = $State.Devices[1]; mountPoint = 'S:'; options = $Options }
    Stop-Drive
    try {
        [IO.File]::WriteAllText($file, (ConvertTo-Json @{ volumes = @{ archive = $volume } } -Depth 3))
        Start-Drive
        Invoke-SelfTest "waits-in-$Way" S:\ --only 'recall,smb' --allow-disruption
        Assert-Equal (Get-Node S:).recall_waits $Way 'The call in which recalls wait'
        Assert-Checked "waits-in-$Way" 'recall', 'smb'
    } finally {
        [IO.File]::WriteAllText($file, $original)
        Stop-Drive
    }
}

# Mounts a new volume on two nodes, at the drives or directories given, and tests it through both.
function Test-TwoNodes([string] $Folder, [string] $Address, [string[]] $MountPoints) {
    $meta, $data, $certificates = foreach ($name in 'meta.img', 'data.img', 'certs') { Join-Path $Folder $name }
    Invoke-ScoutFs mkfs --create '16G' -A -Q "0,$Address,5010" -Q "1,$Address,5011" $meta $data
    Invoke-ScoutFs cert authority $certificates $meta
    $mounted = @()
    try {
        foreach ($slot in 0, 1) {
            Invoke-ScoutFs cert node $certificates "node$slot" $Address
            $node = Join-Path $certificates "node$slot"
            $options = "cluster,quorum_slot_nr=$slot,cluster_authority=$(Join-Path $certificates 'authority.crt')," +
                "cluster_certificate=$node.crt,cluster_key=$node.key"
            Invoke-ScoutFs mount $meta $data $MountPoints[$slot] -o $options
            $mounted = @($MountPoints[$slot]) + $mounted
        }
        $first, $second = foreach ($point in $MountPoints) { $point + [IO.Path]::DirectorySeparatorChar }
        New-TestTree "${first}tree"
        Assert-SameTree $Tree "${second}tree"
        $run = Split-Path $Folder -Leaf
        Invoke-SelfTest $run $first $second --no-speed
    } finally {
        foreach ($point in $mounted) { Invoke-ScoutFs umount $point --force }
    }
    Invoke-ScoutFs check $meta $data
}
