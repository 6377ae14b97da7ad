using System;
using System.Collections.Generic;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Platform.Permissions;

namespace ScoutFs.Service.Tests.Permissions;

/// <summary>The rules against a model of NTFS with the ACLs that Windows installs, in the notation of icacls.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class WindowsAclTests
{
    private const string Folder = @"C:\ProgramData\ScoutFs";
    private const string File = Folder + @"\scoutfs.json";
    private const string Private = "SY:(OI)(CI)(F) BA:(OI)(CI)(F)";
    private const string OfProgramData = Private + " CO:(OI)(CI)(IO)(F) BU:(OI)(CI)(RX) BU:(CI)(WD,AD,WEA,WA)";

    private static readonly Dictionary<string, string> Sids = new()
    {
        ["SY"] = "S-1-5-18",
        ["BA"] = "S-1-5-32-544",
        ["BU"] = "S-1-5-32-545",
        ["AU"] = "S-1-5-11",
        ["CO"] = "S-1-3-0",
        ["TI"] = "S-1-5-80-956008885-3418522649-1831038044-1853292631-2271478464",
        ["admin"] = "S-1-5-21-1-2-3-500",
        ["user"] = "S-1-5-21-1-2-3-1001",
    };

    // winnt.h
    private static readonly Dictionary<string, byte> AceFlags = new() { ["OI"] = 1, ["CI"] = 2, ["IO"] = 8 };
    private static readonly Dictionary<string, uint> Masks = new()
    {
        ["F"] = 0x1f01ff,
        ["M"] = 0x1301bf,
        ["RX"] = 0x1200a9,
        ["WD"] = 0x2,
        ["AD"] = 0x4,
        ["WEA"] = 0x10,
        ["DC"] = 0x40,
        ["WA"] = 0x100,
        ["DE"] = 0x10000,
        ["WDAC"] = 0x40000,
        ["WO"] = 0x80000,
        ["GA"] = 0x10000000,
        ["GW"] = 0x40000000,
    };

    private readonly Dictionary<string, PathEntry> _entries = [];

    [SetUp]
    public void Install()
    {
        Add(@"C:\", "TI", Private + " BU:(OI)(CI)(RX) AU:(OI)(CI)(IO)(M) AU:(AD)");
        Add(@"C:\ProgramData", "SY", OfProgramData);
        Add(Folder, "BA", Private);
        Add(File, "BA", "SY:(F) BA:(F) BU:(RX)");
    }

    [Test]
    public void Paths_AsInstalled_AreTrusted()
    {
        Assert.That(Faults(File), Is.Empty);
        Assert.That(Faults(Folder), Is.Empty);
        Assert.That(Faults(File, PathUse.Program), Is.Empty);
    }

    [Test]
    public void Root_OfAServerOrADataDrive_IsATrustedParent()
    {
        Add(@"C:\", "TI", Private + " CO:(OI)(CI)(IO)(F) BU:(OI)(CI)(RX) BU:(CI)(AD) BU:(CI)(IO)(WD)");
        Assert.That(Faults(File), Is.Empty);
        Add(@"C:\", "SY", Private + " AU:(M) AU:(OI)(CI)(IO)(M)");
        Assert.That(Faults(File), Is.Empty);
    }

    [Test]
    public void Folder_CreatedByAUserBeforeTheInstallation_IsRefusedWithAnyDacl()
    {
        Add(Folder, "user", Private);
        Assert.That(Faults(File), Is.EqualTo(new[] { $"Owner {Folder}" }));
        Assert.That(Describe(File), Does.Contain("ScoutFs is owned by user").And.EndWith($"takeown /A /F '{Folder}'"));
    }

    [Test]
    public void Folder_WithInheritedRights_IsATrustedParentButNoPlaceForState()
    {
        Add(Folder, "BA", OfProgramData);
        Assert.That(Faults(File), Is.Empty);
        Assert.That(Faults(Folder + @"\missing.json"), Is.EqualTo(new[] { $"Missing {Folder}" }));
        Assert.That(Faults(File, PathUse.Program), Is.EqualTo(new[] { $"Writable {Folder}" }), "a DLL next to it");
        Assert.That(Describe(Folder), Does.Contain("it is writable by BU").And.EndWith(
            $"icacls '{Folder}' /inheritance:d; icacls '{Folder}' /grant '*S-1-5-32-544:(OI)(CI)F' "
            + "'*S-1-5-18:(OI)(CI)F' /remove:g *S-1-5-32-545"));
    }

    [Test]
    public void Folder_WhoseNewFilesUsersCanWrite_IsRefused()
    {
        Add(Folder, "BA", Private + " BU:(OI)(IO)(GW)");
        Assert.That(Faults(Folder), Is.EqualTo(new[] { $"Writable {Folder}" }));
    }

    [Test]
    public void File_ThatAUserCanChange_IsRefused([Values("WD", "AD", "DE", "WDAC", "WO", "GA", "GW")] string right)
    {
        Add(File, "BA", $"BA:(F) user:({right})");
        Assert.That(Faults(File), Is.EqualTo(new[] { $"Writable {File}" }));
    }

    [Test]
    public void Parent_ThatAUserCanReplace_IsRefused([Values("DC", "DE", "WDAC", "WO", "GA", "M")] string right)
    {
        Add(@"C:\ProgramData", "SY", $"{Private} AU:({right})");
        Assert.That(Faults(File), Is.EqualTo(new[] { @"Writable C:\ProgramData" }));
        Assert.That(Describe(File), Does.Contain("Move it to a directory that only administrators can change"));
    }

    [Test]
    public void Folder_ThatAnAdministratorOpenedInExplorer_StaysTrusted()
    {
        Add(Folder, "admin", Private + " admin:(OI)(CI)(F)");
        Assert.That(Faults(Folder), Is.Empty);
    }

    [Test]
    public void File_WithANullDaclOrNoOwner_IsRefused()
    {
        Add(File, "BA", dacl: null);
        Assert.That(Faults(File), Is.EqualTo(new[] { $"Writable {File}" }));
        Add(File, owner: null, "BA:(F)");
        Assert.That(Faults(File), Is.EqualTo(new[] { $"Owner {File}" }));
    }

    [Test]
    public void Junction_OwnedByAdministrators_IsRefused()
    {
        _entries[Folder] = _entries[Folder] with { Kind = EntryKind.Link, LinkTarget = @"D:\Elsewhere" };
        Assert.That(Describe(File), Does.Contain($@"{Folder} is a reparse point that leads to D:\Elsewhere"));
    }

    [Test]
    public void Command_ForANameWithQuotes_KeepsItOneWord()
    {
        Add(Folder + "\\a'b\u2019.json", "user", "BA:(F)");
        Assert.That(Describe(Folder + "\\a'b\u2019.json"), Does.EndWith($"'{Folder}\\a''b\u2019\u2019.json'"));
    }

    [TestCase(null, true, ExpectedResult = "O:BAD:P(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)")]
    [TestCase(null, false, ExpectedResult = "O:BAD:P(A;;FA;;;SY)(A;;FA;;;BA)")]
    [TestCase("S-1-9", false, ExpectedResult = "O:S-1-9D:P(A;;FA;;;SY)(A;;FA;;;BA)(A;;FA;;;S-1-9)")]
    public string PrivateAcl_OfAPrivilegedProcess_BelongsToAdministrators(string? user, bool isDirectory) =>
        PrivateAcl.ToSddl(user, isDirectory);

    private static AllowAce Parse(string ace)
    {
        string[] words = ace.Split([':', '(', ')', ','], StringSplitOptions.RemoveEmptyEntries);
        return new AllowAce(
            Sids[words[0]],
            words.Aggregate(0U, (mask, word) => mask | Masks.GetValueOrDefault(word)),
            (byte)words.Sum(word => AceFlags.GetValueOrDefault(word)));
    }

    private void Add(string path, string? owner, string? dacl) => _entries[path] = WindowsAcl.ToEntry(
        path,
        path.EndsWith(".json", StringComparison.Ordinal) ? EntryKind.File : EntryKind.Directory,
        isRoot: path.Length == 3,
        owner is null ? null : Sids[owner],
        dacl?.Split(' ').Select(Parse),
        new HashSet<string> { Sids["admin"] });

    private List<PathFault> Find(string path, PathUse use) =>
        new PathRules(isWindows: true, name => _entries.GetValueOrDefault(name)).FindFaults(path[..3], path[3..], use);

    private string[] Faults(string path, PathUse use = PathUse.Content) =>
        [.. Find(path, use).Select(fault => $"{fault.Kind} {fault.Entry.Path}")];

    private string Describe(string path) =>
        new PathFaultText(isWindows: true, sid => Sids.Single(pair => pair.Value == sid).Key)
            .Describe("path", path, Find(path, PathUse.Content));
}
