using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using Google.Protobuf;
using ScoutFs.AdminApi;
using ScoutFs.Cluster.Grpc.Archive;

namespace ScoutFs.Service.Tests;

/// <summary>The requests that most tests of the archive API make.</summary>
internal static class ArchiveRequests
{
    public static Task<FileState> GetFileAsync(this ArchiveStub archive, ulong ino, CancellationToken end) =>
        archive.CallAsync(archive.GetFileAsync, new FileRequest { Ino = ino }, end);

    public static Task ReleaseAsync(
        this ArchiveStub archive, ulong ino, ulong version, ulong offset, ulong length, CancellationToken end)
    {
        var request = new ReleaseRequest { Ino = ino, DataVersion = version, Offset = offset, Length = length };
        return archive.CallAsync(archive.ReleaseAsync, request, end);
    }

    public static Task RecallAsync(this ArchiveStub archive, ulong ino, bool waits, CancellationToken end) =>
        archive.CallAsync(archive.RecallAsync, new RecallRequest { Ino = ino, Waits = waits }, end);

    public static Task SetXattrAsync(
        this ArchiveStub archive, ulong ino, string name, ByteString value, CancellationToken end) => archive.CallAsync(
        archive.SetXattrAsync, new SetXattrRequest { Ino = ino, Name = archive.ToName(name), Value = value }, end);

    public static IAsyncEnumerable<Description> DescribeFilesAsync(
        this ArchiveStub archive, ulong[] inos, CancellationToken end) => archive.ListAsync(
        archive.DescribeFiles, new DescribeFilesRequest { Inos = { inos } }, piece => piece.Files, end);

    public static IAsyncEnumerable<InodesPiece> WalkInodesAsync(
        this ArchiveStub archive, WalkRequest request, CancellationToken end) =>
        archive.ListAsync(archive.WalkInodes, request, piece => new[] { piece }, end);

    public static IAsyncEnumerable<Waiting> ListWaitingAsync(
        this ArchiveStub archive, bool follows, CancellationToken end) =>
        archive.ListAsync(archive.ListWaiting, new WaitingRequest { Follows = follows }, piece => piece.Waiting, end);
}
