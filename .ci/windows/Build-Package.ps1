<#
.SYNOPSIS
Builds artifacts\msi\ScoutFs.msi against the real winfsp.net package, and new.msi, the same with a higher version.

.DESCRIPTION
Needs the .NET SDK and the WiX Toolset 3.14. Signs with the certificate in SCOUTFS_SIGN_PFX_BASE64 (password in
SCOUTFS_SIGN_PFX_PASSWORD) if that variable is set.
#>
param(
    # Instead of building, runs the validation rules of Windows Installer (ICEs) on ScoutFs.msi.
    [switch] $Validate
)

$ErrorActionPreference = 'Stop'
. "$PSScriptRoot\Common.ps1"

$imported = $null
Push-Location "$PSScriptRoot\..\.."
try {
    if ($Validate) {
        Invoke-Program "$env:WIX\bin\smoke.exe" '-nologo', 'artifacts\msi\ScoutFs.msi'
        return
    }
    if ($env:SCOUTFS_SIGN_PFX_BASE64) {
        $bytes = [Convert]::FromBase64String($env:SCOUTFS_SIGN_PFX_BASE64)
        $imported = [Security.Cryptography.X509Certificates.X509Certificate2]::new(
            $bytes, "$env:SCOUTFS_SIGN_PFX_PASSWORD", 'UserKeySet, PersistKeySet')
        $store = Get-Item Cert:\CurrentUser\My
        $store.Open('ReadWrite')
        $store.Add($imported)
        $store.Close()
        $env:SCOUTFS_SIGN_CERTIFICATE = $imported.Thumbprint
        $tools = Get-Item "${env:ProgramFiles(x86)}\Windows Kits\10\bin\*\x64\signtool.exe" | Select-Object -Last 1
        $env:Path += ";$($tools.DirectoryName)"
    }

    # MSBuild reads properties from the environment.
    $env:HasWinFspNet = 'true'
    dotnet run build.cs msi
    Assert-Equal $LASTEXITCODE 0 'The exit code of the build'
    Invoke-Program artifacts\bin\ScoutFs.Installer\release\ScoutFs.Installer.exe 'artifacts\msi',
        'artifacts\msi\new.msi', '99.0.0'
} finally {
    $env:HasWinFspNet = $null
    if ($imported) { Remove-Item "Cert:\CurrentUser\My\$($imported.Thumbprint)" -DeleteKey }
    Pop-Location
}
