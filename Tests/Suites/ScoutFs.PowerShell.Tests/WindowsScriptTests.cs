using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation.Language;
using NUnit.Framework;
using ScoutFs.Cli.Shared;

namespace ScoutFs.PowerShell.Tests;

/// <summary>The scripts of .ci/windows and the PowerShell code in the manual, as far as they can be tested without
/// Windows.</summary>
[Platform("Linux")]
internal sealed class WindowsScriptTests
{
    // The pages with PowerShell code.
    private const string Guides = """
        'tutorials/first-volume-windows', 'how-to/install-windows', 'how-to/monitor', 'how-to/prepare-disks',
        'how-to/share-over-smb', 'how-to/use-powershell', 'tutorials/archive-on-windows',
        'tutorials/three-node-cluster', 'how-to/use-the-console'
        """;

    // Commands that only Windows has.
    private const string WindowsCommands = """
        Add-IscsiVirtualDiskTargetMapping Connect-IscsiTarget Disconnect-IscsiTarget Dismount-DiskImage Expand-Archive
        Get-Acl Get-Disk Get-DiskImage Get-InitiatorPort Get-IscsiSession Get-NetFirewallApplicationFilter
        Get-NetFirewallPortFilter Get-NetFirewallRule Get-NetIPAddress Get-NetRoute Get-Service Get-WinEvent
        Install-WindowsFeature Mount-DiskImage New-IscsiServerTarget New-IscsiTargetPortal New-IscsiVirtualDisk
        New-NetFirewallRule New-SmbShare New-VHD Remove-IscsiServerTarget Remove-IscsiVirtualDisk Remove-NetFirewallRule
        Restart-Service Set-Disk Set-MPIOSetting Set-StorageSetting Start-Service Stop-Service
        Add-LocalGroupMember Grant-SmbShareAccess New-LocalUser Remove-LocalUser Remove-SmbShare
        Get-MpComputerStatus Get-MpPreference Remove-MpPreference Set-MpPreference
        """;

    private Shell _shell = null!;
    private string _folder = null!;

    private static string[] Scripts => Directory.GetFiles(Path.Combine(Shell.Repository, ".ci", "windows"), "*.ps1");

    private IEnumerable<Ast> Sources =>
    [
        .. Scripts.Select(path => Parse(File.ReadAllText(path))),
        Parse(File.ReadAllText(Path.Combine(Shell.Repository, "Installer", "CheckInstallFolder.ps1"))),
        .. _shell.Run($$"""
            $pages = {{Guides}} | ForEach-Object { "$repository/docs/$_.md" }
            Select-String '^## (.*)' -Path $pages -CaseSensitive | ForEach-Object {
                try { Get-GuideBlock $_.Path $_.Matches[0].Groups[1].Value } catch { }
            }
            """).Select(block => Parse((string)block.BaseObject)),
    ];

    [OneTimeSetUp]
    public void Start()
    {
        _shell = new Shell();
        _shell.Set("repository", Shell.Repository);
        _ = _shell.Run("""
            $ErrorActionPreference = 'Stop'
            foreach ($name in 'Common', 'Machine', 'Scenarios', 'Steps') { . $repository/.ci/windows/$name.ps1 }
            """);
    }

    [OneTimeTearDown]
    public void End() => _shell.Dispose();

    [SetUp]
    public void Create() => _shell.Set("here", _folder = Directory.CreateTempSubdirectory("scoutfs-script-").FullName);

    [TearDown]
    public void Delete() => Directory.Delete(_folder, recursive: true);

    [Test]
    public void Sources_All_UseOnlySyntaxOfWindowsPowerShell()
    {
        string fence = Path.Combine(Shell.Repository, "Installer", "Fencing", "fence-hyperv.ps1");
        Ast[] sources = [.. Sources, Parse(File.ReadAllText(fence))];
        Assert.That(sources.SelectMany(FindNewSyntax), Is.Empty);
        Assert.That(sources.Where(source => !source.Extent.Text.All(char.IsAscii)), Is.Empty);
        Assert.That(FindNewSyntax(Parse("$a ? 1 : 2; a && b; $a ?? 1; $a ??= 1; ${a}?.b")), Has.Exactly(5).Items);
    }

