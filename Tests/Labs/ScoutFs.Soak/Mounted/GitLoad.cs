using System.Globalization;
using System.IO;
using System.Text;

namespace ScoutFs.Soak.Mounted;

/// <summary>Clones a repository and commits to the clone.</summary>
internal sealed class GitLoad(LoadPlace place) : CopyLoad(place)
{
    private const int FileCount = 1000;
    private const int CountCommits = 4;
    private const string Note = "notes";

    // The clone that was synced, and the last commit to it that was.
    private string? _clone;
    private string _head = "";

    private string Source => Path.Combine(Place.Outside, "source.git");

    /// <inheritdoc/>
    public override void Prepare()
    {
        string stream = Path.Combine(Place.Outside, "history");
        using (var writer = new StreamWriter(stream, append: false, new UTF8Encoding(false)))
        {
            for (int i = 1; i <= 60; i++)
                WriteCommit(writer, i, i == 1 ? FileCount * Place.Scale : 50 * Place.Scale);
        }

        _ = Place.Programs.Run("git", "init", "--quiet", "--bare", "--initial-branch=main", Source);
        _ = Place.Programs.Run("bash", "-c", "git -C \"$1\" fast-import --quiet < \"$2\"", "bash", Source, stream);
    }

    /// <inheritdoc/>
    protected override void Make(string copy)
    {
        _ = Place.Programs.Run("git", "clone", "--quiet", "--no-local", Source, copy);
        Sync(copy);
        (_head, _clone) = (Git(copy, "rev-parse", "HEAD"), copy);
        for (int i = 0; i < CountCommits; i++)
        {
            _ = Place.Programs.Run("cp", Path.Combine(Place.Outside, "history"), Path.Combine(copy, Note));
            _ = Place.Programs.Run("bash", "-c", "echo \"$1\" >> \"$2\"", "bash", $"{i}", Path.Combine(copy, Note));
            _ = Git(copy, "add", Note);
            _ = Git(copy, "commit", "--quiet", "-m", $"Note {i}");
            Sync(copy);
            _head = Git(copy, "rev-parse", "HEAD");
        }
    }

    /// <inheritdoc/>
    protected override string Finish(string copy)
    {
        if (_clone != copy)
        {
            _ = Place.Programs.Run("rm", "-rf", copy);
            Make(copy);
            return "one was cloned once more";
        }

        // Later commits may be there; git leaves its locks behind when it is killed.
        _ = Git(copy, "merge-base", "--is-ancestor", _head, "HEAD");
        _ = Place.Programs.Run("find", Path.Combine(copy, ".git"), "-name", "*.lock", "-delete");
        _ = Git(copy, "fsck", "--full", "--strict");
        _ = Git(copy, "add", "--all");
        _ = Git(copy, "commit", "--quiet", "--allow-empty", "-m", "After the crash");
        _head = Git(copy, "rev-parse", "HEAD");
        return "one has its commits";
    }

    /// <inheritdoc/>
    protected override void Verify(string copy)
    {
        string head = Git(copy, "rev-parse", "HEAD");
        if (head != _head && copy == _clone)
            throw new SoakFailure($"{copy} is at {head}, not at {_head}.");
        _ = Git(copy, "fsck", "--full", "--strict");

        // Without the index git reads every file instead of trusting its size and time.
        _ = Place.Programs.Run("rm", "-f", Path.Combine(copy, ".git", "index"));
        _ = Git(copy, "reset", "--quiet");
        RunSilently("git", "-C", copy, "status", "--porcelain");
    }

    private static string NameOf(int nr) => string.Create(CultureInfo.InvariantCulture, $"folder{nr % 83}/file{nr}");

    private string Git(string copy, params string[] arguments)
    {
        string[] settings = ["-c", "user.name=Soak", "-c", "user.email=soak@example.com", "-c", "core.fsync=all"];
        return Place.Programs.Run("git", ["-C", copy, .. settings, .. arguments]).Trim();
    }

    private void WriteCommit(StreamWriter writer, int nr, int countFiles)
    {
        writer.Write("commit refs/heads/main\n");
        writer.Write($"committer Soak <soak@example.com> {1_700_000_000 + nr} +0000\n");
        writer.Write($"data 1\n{(char)('a' + (nr % 26))}\n");
        for (int i = 0; i < countFiles; i++)
        {
            string text = SampleTree.Text(Place.Prng.NextInt32(200), Place.Prng);
            int file = nr == 1 ? i : Place.Prng.NextInt32(FileCount * Place.Scale);
            writer.Write($"M 100644 inline {NameOf(file)}\ndata {text.Length}\n{text}\n");
        }
    }
}
