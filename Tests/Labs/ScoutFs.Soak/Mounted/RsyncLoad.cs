using System.IO;

namespace ScoutFs.Soak.Mounted;

/// <summary>Copies a tree with rsync, to the volume and back.</summary>
internal sealed class RsyncLoad(LoadPlace place) : CopyLoad(place)
{
    private string Tree => Path.Combine(Place.Outside, "tree") + "/";

    private string Back => Path.Combine(Place.Outside, "back") + "/";

    /// <inheritdoc/>
    public override void Prepare() => SampleTree.Make(Tree, 2000 * Place.Scale, Place.Prng);

    /// <inheritdoc/>
    protected override void Make(string copy)
    {
        _ = Place.Programs.Run("rsync", "-aHAX", Tree, copy + "/");
        _ = Place.Programs.Run("rsync", "-aHAX", "--delete", copy + "/", Back);
    }

    /// <inheritdoc/>
    /// <remarks>Files of the right size and time count as complete here, but not in <see cref="Verify"/>.</remarks>
    protected override string Finish(string copy)
    {
        _ = Place.Programs.Run("rsync", "-aHAX", "--delete", Tree, copy + "/");
        return "one was completed";
    }

    /// <inheritdoc/>
    protected override void Verify(string copy)
    {
        string[] compare = ["-aHAXn", "--checksum", "--delete", "--itemize-changes"];
        RunSilently("rsync", [.. compare, Tree, copy + "/"]);
        _ = Place.Programs.Run("rsync", "-aHAX", "--checksum", "--delete", copy + "/", Back);
        RunSilently("rsync", [.. compare, Tree, Back]);
    }
}
