using System;
using System.Collections.Generic;
using System.Globalization;
using System.Threading;
using ScoutFs.Cli.Offline.Files;
using ScoutFs.Cli.Shared;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Read;

namespace ScoutFs.Cli.Offline.Import;

/// <summary>Totals of an import or dry run, including what could not be copied. Thread-safe.</summary>
internal sealed class ImportSummary(CliConsole console)
{
    private readonly Lock _lock = new();

    // Guarded by _lock. Losses are counted by kind, because the same one can occur millions of times.
    private readonly SortedDictionary<string, long> _losses = new(StringComparer.Ordinal);
    private long _files;
    private long _directories;
    private long _symlinks;
    private long _specials;
    private long _links;
    private long _replaced;
    private long _updated;
    private long _present;
    private long _failed;
    private long _bytes;

    /// <summary>Paths processed.</summary>
    public long PathCount
    {
        get
        {
            lock (_lock)
                return MadeCount + _present + _failed;
        }
    }

    /// <summary>Paths that failed.</summary>
    public long FailedCount
    {
        get
        {
            lock (_lock)
                return _failed;
        }
    }

    private long MadeCount => _files + _directories + _symlinks + _specials + _links;

    /// <summary>Counts bytes of file data.</summary>
    public void AddBytes(long bytes)
    {
        lock (_lock)
            _bytes += bytes;
    }

    /// <summary>Counts a created inode.</summary>
    /// <param name="type">Type bits of its mode.</param>
    /// <param name="replaces">It replaced an existing entry.</param>
    public void AddCreated(uint type, bool replaces)
    {
        lock (_lock)
        {
            _replaced += replaces ? 1 : 0;
            switch (type)
            {
                case FileMode.Regular:
                    _files++;
                    break;
                case FileMode.Directory:
                    _directories++;
                    break;
                case FileMode.Symlink:
                    _symlinks++;
                    break;
                default:
                    _specials++;
                    break;
            }
        }
    }

    /// <summary>Counts an additional hard link.</summary>
    public void AddLink(bool replaces)
    {
        lock (_lock)
        {
            _links++;
            _replaced += replaces ? 1 : 0;
        }
    }

    /// <summary>Counts a path that already existed.</summary>
    /// <param name="isUpdated">Its attributes differed and were updated.</param>
    public void AddPresent(bool isUpdated)
    {
        lock (_lock)
        {
            _present++;
            _updated += isUpdated ? 1 : 0;
        }
    }

    /// <summary>Counts and reports a path that failed.</summary>
    public void AddFailed(string message)
    {
        lock (_lock)
        {
            _failed++;
            console.Note(message);
        }
    }

    /// <summary>Counts something that cannot be copied. The kind is a key in the JSON output.</summary>
    public void AddLoss(string kind)
    {
        lock (_lock)
            _losses[kind] = _losses.GetValueOrDefault(kind) + 1;
    }

    /// <summary>Prints a note without counting it.</summary>
    public void Note(string message)
    {
        lock (_lock)
            console.Note(message);
    }

    /// <summary>Prints the losses, then the totals.</summary>
    public void Print(string destination, TimeSpan elapsed, bool isDryRun, bool isJson)
    {
        foreach (var (kind, count) in _losses)
            console.Note(string.Create(CultureInfo.InvariantCulture, $"note: not copied, {count} times: {kind}"));
        if (isJson)
            PrintJson(destination, elapsed, isDryRun);
        else
            PrintText(destination, elapsed, isDryRun);
    }

    private void PrintText(string destination, TimeSpan elapsed, bool isDryRun)
    {
        string verb = isDryRun ? "Would import" : "Imported";
        console.Print(string.Create(
            CultureInfo.InvariantCulture,
            $"{verb} {MadeCount} paths with {_bytes} bytes to {destination}: {_files} files, {_directories} "
            + $"directories, {_symlinks} symbolic links, {_links} further hard links, {_specials} others."));
        if (_present > 0 || _replaced > 0)
        {
            console.Print(string.Create(
                CultureInfo.InvariantCulture,
                $"{_present} paths already existed (attributes set: {_updated}), {_replaced} were replaced."));
        }

        if (_failed > 0)
        {
            console.Print(string.Create(
                CultureInfo.InvariantCulture,
                $"{_failed} paths failed, see above. Run the command again to complete them."));
        }

        if (!isDryRun && elapsed > TimeSpan.Zero)
        {
            double seconds = elapsed.TotalSeconds;
            console.Print(string.Create(
                CultureInfo.InvariantCulture,
                $"It took {seconds:F1} s: {MadeCount / seconds:F0} paths/s, {_bytes / seconds / 1e6:F0} MB/s."));
        }
    }

    private void PrintJson(string destination, TimeSpan elapsed, bool isDryRun)
    {
        var line = new JsonLine();
        line.BeginObject();
        line.Member("destination", destination);
        line.Member("dry_run", isDryRun);
        line.Member("files", _files);
        line.Member("directories", _directories);
        line.Member("symlinks", _symlinks);
        line.Member("hard_links", _links);
        line.Member("others", _specials);
        line.Member("bytes", _bytes);
        line.Member("present", _present);
        line.Member("updated", _updated);
        line.Member("replaced", _replaced);
        line.Member("failed", _failed);
        line.Member("milliseconds", (long)elapsed.TotalMilliseconds);
        line.Name("not_copied");
        line.BeginObject();
        foreach (var (kind, count) in _losses)
            line.Member(kind, count);
        line.EndObject();
        line.EndObject();
        VolumeEntryText.Print(console, line);
    }
}
