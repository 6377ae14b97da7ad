using System;
using System.Collections;
using System.IO;
using System.Linq;
using NUnit.Framework;

namespace ScoutFs.PowerShell.Tests;

/// <summary>The installer's check of INSTALLDIR, on real folders whose security descriptors are those of Windows.
/// </summary>
[Platform("Linux")]
internal sealed class InstallFolderTests
{
    private const string Installer = "S-1-5-80-956008885-3418522649-1831038044-1853292631-2271478464";
    private const string User = "S-1-5-21-1-2-3-1001";
    private const string Protected = "O:BAG:SYD:PAI(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)(A;OICI;0x1200a9;;;BU)";

    // The root of a data drive on Windows 10: users may modify everything, but cannot delete the root itself.
    private const string ClientRoot = "O:SYG:SYD:(A;;FA;;;BA)(A;OICIIO;GA;;;BA)(A;;FA;;;SY)(A;OICIIO;GA;;;SY)"
        + "(A;;0x1301bf;;;AU)(A;OICIIO;SDGXGWGR;;;AU)(A;;0x1200a9;;;BU)(A;OICIIO;GXGR;;;BU)";

    // New folders below such a root, and below one of Windows Server, where users may only add files and folders.
    private const string ClientFolder = "O:BAG:DUD:AI(A;ID;FA;;;BA)(A;ID;0x1301bf;;;AU)(A;OICIIOID;SDGXGWGR;;;AU)";
    private const string ServerFolder = "O:BAG:DUD:AI(A;OICIID;FA;;;BA)(A;OICIIOID;GA;;;CO)(A;OICIID;0x1200a9;;;BU)"
        + "(A;CIID;LC;;;BU)(A;CIID;DC;;;BU)";

    private const string ProgramFiles = $"O:{Installer}G:{Installer}D:PAI(A;OICIIO;GA;;;CO)(A;;0x1301bf;;;BA)"
        + $"(A;;0x1200a9;;;BU)(A;OICIIO;GXGR;;;BU)(A;;FA;;;{Installer})(A;;0x1200a9;;;AC)";

    private Shell _shell = null!;
    private string _parent = null!;

    private string Folder => Path.Combine(_parent, "Scout Fs");

    [OneTimeSetUp]
    public void Start()
    {
        _shell = new Shell();
        _ = _shell.Run($$"""
            function Get-Acl($LiteralPath) {
                @{ Sddl = $known[$LiteralPath -replace '(?<=.)/$'] ?? '{{Protected}}' }
            }
            $ExecutionContext.SessionState.LanguageMode = 'ConstrainedLanguage'
            """);
    }

    [OneTimeTearDown]
    public void End() => _shell.Dispose();

    [SetUp]
    public void Create() => _parent = Directory.CreateTempSubdirectory("scoutfs-install-").FullName;

    [TearDown]
    public void Delete() => Directory.Delete(_parent, recursive: true);

    [TestCase(Protected, 0)]
    [TestCase(ProgramFiles, 0)]
    [TestCase(ServerFolder, 0)]
    [TestCase(Protected + "(D;;FA;;;BG)", 0)]
    [TestCase(ClientFolder, 3)]
    [TestCase(Protected + "(A;;DT;;;BU)", 3)]
    [TestCase(Protected + "(A;;RCWD;;;BU)", 3)]
    [TestCase(Protected + "(A;;0x80000;;;BU)", 3)]
    [TestCase(Protected + $"(A;OICI;FA;;;{User})", 3)]
    [TestCase($"O:{User}G:SYD:P(A;;FA;;;BA)", 3)]
    [TestCase("O:BAG:SYD:NO_ACCESS_CONTROL", 3)]
    public void Folder_NewOrProtected_DependsOnItsParent(string parent, int expected)
    {
        Assert.That(Check((_parent, parent)), Is.EqualTo(expected));
        _ = Directory.CreateDirectory(Folder);
        Assert.That(Check((_parent, parent)), Is.EqualTo(expected));
    }

    [TestCase(Protected, Protected, 0)]
    [TestCase(ServerFolder, Protected, 2)]
    [TestCase(ClientFolder, Protected, 2)]
    [TestCase(Protected, $"O:{User}G:SYD:AI(A;ID;FA;;;BA)", 2)]
    [TestCase(Protected, Protected + "(A;;FW;;;WD)", 2)]
    public void Folder_Existing_DependsOnItsContents(string folder, string library, int expected)
    {
        string path = Path.Combine(Directory.CreateDirectory(Path.Combine(Folder, "sub")).FullName, ".version.dll");
        File.WriteAllText(path, "");
        Assert.That(Check((Folder, folder), (path, library)), Is.EqualTo(expected));
    }

    [Test]
    public void Folder_BelowRootWhereUsersDeleteChildren_IsRefused() =>
        Assert.That(Check(("/", "O:BAG:SYD:(A;;FA;;;WD)")), Is.EqualTo(3));

    [Test]
    public void Folder_Link_IsRefused()
    {
        _ = Directory.CreateSymbolicLink(Folder, Directory.CreateDirectory(Path.Combine(_parent, "other")).FullName);
        Assert.That(Check(), Is.EqualTo(4));
    }

    // Runs the script as the installer does, in one line, and in the language mode that application control enforces.
    private int Check(params (string Path, string Sddl)[] descriptors)
    {
        var known = new Hashtable { ["/"] = ClientRoot };
        foreach (var (path, sddl) in descriptors)
            known[path] = sddl;
        _shell.Set("known", known);
        var lines = File.ReadLines(Path.Combine(Shell.Repository, "Installer", "CheckInstallFolder.ps1"))
            .Select(line => line.Trim()).Where(line => !line.StartsWith('#'));
        string? modules = Environment.GetEnvironmentVariable("PSModulePath");
        try
        {
            return (int)_shell.Run($"& {{ {string.Join(' ', lines)} }} '{Folder}/'").Single().BaseObject;
        }
        finally
        {
            Environment.SetEnvironmentVariable("PSModulePath", modules);
        }
    }
}
