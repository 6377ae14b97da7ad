using System;
using System.IO;
using System.Linq;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;

namespace ScoutFs.Testing.Windows.Model;

/// <summary>A call that can be made in any <see cref="ProgramFolder"/>, and returns all that its program sees.
/// </summary>
internal sealed record FolderCall(string Kind, string Arguments, Func<ProgramFolder, string> Run);

/// <summary>A folder with a few files, and the handles and views that programs have of them.</summary>
/// <param name="kernel">The drive.</param>
/// <param name="name">The folder's name in the root.</param>
internal sealed class ProgramFolder(NtCalls kernel, string name)
{
    /// <summary>The number of places for a handle and its view.</summary>
    public const int Slots = 5;

    private const int Page = 4096, FileBytes = 3 * Page;
    private const uint Read = Rights.AllRead, Write = Rights.AllRead | Rights.AllWrite;
    private const uint RecallOnAccess = 0x40_0000;
    private const uint OfflineBits = (uint)(FileAttributes.Offline | FileAttributes.NotContentIndexed) | RecallOnAccess;
    private const FileShare ShareAll = FileShare.ReadWrite | FileShare.Delete;

    private static readonly uint[] Accesses =
        [Read, Read, Read, Read, Write, Rights.MaximumAllowed, Rights.ReadAttributes, Read | Rights.Delete];

    private static readonly FileShare[] Shares = [ShareAll, ShareAll, FileShare.Read, FileShare.ReadWrite, 0];

    private readonly NtCalls _kernel = kernel;
    private readonly Win32Calls _calls = new(kernel);
    private readonly NtFile?[] _files = new NtFile?[Slots];
    private readonly NtView?[] _views = new NtView?[Slots];

    /// <summary>The names of its files.</summary>
    public static string[] Names { get; } = ["f", "g", "h"];

    /// <summary>Its name in the root.</summary>
    public string Name => name;

    /// <summary>The oplocks of all handles.</summary>
    public OplockLevel[] Oplocks => Array.ConvertAll(_files, static file => file?.Oplock ?? OplockLevel.None);

    /// <summary>Creates the folder.</summary>
    public static FolderCall Create() =>
        new("mkdir", "", static folder => $"{folder._calls.CreateDirectory($@"X:\{folder.Name}")}");

    /// <summary>Replaces the contents of a file.</summary>
    public static FolderCall Save(string file, Prng prng)
    {
        int start = prng.NextInt32(251);
        byte[] bytes = [.. Enumerable.Range(start, FileBytes).Select(static number => (byte)(number % 251))];
        return new("save", file, folder => folder.Use(
            file, Write, FileMode.Create, handle => $"{folder._calls.WriteFile(handle, bytes, out _, 0)}"));
    }

    /// <summary>Reads a whole file.</summary>
    public static FolderCall Load(string file) => new("load", file, folder =>
        folder.Use(file, Read, FileMode.Open, handle => folder.ReadAt(handle, 0, FileBytes)));

    /// <summary>Empties a slot.</summary>
    public static FolderCall Close(int slot) => new("close", $"#{slot}", folder =>
    {
        var (view, file) = (folder._views[slot], folder._files[slot]);
        (folder._views[slot], folder._files[slot]) = (null, null);
        view?.Dispose();
        return $"{(file is null ? 0 : folder._calls.CloseHandle(file))}";
    });

    /// <summary>Answers all breaks of batch oplocks.</summary>
    public void AcknowledgeBreaks()
    {
        foreach (var file in _files.OfType<NtFile>())
            _ = _kernel.AcknowledgeOplockBreak(file);
    }

    /// <summary>Picks a call whose result does not depend on its order among such calls for other slots.</summary>
    public FolderCall PickCommuting(int slot, string file, Prng prng)
    {
        int offset = PickOffset(prng);
        return prng.NextInt32(10) switch
        {
            0 => Load(file),
            1 => Load(file + ":s"),
            2 => new("stat", file, folder =>
                Describe(folder._calls.GetFileAttributesEx(folder.PathOf(file), out var facts), facts)),
            _ when _files[slot] is null => Open(slot, file, Accesses[prng.NextInt32(Accesses.Length)], ShareAll),
            3 => OnHandle("query", slot, "", static (folder, handle) =>
                Describe(folder._calls.GetFileInformationByHandle(handle, out var facts), facts)),
            4 => OnHandle("final path", slot, "", static (folder, handle) =>
                $"{folder._calls.GetFinalPathNameByHandle(handle, out string path)} "
                + path.Replace(folder.Name, "", StringComparison.Ordinal)),
            5 or 6 or 7 when offset + 8 <= _views[slot]?.Length => new("read view", $"#{slot} {offset}", folder =>
                $"{folder._views[slot]!.Read(offset, 8, out byte[] bytes):x} {Convert.ToHexString(bytes)}"),
            _ => OnHandle("read", slot, $"{offset}", (folder, handle) => folder.ReadAt(handle, offset, Page)),
        };
    }

