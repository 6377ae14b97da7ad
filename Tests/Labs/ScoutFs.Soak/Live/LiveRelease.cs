using System.IO;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Live;

/// <summary>The programs of one build. One that it lacks is taken from the build of this program.</summary>
/// <param name="Daemon">Its scoutfsd.</param>
internal sealed record LiveRelease(string Daemon)
{
    /// <summary>The build of this program.</summary>
    public static LiveRelease Own => new(Programs.Find("ScoutFs.Service", "scoutfsd"));

    /// <summary>Its scoutfs.</summary>
    public string Scoutfs => Find("ScoutFs.Cli", "scoutfs");

    /// <summary>Its scoutfs-archiver.</summary>
    public string Archiver => Find("ScoutFs.Archiver", "scoutfs-archiver");

    /// <summary>The programs in a directory, or in the subdirectories of a build's artifacts/bin.</summary>
    public static LiveRelease In(string directory)
    {
        string built = Path.GetFullPath($"{directory}/ScoutFs.Service/release/scoutfsd");
        return new(File.Exists(built) ? built : Path.GetFullPath($"{directory}/scoutfsd"));
    }

    private string Find(string project, string name)
    {
        string folder = Path.GetDirectoryName(Daemon)!;
        string beside = Path.Combine(folder, name);
        string built = Path.GetFullPath($"{folder}/../../{project}/release/{name}");
        return File.Exists(beside) ? beside : File.Exists(built) ? built : Programs.Find(project, name);
    }
}
