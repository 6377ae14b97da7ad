using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Tape.Devices;
using ScoutFs.Tape.Format;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Tape.Cartridges;

/// <summary>Reads bundles. A medium error is retried once, from the label; all other failures are thrown.</summary>
/// <remarks>Except in a read-back, data counts as unreadable only after another drive has tried, if there is one. The
/// exception that ends the turn for that must reach the library.</remarks>
public static class BundleReader
{
    private const int MaxIndexBytes = 64 << 20;

    /// <summary>Reads the header and index of a tape file.</summary>
    /// <returns>Whether the file exists; and null if it is no readable bundle of this cartridge.</returns>
    public static async Task<(bool Exists, Bundle? Bundle)> ReadIndexAsync(
        this MountedTape tape, int file, CancellationToken cancellationToken)
    {
        (bool Exists, Bundle? Bundle) found = (true, null);
        _ = await TwiceAsync(tape, (file, 0), async () =>
        {
            try
            {
                found = (!await tape.EndsBeforeAsync(file), null);
            }
            catch (TapeException exception) when (exception.IsEndMissing)
            {
                // That ends a search for bundles. It never permits a write.
                found = (false, null);
            }

            // If another program has moved the tape, a bundle can seem foreign or truncated once.
            found.Bundle = found.Exists ? await ParseAsync(tape, file, cancellationToken) : null;
            return !found.Exists || found.Bundle is { Members.Count: > 0 };
        });
        return found;
    }

    /// <summary>Compares all that tar needs of a bundle with what was written, including the members' headers.
    /// </summary>
    /// <returns>The number of leading members that are intact.</returns>
    public static async Task<int> ReadBackAsync(
        this MountedTape tape, Bundle bundle, Action<int> progress, CancellationToken cancellationToken)
    {
        var (count, offset) = (0, 0L);
        foreach (var (name, text) in bundle.ListTexts())
        {
            if (!await HasBytesAsync([.. bundle.TarHeaderOf(name, text.Length), .. text]))
                return 0;
            offset += PaxHeader.SpaceOf(text.Length);
        }

        foreach (var member in bundle.Members)
        {
            offset = member.Offset - PaxHeader.Bytes;
            if (!await HasBytesAsync(bundle.TarHeaderOf(member.Entry.Key, member.Entry.Bytes))
                || !await tape.TwiceAsync(null, () => tape.HasAsync(member, progress, cancellationToken)))
                break;
            count++;
        }

        return count;

        Task<bool> HasBytesAsync(byte[] expected) => tape.TwiceAsync(null, async () =>
        {
            int equalBytes = 0;
            await foreach (var piece in ReadAsync(tape, bundle.Header.File, offset, expected.Length))
                equalBytes += piece.Span.CommonPrefixLength(expected.AsSpan(equalBytes));
            return equalBytes == expected.Length;
        });
    }

    /// <summary>Whether a member has its length and checksum.</summary>
    public static Task<bool> VerifyAsync(
        this MountedTape tape, BundleMember member, Action<int> progress, CancellationToken cancellationToken) =>
        tape.TwiceAsync((member.File, member.Offset), () => tape.HasAsync(member, progress, cancellationToken));

    /// <summary>Passes a member to a consumer, once, and returns whether it had its length and checksum.</summary>
    public static async Task<bool> CopyAsync(
        this MountedTape tape,
        BundleMember member,
        Func<ReadOnlyMemory<byte>, ValueTask> consume,
        CancellationToken cancellationToken)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        await foreach (var bytes in ReadAsync(tape, member.File, member.Offset, member.Entry.Bytes))
        {
            cancellationToken.ThrowIfCancellationRequested();
            hash.AppendData(bytes.Span);
            await consume(bytes);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset()) == member.Entry.Sha256;
    }

    /// <summary>Repeats a read that returns false or meets a medium error. Returns whether it has succeeded.</summary>
    /// <param name="tape">The tape.</param>
    /// <param name="place">What is read; null: no other drive is to try.</param>
    /// <param name="read">The read.</param>
    public static async Task<bool> TwiceAsync(
        this MountedTape tape, (int File, long Offset)? place, Func<Task<bool>> read)
    {
        for (bool isRepeated = false; ; isRepeated = true)
        {
            try
            {
                if (await read())
                    return true;
            }
            catch (TapeException exception)
                when (exception is { Fault: TapeFault.Medium, IsOfLabel: false } or { IsKeyMissing: true })
            {
                // The same as a wrong checksum.
            }

            if (isRepeated)
                break;
            tape.ForgetPosition();
        }

        if (place is var (file, offset))
            tape.ReportUnreadable(file, offset);
        return false;
    }

    private static Task<bool> HasAsync(
        this MountedTape tape, BundleMember member, Action<int> progress, CancellationToken cancellationToken) =>
        tape.CopyAsync(
            member,
            bytes =>
            {
                progress(bytes.Length);
                return default;
            },
            cancellationToken);

    private static async Task<Bundle?> ParseAsync(MountedTape tape, int file, CancellationToken cancellationToken)
    {
        if (await tape.ReadBlockAsync(file, 0) is not { IsEmpty: false } first
            || BundleHeader.TryParse(first.Span) is not { } header || header.Label != tape.Label || header.File != file)
            return null;
        long start = PaxHeader.SpaceOf(PaxHeader.TryReadLength(first.Span, Bundle.HeaderName)!.Value);
        if (start + PaxHeader.Bytes > first.Length
            || PaxHeader.TryReadLength(first.Span[(int)start..], Bundle.IndexName) is not { } bytes
            || bytes > MaxIndexBytes)
            return null;

        using var text = new MemoryStream();
        await foreach (var piece in ReadAsync(tape, file, start + PaxHeader.Bytes, bytes))
            await text.WriteAsync(piece, cancellationToken);

        // A file that ends within its index has no members.
        string[] lines = text.Length < bytes ? [] : Encoding.UTF8.GetString(text.ToArray()).Split('\n')[..^1];
        var entries = lines.Select(BundleEntry.TryParse).OfType<BundleEntry>().ToList();
        return entries.Count == lines.Length ? Bundle.Of(header, entries, start + PaxHeader.SpaceOf(bytes)) : null;
    }

    private static async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(
        MountedTape tape, int file, long offset, long left)
    {
        while (left > 0 && await tape.ReadBlockAsync(file, offset / TapeDrive.BlockBytes) is { IsEmpty: false } block)
        {
            int start = (int)(offset % block.Length), count = (int)Math.Min(left, block.Length - start);
            yield return block.Slice(start, count);
            (offset, left) = (offset + count, left - count);
        }
    }
}
