using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Testing;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Quorum;

/// <summary>Passes everything on, but lets a test act before a write, fail it, and count.</summary>
internal sealed class HookedDevice(IBlockDevice device) : PassingDevice(device)
{
    /// <summary>Called with the number of the write, from 0; its outcome, if not None, is the write's.</summary>
    public Func<int, ValueTask<FsError>>? BeforeWrite { get; set; }

    public int CountWrites { get; private set; }

    public int CountFlushes { get; private set; }

    public override async ValueTask<FsError> WriteAsync(
        long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
    {
        int write = CountWrites++;
        var error = BeforeWrite is null ? FsError.None : await BeforeWrite(write);
        return error == FsError.None ? await base.WriteAsync(offsetBytes, buffer, cancellationToken) : error;
    }

    public override async ValueTask<FsError> WriteAsync(
        long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers, CancellationToken cancellationToken)
    {
        int write = CountWrites++;
        var error = BeforeWrite is null ? FsError.None : await BeforeWrite(write);
        return error == FsError.None ? await base.WriteAsync(offsetBytes, buffers, cancellationToken) : error;
    }

    public override ValueTask<FsError> FlushAsync(CancellationToken cancellationToken)
    {
        CountFlushes++;
        return base.FlushAsync(cancellationToken);
    }
}
