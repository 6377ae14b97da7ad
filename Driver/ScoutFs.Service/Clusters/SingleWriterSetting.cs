using System;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Driver;
using ScoutFs.Hosting;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Clusters;

/// <summary>Changes the <see cref="SingleWriterPatterns"/> of a mounted volume.</summary>
internal static class SingleWriterSetting
{
    private const ulong Root = FormatConstants.RootIno;

    private static readonly byte[] Name = Encoding.ASCII.GetBytes(SingleWriterPatterns.XattrName);

    /// <summary>Applies a change and commits it.</summary>
    /// <param name="fs">The volume; null if it is not mounted yet.</param>
    /// <param name="change">The change; an empty one only reads the list.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The resulting list.</returns>
    /// <exception cref="NodeException">The change failed.</exception>
    public static async Task<SingleWriterReply> ChangeAsync(
        FileSystem? fs, SingleWriterChange change, CancellationToken cancellationToken)
    {
        if (fs is null)
            throw new NodeException("The volume is not mounted yet. Try again when it is.");
        if (change.IsClearing && change.IsResetting)
            throw Refusal("The list cannot be both cleared and reset.");
        if (change.Add.FirstOrDefault(static pattern => !SingleWriterPatterns.IsValid(pattern)) is { } invalid)
        {
            throw Refusal(
                $"\"{invalid}\" is not a pattern. Specify a file name of 1 to 255 bytes without a directory or stream, "
                + "such as *.db.");
        }

        FsError error;
        SingleWriterPatterns now;
        do
        {
            // The version keeps a concurrent change on another node from being lost.
            (error, var root) = await fs.GetAttributesAsync(Root, cancellationToken);
            Require(error, "read");
            (error, var old) = await new SingleWriterCache(fs).GetAsync(cancellationToken);
            Require(error, "read");
            if (change is { Add.Count: 0, Remove.Count: 0, IsClearing: false, IsResetting: false })
                return ReplyOf(old);
            now = Apply(change, old);
            var xattr = new XattrChange(Name, now == SingleWriterPatterns.Default ? null : now.ToValue());
            (error, _) = await fs.SetAttributesAsync(
                Root, new AttributeChanges { Xattrs = [xattr], Version = root.Version }, cancellationToken);
        }
        while (error == FsError.Stale);

        Require(error, "set");
        Require(await fs.SyncAsync(cancellationToken), "commit");
        return ReplyOf(now);
    }

    private static SingleWriterPatterns Apply(SingleWriterChange change, SingleWriterPatterns old)
    {
        if (change is { Add.Count: 0, Remove.Count: 0, IsResetting: true })
            return SingleWriterPatterns.Default;
        var start = change.IsClearing ? [] : (change.IsResetting ? SingleWriterPatterns.Default : old).Patterns;
        var comparer = StringComparer.OrdinalIgnoreCase;
        if (change.Remove.Except(start, comparer).FirstOrDefault() is { } missing)
            throw Refusal($"\"{missing}\" is not in the list. Specify a pattern as it is listed.");
        var now = new SingleWriterPatterns(start.Except(change.Remove, comparer).Concat(change.Add));
        return now.Patterns.Length <= SingleWriterPatterns.MaxCount
            ? now
            : throw Refusal($"At most {SingleWriterPatterns.MaxCount} patterns are allowed. Remove some first.");
    }

    private static SingleWriterReply ReplyOf(SingleWriterPatterns list) =>
        new() { Patterns = { list.Patterns }, IsDefault = list == SingleWriterPatterns.Default };

    private static NodeException Refusal(string reason) => new($"{reason} Nothing was changed.", ExitCodes.Usage);

    private static void Require(FsError error, string doing)
    {
        if (error != FsError.None)
        {
            throw new NodeException(
                $"Cannot {doing} {SingleWriterPatterns.XattrName} of the volume's root directory: "
                + $"{FsErrorTable.TextOf(error)}.");
        }
    }
}
