using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;
using static Fsp.FileSystemBase;

namespace ScoutFs.Testing.Windows.Model;

/// <summary>Makes random calls on drive X: and compares every answer, and in the end every file, with
/// <see cref="NtfsModel"/>. A seed decides all of it.</summary>
internal sealed class NtfsMachine
{
    private const string Drive = @"\??\X:";
    private const int MaxHandles = 12;
    private const int MaxBytes = 9000;
    private const int MaxOffset = 20_000;
    private const int KeptCalls = 40;
    private const uint ShareAll = 7;
    private const uint ComparedAttributes = 0x17;
    private const uint DirectoryAttribute = 0x10;
    private const uint NormalAttribute = 0x80;

    private static readonly string[] Names = ["a", "A", "b.txt", "B.TXT", "Ärger", "äRGER", "Long name", "x"];
    private static readonly string[] StreamNames = ["s", "S", "Zone.Identifier"];
    private static readonly uint[] NewAttributes = [0, 0, 0, NtfsModel.ReadOnly, NtfsModel.Hidden, NtfsModel.OfSystem];

    private static readonly uint[] Accesses =
    [
        Rights.AllRead, Rights.AllRead | Rights.AllWrite, Rights.AllRead | Rights.Delete,
        Rights.AllRead | Rights.AllWrite | Rights.Delete, Rights.AllWrite, Rights.ReadAttributes | Rights.Synchronize,
    ];

    private static readonly Disposition[] OfDirectories = [Disposition.Create, Disposition.Open, Disposition.OpenIf];

    // Not any more; with the last handle; with this one.
    private static readonly uint[] Deletions = [0, 1, 1, 3, 3];

    private readonly NtCalls _calls;
    private readonly Win32Calls _programs;
    private readonly ulong _seed;
    private readonly Prng _random;
    private readonly NtfsModel _model = new();
    private readonly List<ModelHandle> _handles = [];
    private readonly Queue<string> _log = new();

    /// <param name="calls">Calls on the drive, which is empty.</param>
    /// <param name="seed">Decides what is called.</param>
    public NtfsMachine(NtCalls calls, ulong seed)
    {
        _calls = calls;
        _programs = new Win32Calls(calls);
        _seed = seed;
        _random = new Prng(seed);
    }

    /// <summary>Makes so many calls, closes all handles and compares everything.</summary>
    /// <exception cref="InvalidDataException">An answer is wrong; with the last calls.</exception>
    public void Run(int countCalls)
    {
        for (int i = 0; i < countCalls; i++)
            Step();
        while (_handles.Count > 0)
            Close(_handles[0]);
        Compare(_model.Root);
    }

    private void Step()
    {
        int kind = _random.NextInt32(100);
        if (kind < 30 || _handles.Count == 0)
            Open();
        else if (kind < 35)
            WriteStream();
        else if (kind < 37)
            CompareNames(_model.Find(DrawDirectory()) ?? _model.Root);
        else if (kind < 55 || _handles.Count > MaxHandles)
            Close(DrawHandle());
        else
            Use(DrawHandle(), kind);
    }

    private void Use(ModelHandle handle, int kind)
    {
        if (kind < 65)
            Write(handle);
        else if (kind < 75)
            Read(handle);
        else if (kind < 79)
            Resize(handle);
        else if (kind < 83)
            SetAttributes(handle);
        else if (kind < 90)
            Delete(handle);
        else if (kind < 97)
            Rename(handle);
        else
            Look(handle);
    }

    private void Open()
    {
        string path = DrawPath();
        bool isDirectory = Chance(25);
        var disposition = isDirectory
            ? Pick(OfDirectories)
            : (Disposition)_random.NextInt32(6);
        bool deletes = !isDirectory && Chance(5);
        var how = new CreateParameters
        {
            Access = Pick(Accesses) | (deletes ? Rights.Delete : 0),
            Share = isDirectory || Chance(70) ? ShareAll : (uint)_random.NextInt32(8),
            Disposition = disposition,
            Options = FILE_SYNCHRONOUS_IO_NONALERT | (isDirectory ? FILE_DIRECTORY_FILE : FILE_NON_DIRECTORY_FILE)
                | (deletes ? FILE_DELETE_ON_CLOSE : 0),
            Attributes = Pick(NewAttributes),
        };

        // Nothing new comes into what is about to be deleted: the last handle decides, and nobody hears of it.
        if (_model.ParentOf(path) is { IsDoomed: true })
            return;
        var result = _calls.Create(Drive + path, how, out var file);
        string call = $"open {path} {disposition} access {how.Access:x} share {how.Share} "
            + $"{(isDirectory ? "directory" : "file")}{(deletes ? " deletes" : "")} attributes {how.Attributes:x}";
        if (Expect(call, result.Status, _model.CannotOpen(path, how)))
            _handles.Add(_model.Opened(path, how, file!));
    }

