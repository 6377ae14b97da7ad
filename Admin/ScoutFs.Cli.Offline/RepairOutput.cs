using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.Json;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Permissions;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Repair;
using ScoutFs.Volume.Primitives;
using FileMode = System.IO.FileMode;

namespace ScoutFs.Cli.Offline;

/// <summary>Streams the report of a repair to standard output and to a file, as text or as JSON.</summary>
internal sealed class RepairOutput : IRepairObserver, IDisposable
{
    private const string Heading = "Affected files:";
    private const string NoFiles = "No file is affected.";
    private const string NoKnownFiles = "No file is known to be affected, but some may be.";
    private const string JsonStart = "{\"files\":[";

    // A terminal shows the progress bar, so its lines wait until the end.
    private const int MaxHeldLines = 10_000;

    private static readonly (FileDamage Kind, string Name, string Meaning)[] Kinds =
    [
        (FileDamage.Lost, "lost", "gone; restore them from the archive or a backup"),
        (FileDamage.DataLost, "data_lost", "lost ranges read as zeros"),
        (FileDamage.Offline, "offline", "lost ranges are offline, and return if the archive has this version"),
        (FileDamage.Outdated, "outdated", "an older version; later changes are lost"),
        (FileDamage.Unverified, "unverified", "later changes, or even the deletion, may be lost"),
        (FileDamage.DataUnverified, "data_unverified", "the data may have been overwritten, or be of another age"),
        (FileDamage.AttributesLost, "attributes_lost", "owner, permissions, times and size are made up"),
        (FileDamage.XattrsLost, "xattrs_lost", "xattrs and ACLs may be missing or outdated"),
        (FileDamage.EntriesLost, "entries_lost", "directory entries may be missing or outdated"),
        (FileDamage.NameLost, "name_lost", "a hard link may be lost; without any, the file is in lost+found"),
        (FileDamage.Recovered, "recovered", "rebuilt from older or corrected blocks; no loss was found"),
    ];

    private static readonly string[] TypeNames = ["fifo", "chr", "dir", "blk", "reg", "lnk", "sock"];

    private readonly CliConsole _console;
    private readonly bool _isJson;
    private readonly FileStream? _file;
    private readonly string _path = "";
    private readonly MemoryStream _json = new();
    private readonly List<string> _held = [];
    private string? _replacedPath;
    private long _files;
    private long _omitted;
    private bool _isHolding;

    /// <summary>Opens the report file, if there is one.</summary>
    /// <exception cref="VolumeException">It exists and is not a report.</exception>
    public RepairOutput(CliConsole console, bool isJson, string? path)
    {
        (_console, _isJson) = (console, isJson);
        _isHolding = console.IsOutputTerminal && console.IsErrorTerminal && !isJson;
        if (path is null)
            return;
        RequireReplaceable(path);
        try
        {
            // An earlier report stays until this one is complete.
            if (new FileInfo(path) is { Exists: true, LinkTarget: null, Length: > 0 })
            {
                _replacedPath = path;
                path += "." + Path.GetRandomFileName();
            }

            _file = PrivateFile.Open(path, FileMode.Create, share: FileShare.Read | FileShare.Delete, bufferSize: 0);
            _path = path;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw Unwritable(failure);
        }
    }

    /// <summary>Shows the progress.</summary>
    public CliProgress? Progress { get; set; }

    /// <summary>Called before the volume switches to the new device.</summary>
    public required Action Committing { get; init; }

    /// <summary>A time as the JSON reports have it.</summary>
    public static string? JsonOf(DateTimeOffset? time) =>
        time?.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    /// <inheritdoc/>
    public void OnProgress(string phase, long done, long total) => Progress?.Report(phase, done, total);

    /// <inheritdoc/>
    public void OnResumed(int doneSteps, int totalSteps)
    {
        // On a terminal the progress bars say it.
        if (!_console.IsErrorTerminal)
            _console.Note(Format($"Resuming the interrupted repair after step {doneSteps} of {totalSteps}."));
    }