    [Test]
    public void Commands_All_ExistWithTheirParameters()
    {
        // CheckInstallFolder.ps1 defines Test-Open; -DeleteKey and -Type come from providers of Windows.
        string[] wrappers = ["Invoke-ScoutFs", "Start-ScoutFs", "Invoke-Archiver", "Invoke-SelfTest"];
        string[] programs = ["dotnet", "scoutfs", "scoutfs-archiver"];
        string[] others = [.. WindowsCommands.Split(), .. wrappers, .. programs, "Test-Open"];
        _shell.Set("calls", Calls().Where(call => !others.Contains(call.GetCommandName())).ToArray());
        var faults = _shell.Run("""
            foreach ($call in $calls) {
                $known = @((Get-Command $call.GetCommandName()).Parameters.Keys) + 'DeleteKey', 'Type'
                foreach ($name in $call.CommandElements.ParameterName) {
                    if ($name -and $name -notin $known) { "-$name in $call" }
                }
            }
            """);
        Assert.That(faults, Is.Empty);
    }

    [Test]
    public void CommandLines_All_AreAcceptedByScoutFs()
    {
        string[][] lines =
        [
            .. LinesOf("scoutfs"), .. LinesOf("Invoke-ScoutFs"),
            .. LinesOf("Start-ScoutFs").Select(line => line[1..]),
            .. LinesOf("Invoke-SelfTest").Select(line => line[1..].Prepend("selftest").ToArray()),
        ];
        Assert.That(lines, Has.Length.GreaterThan(20));
        foreach (string[] line in lines)
        {
            var parse = Cli.Program.CreateRoot().Parse(line);
            Assert.That(parse.Errors, Is.Empty, string.Join(' ', line));
            Assert.That(CliErrors.FindUnknownOption(parse, line), Is.Null, string.Join(' ', line));
        }
    }

    // The reference is generated from the archiver's parser. Options that commands share are in each synopsis.
    [Test]
    public void CommandLines_OfTheArchiver_AreInItsReference()
    {
        string[] sections = File.ReadAllText(Path.Combine(Shell.Repository, "docs/reference/archiver-commands.md"))
            .Split("### scoutfs-archiver ");
        Assert.That(LinesOf("Invoke-Archiver"), Is.Not.Empty);
        foreach (string[] line in LinesOf("Invoke-Archiver").Concat(LinesOf("scoutfs-archiver")))
        {
            string section = sections.Single(text => text.StartsWith(line[0] + "\n", StringComparison.Ordinal));
            foreach (string option in line.Where(word => word.StartsWith('-')))
                Assert.That(section, Does.Match($@"[`\[]{option}[ `\]]"));
        }
    }

    [Test]
    public void ExpectedFailure_MissingOrDifferent_IsReported()
    {
        _ = _shell.Run("Assert-Fails denied { throw \"Access`nis denied\" }");
        Fails("Assert-Fails error { 'error' }", "got no error");
        Fails("Assert-Fails denied { throw 'missing' }", "got error: missing");
    }

    [Test]
    public void Guide_Run_SharesVariablesAndStopsAtAFailingProgram()
    {
        File.WriteAllText(Path.Combine(_folder, "guide.md"), """
            ## Before
            ```powershell
            throw 'another section'
            ```
            ## Steps
            ```powershell
            $name = 'example'
            ```
            ```json
            { "not": "code" }
            ```
            ```powershell
            Set-Content $here/first $name
            sh -c 'exit 3'
            Set-Content $here/second $name
            ```
            """ + "\n");
        Fails("Invoke-Guide (Get-GuideBlock $here/guide.md Steps) @{ example = 'mine' }", "is '3'");
        Assert.That(File.ReadAllText(Path.Combine(_folder, "first")), Is.EqualTo("mine\n"));
        Assert.That(Path.Combine(_folder, "second"), Does.Not.Exist);
        Fails("Invoke-Guide (Get-GuideBlock $here/guide.md Steps) @{ gone = 'mine' }", "no longer contains");
        Fails("Get-GuideBlock $here/guide.md Missing", "no PowerShell code");
    }

