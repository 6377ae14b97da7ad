using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver;
using ScoutFs.Service.FrontEnds;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Service.Archive;

/// <summary>The mounted volume, as seen by one call.</summary>
/// <param name="Fs">The filesystem.</param>
/// <param name="FrontEnd">Its front end.</param>
/// <param name="Cancelled">Canceled when the client cancels the call or the volume is being unmounted.</param>
internal sealed record VolumeCall(FileSystem Fs, IFrontEnd FrontEnd, CancellationToken Cancelled)
{
    /// <summary>Archive operations on its files.</summary>
    public ArchiveFiles Files { get; } = new(Fs, FrontEnd.Caches);

    /// <summary>Runs a step while holding an inode open, which prevents its deletion.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="step">The step to run.</param>
    /// <exception cref="Grpc.Core.RpcException">There is no such inode.</exception>
    public async Task<T> UseAsync<T>(ulong ino, Func<InodeItem, Task<T>> step)
    {
        var (error, item) = await Fs.OpenForAgentAsync(ino, Cancelled);
        ArchiveFailure.Require(error);
        try
        {
            return await step(item);
        }
        finally
        {
            Fs.CloseForAgent(ino, hasNoLinks: item.Nlink == 0U);
        }
    }
}
