# Test logic that does not depend on Windows. Tests/Suites/ScoutFs.PowerShell.Tests runs it on Linux too.
# All scripts in this folder must work in Windows PowerShell 5.1, which reads them as ASCII.

function Assert-That($Condition, [string] $Failure) {
    if (-not $Condition) { throw $Failure }
}

function Assert-Equal($Actual, $Expected, [string] $Subject) {
    Assert-That ("$Actual" -ceq "$Expected") "$Subject is '$Actual'; expected '$Expected'."
}

function Assert-Fails([string] $Pattern, [scriptblock] $Action) {
    $message = try { $null = & $Action; 'no error' } catch { "error: $_" }
    Assert-That ($message -match "(?s)^error: .*($Pattern)") "Expected an error with '$Pattern', but got $message"
}

function Wait-Until([string] $What, [int] $Seconds, [scriptblock] $Test) {
    $clock = [Diagnostics.Stopwatch]::StartNew()
    while (-not (& $Test)) {
        if ($clock.Elapsed.TotalSeconds -ge $Seconds) { throw "Timed out after $Seconds s waiting until $What." }
        Start-Sleep -Milliseconds 100
    }
}

# Quotes one argument by the rules of CommandLineToArgvW.
function ConvertTo-Argument([string] $Text) {
    if ($Text -match '^[^\s"]+$') { return $Text }
    '"' + ($Text -replace '(\\*)"', '$1$1\"' -replace '(\\+)$', '$1$1') + '"'
}

# Runs a program and returns its standard output. Fails on a timeout or an exit code other than 0. $OutputFile
# receives that output even then.
function Invoke-Program(
    [string] $Program, [string[]] $Arguments, [int] $Seconds = 1200, [string] $Folder, [pscredential] $User,
    [string] $OutputFile
) {
    $path = @(Get-Command $Program -CommandType Application -ErrorAction Stop)[0].Path
    $line = @(foreach ($argument in $Arguments) { ConvertTo-Argument $argument }) -join ' '
    Write-Host "> $Program $line"
    $start = New-Object Diagnostics.ProcessStartInfo $path, $line
    $start.WorkingDirectory = if ($Folder) { $Folder } else { $PWD.ProviderPath }
    $start.UseShellExecute = $false
    if ($User) {
        $start.Domain, $start.UserName, $start.Password = '.', $User.UserName, $User.Password
        $start.LoadUserProfile = $true
    }
    $start.RedirectStandardOutput = $start.RedirectStandardError = $true
    $start.StandardOutputEncoding = $start.StandardErrorEncoding = [Text.Encoding]::UTF8
    $process = [Diagnostics.Process]::Start($start)
    try {
        $streams = $process.StandardOutput.ReadToEndAsync(), $process.StandardError.ReadToEndAsync()
        $failure = if (-not $process.WaitForExit($Seconds * 1000)) {
            $process.Kill()
            "did not exit within $Seconds s"
        } elseif ($process.ExitCode -ne 0) {
            "failed with exit code $($process.ExitCode)"
        }
        # A daemon that the program has started may have inherited the pipes.
        $output, $errors = foreach ($stream in $streams) { if ($stream.Wait(10000)) { $stream.Result } else { '' } }
        if ($OutputFile) { [IO.File]::WriteAllText($OutputFile, $output) }
        if ($failure) { throw "$Program $line ${failure}:`n$output$errors" }
        if ($errors) { Write-Host $errors }
        $output
    } finally {
        $process.Dispose()
    }
}

# Every call of these four functions is checked against the program's syntax. Quote arguments that contain commas.
function Invoke-ScoutFs { Invoke-Program scoutfs $args }

function Invoke-Archiver { Invoke-Program scoutfs-archiver $args }