    [Test]
    public void Guide_Installation_WaitsAndChecksTheExitCode()
    {
        // Start-Process returns nothing without -PassThru, and a process has no exit code before it has exited.
        const string Install = """
            & {
                function Start-Process($FilePath, [switch] $Wait, [switch] $PassThru, $ArgumentList) {
                    if ($PassThru) { @{ ExitCode = $Wait ? $exitCode : $null } }
                }
                function Get-Item { @{ Name = 'winfsp.msi' } }
                $page = "$repository/docs/tutorials/first-volume-windows.md"
                $blocks = Get-GuideBlock $page 'From a bare server to a drive'
                Invoke-Guide $blocks[$step] @{}
            }
            """;
        foreach (int step in new[] { 0, 1 })
        {
            _ = _shell.Run($"$step = {step}; $exitCode = 0; {Install}");
            Fails($"$exitCode = 1618; {Install}", "exited with 1618");
        }
    }

    [TestCase("Set-Content $here/b/d/f other", "unexpected: ")]
    [TestCase("Remove-Item $here/b/d/f", "  d/f")]
    [TestCase("Rename-Item $here/b/d/f F", "  d/F")]
    [TestCase("Remove-Item $here/b/empty", "missing: empty/")]
    [TestCase("Set-Content $here/b/.hidden x", "  .hidden")]
    public void Trees_Different_AreReported(string change, string expected)
    {
        _ = _shell.Run("""
            New-Item $here/a/d, $here/a/empty -ItemType Directory
            Set-Content $here/a/d/f text
            Copy-Item $here/a $here/b -Recurse
            Assert-SameTree $here/a $here/b/
            """);
        Fails($"{change}; Assert-SameTree $here/a $here/b", expected);
    }

    [TestCase("", null)]
    [TestCase("Remove-Item $here/20.bin", "is now missing")]
    [TestCase("[IO.File]::WriteAllBytes(\"$here/7.bin\", [byte[]]::new((Get-Item $here/7.bin).Length))", "other data")]
    public void FaultUnderWrites_LostData_IsReported(string fault, string? expected)
    {
        string script = $"Test-FaultUnderWrites $here {{ {fault} }} {{ }}";
        if (expected is null)
            _ = _shell.Run(script);
        else
            Fails(script, expected);
    }

    [TestCase("4  RUNNING \r\n    (STOPPABLE, NOT_PAUSABLE, ACCEPTS_PRESHUTDOWN)", "RUNNING ACCEPTS_PRESHUTDOWN")]
    [TestCase("4  RUNNING \r\n    (STOPPABLE, NOT_PAUSABLE, ACCEPTS_SHUTDOWN)", "RUNNING ACCEPTS_SHUTDOWN")]
    [TestCase("3  STOP_PENDING \r\n    (NOT_STOPPABLE, IGNORES_SHUTDOWN)", "STOP_PENDING IGNORES_SHUTDOWN")]
    [TestCase("1  STOPPED ", "STOPPED ")]
    public void ScQuery_Output_IsParsed(string state, string expected)
    {
        _shell.Set("text", "\r\nSERVICE_NAME: ScoutFs \r\n  TYPE   : 10  WIN32_OWN_PROCESS  \r\n"
            + $"  STATE  : {state}\r\n  WIN32_EXIT_CODE : 0  (0x0)\r\n");
        var parsed = _shell.Run("$s = ConvertFrom-ScQuery $text; $s.State + ' ' + $s.Controls[-1]");
        Assert.That(parsed.Single().BaseObject, Is.EqualTo(expected));
        Fails("ConvertFrom-ScQuery '[SC] OpenService FAILED 1060:'", "no service state");
    }