    private void Close(ModelHandle handle)
    {
        _ = _handles.Remove(handle);
        _ = Expect($"close {Of(handle)}", _calls.Close(handle.File).Status, []);
        NtfsModel.Closed(handle);
    }

    private void Write(ModelHandle handle)
    {
        var node = handle.Node;
        byte[] bytes = new byte[1 + _random.NextInt32(MaxBytes)];
        _random.Fill(bytes);
        bool isAppend = Chance(30);
        int offset = isAppend ? node.Contents.Length : _random.NextInt32(MaxOffset);
        var result = _calls.Write(handle.File, isAppend ? -1 : offset, bytes);
        var reasons = CannotTransfer(handle, isWrite: true);
        if (!Expect($"write {Of(handle)} {offset} {bytes.Length}", result.Status, reasons))
            return;
        byte[] contents = node.Contents;
        Array.Resize(ref contents, Math.Max(contents.Length, offset + bytes.Length));
        bytes.CopyTo(contents, offset);
        node.Contents = contents;
        Require(result.Information == bytes.Length, $"{result.Information} bytes written");
    }

    private void Read(ModelHandle handle)
    {
        byte[] contents = handle.Node.Contents;
        byte[] bytes = new byte[1 + _random.NextInt32(MaxBytes)];
        int offset = _random.NextInt32(MaxOffset);
        var result = _calls.Read(handle.File, offset, bytes);
        var reasons = CannotTransfer(handle, isWrite: false);
        if (offset >= contents.Length)
            reasons = reasons.Append(STATUS_END_OF_FILE);
        if (!Expect($"read {Of(handle)} {offset} {bytes.Length}", result.Status, reasons))
            return;
        var expected = contents.AsSpan(offset, Math.Min(bytes.Length, contents.Length - offset));
        Require(bytes.AsSpan(0, (int)result.Information).SequenceEqual(expected), "other bytes");
    }

    private void Resize(ModelHandle handle)
    {
        if (handle.Node.IsDirectory)
            return;
        int size = _random.NextInt32(MaxOffset);
        int[] reasons = (handle.Access & Rights.WriteContents) == 0 ? [STATUS_ACCESS_DENIED] : [];
        if (!Expect($"resize {Of(handle)} {size}", _calls.SetEndOfFile(handle.File, size).Status, reasons))
            return;
        byte[] contents = handle.Node.Contents;
        Array.Resize(ref contents, size);
        handle.Node.Contents = contents;
    }

    private void SetAttributes(ModelHandle handle)
    {
        uint attributes = Pick(NewAttributes);
        int[] reasons = (handle.Access & Rights.WriteAttributes) == 0 ? [STATUS_ACCESS_DENIED] : [];
        int status = _calls.SetBasic(handle.File, attributes == 0 ? NormalAttribute : attributes).Status;
        if (Expect($"attributes {Of(handle)} {attributes:x}", status, reasons))
            handle.Node.Attributes = attributes;
    }

    private void Delete(ModelHandle handle)
    {
        // What has lost its name already is nobody's to delete.
        if (handle.Node.Parent is null)
            return;
        uint flags = Pick(Deletions);
        int[] reasons = (handle.Access & Rights.Delete) == 0 ? [STATUS_ACCESS_DENIED] : [];
        int status = _calls.SetDisposition(handle.File, flags).Status;
        if (!Expect($"delete {Of(handle)} {flags}", status, flags == 0 ? reasons : NtfsModel.CannotDelete(handle)))
            return;
        handle.Node.IsDoomed = flags != 0;
        handle.DeletesAtOnce = flags == 3;
    }

    private void Rename(ModelHandle handle)
    {
        string path = DrawPath();
        if (handle.Node.Parent is null || handle.Node.IsDoomed || _model.ParentOf(path) is { IsDoomed: true })
            return;
        bool replaces = Chance(50);
        var reasons = _model.CannotRename(handle, path, replaces).ToArray();
        int status = _calls.Rename(handle.File, Drive + path, replaces ? 1u : 0).Status;
        if (Expect($"rename {Of(handle)} {path}{(replaces ? " replaces" : "")}", status, reasons))
            _model.Renamed(handle.Node, path);
    }

    private void Look(ModelHandle handle)
    {
        if ((handle.Access & Rights.ReadAttributes) == 0)
            return;
        Log($"look {Of(handle)}");
        uint error = _programs.GetFileInformationByHandle(handle.File, out var facts);
        Require(error == 0, $"error {error}");
        CompareFacts(handle.Node, facts);
    }

    private void WriteStream()
    {
        string path = DrawPath();
        if (_model.Find(path) is not { IsDirectory: false, IsDoomed: false, Attributes: 0 } node)
            return;
        string name = Pick(StreamNames);
        byte[] bytes = new byte[_random.NextInt32(500)];
        _random.Fill(bytes);
        Log($"stream {path}:{name} {bytes.Length}");
        uint error = _programs.CreateFile(
            $@"X:{path}:{name}", Rights.AllWrite, FileShare.ReadWrite, FileMode.Create, out var file);
        Require(error == 0 && file is not null, $"error {error}");
        error = _programs.WriteFile(file!, bytes, out _);
        _ = _programs.CloseHandle(file!);
        Require(error == 0, $"error {error}");
        node.Streams[name] = bytes;
    }

