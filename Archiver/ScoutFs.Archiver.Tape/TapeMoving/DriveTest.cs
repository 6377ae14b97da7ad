using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Platform.Text;
using ScoutFs.Tape.Cartridges;
using ScoutFs.Tape.Format;
using ScoutFs.Tape.Libraries;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>Qualifies drives and their library with a blank cartridge, and with the code that writes real data. For one
/// use.</summary>
internal sealed class DriveTest(TapePool pool, string barcode, long bytes)
{
    private const int MemberBytes = 1 << 20;

    private readonly byte[] _noise = new byte[MemberBytes];

    // What the last drive has written.
    private (string Drive, Bundle Bundle)? _earlier;
    private bool _protectsBlocks;

    /// <summary>Tests some drives in turn. The last result has the trace of all commands.</summary>
    public async Task RunAsync(IReadOnlyList<string> drives, Action<TapeJobReply.Result> report, CancellationToken end)
    {
        if (await pool.Cache.FindCartridgeAsync(barcode, end) is not null)
            throw TapePool.Refusal("It belongs to the store. The test needs a blank cartridge.");
        if (drives is [])
            throw TapePool.Refusal("This host reaches no enabled drive. See \"scoutfs-archiver tape drives\".");
        if (!pool.Library.Trace.TryBegin())
            throw TapePool.Refusal("Another test is running. Try again when that has ended.");
        new Random(UniqueIds.New().GetHashCode()).NextBytes(_noise);
        var (trace, failedCount) = ("", 0);
        try
        {
            foreach (string drive in drives)
            {
                string summary = "";
                var failure = await Attempt.CatchAsync(
                    async () =>
                    {
                        var turn = new Turn(
                            barcode, "testing with", async tape => summary = await TestAsync(drive, tape, end));
                        await pool.Library.UseAsync(turn with { Drive = drive }, end);
                        await pool.Library.UnloadAsync(barcode, end);
                    },
                    TapePool.IsFailure);
                failedCount += failure is null ? 0 : 1;
                report(new(drive, failure is null, failure?.Message ?? summary));
            }
        }
        finally
        {
            trace = pool.Library.Trace.End();
        }

        string verdict = failedCount == 0
            ? $"{drives.Count} of {pool.Library.Health.Count} drives were tested, and have passed. "
                + $"{barcode} counts as blank."
            : $"{failedCount} drives have not passed, or could not be tested.";
        report(new("", failedCount == 0, verdict) { Trace = trace });
    }

    private static TapeException Failure(string message) => new(TapeFault.Medium, message);

    private async Task<string> TestAsync(string drive, MountedTape tape, CancellationToken end)
    {
        await tape.IdentifyAsync();
        if (_earlier is var (other, written) && tape.Label == written.Header.Label
            && await tape.ReadBackAsync(written, _ => { }, end) < written.Members.Count)
            throw Failure($"It cannot read what the drive {other} has written.");
        _earlier = null;
        var label = await new CartridgeLabeling(pool).LabelForTestAsync(tape, barcode, end);

        // The small bundle makes the large one an append, and is then read again after a seek backward.
        var (first, _, _) = await AppendAsync(tape, label, 0, 1, end);
        var (_, writing, reading) = await AppendAsync(tape, label, 1, (int)Math.Max(1, bytes / MemberBytes), end);
        if (await tape.ReadBackAsync(first, _ => { }, end) < first.Members.Count)
            throw Failure("It does not find the first file again after a later one was written.");
        if (tape.IsAppendOnly && !await tape.RefusesOverwriteAsync())
            throw Failure("It reports append-only mode, but has overwritten the label. Update its firmware.");
        _earlier = (drive, first);
        string protection = $"{(_protectsBlocks ? "with" : "without")} block protection";
        return $"It writes {writing}/s and reads {reading}/s, {protection}. "
            + (pool.Library.FindWeakness(drive) ?? "It has all protections against overwriting.");
    }

    private async Task<(Bundle Bundle, string Writing, string Reading)> AppendAsync(
        MountedTape tape, TapeLabel label, int lastFile, int count, CancellationToken end)
    {
        string sha256 = Convert.ToHexStringLower(SHA256.HashData(_noise));
        await tape.ProveEndAsync(label, lastFile, label.Sequence);
        _protectsBlocks = tape.ProtectsBlocks;
        var bundle = Bundle.Of(
            new(BundleHeader.CurrentFormat, label, tape.EndFile, label.Sequence, false, []),
            [.. Enumerable.Range(0, count).Select(
                number => new BundleEntry(sha256, MemberBytes, TapeKeys.Unversioned, $"scoutfs-tape/test/{number}"))]);
        var (start, written, read) = (pool.Time.GetTimestamp(), 0L, 0L);
        await BundleWriter.WriteAsync(
            tape, bundle, _ => Task.FromResult<Stream>(new MemoryStream(_noise)), length => written += length, end);
        await tape.FlushAsync();
        string writing = RateOf(written);

        // The seek does not count.
        _ = await tape.ReadBlockAsync(bundle.Header.File, 0);
        start = pool.Time.GetTimestamp();
        int intact = await tape.ReadBackAsync(bundle, length => read += length, end);
        return intact == count || (tape.IsNearEnd && (intact + 2L) * MemberBytes > 0.99 * written)
            ? (bundle, writing, RateOf(read))
            : throw Failure("It does not return what was just written. Check the drive and its adapter.");

        string RateOf(long length) =>
            ByteText.Of((long)(length / Math.Max(pool.Time.GetElapsedTime(start).TotalSeconds, 1e-3)));
    }
}
