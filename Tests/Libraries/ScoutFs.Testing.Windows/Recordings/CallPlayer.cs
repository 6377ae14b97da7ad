using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using Fsp.Interop;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Wrapper;
using static Fsp.FileSystemBase;

namespace ScoutFs.Testing.Windows.Recordings;

/// <summary>Makes recorded calls, and writes their results as the recordings do.</summary>
internal sealed partial class CallPlayer(NtCalls calls, Transcript transcript)
{
    private static readonly string[] Dispositions =
        ["SUPERSEDE", "OPEN", "CREATE", "OPEN_IF", "OVERWRITE", "OVERWRITE_IF"];

    private readonly Dictionary<string, NtFile> _files = [];
    private readonly Dictionary<string, NtWatch> _watches = [];
    private uint _usablePrivileges = uint.MaxValue;

    /// <summary>Makes the call that a text describes; gives what follows its number when it returns.</summary>
    public string Play(string text)
    {
        var line = new RecordedLine(text);
        string verb = line.Words[0];
        if (!verb.StartsWith("Nt", StringComparison.Ordinal))
            return new WineFunctions(calls).Play(text);
        if (verb == "NtCreateFile")
            return Create(line);
        if (verb == "NtQueryFullAttributesFile")
            return QueryPath(line);
        if (line.Words.Count < 2 || !_files.TryGetValue(line.Words[1], out NtFile? file))
            throw new NotSupportedException($"{verb} is no call that can be played.");
        return verb switch
        {
            "NtClose" => Result(calls.Close(file)),
            "NtReadFile" => Read(file, line),
            "NtWriteFile" => Counted(calls.Write(file, Offset(line), RecordedText.ParseData(line["data"]))),
            "NtFlushBuffersFile" => Result(calls.Flush(file)),
            "NtLockFile" => Result(calls.Lock(
                file, line.Number("offset"), line.Number("length"), line.Flag("exclusive"))),
            "NtUnlockFile" => Result(calls.Unlock(file, line.Number("offset"), line.Number("length"))),
            "NtQueryInformationFile" => QueryInformation(file, line),
            "NtSetInformationFile" => Result(SetInformation(file, line)),
            "NtQueryDirectoryFile" => QueryDirectory(file, line),
            "NtQueryVolumeInformationFile" => QueryVolume(line),
            "NtSetVolumeInformationFile" => Result(calls.SetLabel(line.Text("label")!)),
            "NtQuerySecurityObject" => QuerySecurity(file, line),
            "NtSetSecurityObject" => Result(calls.SetSecurity(
                file, (uint)line.Number("sections"), Sddl.Parse(line.Text("sd")!))),
            "NtQueryEaFile" => QueryEa(file, line),
            "NtSetEaFile" => Result(calls.SetEa(file, ExtendedAttributes.ToBytes(line.Attributes("ea")))),
            "NtFsControlFile" => FsControl(file, line),
            "NtDeviceIoControlFile" => DeviceControl(file, line),
            _ => throw new NotSupportedException($"{verb} is no call that can be played."),
        };
    }

    /// <summary>Begins to watch a directory: "watch w1 h1 tree= filter=".</summary>
    public void Watch(RecordedLine line)
        => _watches[line.Words[2]] = calls.Watch(
            _files[line.Words[3]], (NotifyFilter)line.Number("filter"), line.Flag("tree"));

    /// <summary>Writes what a watcher has seen since the last time.</summary>
    public void ReportWatcher(string name)
    {
        NtWatch watch = _watches[name];
        List<string> seen =
        [
            .. watch.Take().Select(change => $"{ActionName(change.Action)} {RecordedText.Text(change.Name)}"),
        ];
        if (watch.IsClosed)
            seen.Add("NOTIFY_CLEANUP");
        if (seen.Count == 0)
            seen.Add("nothing");
        seen.ForEach(change => transcript.Add($"~ {name} {change}"));
    }

    /// <summary>Lets the caller use only some privileges: 1 traverse, 2 backup, 4 restore.</summary>
    public void Limit(uint mask)
    {
        _usablePrivileges = mask;
        calls.Caller = calls.Caller with { MayTraverse = (mask & 1) != 0 };
    }