    [Test]
    public void Program_Run_GetsItsArgumentsAndReportsFailures()
    {
        string[] words = ["plain", "", "two words", @"S:\", @"C:\a b\", "a\\\"b", "0,1"];
        _shell.Set("words", words);
        Assert.That(
            _shell.Run("Invoke-Program printf (@('%s|') + $words)").Single().BaseObject,
            Is.EqualTo(string.Join('|', words) + "|"));
        Fails("Invoke-Program sh '-c', 'echo $((6 * 7)) >&2; exit 2'", "exit code 2:\n42");
        Fails("Invoke-Program sleep 600 -Seconds 0", "did not exit");
    }

    [TestCase("'good', 'bad', 'good' @()", "1 2")]
    [TestCase("'good', 'bad', 'good' 'bad'", "2 1")]
    [TestCase("'good' 'good'", "0 1")]
    public void Steps_Failing_AreCounted(string arguments, string expected)
    {
        var result = _shell.Run($$"""
            $Results = $here
            $ran = @{ Count = 0 }
            $table = @{ good = { $ran['Count']++; 'output' }; bad = { Get-Item $here/missing } }
            "$(Invoke-Steps $table {{arguments}}) $($ran['Count'])"
            """);
        Assert.That(result.Single().BaseObject, Is.EqualTo(expected));
    }

    [TestCase("", "passed passed passed passed passed", "")]
    [TestCase("guide", "FAILED passed passed passed passed", "reset")]
    [TestCase("ntfs", "passed FAILED passed passed passed", "reset")]
    [TestCase("guide ntfs scoutfs", "FAILED FAILED passed FAILED passed", "reset reset reset")]
    [TestCase("share", "passed passed passed FAILED passed", "reset")]
    [TestCase("guide disks", "FAILED passed passed passed passed", "reset reset mkfs")]
    [TestCase("guide disks images", "FAILED passed FAILED not run not run", "reset reset mkfs reset")]
    public void Job_WithFaults_RunsEveryStepThatHasADrive(string faults, string expected, string actions)
    {
        // Stands for scoutfs and fltmc.exe. $4 is the self-test's report.
        File.WriteAllText(Path.Combine(_folder, "program"), $$"""
            #!/bin/sh
            smb={{(faults == "share" ? "skipped" : "passed")}}
            echo '{ "checks": [{ "name": "smb.a", "result": "'$smb'", "detail": "no share" },
              { "name": "recall.a", "result": "skipped", "detail": "documented limit: b" }] }'
            for fault in {{faults}}; do case $4 in *selftest-$fault.txt) exit 1 ;; esac; done
            """);
        _shell.Set("faults", faults.Split());
        var seen = _shell.Run("""
            & {
                chmod +x $here/program
                $Results = $Work = $ConfigurationFolder = $here
                $State = @{ Actions = @() }
                function Get-Command { @{ Path = "$here/program" } }
                function Invoke-ScoutFs { $State.Actions += $args[0] }
                function Reset-Nodes { $State.Actions += 'reset' }
                function Start-Drive {
                    Assert-That (((Test-Path $here/scoutfs.json) ? 'images' : 'disks') -notin $faults) 'no drive'
                }
                $table = [ordered] @{ guide = { Assert-That ('guide' -notin $faults) 'a check failed' } }
                foreach ($key in $Steps.Keys -match '^(selftest|drive)') { $table[$key] = $Steps[$key] }
                $table.last = { }
                $null = Invoke-Steps $table @($table.Keys) $RequiredStep { Reset-Nodes; throw 'ignored' }
                "$((Get-Content $here/steps.json | ConvertFrom-Json).Result)", "$($State.Actions)"
            }
            """);
        Assert.That(seen.Select(line => line.BaseObject), Is.EqualTo(new[] { expected, actions }));
        Assert.That(File.ReadAllText(Path.Combine(_folder, "selftest-ntfs.json")), Does.Contain("smb.a"));
        Fails("$Results = $here; Assert-Checked ntfs cluster", "cluster: no such checks");
    }

