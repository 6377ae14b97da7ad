using System;
using System.Collections.Generic;

namespace ScoutFs.Soak.Live.Combined;

/// <summary>A call that changes a file.</summary>
internal enum ChangeKind
{
    Append,
    Overwrite,
    Truncate,
    Punch,
}

/// <summary>One change of a shared file, and what is known of its fate.</summary>
/// <param name="Host">Where it was made.</param>
/// <param name="Kind">The call.</param>
/// <param name="Offset">Where it writes or punches, or the new size.</param>
/// <param name="Bytes">What it writes; zeros for a punch.</param>
internal sealed record FileChange(ServiceHost Host, ChangeKind Kind, int Offset, ReadOnlyMemory<byte> Bytes)
{
    private const int BlockBytes = 4096;

    /// <summary>The mount that acknowledged it; null: none did.</summary>
    public object? Life { get; set; }

    /// <summary>That mount has synced the file since.</summary>
    public bool IsSynced { get; set; }

    /// <summary>Whether it must be in the file.</summary>
    public bool IsCertain => Life is not null && (IsSynced || Host.Life == Life);

    /// <summary>What a file can be afterwards.</summary>
    public IEnumerable<byte[]> ApplyTo(byte[] file)
    {
        int start = Kind == ChangeKind.Append ? file.Length : Offset;
        yield return Kind switch
        {
            ChangeKind.Truncate => Resize(file, Offset),
            ChangeKind.Punch => Resize(Write(file, start, Bytes.Span), file.Length),
            _ => Write(file, start, Bytes.Span),
        };
        if (IsCertain)
            yield break;
        yield return file;

        // A write can end at any block boundary. A truncate can have cleared the rest of its last block.
        int room = BlockBytes - (start % BlockBytes);
        if (Kind == ChangeKind.Truncate)
            yield return Resize(Write(file, start, new byte[room % BlockBytes]), file.Length);
        for (int count = room; Kind is ChangeKind.Append or ChangeKind.Overwrite && count < Bytes.Length;)
        {
            yield return Write(file, start, Bytes.Span[..count]);
            count += BlockBytes;
        }
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Kind} {Offset}+{Bytes.Length} on {Host.Name}: "
        + (Life is null ? "not acknowledged" : IsSynced ? "synced" : IsCertain ? "acknowledged" : "lost its mount");

    private static byte[] Resize(byte[] file, int size)
    {
        byte[] resized = new byte[size];
        file.AsSpan(0, Math.Min(size, file.Length)).CopyTo(resized);
        return resized;
    }

    private static byte[] Write(byte[] file, int start, ReadOnlySpan<byte> bytes)
    {
        byte[] written = Resize(file, Math.Max(file.Length, start + bytes.Length));
        bytes.CopyTo(written.AsSpan(start));
        return written;
    }
}