# The first argument names the results: selftest-NAME.json and .txt. A failure fails the step, but does not end it.
function Invoke-SelfTest {
    $name, $words = $args
    $stem = Join-Path $Results "selftest-$name"
    try {
        $null = Invoke-Program scoutfs (@('selftest', '--json', '--report', "$stem.txt") + $words) `
            -Seconds 3600 -OutputFile "$stem.json"
    } catch {
        Add-StepFailure $_
    }
}

# Returns the running process. The first argument is the file for its output; errors go to FILE.errors.
function Start-ScoutFs {
    $log, $words = $args
    $line = @(foreach ($word in $words) { ConvertTo-Argument $word }) -join ' '
    Write-Host "> scoutfs $line"
    $process = Start-Process scoutfs $line -PassThru -NoNewWindow `
        -RedirectStandardOutput $log -RedirectStandardError "$log.errors"
    # Without an open handle, the exit code is lost.
    $null = $process.Handle
    $process
}

# A skipped check does not fail the self-test. In these groups of its results, only a documented limit may skip one.
function Assert-Checked([string] $Name, [string[]] $Groups) {
    $checks = (ConvertFrom-Json ([IO.File]::ReadAllText((Join-Path $Results "selftest-$Name.json")))).checks
    $gaps = foreach ($group in $Groups) {
        $members = @($checks | Where-Object name -Like "$group.*")
        if (-not $members) { "${group}: no such checks" }
        $members | Where-Object { $_.result -eq 'skipped' -and $_.detail -notlike 'documented limit:*' } |
            ForEach-Object { "$($_.name): $($_.detail)" }
    }
    Assert-That (-not $gaps) "The self-test '$Name' did not run:`n$($gaps -join "`n")"
}

# Windows PowerShell passes a JSON array on as one object; this returns its elements.
function ConvertFrom-JsonArray([string] $Text) {
    foreach ($element in (ConvertFrom-Json $Text)) { $element }
}

# The PowerShell code blocks in one "## " section of a Markdown file.
function Get-GuideBlock([string] $Path, [string] $Section) {
    $text = [IO.File]::ReadAllText($Path) -replace "`r"
    $body = [regex]::Match($text, '(?ms)^## ' + [regex]::Escape($Section) + '$(.*?)(?=^## |\z)').Groups[1].Value
    $blocks = [regex]::Matches($body, '(?ms)^```powershell\n(.*?)^```$')
    Assert-That ($blocks.Count -gt 0) "$Path has no PowerShell code in a section '$Section'."
    foreach ($block in $blocks) { $block.Groups[1].Value }
}

# Runs code blocks in one scope, statement by statement, and stops at the first failure. $Values replaces the examples
# that a reader would replace.
function Invoke-Guide([string[]] $Blocks, [hashtable] $Values) {
    $guideCode = $Blocks -join "`n"
    foreach ($example in $Values.Keys) {
        Assert-That $guideCode.Contains($example) "The guide no longer contains the example $example."
        $guideCode = $guideCode.Replace($example, $Values[$example])
    }
    $ErrorActionPreference = 'Stop'
    foreach ($guideStatement in [scriptblock]::Create($guideCode).Ast.EndBlock.Statements) {
        Write-Host "PS> $guideStatement"
        $global:LASTEXITCODE = 0
        . ([scriptblock]::Create($guideStatement.Extent.Text)) | Out-Host
        Assert-Equal $global:LASTEXITCODE 0 "The exit code of '$guideStatement'"
    }
}

# The state and the accepted controls in the output of "sc.exe query".
function ConvertFrom-ScQuery([string] $Text) {
    $found = $Text -cmatch '(?m):\s+[1-7]\s+(STOPPED|RUNNING|PAUSED|\w+_PENDING)\s*(?:\(([A-Z_, ]+)\))?'
    Assert-That $found "sc.exe reported no service state: $Text"
    [pscustomobject] @{ State = $Matches[1]; Controls = @("$($Matches[2])" -split ',\s*' -ne '') }
}

# Bytes that depend only on the seed.
function New-Content([int] $Seed, [int] $Length) {
    $bytes = New-Object byte[] $Length
    (New-Object Random $Seed).NextBytes($bytes)
    , $bytes
}

# Files with sizes around the block and transfer sizes, an empty directory, and names outside ASCII.
function New-TestTree([string] $Root) {
    $seed = 0
    foreach ($name in 'plain', 'with space/nested/deep', "gr$([char] 0xfc)n-$([char] 0x65e5)$([char] 0x672c)") {
        $folder = [IO.Directory]::CreateDirectory((Join-Path $Root $name)).FullName
        foreach ($length in 0, 1, 4095, 4096, 4097, 65537, (1MB + 1), 5MB) {
            $seed++
            [IO.File]::WriteAllBytes((Join-Path $folder "$length.bin"), (New-Content $seed $length))
        }
    }
    $null = [IO.Directory]::CreateDirectory((Join-Path $Root 'empty'))
}

# One line for each file, as sha256sum prints it, and one for each directory.
function Get-TreeListing([string] $Root) {
    $top = (Get-Item -LiteralPath $Root).FullName.TrimEnd('\', '/')
    foreach ($item in Get-ChildItem -LiteralPath $top -Recurse -Force) {
        $name = $item.FullName.Substring($top.Length + 1).Replace('\', '/')
        if ($item.PSIsContainer) { "$name/" }
        else { (Get-FileHash -LiteralPath $item.FullName -Algorithm SHA256).Hash.ToLowerInvariant() + "  $name" }
    }
}

function Assert-SameTree([string] $Expected, [string] $Actual) {
    $wanted = @(Get-TreeListing $Expected)
    $found = @(Get-TreeListing $Actual)
    Assert-That ($wanted.Count -gt 0) "$Expected is empty."
    $differences = @($wanted | Where-Object { $found -cnotcontains $_ } | ForEach-Object { "missing: $_" }) +
        @($found | Where-Object { $wanted -cnotcontains $_ } | ForEach-Object { "unexpected: $_" })
    Assert-That ($differences.Count -eq 0) "$Actual differs from ${Expected}:`n$($differences -join "`n")"
}

function Get-RecordContent([int] $Number) { New-Content $Number (1 + $Number * 7919 % 300000) }

# Writes and flushes numbered files in the background until it is stopped or a call fails. State.Flushed counts the
# files whose flush has returned: these must survive any crash.
function Start-Writer([string] $Folder) {
    $null = [IO.Directory]::CreateDirectory($Folder)
    $state = [hashtable]::Synchronized(@{ Flushed = 0; Stop = $false; Failure = $null })
    $shell = [powershell]::Create().AddScript({
        param($Common, $Folder, $State)
        try {
            . $Common
            while (-not $State.Stop) {
                $number = $State.Flushed + 1
                $bytes = Get-RecordContent $number
                $file = [IO.File]::Create((Join-Path $Folder "$number.bin"))
                try {
                    $file.Write($bytes, 0, $bytes.Length)
                    $file.Flush($true)
                } finally {
                    $file.Dispose()
                }
                $State.Flushed = $number
            }
        } catch {
            $State.Failure = "$_"
        }
    }.ToString()).AddArgument((Join-Path $PSScriptRoot 'Common.ps1')).AddArgument($Folder).AddArgument($state)
    [pscustomobject] @{ State = $state; Shell = $shell; Run = $shell.BeginInvoke() }
}

function Assert-Flushed([string] $Folder, [int] $Count) {
    Assert-That ($Count -gt 0) 'The writer flushed no file.'
    foreach ($number in 1..$Count) {
        $path = Join-Path $Folder "$number.bin"
        Assert-That ([IO.File]::Exists($path)) "$path was flushed and is now missing."
        $actual = [Convert]::ToBase64String([IO.File]::ReadAllBytes($path))
        Assert-That $actual.Equals([Convert]::ToBase64String((Get-RecordContent $number))) `
            "$path was flushed and now has other data."
    }
}

# Causes a fault under writes. After $Recover has returned, the writer must not hang, every flushed file must be intact,
# and the volume must accept writes.
function Test-FaultUnderWrites([string] $Folder, [scriptblock] $Fault, [scriptblock] $Recover) {
    $writer = Start-Writer $Folder
    try {
        Wait-Until 'the writer has flushed 20 files' 120 { $writer.State.Flushed -ge 20 -or $writer.Run.IsCompleted }
        Assert-That (-not $writer.State.Failure) "The writer failed before the fault: $($writer.State.Failure)"
        & $Fault
    } finally {
        $writer.State.Stop = $true
    }
    & $Recover
    Wait-Until 'the last write has returned' 120 { $writer.Run.IsCompleted }
    $writer.Shell.Dispose()
    Write-Host "Flushed $($writer.State.Flushed) files. Error seen by the writer: $($writer.State.Failure)"
    Assert-Flushed $Folder $writer.State.Flushed
    [IO.File]::WriteAllText((Join-Path $Folder 'after.txt'), 'written after the fault')
}

# Fails the step that Invoke-Steps is running.
function Add-StepFailure([Management.Automation.ErrorRecord] $Failure) {
    Write-Host "FAILED: $Failure`n$($Failure.ScriptStackTrace)"
    $stepFailures.Add("$Failure")
}

# Runs named script blocks in order and prints a summary. Returns the number that failed or did not run. A failure of
# a step in $Required ends the run. $Reset runs after each failed step. steps.json is rewritten after every step, so
# that it exists even if a later one hangs.
function Invoke-Steps(
    [Collections.IDictionary] $Table, [string[]] $Names, [string[]] $Required, [scriptblock] $Reset = { }
) {
    $outcomes = @(foreach ($stepName in $Names) {
        [pscustomobject] @{ Step = $stepName; Result = 'not run'; Seconds = 0; Failure = '' }
    })
    foreach ($outcome in $outcomes) {
        Write-Host "=== $($outcome.Step)"
        $stepClock = [Diagnostics.Stopwatch]::StartNew()
        $stepFailures = New-Object Collections.Generic.List[string]
        try { & $Table[$outcome.Step] | Out-Host } catch { Add-StepFailure $_ }
        $outcome.Result = if ($stepFailures.Count) { 'FAILED' } else { 'passed' }
        $outcome.Seconds, $outcome.Failure = [int] $stepClock.Elapsed.TotalSeconds, ($stepFailures -join "`n")
        [IO.File]::WriteAllText((Join-Path $Results 'steps.json'), (ConvertTo-Json $outcomes))
        if ($stepFailures.Count -eq 0) { continue }
        try { & $Reset | Out-Host } catch { Write-Host "Cleaning up after the step failed too: $_" }
        if ($Required -contains $outcome.Step) { break }
    }
    $outcomes | Format-Table Step, Result, Seconds | Out-Host
    @($outcomes | Where-Object Result -ne 'passed').Count
}
