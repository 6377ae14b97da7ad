using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using System.Text;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Mounting;
using ScoutFs.Driver.WinFsp.Opens;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Format;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>Tests that make requests of Windows on a mounted volume, in the order in which WinFsp makes them.</summary>
internal abstract class WinFspFixture : MountedFixture
{
    protected const AccessRights ReadWrite = AccessRights.ReadData | AccessRights.WriteData | AccessRights.Delete;

    /// <summary>Process that opens files.</summary>
    protected const int ProcessId = 4242;

    protected WinFspOperations Windows { get; private set; } = null!;

    /// <summary>Paths that the system was told of.</summary>
    protected List<string> Changed { get; } = [];

    /// <summary>What a program with this identity creates files with: everybody may read, the owner do all.</summary>
    protected static byte[] Descriptor => PosixDescriptor.Make(
        new InodeItem { Mode = FileMode.Regular | 0x1a4, Uid = 1001, Gid = 1002 },
        default,
        default,
        new IdMap([], null));

    [SetUp]
    public void InitializeWindows() => Initialize(new WinFspOptions { MountPoint = "X:" });

    [TearDown]
    public void CloseFiles()
    {
        Windows.Dispose();
    }

    protected void Initialize(WinFspOptions options, TimeProvider? time = null)
    {
        Changed.Clear();
        Windows?.Dispose();
        Windows = new WinFspOperations(Fs, options, time ?? new FakeTimeProvider())
        {
            Events = { Changed = Changed.Add },
        };
    }

    /// <summary>Opens what exists: the question for its security first.</summary>
    protected async Task<NtResult<OpenedFile>> TryOpenAsync(
        string path, AccessRights granted = ReadWrite, OpenOptions options = OpenOptions.None)
    {
        var (status, _) = await Windows.Opener.GetSecurityByNameAsync(path, wantsDescriptor: true, None);
        return status != NtStatus.Success
            ? status
            : await Windows.Opener.OpenAsync(new(path, options, granted, ProcessId), None);
    }

    protected async Task<OpenFile> OpenAsync(
        string path, AccessRights granted = ReadWrite, OpenOptions options = OpenOptions.None)
    {
        var (status, opened) = await TryOpenAsync(path, granted, options);
        Assert.That(status, Is.EqualTo(NtStatus.Success), path);
        return opened.File;
    }

    /// <summary>Creates a file or directory: the question for its parent first.</summary>
    protected async Task<NtResult<OpenedFile>> TryCreateAsync(
        string path,
        OpenOptions options = OpenOptions.None,
        WindowsAttributes attributes = WindowsAttributes.None,
        byte[]? descriptor = null,
        byte[]? extendedAttributes = null,
        bool isAdministrator = false)
    {
        string parent = path[..Math.Max(1, path.LastIndexOf('\\'))];
        var (status, _) = await Windows.Opener.GetSecurityByNameAsync(parent, wantsDescriptor: true, None);
        if (status != NtStatus.Success)
            return status;
        var creation = new Creation
        {
            Path = path,
            Options = options,
            Granted = ReadWrite,
            Attributes = attributes,
            Descriptor = descriptor ?? Descriptor,
            ExtendedAttributes = extendedAttributes,
            IsOfAdministrator = isAdministrator,
        };
        return await Windows.Creator.CreateAsync(creation, None);
    }

    protected async Task<OpenFile> MakeAsync(
        string path,
        OpenOptions options = OpenOptions.None,
        WindowsAttributes attributes = WindowsAttributes.None)
    {
        var (status, opened) = await TryCreateAsync(path, options, attributes);
        Assert.That(status, Is.EqualTo(NtStatus.Success), path);
        return opened.File;
    }

    /// <summary>Makes a file or directory and closes it.</summary>
    protected async Task MakeClosedAsync(string path, OpenOptions options = OpenOptions.None) =>
        await CloseAsync(await MakeAsync(path, options));

    /// <summary>Closes the last handle.</summary>
    protected async Task CloseAsync(OpenFile file, CleanupTasks tasks = CleanupTasks.None)
    {
        _ = await Windows.Closer.CleanUpAsync(file, tasks, None);
        Windows.Closer.Close(file);
    }

    /// <summary>Deletes as programs do: a disposition, then the last handle.</summary>
    protected async Task<NtStatus> DeleteAsync(string path)
    {
        var file = await OpenAsync(path);
        var status = await Windows.Closer.MarkForDeletionAsync(file, None);
        await CloseAsync(file, status == NtStatus.Success ? CleanupTasks.Delete : CleanupTasks.None);
        return status;
    }

    protected async Task<NtStatus> RenameAsync(string path, string newPath, bool replaces = false)
    {
        var file = await OpenAsync(path);
        var status = await Windows.Renamer.RenameAsync(file, newPath, replaces, None);
        await CloseAsync(file);
        return status;
    }

    protected async Task<FileStat> FactsAsync(OpenFile file)
    {
        var (status, facts) = await Windows.Stats.GetStatAsync(file, None);
        Assert.That(status, Is.EqualTo(NtStatus.Success));
        return facts;
    }

    protected async Task<FileStat> FactsAsync(string path)
    {
        var file = await OpenAsync(path);
        var facts = await FactsAsync(file);
        await CloseAsync(file);
        return facts;
    }

    protected async Task<NtStatus> ExistsAsync(string path) =>
        (await Windows.Opener.GetSecurityByNameAsync(path, wantsDescriptor: false, None)).Status;

    /// <summary>Lists a directory with replies of a size, as the system asks for them.</summary>
    protected async Task<List<string>> ListAsync(string path, string? pattern = null, int replyBytes = 4384)
    {
        var file = await OpenAsync(path);
        var names = new List<string>();
        string? marker = null;
        while (true)
        {
            byte[] reply = new byte[replyBytes];
            var (status, bytes) = await Windows.Lister.ListAsync(file, pattern, marker, reply, None);
            Assert.That(status, Is.EqualTo(NtStatus.Success));
            var listed = NamesOf(reply.AsSpan(0, bytes), out bool isEnd);
            names.AddRange(listed);
            if (isEnd || listed.Count == 0)
                break;
            marker = listed[^1];
        }

        await CloseAsync(file);
        return names;
    }

    protected static byte[] Utf16(string text) => Encoding.Unicode.GetBytes(text);

    protected static List<string> NamesOf(ReadOnlySpan<byte> reply, out bool isEnd)
    {
        const int header = 104;
        var names = new List<string>();
        isEnd = false;
        while (reply.Length >= sizeof(ushort) && !isEnd)
        {
            int length = BinaryPrimitives.ReadUInt16LittleEndian(reply);
            isEnd = length == 0;
            if (isEnd)
                break;
            names.Add(new string(MemoryMarshal.Cast<byte, char>(reply[header..length])));
            reply = reply[((length + 7) & ~7)..];
        }

        return names;
    }

    protected static string[] Sorted(IEnumerable<string> names) => [.. names.Order(StringComparer.Ordinal)];
}
