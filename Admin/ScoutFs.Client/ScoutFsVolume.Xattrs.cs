using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Google.Protobuf;
using ScoutFs.AdminApi;
using ScoutFs.Cluster.Grpc.Archive;

namespace ScoutFs.Client;

/// <content>Extended attributes, and the search, totals and index that their tags enable.</content>
public sealed partial class ScoutFsVolume
{
    /// <summary>Value of an extended attribute.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="name">Full name: from <see cref="XattrName"/>, or like "user.comment".</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>Null: the file has none of that name.</returns>
    public async Task<byte[]?> GetXattrAsync(ulong ino, string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        try
        {
            var request = new XattrRequest { Ino = ino, Name = Stub.ToName(name) };
            return (await Stub.CallAsync(Stub.GetXattrAsync, request, cancellationToken)).Value.ToByteArray();
        }
        catch (ScoutFsException exception) when (exception.Errno == NoXattr)
        {
            return null;
        }
    }

    /// <summary>Creates or replaces an extended attribute.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="name">Full name: from <see cref="XattrName"/>, or like "user.comment".</param>
    /// <param name="value">Up to 65535 bytes.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task SetXattrAsync(
        ulong ino, string name, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return Stub.CallAsync(
            Stub.SetXattrAsync,
            new SetXattrRequest { Ino = ino, Name = Stub.ToName(name), Value = ByteString.CopyFrom(value.Span) },
            cancellationToken);
    }

    /// <summary>Removes an extended attribute.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="name">Full name.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>False: the file had none of that name.</returns>
    public async Task<bool> RemoveXattrAsync(ulong ino, string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        try
        {
            var request = new XattrRequest { Ino = ino, Name = Stub.ToName(name) };
            await Stub.CallAsync(Stub.RemoveXattrAsync, request, cancellationToken);
            return true;
        }
        catch (ScoutFsException exception) when (exception.Errno == NoXattr)
        {
            return false;
        }
    }

    /// <summary>Names of all extended attributes of a file, hidden ones too.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public IAsyncEnumerable<string> ListXattrsAsync(ulong ino, CancellationToken cancellationToken = default) =>
        Stub.ListAsync(
            Stub.ListXattrs,
            new FileRequest { Ino = ino },
            piece => piece.Names.Select(ArchiveStub.ToText),
            cancellationToken);

    /// <summary>Finds the files that have an attribute tagged <see cref="XattrTags.Searchable"/>, without scanning the
    /// directory tree.</summary>
    /// <remarks>The results may include false positives; verify them with <see cref="GetXattrAsync"/> where it matters.
    /// An attribute is found once it is durable, a few seconds after it is set.</remarks>
    /// <param name="name">Full name.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>Inode numbers, ascending.</returns>
    public IAsyncEnumerable<ulong> SearchXattrsAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var request = new SearchRequest { Name = Stub.ToName(name) };
        return Stub.ListAsync(Stub.SearchXattrs, request, piece => piece.Inos, cancellationToken);
    }

    /// <summary>All totals of the volume, ascending by name. Up to ten seconds old.</summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    public IAsyncEnumerable<XattrTotal> ListTotalsAsync(CancellationToken cancellationToken = default) =>
        Stub.ListAsync(
            Stub.ListTotals,
            new TotalsRequest(),
            piece => piece.Totals.Select(static total => new XattrTotal(
                new TotalName(total.Name[0], total.Name[1], total.Name[2]), total.Sum, total.Count)),
            cancellationToken);

    /// <summary>Lists the xattr index in key order. It can be up to ten seconds old.</summary>
    /// <param name="first">The first key to return.</param>
    /// <param name="last">The last key to return; null for no limit.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public IAsyncEnumerable<ScoutFs.Client.XattrIndexPlace> ListXattrIndexAsync(
        ScoutFs.Client.XattrIndexPlace first = default,
        ScoutFs.Client.XattrIndexPlace? last = null,
        CancellationToken cancellationToken = default)
    {
        var request = new XattrIndexRequest { First = ToNode(first), Last = last is { } given ? ToNode(given) : null };
        return Stub.ListAsync(
            Stub.ListXattrIndex,
            request,
            piece => piece.Places.Select(
                static place => new ScoutFs.Client.XattrIndexPlace((byte)place.Major, place.Minor, place.Ino)),
            cancellationToken);
    }

    // ENODATA.
    private const int NoXattr = 61;

    private static Cluster.Grpc.Archive.XattrIndexPlace ToNode(ScoutFs.Client.XattrIndexPlace place) =>
        new() { Major = place.Major, Minor = place.Minor, Ino = place.Ino };
}
