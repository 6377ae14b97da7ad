using System;
using System.Collections.Generic;
using System.Threading;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair;

/// <summary>What all steps of one repair share. Like the steps, it is not thread-safe.</summary>
internal sealed class RepairContext(RepairOptions options, CancellationToken cancellationToken)
{
    private const int DaySec = 86_400;

    private readonly List<string> _notes = [];
    private readonly List<string> _gaps = [.. options.Gaps];
    private readonly Dictionary<FileDamage, long> _counts = [];

    /// <summary>The parameters.</summary>
    public RepairOptions Options => options;

    /// <summary>Cancels the repair.</summary>
    public CancellationToken Cancellation => cancellationToken;

    /// <summary>The sentences for the report.</summary>
    public IReadOnlyList<string> Notes => _notes;

    /// <summary>The sentences for <see cref="RepairReport.Gaps"/>.</summary>
    public IReadOnlyList<string> Gaps => _gaps;

    /// <summary>The number of reported files for each kind of damage.</summary>
    public IReadOnlyDictionary<FileDamage, long> FilesByDamage => _counts;

    /// <summary>The number of reported files.</summary>
    public long AffectedFiles { get; private set; }

    /// <summary>A hash of the reported files and their damage, in any order.</summary>
    public ulong FilesDigest { get; private set; }

    /// <summary>Adds a sentence to the report, once.</summary>
    public void Note(string text)
    {
        if (!_notes.Contains(text))
            _notes.Add(text);
    }

    /// <summary>Reports a loss that cannot be traced to files.</summary>
    public void Gap(string text) => _gaps.Add(text);

    /// <summary>Whether a ctime can be real. An archive agent can set any.</summary>
    public bool IsPlausible(in Timespec ctime) => ctime.Sec <= options.Now.ToUnixTimeSeconds() + DaySec;

    /// <summary>Reports progress, and throws if the repair was canceled.</summary>
    public void Progress(string phase, long done, long total)
    {
        cancellationToken.ThrowIfCancellationRequested();
        options.Observer?.OnProgress(phase, done, total);
    }

    /// <summary>Reports an affected file.</summary>
    public void Report(AffectedFile file)
    {
        AffectedFiles++;
        var reported = new UInt128(file.Ino, (ulong)file.Damage);
        FilesDigest += Fnv1a.Hash64(Disk.Bytes(in reported));
        for (int rest = (int)file.Damage; rest != 0; rest &= rest - 1)
        {
            var kind = (FileDamage)(rest & -rest);
            _counts[kind] = _counts.GetValueOrDefault(kind) + 1;
        }

        options.Observer?.OnFile(file);
    }

    /// <summary>Throws if an I/O request failed that the repair cannot do without.</summary>
    /// <exception cref="VolumeException">It failed.</exception>
    /// <exception cref="OperationCanceledException">It was canceled.</exception>
    public void Require(FsError error, IBlockDevice device, string verb)
    {
        if (error == FsError.None)
            return;
        cancellationToken.ThrowIfCancellationRequested();
        throw new VolumeException(
            error,
            $"Cannot {verb} {device.Name}: {FsErrorTable.TextOf(error)}. Run the repair again when the device works.");
    }
}