    /// <inheritdoc/>
    public void OnFile(AffectedFile file)
    {
        if (_files++ == 0)
            WriteLine(_isJson ? JsonStart : Heading);
        string? path = file.Path is null ? null : NameText.Printable(file.Path);
        var names = Kinds.Where(kind => file.Damage.HasFlag(kind.Kind)).Select(static kind => kind.Name);
        if (!_isJson)
        {
            WriteLine(Format($"  {string.Join(',', names),-24} {file.Ino,10}  {path ?? "(no path is known)"}"));
            return;
        }

        WriteLine((_files > 1 ? "," : " ") + JsonOf(writer =>
        {
            writer.WriteNumber("ino", file.Ino);
            writer.WriteString("type", file.Type is { } type ? TypeNames[(int)type] : null);
            writer.WriteString("path", path);
            WriteStrings(writer, "damage", names);
        }));
    }

    /// <inheritdoc/>
    public void OnCommitting(RepairReport report)
    {
        if (_isJson && _files == 0)
            WriteLine(JsonStart);
        if (_omitted > 0)
            _held.Add(Format($"  and {_omitted} more. To list all, repeat the command with --report."));
        foreach (string line in _isJson ? [] : SummaryOf(report))
            WriteLine(line, isOptional: false);
        try
        {
            _file?.Flush(flushToDisk: true);
            if (_replacedPath is not null)
                File.Move(_path, _replacedPath, overwrite: true);
            _replacedPath = null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw Unwritable(failure);
        }

        _console.Output.Flush();
        Committing();
    }

