using System.IO;

namespace ScoutFs.Soak.Mounted;

/// <summary>Unpacks an archive of many files.</summary>
internal sealed class TarLoad(LoadPlace place) : CopyLoad(place)
{
    private string Archive => Path.Combine(Place.Outside, "tree.tar");

    /// <inheritdoc/>
    public override void Prepare()
    {
        string tree = Path.Combine(Place.Outside, "tree");
        SampleTree.Make(tree, 3000 * Place.Scale, Place.Prng);
        _ = Place.Programs.Run("tar", "-C", tree, "-cf", Archive, ".");
    }

    /// <inheritdoc/>
    protected override void Make(string copy)
    {
        _ = Place.Programs.Run("mkdir", "-p", copy);
        _ = Place.Programs.Run("tar", "-C", copy, "-xf", Archive);
    }

    /// <inheritdoc/>
    protected override string Finish(string copy)
    {
        Make(copy);
        return "one was unpacked once more";
    }

    /// <inheritdoc/>
    protected override void Verify(string copy)
    {
        RunSilently("tar", "-C", copy, "-df", Archive);
        string back = Path.Combine(Place.Outside, "back.tar");
        _ = Place.Programs.Run("tar", "-C", copy, "-cf", back, ".");
        RunSilently("tar", "-C", Path.Combine(Place.Outside, "tree"), "-df", back);
    }
}
