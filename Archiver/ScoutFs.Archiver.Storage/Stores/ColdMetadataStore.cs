using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Stores;

/// <summary>Handles a bucket or container in which objects other than file data need a restore. No file can be found
/// without them, so its copies do not count.</summary>
internal sealed class ColdMetadataStore(IObjectStore inner, TimeProvider time) : OwningStore(inner)
{
    private const string Advice = "Only contents/ may be cold. Correct the lifecycle rule, and move the other objects "
        + "back: to Azure's hot tier, or in S3 by restoring them and copying them onto themselves as STANDARD.";

    // A rule moves the oldest objects first, and the keys of containers begin with their time.
    private const int MaxSampled = 1000;
    private const int MaxRestores = 10_000, ParallelCount = 16;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RestoreInterval = TimeSpan.FromHours(1);

    // When no cold object was found, and when restores were requested. A race only repeats requests.
    private volatile StrongBox<long>? _checked, _requested;

    /// <inheritdoc/>
    public override async Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken)
    {
        var found = await Inner.AssessAsync(key, cancellationToken);
        if (key != StoreMark.Key || found is not { Fault: null } || IsRecent(_checked, CheckInterval))
            return found;
        var numbers = await Inner.ListVolumesAsync(cancellationToken);
        string?[] samples = await Task.WhenAll(ObjectKind.All.Where(kind => kind.IsArchivedData).Select(kind =>
            ListColdAsync([kind], numbers, MaxSampled, cancellationToken).FirstOrDefaultAsync(cancellationToken)
                .AsTask()));
        if (Array.Find(samples, one => one is not null) is { } cold)
            return found with { Fault = $"{cold} in {Name} is in a class that needs a restore. {Advice}" };
        _checked = new(time.GetTimestamp());
        return found;
    }

    /// <inheritdoc/>
    public override async Task<Stream> OpenAsync(
        string key, long offset, long? length, CancellationToken cancellationToken)
    {
        try
        {
            return await Inner.OpenAsync(key, offset, length, cancellationToken);
        }
        catch (StoreException exception) when (exception.IsCold && ObjectKind.Find(key) is { MayBeCold: false })
        {
            // Not IsCold, which tells callers that file data is where it belongs.
            _checked = null;
            var refusal = await Attempt.OnStoreAsync(() => RestoreAsync(key, cancellationToken));
            string next = refusal?.Message ?? "Its restore was requested; repeat the command when that has finished.";
            throw new StoreException($"{exception.Message} {next} {Advice}", inner: exception);
        }
    }

    private bool IsRecent(StrongBox<long>? last, TimeSpan interval) =>
        last is not null && time.GetElapsedTime(last.Value) < interval;

    // A restore takes hours, so a command must not discover the objects one by one. What a rebuild needs is first.
    private async Task RestoreAsync(string key, CancellationToken end)
    {
        await Inner.RequestRestoreAsync(key, end);
        if (IsRecent(_requested, RestoreInterval))
            return;
        _requested = new(time.GetTimestamp());
        var kinds = ObjectKind.All.OrderBy(kind => (kind.Tape == OnTape.No, kind.Tape == OnTape.Versioned));
        await Parallel.ForEachAsync(
            ListColdAsync(kinds, await Inner.ListVolumesAsync(end), int.MaxValue, end).Where(other => other != key)
                .Take(MaxRestores),
            Concurrency.Of(ParallelCount, end),
            async (other, token) => await Inner.RequestRestoreAsync(other, token));
    }

    private async IAsyncEnumerable<string> ListColdAsync(
        IEnumerable<ObjectKind> kinds,
        IReadOnlyList<ulong> numbers,
        int maxListed,
        [EnumeratorCancellation] CancellationToken end)
    {
        foreach (var kind in kinds.Where(kind => !kind.MayBeCold))
        {
            foreach (string prefix in (kind.IsOfVolume ? numbers : [0]).Select(kind.PrefixOf))
            {
                if (kind.IsFolder)
                {
                    var listed = Inner.ListAsync(prefix, end).Take(maxListed);
                    await foreach (var one in listed.Where(one => one.NeedsRestore))
                        yield return one.Key;
                }
                else if (await Inner.IsColdAsync(prefix, end))
                {
                    yield return prefix;
                }
            }
        }
    }
}
