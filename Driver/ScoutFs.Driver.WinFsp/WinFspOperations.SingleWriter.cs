using System;
using System.Globalization;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp;

/// <content>Lets only one node at a time open a file for writing if its name is on the volume's list. Such an open
/// denies writing, whatever its share mode; claims of one node never conflict with each other.</content>
internal sealed partial class WinFspOperations
{
    private const ShareBits SingleWriterBits = ShareBits.Writes | ShareBits.DeniesWriting;

    // Applications retry a refused open many times a second.
    private static readonly TimeSpan ReportInterval = TimeSpan.FromMinutes(1);

    private readonly SingleWriterCache _singleWriter;
    private readonly TimeProvider _time;
    private readonly (ulong Ino, ulong Rid, long Timestamp)[] _reported = new (ulong, ulong, long)[64];

    /// <summary>Called with the path of a file that cannot be opened for writing, the pattern that it matches, and the
    /// node that has it open.</summary>
    public Action<string, string, string> WriterRefused { get; set; } = static (_, _, _) => { };

    /// <summary>Called with the path of a file that is opened for writing under a leader that cannot exclude other
    /// writers, and the pattern that it matches.</summary>
    public Action<string, string> WriterUnprotected { get; set; } = static (_, _) => { };

    // Acquires the bits of an open file, and those of the single writer if the file is changed and its name is listed.
    private async ValueTask<NtResult<ShareClaim>> ClaimAsync(
        OpenFile file, ShareBits bits, bool changesData, CancellationToken cancellationToken)
    {
        string? pattern = null;
        if (changesData && _shares is not null
            && file is { IsDirectory: false, HasDataInXattr: false, Entry: { } entry })
        {
            var (error, patterns) = await _singleWriter.GetAsync(cancellationToken);
            if (error != FsError.None)
                return StatusMap.Of(error);
            pattern = patterns.Find(entry.Name);
        }

        var claim = new ShareClaim(ShareKeyOf(file), pattern is null ? bits : bits | SingleWriterBits);
        var status = await AcquireAsync(claim, file.Path, cancellationToken);
        if (pattern is not null && status == NtStatus.SharingViolation)
            ReportRefusal(file, pattern);
        else if (pattern is not null && status == NtStatus.Success)
            ReportIfUnprotected(file.Path, pattern);
        return new NtResult<ShareClaim>(status, claim);
    }

    private void ReportRefusal(OpenFile file, string pattern)
    {
        // A holder that does not write has refused the open by its own share mode.
        var holder = _shares!.FindHolder(ShareKeyOf(file));
        if ((holder.Rid != 0 && !holder.Bits.HasFlag(ShareBits.Writes)) || !IsReportDue(file.Ino, holder.Rid))
            return;
        string node = holder.Rid == 0
            ? "another node"
            : string.Create(CultureInfo.InvariantCulture, $"mount {holder.Rid:x16}");
        if (holder.Address != 0)
            node += $" at {QuorumSlot.TextOf(holder.Address)}";
        WriterRefused(file.Path, pattern, node);
    }

    // One report covers all files, because databases create a journal for every transaction.
    private void ReportIfUnprotected(string path, string pattern)
    {
        if (!_shares!.IsServed && IsReportDue(FormatConstants.RootIno, 0))
            WriterUnprotected(path, pattern);
    }

    private bool IsReportDue(ulong ino, ulong rid)
    {
        lock (_claimsMutex)
        {
            ref var last = ref _reported[ino % (ulong)_reported.Length];
            if (last.Ino == ino && last.Rid == rid && _time.GetElapsedTime(last.Timestamp) < ReportInterval)
                return false;
            last = (ino, rid, _time.GetTimestamp());
            return true;
        }
    }
}
