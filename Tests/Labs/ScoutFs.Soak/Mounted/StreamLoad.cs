using System;
using System.Globalization;
using System.IO;
using ScoutFs.Testing.FileScripts;

namespace ScoutFs.Soak.Mounted;

/// <summary>Writes large files from their beginning to their end, as recordings and downloads are.</summary>
internal sealed class StreamLoad(LoadPlace place) : Load(place)
{
    private readonly byte[] _bytes = new byte[1 << 20];
    private readonly byte[] _room = new byte[1 << 20];
    private int _last;
    private ulong _seed;
    private long _streamed;

    private long LengthBytes => 512L * Place.Scale << 20;

    private string Current =>
        Path.Combine(Place.Mounted, string.Create(CultureInfo.InvariantCulture, $"stream{_last}"));

    private string LedgerPath => Path.Combine(Place.Outside, "ledger");

    /// <inheritdoc/>
    public override bool HasWork => File.Exists(LedgerPath);

    /// <inheritdoc/>
    public override void Work()
    {
        while (true)
        {
            _last++;
            _seed = Place.Prng.NextUInt64();
            File.Delete(LedgerPath);
            Write();
            _streamed += LengthBytes;
            _ = Place.Programs.Run("rm", Current);
        }
    }

    /// <inheritdoc/>
    public override string Verify()
    {
        long length = 0;
        using (var ledger = new Ledger(LedgerPath))
        {
            if (File.Exists(Current))
                length = new FileInfo(Current).Length;
            else if (ledger.Safe is > 0 and var safe && safe < LengthBytes)
                throw new SoakFailure($"{Current} is gone, of which {safe} bytes were synced.");
            if (length < ledger.Safe && ledger.Safe < LengthBytes)
                throw new SoakFailure($"{Current} has {length} bytes, and {ledger.Safe} were synced.");
            if (length > ledger.Begun)
                throw new SoakFailure($"{Current} has {length} bytes, and {ledger.Begun} were written.");
        }

        Check(length);
        Write();
        Check(LengthBytes);
        _ = Place.Programs.Run("rm", Current);
        File.Delete(LedgerPath);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{length >> 20} MiB were right and went on to {LengthBytes >> 20}, after {_streamed >> 20} MiB before");
    }

    private void Write() => _ = Place.Programs.Run(
        Environment.ProcessPath!,
        Writer.Verb,
        "stream",
        Current,
        LedgerPath,
        _seed.ToString(CultureInfo.InvariantCulture),
        LengthBytes.ToString(CultureInfo.InvariantCulture));

    private void Check(long lengthBytes)
    {
        if (lengthBytes == 0)
            return;
        using var file = File.OpenHandle(Current);
        long offset = 0;
        while (RandomAccess.Read(file, _bytes, offset) is > 0 and var read)
        {
            var bytes = _bytes.AsSpan(0, read);
            if (!Pattern.Is(bytes, _seed, offset, _room))
            {
                long wrong = offset + bytes.CommonPrefixLength(_room);
                throw new SoakFailure($"{Current} is wrong from byte {wrong} on, of {lengthBytes}.");
            }

            offset += read;
        }

        if (offset != lengthBytes)
            throw new SoakFailure($"{Current} ends after {offset} bytes, not {lengthBytes}.");
    }
}