    /// <summary>Picks a call that changes a file, or what other calls may do.</summary>
    public FolderCall PickChange(int slot, string file, Prng prng)
    {
        string other = Names[prng.NextInt32(Names.Length)];
        uint attributes = (uint)(prng.NextInt32(2) == 0 ? FileAttributes.Archive : FileAttributes.Temporary);
        return prng.NextInt32(30) switch
        {
            < 3 => Save(file, prng),
            3 => Save(file + ":s", prng),
            4 => new("delete", file, folder => $"{folder._calls.DeleteFile(folder.PathOf(file))}"),
            5 => new("rename", $"{file} {other}", folder =>
                $"{folder._calls.MoveFileEx(folder.PathOf(file), folder.PathOf(other), replaces: true)}"),
            6 => new("attributes", file, folder =>
                $"{folder._calls.SetFileAttributes(folder.PathOf(file), attributes)}"),
            _ when _files[slot] is null =>
                Open(slot, file, Accesses[prng.NextInt32(Accesses.Length)], Shares[prng.NextInt32(Shares.Length)]),
            < 15 => Close(slot),
            _ => PickChangeByHandle(slot, prng),
        };
    }

    private static int PickOffset(Prng prng) => prng.NextInt32(2 * FileBytes / Page) * Page / 2;

    private static string Describe(uint error, FileInformation facts) =>
        $"{error} {facts.Attributes & ~OfflineBits:x} {facts.Size}";

    private static FolderCall OnHandle(
        string kind, int slot, string arguments, Func<ProgramFolder, NtFile, string> call) =>
        new(kind, $"#{slot} {arguments}", folder => call(folder, folder._files[slot]!));

    private static FolderCall Open(int slot, string file, uint access, FileShare share) =>
        new("open", $"#{slot} {file} {access:x} {share}", folder =>
        {
            uint error = folder._calls.CreateFile(
                folder.PathOf(file), access, share, FileMode.Open, out folder._files[slot], OpenFlags.Overlapped);
            return $"{error} {folder._files[slot]?.GrantedAccess:x}";
        });

    private FolderCall PickChangeByHandle(int slot, Prng prng)
    {
        int offset = PickOffset(prng);
        bool isExclusive = prng.NextInt32(2) == 0;
        byte[] bytes = BitConverter.GetBytes(prng.NextUInt64());
        var level = isExclusive ? OplockLevel.Batch : OplockLevel.Level2;
        uint granted = _files[slot]!.GrantedAccess;
        bool mayStore = (granted & Rights.WriteContents) != 0 && offset + bytes.Length <= _views[slot]?.Length;
        return prng.NextInt32((granted & Rights.ReadContents) == 0 ? 1 : 12) switch
        {
            0 => Close(slot),
            1 or 2 => Call("lock", (calls, handle) => calls.Lock(handle, offset, Page, isExclusive)),
            3 => Call("unlock", (calls, handle) => calls.Unlock(handle, offset, Page)),
            4 or 5 or 6 => Call($"oplock {level}", (calls, handle) => calls.RequestOplock(handle, level)),
            7 => Call("truncate", (calls, handle) => calls.SetEndOfFile(handle, offset)),
            8 or 9 when _views[slot] is null => OnHandle("map", slot, "", (folder, handle) =>
                $"{folder._kernel.Map(handle, out folder._views[slot]).Status:x} {folder._views[slot]?.Length}"),
            8 or 9 when mayStore => new("store", $"#{slot} {offset}", folder =>
                $"{folder._views[slot]!.Write(offset, bytes) | folder._views[slot]!.Flush():x}"),
            _ => Call("write", (calls, handle) => calls.Write(handle, offset, bytes)),
        };

        FolderCall Call(string kind, Func<NtCalls, NtFile, IoResult> call) =>
            OnHandle(kind, slot, $"{offset}", (folder, handle) => $"{call(folder._kernel, handle).Status:x}");
    }

    private string PathOf(string file) => $@"X:\{name}\{file}";

    private string ReadAt(NtFile file, int offset, int length)
    {
        byte[] bytes = new byte[length];
        uint error = _calls.ReadFile(file, bytes, out int read, offset);
        var hash = default(HashCode);
        hash.AddBytes(bytes.AsSpan(0, read));
        return $"{error} {read} {hash.ToHashCode():x}";
    }

    private string Use(string file, uint access, FileMode mode, Func<NtFile, string> use) =>
        _calls.CreateFile(PathOf(file), access, ShareAll, mode, out var handle) is not 0 and var error
            ? $"{error}"
            : $"{use(handle!)} {_calls.CloseHandle(handle!)}";
}