    /// <summary>Writes the lines that were held back, and the outcome.</summary>
    public void Finish(RepairReport report, string metaPath, string dataPath, string? targetPath)
    {
        _isHolding = false;
        string last = _isJson
            ? "]," + JsonOf(writer => WriteSummary(writer, report))[1..]
            : OutcomeOf(report, metaPath, dataPath, targetPath);
        Complete("the report file", () =>
        {
            _file?.Write(Encoding.UTF8.GetBytes(last + "\n"));
            _file?.Flush(flushToDisk: true);
        });
        Complete("the output", () =>
        {
            _held.ForEach(_console.Output.WriteLine);
            _console.Output.WriteLine(last);
            _console.Output.Flush();
        });

        // The exit code must not call a repair failed that has happened, nor its files damaged.
        void Complete(string what, Action write)
        {
            try
            {
                write();
            }
            catch (Exception failure)
                when (failure is IOException or OutputClosedException && report.Outcome != RepairOutcome.DryRun)
            {
                _console.Note(OutcomeOf(report, metaPath, dataPath, targetPath));
                _console.Note($"The end of {what} is missing; repeat the command to see it. {failure.Message}");
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _file?.Dispose();
        if (_replacedPath is not null)
            File.Delete(_path);
        _json.Dispose();
    }

    private static string Format(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    private static VolumeException Unwritable(Exception failure) => new(
        FsError.Invalid,
        $"Cannot write the report: {failure.Message.TrimEnd('.')}. The volume is unchanged. Choose another place for "
        + "--report.");

    private static ulong BytesOf(ulong blocks) => blocks * FormatConstants.LargeBlockBytes;

    // A second run replaces its report, but a slip must not overwrite a device or an image.
    private static void RequireReplaceable(string path)
    {
        if (!Path.Exists(path))
            return;
        byte[] start = new byte[JsonStart.Length];
        using var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);
        string text = Encoding.Latin1.GetString(start, 0, stream.CanSeek ? stream.Read(start) : start.Length);
        if (!new[] { Heading, NoFiles, JsonStart }.Any(known => known.StartsWith(text, StringComparison.Ordinal)))
        {
            throw new VolumeException(
                FsError.Exists, $"{path} exists and is not the report of a repair. Choose another name for --report.");
        }
    }

    private static void WriteStrings(Utf8JsonWriter writer, string property, IEnumerable<string> values)
    {
        writer.WriteStartArray(property);
        foreach (string value in values)
            writer.WriteStringValue(value);
        writer.WriteEndArray();
    }

    private static void WriteSummary(Utf8JsonWriter writer, RepairReport report)
    {
        writer.WriteString("result", report.Outcome switch
        {
            RepairOutcome.Repaired => "repaired",
            RepairOutcome.DryRun => "dry_run",
            _ => "already_repaired",
        });
        writer.WriteString("fsid", report.Fsid.ToString("x16", CultureInfo.InvariantCulture));
        writer.WriteString("uuid", report.Uuid);
        writer.WriteNumber("items", report.Items);
        writer.WriteNumber("inodes", report.Inodes);
        writer.WriteNumber("damaged_blocks", report.DamagedBlocks);
        writer.WriteBoolean("scanned", report.WasScanned);
        writer.WriteBoolean("roots_guessed", report.AreRootsGuessed);
        writer.WriteString("newest_change", JsonOf(report.NewestChange));
        writer.WriteNumber("meta_bytes_used", BytesOf(report.MetaBlocksUsed));
        writer.WriteNumber("meta_bytes_needed", BytesOf(report.MetaBlocksNeeded));
        writer.WriteNumber("kernel_meta_bytes_needed", BytesOf(report.KernelMetaBlocksNeeded));
        writer.WriteNumber("affected_files", report.AffectedFiles);
        writer.WriteStartObject("files_by_damage");
        foreach (var (kind, name, _) in Kinds.Where(kind => report.FilesByDamage.ContainsKey(kind.Kind)))
            writer.WriteNumber(name, report.FilesByDamage[kind]);
        writer.WriteEndObject();
        WriteStrings(writer, "gaps", report.Gaps);
        WriteStrings(writer, "notes", report.Notes);
    }

    private static string OutcomeOf(RepairReport report, string metaPath, string dataPath, string? targetPath) =>
        NameText.Escape(report.Outcome switch
        {
            RepairOutcome.DryRun => "Dry run: nothing was written.",
            RepairOutcome.Repaired => $"Repaired. Mount {targetPath} with {dataPath}; {metaPath} no longer fits.",
            _ => $"Already repaired. Mount {targetPath} with {dataPath}; {metaPath} no longer fits.",
        });

    private IEnumerable<string> SummaryOf(RepairReport report)
    {
        yield return _files > 0 ? "" : report.Gaps.Count > 0 ? NoKnownFiles : NoFiles;
        foreach (var (kind, name, meaning) in Kinds.Where(kind => report.FilesByDamage.ContainsKey(kind.Kind)))
            yield return Format($"{report.FilesByDamage[kind],10} {name}: {meaning}");
        foreach (string gap in report.Gaps)
            yield return $"gap: {gap}";
        foreach (string note in report.Notes)
            yield return $"note: {note}";
        if (report.NewestChange is { } newest)
            yield return Format($"The newest change in this metadata is from {newest:yyyy-MM-dd HH:mm:ss} UTC.");
        yield return Format($"{report.Inodes} inodes, {report.Items} items, {report.DamagedBlocks} corrupt blocks. ")
            + $"The metadata takes {SizeText.Of(BytesOf(report.MetaBlocksUsed))}, and needs a device of "
            + $"{SizeText.Of(BytesOf(report.MetaBlocksNeeded))} or more "
            + $"({SizeText.Of(BytesOf(report.KernelMetaBlocksNeeded))} for a kernel-module node).";
    }

    private string JsonOf(Action<Utf8JsonWriter> writeMembers)
    {
        _json.SetLength(0);
        using (var writer = CliJson.LineWriter(_json))
        {
            writer.WriteStartObject();
            writeMembers(writer);
            writer.WriteEndObject();
        }

        return Encoding.UTF8.GetString(_json.GetBuffer(), 0, (int)_json.Length);
    }

    private void WriteLine(string line, bool isOptional = true)
    {
        try
        {
            _file?.Write(Encoding.UTF8.GetBytes(line + "\n"));
        }
        catch (IOException failure)
        {
            throw Unwritable(failure);
        }

        if (!_isHolding)
            _console.Output.WriteLine(line);
        else if (_held.Count < MaxHeldLines || !isOptional)
            _held.Add(line);
        else
            _omitted++;
    }
}
