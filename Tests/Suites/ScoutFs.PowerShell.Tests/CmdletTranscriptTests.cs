using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Testing.Sizes;
using ScoutFs.Testing.Tapes;

namespace ScoutFs.PowerShell.Tests;

/// <summary>Every cmdlet shows its result, fails with a sentence, and changes nothing with -WhatIf.</summary>
[Platform("Linux")]
[Category(TestCategories.Large)]
internal sealed class CmdletTranscriptTests
{
    private Shell _shell = null!;
    private TestVolume _idle = null!;
    private TestCluster _cluster = null!;
    private VirtualLibrary? _library;

    [OneTimeSetUp]
    public async Task MountAsync()
    {
        TestVolume.RequireFuse();
        _library = await VirtualLibrary.StartAsync();
        _shell = new Shell();
        _shell.Set("library", _library);
        _idle = new TestVolume(_shell);
        _shell.Set("idleMeta", _idle.Meta);
        _shell.Set("idleData", _idle.Data);
        _shell.Set("idleMount", _idle.MountPoint);
        _cluster = await TestCluster.CreateAsync(_shell, nodes: 2);
        _shell.Set("folder", _cluster.Folder);
        _shell.Set("archiver", Shell.Archiver);
        _shell.Set("node", $"127.0.0.1:{LoopbackPorts.Reserve(1)[0]}");
        _ = _shell.Run("Set-Location $folder");
        string tagged = Path.Combine(_cluster.MountPoints[0], "tagged");
        await File.WriteAllTextAsync(tagged, "");
        ArchiveTests.SetXattr(tagged, "scoutfs.srch.shelf17", "");
        ArchiveTests.SetXattr(tagged, "scoutfs.totl.books.1.2.3", "42");
        ArchiveTests.Sync(tagged);
    }

    [OneTimeTearDown]
    public async Task LeaveAsync()
    {
        if (_cluster is not null)
            await _cluster.DisposeAsync();
        if (_idle is not null)
        {
            _shell.Set("mount", _idle.MountPoint);
            _idle.Dispose();
        }

        _shell?.Dispose();
        if (_library is not null)
            await _library.DisposeAsync();
    }

    [Test]
    public void Cmdlets_All_DoWhatTheTranscriptShows()
    {
        string path = Path.Combine(SourceFolder(), "Cmdlets.txt");
        string text = File.ReadAllText(path).ReplaceLineEndings("\n");
        var commands = new List<TranscriptCommand>();
        string now = CmdletTranscript.Run(
            text,
            _shell,
            [_cluster.Folder, Path.GetDirectoryName(_idle.Meta)!],
            (command, before, after) =>
            {
                commands.Add(command);
                Assert.That(after, Is.EqualTo(before), $"{command.Line} has changed something");
            },
            ReadState);
        if (Environment.GetEnvironmentVariable("TIDY_REWRITE") == "1")
            File.WriteAllText(path, now);
        Assert.That(now, Is.EqualTo(text), "TIDY_REWRITE=1 writes it anew: read what has changed");

        var cmdlets = _shell.Run("Get-Command -Module ScoutFs").Select(cmdlet => (CmdletInfo)cmdlet.BaseObject);
        Assert.Multiple(() =>
        {
            foreach (var cmdlet in cmdlets)
                Check(cmdlet, [.. commands.Where(command => command.Cmdlet == cmdlet.Name)]);
        });
    }

    private static void Check(CmdletInfo cmdlet, TranscriptCommand[] commands)
    {
        var own = commands.Where(command => command.Line.Contains(cmdlet.Name, StringComparison.Ordinal)).ToArray();

        // It takes a machine that is gone for good to show more than how it fails: FenceMountTests have one.
        Assert.That(
            cmdlet.Name == "Confirm-ScoutFsFence" || own.Any(command => !command.IsFailure && !command.IsPlan
                && (command.Output.Length > 0 || cmdlet.OutputType.Count == 0)),
            $"Cmdlets.txt does not show the result of {cmdlet.Name}");
        foreach (var type in cmdlet.OutputType.Select(static output => output.Type))
        {
            Assert.That(
                type.Assembly != cmdlet.ImplementingType.Assembly || ViewTests.Shown.Contains(type.Name)
                    || own.Any(command => !command.IsFailure && !command.Line.Contains('|', StringComparison.Ordinal)
                        && command.Output.Length > 0),
                $"neither Cmdlets.txt nor ViewTests shows how {type.Name} looks");
        }

        Assert.That(own.Any(command => command.IsFailure), $"Cmdlets.txt does not show how {cmdlet.Name} fails");
        if (!cmdlet.Parameters.ContainsKey("WhatIf"))
            return;
        Assert.That(
            own.Any(command => command.IsPlan && command.Output.StartsWith("What if:", StringComparison.Ordinal)),
            $"Cmdlets.txt does not show what {cmdlet.Name} says with -WhatIf");
    }

    // All that cmdlets change: files and devices that nobody has mounted, and what nodes tell.
    private string ReadState()
    {
        var state = new StringBuilder();
        foreach (string file in Directory.GetFiles(Path.GetDirectoryName(_idle.Meta)!).Order(StringComparer.Ordinal))
            _ = state.AppendLine(file).AppendLine(Convert.ToHexString(HeadOf(file)));
        foreach (string file in Directory.GetFileSystemEntries(_cluster.Folder).Order(StringComparer.Ordinal))
            _ = state.AppendLine(file);
        foreach (var line in _shell.Run("""
            $own = $mounts + $idleMount
            Get-ScoutFsVolume | Where-Object MountPoint -in $own | ForEach-Object { "$($_.MountPoint) $($_.State)" }
            Get-ScoutFsNode | Where-Object MountPoint -in $own | ForEach-Object {
                "$($_.MountPoint) $($_.IsLeading) $($_.Term)"
            }
            Get-ScoutFsVolumeOption -Volume $mount0 | ForEach-Object { "$($_.Name)=$($_.Value)" }
            (Get-ScoutFsSingleWriter -Volume $mount0).Pattern
            Get-ScoutFsIdSource -Volume $mount0
            Get-ScoutFsQuotaRule -Volume $mount0 | ForEach-Object { "$_" }
            Get-ScoutFsDataWaiter -Volume $mount0 | ForEach-Object { "$($_.Ino) waits" }
            if (Test-Path $folder/cache) { (Get-ChildItem -Recurse $folder/cache).LastWriteTime.Ticks }
            Get-ChildItem $mount0 | Sort-Object Name | Get-ScoutFsFile | ForEach-Object {
                "$_ $($_.Length) $($_.DataVersion) $($_.OnlineBytes) $($_.OfflineBytes)"
                "$($_.IsRetained) $($_.ProjectId)"
            }
            """))
        {
            _ = state.AppendLine(line.ToString());
        }

        return state.ToString();
    }

    // Of a volume: both super blocks, the quorum, and the trees of a new one.
    private static byte[] HeadOf(string path)
    {
        const int length = 1 << 20;
        try
        {
            using var file = File.OpenRead(path);
            byte[] head = new byte[Math.Min(length, file.Length)];
            file.ReadExactly(head);
            return SHA256.HashData(head);
        }
        catch (IOException)
        {
            // A node has it, and writes by itself.
            return [];
        }
    }

    private static string SourceFolder([CallerFilePath] string path = "") => Path.GetDirectoryName(path)!;
}
