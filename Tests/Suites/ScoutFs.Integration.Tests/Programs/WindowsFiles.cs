using System;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Integration.Tests.Windows;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;

namespace ScoutFs.Integration.Tests.Programs;

/// <summary>Files of a volume that is a drive of a simulated Windows.</summary>
internal sealed class WindowsFiles : IProgramFiles
{
    private const FileShare Everybody = FileShare.ReadWrite | FileShare.Delete;
    private const uint ReadWrite = Rights.AllRead | Rights.AllWrite;

    private readonly WindowsDrive _drive;

    private WindowsFiles(WindowsDrive drive) => _drive = drive;

    private Win32Calls Calls => _drive.Calls;

    /// <summary>Mounts a volume.</summary>
    public static async Task<WindowsFiles> MountAsync(CliImages images) =>
        new(await WindowsDrive.MountAsync(images));

    public Outcome Create(string name)
    {
        uint error = Calls.CreateFile(PathOf(name), ReadWrite, Everybody, FileMode.CreateNew, out var file);
        if (file is not null)
            _ = Calls.CloseHandle(file);
        return OutcomeOf(error);
    }

    public void Write(string name, ReadOnlySpan<byte> contents)
    {
        using var file = Open(name, FileMode.Create);
        file.Write(0, contents);
    }

    public byte[] Read(string name)
    {
        using var file = Open(name, FileMode.Open);
        return file.ReadAll();
    }

    public IProgramFile Open(string name) => Open(name, FileMode.Open);

    public Outcome Delete(string name) => OutcomeOf(Calls.DeleteFile(PathOf(name)));

    public Outcome MakeFolder(string name) => OutcomeOf(Calls.CreateDirectory(PathOf(name)));

    public Outcome RemoveFolder(string name) => OutcomeOf(Calls.RemoveDirectory(PathOf(name)));

    public Outcome Rename(string name, string newName, bool replaces) =>
        OutcomeOf(Calls.MoveFileEx(PathOf(name), PathOf(newName), replaces));

    public void MakeLink(string name, string target) =>
        Assert.That(Calls.CreateSymbolicLink(PathOf(name), target, isDirectory: false), Is.Zero);

    public string[] List(string folder)
    {
        Assert.That(Calls.FindFiles(PathOf(folder) + @"\*", out var found), Is.Zero);
        return [.. found.Select(static file => file.Name).Where(static name => name is not ("." or ".."))];
    }

    public KnownFile Look(string name)
    {
        var facts = _drive.GetFacts(PathOf(name));
        return new KnownFile(
            facts.Size, facts.AllocationSize, DateTime.FromFileTimeUtc(facts.LastAccessTime),
            DateTime.FromFileTimeUtc(facts.LastWriteTime));
    }

    public void SetTimes(string name, DateTime read, DateTime written)
    {
        uint error = Calls.CreateFile(PathOf(name), Rights.WriteAttributes, Everybody, FileMode.Open, out var file);
        Assert.That(error, Is.Zero, name);
        Assert.That(Calls.SetFileTime(file!, 0, read.ToFileTimeUtc(), written.ToFileTimeUtc()), Is.Zero);
        _ = Calls.CloseHandle(file!);
    }

    public Task StartAsync(Action work) => _drive.Kernel.Activity.Start(work);

    public ValueTask DisposeAsync() => _drive.DisposeAsync();

    private static string PathOf(string name) => @"X:\" + name.Replace('/', '\\');

    private static Outcome OutcomeOf(uint error)
    {
        switch (error)
        {
            case 0:
                return Outcome.Done;
            case 2 or 3:
                return Outcome.Missing;
            case 80 or 183:
                return Outcome.Exists;
            case 123:
                return Outcome.BadName;
            case 145:
                return Outcome.NotEmpty;
            default:
                Assert.Fail($"Error {error}");
                return default;
        }
    }

    private OpenFile Open(string name, FileMode mode)
    {
        Assert.That(Calls.CreateFile(PathOf(name), ReadWrite, Everybody, mode, out var file), Is.Zero, name);
        return new OpenFile(Calls, file!);
    }

    private sealed class OpenFile(Win32Calls calls, NtFile file) : IProgramFile
    {
        public byte[] ReadAll()
        {
            Assert.That(calls.GetFileInformationByHandle(file, out var facts), Is.Zero);
            return Read(0, (int)facts.Size);
        }

        public byte[] Read(long offset, int count)
        {
            const uint endOfFile = 38;
            byte[] bytes = new byte[count];
            Assert.That(calls.ReadFile(file, bytes, out int read, offset), Is.AnyOf(0U, endOfFile));
            return bytes[..read];
        }

        public void Write(long offset, ReadOnlySpan<byte> contents) =>
            Assert.That(calls.WriteFile(file, contents, out _, offset), Is.Zero);

        public void SetSize(long size) => Assert.That(calls.SetEndOfFile(file, size), Is.Zero);

        public void Dispose() => _ = calls.CloseHandle(file);
    }
}
