using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Mounting;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>Tests that use a volume as Windows programs do: as drive X:, through a simulated WinFsp.</summary>
/// <param name="isCached">Windows keeps contents in memory.</param>
internal abstract class DriveFixture(bool isCached = false) : MountedFixture
{
    protected const uint Success = 0;
    protected const uint FileNotFound = 2;
    protected const uint AccessDenied = 5;
    protected const uint SharingViolation = 32;
    protected const uint DirectoryNotEmpty = 145;
    protected const uint FileExists = 80;
    protected const uint AlreadyExists = 183;

    protected const uint ReadWrite = Rights.AllRead | Rights.AllWrite;
    protected const FileShare ShareAll = FileShare.ReadWrite | FileShare.Delete;

    /// <summary>The drive.</summary>
    protected WinFspMount Mount { get; private set; } = null!;

    /// <summary>How it is mounted.</summary>
    protected virtual WinFspOptions Options => new() { MountPoint = "X:", IsCached = isCached };

    /// <summary>The clock of its timeouts.</summary>
    protected virtual TimeProvider DriveTime => TimeProvider.System;

    /// <summary>Mode that the root gets, so that the callers of tests may create files; null: none.</summary>
    protected virtual uint? RootPermissions => 0x1ff;

    /// <summary>Calls of the kernel.</summary>
    protected NtCalls Kernel { get; private set; } = null!;

    /// <summary>What WinFsp calls.</summary>
    protected Fsp.FileSystemBase Callbacks => Mount.Host.FileSystem();

    /// <summary>Calls of programs.</summary>
    protected Win32Calls Calls { get; private set; } = null!;

    [SetUp]
    public async Task MountDriveAsync()
    {
        if (RootPermissions is not null)
            _ = await Fs.SetAttributesAsync(Root, new AttributeChanges { Permissions = RootPermissions }, None);
        SimulatedHost.Install(new FakeTimeProvider());
        Mount = await SimulatedDrive.MountAsync(Fs, Options, NullLogger.Instance, DriveTime);
        Kernel = new NtCalls(Mount.Host);
        Calls = new Win32Calls(Kernel);
    }

    [TearDown]
    public async Task UnmountDriveAsync()
    {
        Kernel.Activity.WaitUntilSettled();
        (int stray, int late) = (Kernel.StrayAnswers, Kernel.LateWrites);
        await Mount.DisposeAsync();
        Assert.That((stray, late), Is.EqualTo((0, 0)));
    }

    /// <summary>Takes the drive away while programs use it.</summary>
    protected ValueTask UnmountAsync() => Mount.DisposeAsync();

    protected uint TryOpen(
        string name, out NtFile? file, uint access = Rights.AllRead, FileMode mode = FileMode.Open,
        FileShare share = ShareAll, OpenFlags flags = OpenFlags.None) =>
        Calls.CreateFile(name, access, share, mode, out file, flags);

    protected virtual NtFile Open(
        string name, uint access = Rights.AllRead, FileMode mode = FileMode.Open, FileShare share = ShareAll,
        OpenFlags flags = OpenFlags.None)
    {
        Assert.That(TryOpen(name, out var file, access, mode, share, flags), Is.EqualTo(Success), name);
        return file!;
    }

    protected void Write(string name, string text, FileMode mode = FileMode.Create)
    {
        var file = Open(name, Rights.AllWrite, mode);
        Assert.That(Calls.WriteFile(file, Encoding.UTF8.GetBytes(text), out _), Is.EqualTo(Success), name);
        _ = Calls.CloseHandle(file);
    }

    protected string Read(string name)
    {
        var file = Open(name);
        string text = Read(file);
        _ = Calls.CloseHandle(file);
        return text;
    }

    protected string Read(NtFile file)
    {
        byte[] buffer = new byte[100];
        Assert.That(Calls.ReadFile(file, buffer, out int bytes, 0), Is.EqualTo(Success));
        return Encoding.UTF8.GetString(buffer, 0, bytes);
    }

    protected string[] List(string pattern)
    {
        // The root has not even "." and "..".
        Assert.That(Calls.FindFiles(pattern, out var files), Is.AnyOf(Success, FileNotFound), pattern);
        return [.. files.Select(static file => file.Name).Where(static name => name is not ("." or ".."))];
    }

    protected ScoutFs.WinFsp.Host.Win32.FileInformation Stat(string name)
    {
        Assert.That(Calls.GetFileAttributesEx(name, out var facts), Is.EqualTo(Success), name);
        return facts;
    }

    protected ScoutFs.WinFsp.Host.Win32.FileInformation Stat(NtFile file)
    {
        Assert.That(Calls.GetFileInformationByHandle(file, out var facts), Is.EqualTo(Success));
        return facts;
    }

    /// <summary>All calls succeed.</summary>
    protected static void Expect(params IEnumerable<uint> errors) => Assert.That(errors, Is.All.EqualTo(Success));

    /// <summary>What a Linux program finds.</summary>
    protected async Task<ulong> InoAsync(string name)
    {
        var (error, ino, _) = await Fs.LookupAsync(Root, Name(name), None);
        Assert.That(error, Is.EqualTo(FsError.None), name);
        return ino;
    }
}