    private void Compare(ModelNode node)
    {
        CompareNames(node);
        foreach (var inner in node.Entries.Values)
        {
            if (inner.IsDirectory)
                Compare(inner);
            else
                CompareContents(inner);
        }
    }

    private void CompareNames(ModelNode directory)
    {
        Log($"list {directory.Path}");
        if (!directory.IsDirectory || directory.IsDoomed)
            return;
        uint error = _programs.FindFiles($@"X:{directory.Path}\*", out var files);
        Require(error is 0 or 2, $"error {error}");
        var found = files.Where(static file => file.Name is not ("." or "..")).ToList();
        Require(
            found.Select(static file => file.Name).Order(StringComparer.Ordinal).SequenceEqual(
                directory.Entries.Values.Select(static entry => entry.Name).Order(StringComparer.Ordinal)),
            "names are " + string.Join(", ", found.Select(static file => file.Name)));
        foreach (var (name, facts) in found)
            CompareFacts(directory.Entries[name], facts);
    }

    private void CompareFacts(ModelNode node, FileInformation facts)
    {
        uint attributes = node.Attributes | (node.IsDirectory ? DirectoryAttribute : 0);
        Require(
            (facts.Attributes & ComparedAttributes) == attributes, $"{node.Path} has attributes {facts.Attributes:x}");
        Require(
            node.IsDirectory || facts.Size == node.Contents.Length, $"{node.Path} has {facts.Size} bytes");
    }

    private void CompareContents(ModelNode file)
    {
        Log($"compare {file.Path}");
        Check($"X:{file.Path}", file.Contents);
        uint error = _programs.FindStreams($"X:{file.Path}", out var streams);
        Require(error == 0 && streams.Count == file.Streams.Count + 1, $"{streams.Count} streams, error {error}");
        foreach (var (name, contents) in file.Streams)
            Check($"X:{file.Path}:{name}", contents);
    }

    private void Check(string name, byte[] contents)
    {
        uint error = _programs.CreateFile(name, Rights.AllRead, FileShare.Read, FileMode.Open, out var file);
        Require(error == 0 && file is not null, $"{name} cannot be opened: error {error}");
        byte[] bytes = new byte[contents.Length + 1];
        error = _programs.ReadFile(file!, bytes, out int length);
        _ = _programs.CloseHandle(file!);
        Require(error == 0 && bytes.AsSpan(0, length).SequenceEqual(contents), $"{name} has other contents");
    }

    private static IEnumerable<int> CannotTransfer(ModelHandle handle, bool isWrite)
    {
        uint anyOf = isWrite ? Rights.WriteContents | Rights.Append : Rights.ReadContents;
        if ((handle.Access & anyOf) == 0)
            yield return STATUS_ACCESS_DENIED;
        if (handle.Node.IsDirectory)
        {
            yield return STATUS_INVALID_PARAMETER;
            yield return STATUS_FILE_IS_A_DIRECTORY;
        }
    }

    /// <summary>True when the call has succeeded, and was to.</summary>
    private bool Expect(string call, int status, IEnumerable<int> reasons)
    {
        int[] expected = [.. reasons];
        Log($"{call} = {status:x8}");
        Require(
            expected.Length == 0 ? status == STATUS_SUCCESS : expected.Contains(status),
            $"expected {string.Join(" or ", expected.DefaultIfEmpty(0).Select(static one => $"{one:x8}"))}");
        return status == STATUS_SUCCESS;
    }

    private void Require(bool isTrue, string wrong)
    {
        if (isTrue)
            return;
        var text = new StringBuilder($"Seed {_seed}: {wrong}. The last calls:");
        foreach (string call in _log)
            text.Append("\n  ").Append(call);
        throw new InvalidDataException(text.ToString());
    }

    private void Log(string call)
    {
        _log.Enqueue(call);
        if (_log.Count > KeptCalls)
            _ = _log.Dequeue();
    }

    private static string Of(ModelHandle handle) => $"{handle.Node.Path} (access {handle.Access:x})";

    private ModelHandle DrawHandle() => _handles[_random.NextInt32(_handles.Count)];

    private string DrawPath() => DrawDirectory() + "\\" + Pick(Names);

    private string DrawDirectory()
    {
        string path = "";
        while (Chance(40) && path.Length < 30)
            path += "\\" + Pick(Names);
        return path;
    }

    private bool Chance(int percent) => _random.NextInt32(100) < percent;

    private T Pick<T>(T[] values) => values[_random.NextInt32(values.Length)];
}
