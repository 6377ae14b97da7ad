using System.Globalization;
using System.IO;
using ScoutFs.Testing.FileScripts;

namespace ScoutFs.Soak.Mounted;

/// <summary>Copies a file with holes, which must stay holes.</summary>
internal sealed class SparseLoad(LoadPlace place) : CopyLoad(place)
{
    private const int IslandBytes = 64 << 10;
    private const long StrideBytes = 4 << 20;

    private string Holes => Path.Combine(Place.Outside, "holes");

    private string Back => Path.Combine(Place.Outside, "back");

    /// <inheritdoc/>
    public override void Prepare()
    {
        using var file = File.OpenHandle(Holes, FileMode.CreateNew, FileAccess.Write);
        byte[] island = new byte[IslandBytes];
        for (int i = 0; i < 100 * Place.Scale; i++)
        {
            Pattern.Fill(island, Place.Prng.NextUInt64(), 0);
            RandomAccess.Write(file, island, (i * StrideBytes) + (Place.Prng.NextInt32(64) * IslandBytes / 2));
        }
    }

    /// <inheritdoc/>
    protected override void Make(string copy) => _ = Place.Programs.Run("cp", "--sparse=always", Holes, copy);

    /// <inheritdoc/>
    protected override string Finish(string copy)
    {
        Make(copy);
        return "one was copied once more";
    }

    /// <inheritdoc/>
    protected override void Verify(string copy)
    {
        RunSilently("cmp", Holes, copy);
        _ = Place.Programs.Run("cp", "--sparse=always", copy, Back);
        RunSilently("cmp", Holes, Back);

        // A few islands may share blocks of one of them with holes.
        long expected = CountSectors(Holes);
        if (CountSectors(copy) > expected * 5 / 4)
            throw new SoakFailure($"{copy} takes {CountSectors(copy)} sectors, {Holes} {expected}.");
    }

    private long CountSectors(string path) =>
        long.Parse(Place.Programs.Run("stat", "-c", "%b", path), CultureInfo.InvariantCulture);
}
