using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using Google.Protobuf;
using ScoutFs.AdminApi.Archive;

namespace ScoutFs.Client;

/// <content>Extended attributes, and what the volume knows by their tags.</content>
public sealed partial class ScoutFsVolume
{
    /// <summary>Value of an extended attribute.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="name">Full name: from <see cref="XattrName"/>, or like "user.comment".</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>Null: the file has none of that name.</returns>
    public async Task<byte[]?> GetXattrAsync(ulong ino, string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        try
        {
            return (await RunAsync(_node.Archive.GetXattrAsync(ino, name, cancellationToken))).ToByteArray();
        }
        catch (ScoutFsException exception) when (exception.Errno == NoXattr)
        {
            return null;
        }
    }

    /// <summary>Sets an extended attribute, whether the file has one of that name or not.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="name">Full name: from <see cref="XattrName"/>, or like "user.comment".</param>
    /// <param name="value">Up to 65535 bytes.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public Task SetXattrAsync(
        ulong ino, string name, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return RunAsync(_node.Archive.SetXattrAsync(ino, name, ByteString.CopyFrom(value.Span), cancellationToken));
    }

    /// <summary>Removes an extended attribute.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="name">Full name.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>False: the file had none of that name.</returns>
    public async Task<bool> RemoveXattrAsync(ulong ino, string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        try
        {
            await RunAsync(_node.Archive.RemoveXattrAsync(ino, name, cancellationToken));
            return true;
        }
        catch (ScoutFsException exception) when (exception.Errno == NoXattr)
        {
            return false;
        }
    }

    /// <summary>Names of all extended attributes of a file, hidden ones too.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public IAsyncEnumerable<string> ListXattrsAsync(ulong ino, CancellationToken cancellationToken = default) =>
        ListAsync(_node.Archive.ListXattrsAsync(ino, cancellationToken), static name => name, cancellationToken);

    /// <summary>Files that have an attribute tagged <see cref="XattrTags.Searchable"/>, without a walk through the
    /// tree.</summary>
    /// <remarks>Candidates: now and then one comes that has no such attribute (any more); ask it with
    /// <see cref="GetXattrAsync"/> where it matters. Attributes are found when they are durable, some seconds after
    /// they were set.</remarks>
    /// <param name="name">Full name.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <returns>Inode numbers, ascending.</returns>
    public IAsyncEnumerable<ulong> SearchXattrsAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return ListAsync(
            _node.Archive.SearchXattrsAsync(name, cancellationToken), static ino => ino, cancellationToken);
    }

    /// <summary>All totals of the volume, ascending by name. Up to ten seconds old.</summary>
    /// <param name="cancellationToken">Ends it.</param>
    public IAsyncEnumerable<XattrTotal> ListTotalsAsync(CancellationToken cancellationToken = default) => ListAsync(
        _node.Archive.ListTotalsAsync(cancellationToken),
        static total => new XattrTotal(
            new TotalName(total.Name[0], total.Name[1], total.Name[2]), total.Sum, total.Count),
        cancellationToken);

    /// <summary>Files in the order of their places in the volume's index. Up to ten seconds old.</summary>
    /// <param name="first">First place wanted.</param>
    /// <param name="last">Last place wanted; null: all.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public IAsyncEnumerable<ScoutFs.Client.XattrIndexPlace> ListXattrIndexAsync(
        ScoutFs.Client.XattrIndexPlace first = default,
        ScoutFs.Client.XattrIndexPlace? last = null,
        CancellationToken cancellationToken = default)
    {
        var request = new XattrIndexRequest { First = ToNode(first), Last = last is { } given ? ToNode(given) : null };
        return ListAsync(
            _node.Archive.ListXattrIndexAsync(request, cancellationToken),
            static place => new ScoutFs.Client.XattrIndexPlace((byte)place.Major, place.Minor, place.Ino),
            cancellationToken);
    }

    // ENODATA.
    private const int NoXattr = 61;

    private static AdminApi.Archive.XattrIndexPlace ToNode(ScoutFs.Client.XattrIndexPlace place) =>
        new() { Major = place.Major, Minor = place.Minor, Ino = place.Ino };
}
