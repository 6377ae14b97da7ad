# Decides whether a service that runs as SYSTEM can be installed in a folder. The installer runs it before any program
# from that folder, because such a program would load whatever library a user had put there.
#
# Returns 0: safe; 2: users own or can change the folder or something in it; 3: users can replace a parent folder;
# 4: the path or the folder contains a link.
#
# The builder joins the lines for a command line: end statements with semicolons, keep comments on lines of their own,
# and use no double quotes or square brackets. Call no .NET methods, which application control forbids.
param($folder);
$ErrorActionPreference = 'Stop';
# The installer passes on the environment of the user who started it.
$env:PSModulePath = $PSHOME + '/Modules';
# SYSTEM, Administrators, Administrator, Domain Admins, CREATOR OWNER and TrustedInstaller.
$trusted = 'SY', 'BA', 'LA', 'DA', 'CO', 'S-1-5-80-956008885-3418522649-1831038044-1853292631-2271478464';
$bits = @{
    CC = 1; DC = 2; LC = 4; SW = 8; RP = 0x10; WP = 0x20; DT = 0x40; LO = 0x80; CR = 0x100;
    SD = 0x10000; RC = 0x20000; WD = 0x40000; WO = 0x80000;
    FR = 0x120089; FW = 0x120116; FX = 0x1200a0; GR = 0x120089; GW = 0x120116; GX = 0x1200a0
};
# FILE_DELETE_CHILD, WRITE_DAC, WRITE_OWNER and GENERIC_ALL. DELETE matters everywhere but at the root of a drive.
$replace = 0x100c0040;
$delete = 0x10000;
# FILE_WRITE_DATA, FILE_APPEND_DATA, FILE_WRITE_EA, FILE_WRITE_ATTRIBUTES and GENERIC_WRITE.
$write = 0x40000116;

function Test-Open($path, $forbidden) {
    if ((Get-Acl -LiteralPath $path).Sddl -cnotmatch '^O:(.+?)(?:G:.+?)?D:(?:P|AI|AR)*\((.+)\)$') { return $true };
    $owner = $Matches.1;
    $entries = $Matches.2 -split '\)\(';
    if ($owner -notin $trusted) { return $true };
    foreach ($entry in $entries) {
        $type, $flags, $rights, $null, $null, $account, $null = $entry -split ';';
        if ($type -notin 'A', 'XA' -or $account -in $trusted -or $flags -match '^(..)*IO') { continue };
        $mask = 0;
        if ($rights -like '0x*') { $mask = $rights } else {
            foreach ($name in $rights -split '(..)' -ne '') {
                # FA, GA and names that are not known count as full control.
                if ($bits.$name) { $mask = $mask -bor $bits.$name } else { return $true }
            }
        };
        if ($mask -band $forbidden) { return $true }
    };
    $false
};

while (-not (Test-Path -LiteralPath $folder)) { $folder = Split-Path $folder; $isMissing = $true };
$parent = Get-Item -LiteralPath $folder -Force;
if (-not $isMissing) {
    foreach ($item in @($parent) + @(Get-ChildItem -LiteralPath $folder -Force -Recurse)) {
        if ($item.Attributes -match 'ReparsePoint') { return 4 };
        if (Test-Open $item.FullName ($replace -bor $delete -bor $write)) { return 2 }
    };
    $parent = $parent.Parent
};
while ($parent) {
    if ($parent.Attributes -match 'ReparsePoint') { return 4 };
    $forbidden = $replace;
    if ($parent.Parent) { $forbidden = $replace -bor $delete };
    if (Test-Open $parent.FullName $forbidden) { return 3 };
    $parent = $parent.Parent
};
0
