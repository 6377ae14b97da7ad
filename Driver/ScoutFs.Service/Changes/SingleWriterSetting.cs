using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Driver;
using ScoutFs.Hosting;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Service.Changes;

/// <summary>Changes the <see cref="SingleWriterPatterns"/> of a mounted volume.</summary>
internal static class SingleWriterSetting
{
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

        var now = SingleWriterPatterns.Default;
        await SettingChanges.ApplyAsync(
            fs,
            stored =>
            {
                now = stored.Find(SingleWriterPatterns.XattrName) is { } set
                    ? SingleWriterPatterns.Parse(set.Value)
                    : SingleWriterPatterns.Default;
                if (change is { Add.Count: 0, Remove.Count: 0, IsClearing: false, IsResetting: false })
                    return [];
                now = Apply(change, now);
                byte[]? value = now == SingleWriterPatterns.Default ? null : now.ToValue();
                return [new SettingChange(SingleWriterPatterns.XattrName, value)];
            },
            cancellationToken);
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
}
