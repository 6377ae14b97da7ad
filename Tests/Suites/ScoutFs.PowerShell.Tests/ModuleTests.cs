using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Runtime.CompilerServices;
using NUnit.Framework;

namespace ScoutFs.PowerShell.Tests;

/// <summary>The module as a whole: what it exports, its help, its examples.</summary>
internal sealed class ModuleTests
{
    private const string HelpFile = "ScoutFs.PowerShell.dll-Help.xml";

    private Shell _shell = null!;

    private IReadOnlyList<CmdletInfo> Cmdlets =>
        [.. _shell.Run("Get-Command -Module ScoutFs").Select(cmdlet => (CmdletInfo)cmdlet.BaseObject)];

    [OneTimeSetUp]
    public void Start() => _shell = new Shell();

    [OneTimeTearDown]
    public void End() => _shell.Dispose();

    [Test]
    public void Manifest_Cmdlets_AreAllThatThereAre()
    {
        var types = Cmdlets[0].ImplementingType.Assembly.GetExportedTypes()
            .Where(type => type.IsSubclassOf(typeof(PSCmdlet)) && !type.IsAbstract);
        Assert.That(Cmdlets.Select(cmdlet => cmdlet.ImplementingType), Is.EquivalentTo(types));
        Assert.That(_shell.Run($"Test-ModuleManifest {Shell.ModuleFolder}/ScoutFs.psd1"), Has.Count.EqualTo(1));
        var verbs = _shell.Run("(Get-Verb).Verb").Select(verb => (string)verb.BaseObject);
        Assert.That(Cmdlets.Select(cmdlet => cmdlet.Verb).Except(verbs), Is.Empty);
        Assert.That(_shell.Warnings, Is.Empty);
    }

    [TestCase("scoutfs")]
    [TestCase("/opt/scoutfs")]
    [TestCase("'/opt/my tools/scoutfs'")]
    [TestCase(@"C:\Tools\scoutfs.exe")]
    [TestCase(@"""C:\Program Files\ScoutFs\scoutfs.exe""")]
    public void Advice_WhereverTheProgramLies_NamesACmdlet(string program)
    {
        _shell.Set("advice", $"No \"disk\". \"{program} disks\" shows all.");
        Assert.That(
            _shell.Run("[ScoutFs.PowerShell.Shared.CommandWords]::Translate($advice)").Single().BaseObject,
            Is.EqualTo("No \"disk\". Get-ScoutFsDisk shows all."));
    }

    [Test]
    public void Help_EveryCmdlet_ExplainsAllOfIt()
    {
        foreach (var cmdlet in Cmdlets)
        {
            Assert.That(HelpDocument.DescriptionOf(cmdlet), Does.EndWith("."), cmdlet.Name);
            Assert.That(HelpDocument.ExamplesOf(cmdlet), Is.Not.Empty, cmdlet.Name);
            var own = cmdlet.Parameters.Keys.Except(Cmdlet.CommonParameters);
            foreach (string parameter in own)
            {
                string text = HelpDocument.DescriptionOf(cmdlet, parameter);
                Assert.That(text, Does.EndWith("."), $"{cmdlet.Name} -{parameter}");
            }
        }

        string help = _shell.Render("Get-Help Dismount-ScoutFsVolume -Full");
        Assert.That(help, Does.Contain("Unmounts a volume").And.Contain("the error lists the processes"));
        Assert.That(_shell.Render("Get-Help about_ScoutFs"), Does.Contain("Get-ScoutFsVolume"));
    }

    [Test]
    public void Help_Document_IsThatOfTheSources()
    {
        string module = Path.Combine(SourceFolder(), "..", "..", "..", "Admin", "ScoutFs.PowerShell", "Module");
        string path = Path.Combine(module, "en-US", HelpFile);
        string text = HelpDocument.Write(Cmdlets);
        if (Environment.GetEnvironmentVariable("TIDY_REWRITE") == "1")
            File.WriteAllText(path, text);
        Assert.That(File.ReadAllText(path), Is.EqualTo(text), "\"dotnet run build.cs format-doc\" makes it anew");
    }

    [Test]
    [Platform("Linux")]
    public void Examples_All_Run()
    {
        TestVolume.RequireFuse();
        using var idle = new TestVolume(_shell);
        using var volume = new TestVolume(_shell);
        _shell.Set("idleMeta", idle.Meta);
        _shell.Set("idleData", idle.Data);
        _ = _shell.Run("Mount-ScoutFsVolume $meta $data $mount; Set-Location $mount");
        File.WriteAllBytes(Path.Combine(volume.MountPoint, "film.mov"), new byte[100_000]);
        File.WriteAllBytes(Path.Combine(volume.MountPoint, "new.mov"), []);
        File.WriteAllBytes(Path.Combine(volume.MountPoint, "..", "film.copy"), new byte[100_000]);
        _shell.Set("archiver", Shell.Archiver);
        _ = _shell.Run("""
            $store = New-Item -ItemType Directory $mount/../store
            & $archiver init $mount $store --key-file $mount/../store.key --config $mount/../archiver.json
            Backup-ScoutFsFile new.mov -Configuration $mount/../archiver.json
            """);

        // TapeTests runs the examples that need a library.
        foreach (var cmdlet in Cmdlets.Where(one => !one.Noun.StartsWith("ScoutFsTape", StringComparison.Ordinal)))
        {
            // What changes something only says what it would do.
            string isTried = cmdlet.Parameters.ContainsKey("WhatIf") ? "$true" : "$false";
            foreach (var (code, _) in HelpDocument.ExamplesOf(cmdlet))
            {
                string here = code.Replace(@"S:\", "$mount/", StringComparison.Ordinal)
                    .Replace(@"T:\", "$mount/../", StringComparison.Ordinal)
                    .Replace("S:", "$mount", StringComparison.Ordinal);

                // These are for a volume that nobody has mounted.
                if (cmdlet.Noun == "ScoutFsIdMap" || cmdlet.Name == "Repair-ScoutFsVolume")
                    here = here.Replace("$meta $data", "$idleMeta $idleData", StringComparison.Ordinal);
                string script = $"& {{ $WhatIfPreference = {isTried}; {here} }}";

                // These ask the node even with -WhatIf, and it is neither in a cluster nor frozen.
                if (cmdlet.Noun is "ScoutFsVoter" or "ScoutFsFenceMethod"
                    || cmdlet.Name is "Update-ScoutFsCertificate" or "Revoke-ScoutFsCertificate")
                    Assert.That(_shell.RunFailing(script).ToString(), Does.Contain("without -o cluster"));
                else if (cmdlet.Name == "Resume-ScoutFsVolume")
                    _ = _shell.Run($"Suspend-ScoutFsVolume; {script}; Resume-ScoutFsVolume");
                else
                    _ = _shell.Run(script);
            }
        }
    }

    [Test]
    public void Expand_WithAnEmptySize_DoesNotUseTheWholeDevices(
        [Values("-DataSize", "-MetaSize")] string size, [Values("0", "$null")] string value) =>
        Assert.That(
            _shell.RunFailing($"Expand-ScoutFsVolume -WhatIf {size} {value}").ToString(), Does.Contain("validate"));

    private static string SourceFolder([CallerFilePath] string path = "") => Path.GetDirectoryName(path)!;
}