    [Test]
    public void LongWaits_OnAMountThatFellBack_FailAndRestoreTheConfiguration()
    {
        File.WriteAllText(Path.Combine(_folder, "scoutfs.json"), "original");
        const string Script = """
            & {
                $ConfigurationFolder, $State = $here, @{ Devices = 'meta', 'data' }
                function Stop-Drive { }
                function Start-Drive { }
                function Invoke-SelfTest { Copy-Item $here/scoutfs.json $here/tested.json }
                function Get-Node { @{ recall_waits = 'read' } }
                & $Steps['waits-in-open']
            }
            """;
        Fails(Script, "is 'read'; expected 'open'");
        Assert.That(File.ReadAllText(Path.Combine(_folder, "tested.json")), Does.Contain("recall_seconds=3600"));
        Assert.That(File.ReadAllText(Path.Combine(_folder, "scoutfs.json")), Is.EqualTo("original"));
    }

    [TestCase("", null)]
    [TestCase("function Set-ItemProperty { }", "its mode is 'Passive Mode'")]
    [TestCase("function Set-MpPreference { }", "RealTimeProtectionEnabled is false")]
    [TestCase("function Remove-MpPreference { }", @"it excludes C:\; it excludes D:\")]
    public void Defender_IgnoringASetting_IsReported(string ignored, string? expected)
    {
        string script = $$"""
            & {
                $mp = @{ AMRunningMode = 'Passive Mode'; ExclusionPath = 'C:\', 'D:\' }
                function Get-MpComputerStatus { $mp }
                function Get-MpPreference { $mp }
                function Test-Path { $true }
                function Set-ItemProperty { $mp.AMRunningMode = 'Normal' }
                function Remove-MpPreference($ExclusionPath) {
                    $mp.ExclusionPath = $mp.ExclusionPath -ne $ExclusionPath
                }
                function Set-MpPreference($DisableRealtimeMonitoring) {
                    $mp.RealTimeProtectionEnabled = $mp.OnAccessProtectionEnabled = -not $DisableRealtimeMonitoring
                }
                {{ignored}}
                Enable-Defender 0
            }
            """;
        if (expected is null)
            _ = _shell.Run(script);
        else
            Fails(script, expected);
    }

    private static ScriptBlockAst Parse(string text)
    {
        var script = Parser.ParseInput(text, out _, out var errors);
        Assert.That(errors, Is.Empty);
        return script;
    }

    private static IEnumerable<Ast> FindNewSyntax(Ast source) => source.FindAll(
        node => node is TernaryExpressionAst or PipelineChainAst
            or BinaryExpressionAst { Operator: TokenKind.QuestionQuestion }
            or AssignmentStatementAst { Operator: TokenKind.QuestionQuestionEquals }
            or MemberExpressionAst { NullConditional: true } or IndexExpressionAst { NullConditional: true },
        searchNestedScriptBlocks: true);

    // An argument as the program receives it, with an address in place of each variable.
    private static string ExampleOf(CommandElementAst element) => element switch
    {
        StringConstantExpressionAst text => text.Value,
        CommandParameterAst or ConstantExpressionAst => element.Extent.Text,
        ExpandableStringExpressionAst text => text.NestedExpressions.Aggregate(
            text.Value, (value, part) => value.Replace(part.Extent.Text, "10.0.0.1", StringComparison.Ordinal)),
        VariableExpressionAst or IndexExpressionAst => "10.0.0.1",
        _ => throw new AssertionException($"Quote {element} in {element.Parent}, or put it in a variable."),
    };

    private IEnumerable<CommandAst> Calls() => Sources
        .SelectMany(source => source.FindAll(node => node is CommandAst, searchNestedScriptBlocks: true))
        .Cast<CommandAst>()
        .Where(call => call.GetCommandName() is not null);

    private IEnumerable<string[]> LinesOf(string command) => Calls().Where(call => call.GetCommandName() == command)
        .Select(call => call.CommandElements.Skip(1).Select(ExampleOf).ToArray());

    private void Fails(string script, string message) =>
        Assert.That(_shell.RunFailing(script).Exception.Message, Does.Contain(message));
}