    public void Enable(string privilege, bool isEnabled) => calls.Caller = privilege switch
    {
        "backup" => calls.Caller with { MayBackUp = isEnabled && (_usablePrivileges & 2) != 0 },
        "restore" => calls.Caller with { MayRestore = isEnabled && (_usablePrivileges & 4) != 0 },
        _ => calls.Caller with { MayAudit = isEnabled },
    };

    private static string Result(IoResult result)
        => RecordedText.Status(result.Status) + (result.IsFromIoManager ? " by=iomanager" : "");

    private static string Counted(IoResult result)
        => result.Status == STATUS_SUCCESS ? $"SUCCESS bytes={result.Information}" : Result(result);

    /// <summary>Null is the position of the handle.</summary>
    private static long? Offset(RecordedLine line) => line["offset"] switch
    {
        "position" => null,
        "end" => -1,
        _ => line.Number("offset"),
    };

    private static string ActionName(NotifyAction action) => action switch
    {
        NotifyAction.RenamedOldName => "RENAMED_OLD",
        NotifyAction.RenamedNewName => "RENAMED_NEW",
        _ => WordStart().Replace(action.ToString(), "_").ToUpperInvariant(),
    };

    [GeneratedRegex("(?<=[a-z])(?=[A-Z])")]
    private static partial Regex WordStart();

    private static string FullName(string name)
        => name.StartsWith(@"\??\", StringComparison.Ordinal) ? name : @"\??\X:" + name;

    private string Create(RecordedLine line)
    {
        NtFile? root = line.Has("root") ? _files[line["root"]] : null;
        string name = line.Text("name")!;
        var parameters = new CreateParameters
        {
            Access = (uint)line.Number("access"),
            Share = (uint)line.Number("share"),
            Disposition = (Disposition)Array.IndexOf(Dispositions, line["disposition"]),
            Options = (uint)line.Number("options"),
            Attributes = (uint)line.Number("attributes"),
            AllocationSize = (ulong)line.Number("allocation"),
            ExtendedAttributes = line.Has("ea") ? ExtendedAttributes.ToBytes(line.Attributes("ea")) : null,
            Security = line.Has("sd") ? Sddl.Parse(line.Text("sd")!) : null,
            Root = root,
        };
        IoResult result = calls.Create(root is null ? FullName(name) : name, parameters, out NtFile? file);
        if (file is null)
            return Result(result);
        _files[line.Words[1]] = file;
        return $"{Result(result)} {((OpenOutcome)result.Information).ToString().ToUpperInvariant()}";
    }

    private string Read(NtFile file, RecordedLine line)
    {
        byte[] buffer = new byte[line.Number("length")];
        IoResult result = calls.Read(file, Offset(line), buffer);
        return Counted(result) + (result.Status == STATUS_SUCCESS
            ? $" data={RecordedText.Data(buffer.AsSpan(0, (int)result.Information))}"
            : "");
    }

    private string QueryDirectory(NtFile file, RecordedLine line)
    {
        const int LongestList = 12;
        byte[] buffer = new byte[line.Number("length")];
        uint informationClass = (uint)line.Number("class");
        IoResult result = calls.QueryDirectory(
            file, informationClass, line.Text("pattern"), line.Flag("single"), line.Flag("restart"), buffer);
        (int nameAt, int lengthAt) = informationClass switch
        {
            12 => (12, 8),
            1 => (64, 60),
            2 => (68, 60),
            3 => (94, 60),
            37 => (104, 60),
            _ => (80, 60),
        };
        List<string> names = result.IsSuccess && result.Information > 0
            ? ReadChain(buffer, entry => Encoding.Unicode.GetString(
                entry.Slice(nameAt, BitConverter.ToInt32(entry[lengthAt..]))))
            : [];
        string list = names.Count <= LongestList
            ? string.Join('|', names.Select(RecordedText.Text))
            : $"{RecordedText.Text(names[0])}..{RecordedText.Text(names[^1])}";
        return Result(result) + (names.Count == 0 ? "" : $" entries={names.Count}:{list}");
    }

    private delegate string EntryReader(ReadOnlySpan<byte> entry);

    /// <summary>Reads entries that begin with the distance to the next one.</summary>
    private static List<string> ReadChain(ReadOnlySpan<byte> buffer, EntryReader read)
    {
        List<string> entries = [];
        while (true)
        {
            entries.Add(read(buffer));
            int next = BitConverter.ToInt32(buffer);
            if (next == 0)
                return entries;
            buffer = buffer[next..];
        }
    }
}
