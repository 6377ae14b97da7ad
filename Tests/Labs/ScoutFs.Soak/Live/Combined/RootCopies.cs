using System.IO;
using System.Linq;
using ScoutFs.Soak.Mounted;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Live.Combined;

/// <summary>Root copies trees with their xattrs into the root directory of the volume and out of it, as for a migration
/// or a backup. The files must arrive, and the settings must stay where they are.</summary>
internal sealed class RootCopies
{
    /// <summary>The directory that each tree contains.</summary>
    public const string Folder = "copied";

    private const int Sources = 4;
    private const int Files = 6;

    // The last source looks like a copy that carried the settings of another volume.
    private const int Foreign = Sources - 1;

    // $0 is the source and $1 the target. rsync exits with 23 if an xattr is refused. tar and cp exit with 1 if
    // other applications change what they read. The comparison finds whatever such an error has left out.
    private static readonly (string Name, string In, string Out)[] Tools =
    [
        (
            "rsync",
            """rsync -aXI "$0/" "$1/" || { [ $? = 23 ] && [ "$2" = foreign ]; }""",
            $"""rsync -aX --include='/{Folder}/***' --exclude='*' "$0/" "$1/" """),
        ("cp", """cp -a "$0/." "$1/" """, """cp -a "$0/." "$1/" || [ $? = 1 ]"""),
        (
            "tar",
            """tar --xattrs -C "$0" -c . | tar --xattrs --xattrs-include='*' -C "$1" -x""",
            $"""
            tar --xattrs -C "$0" -cf "$1.tar" --no-recursion . --recursion ./{Folder} || [ $? = 1 ]
            tar --xattrs --xattrs-include='*' -C "$1" -xf "$1.tar"
            """),
    ];

    private readonly Site _site;
    private readonly ExpectedSettings _settings;
    private readonly Prng _prng;
    private readonly Programs _programs = new();
    private int _countImports;
    private int _countExports;

    // The source that the volume has; null: a copy was interrupted.
    private int? _copied;

    /// <summary>Makes the sources.</summary>
    public RootCopies(Site site, ExpectedSettings settings, Prng prng)
    {
        (_site, _settings, _prng) = (site, settings, prng);
        for (int source = 0; source < Sources; source++)
        {
            _ = Directory.CreateDirectory($"{SourceOf(source)}/{Folder}");
            SetXattr(SourceOf(source), "user.source", $"{source}");
            for (int file = 0; file < Files; file++)
            {
                string path = $"{SourceOf(source)}/{Folder}/f{file}";
                byte[] contents = new byte[prng.NextInt32(200_000)];
                prng.Fill(contents);
                File.WriteAllBytes(path, contents);
                SetXattr(path, "user.source", $"{source}");
                SetXattr(path, "trusted.file", $"{source}.{file}");
            }
        }

        foreach (string name in ExpectedSettings.Xattrs)
            SetXattr(SourceOf(Foreign), name, name == ExpectedSettings.Cluster ? "fence=confirm" : "192.0.2.200");

        void SetXattr(string path, string name, string value) =>
            _ = _programs.Run("setfattr", "-n", name, "-v", value, path);
    }

    /// <summary>Copies the last tree out, and another one in.</summary>
    public void Step()
    {
        _ = Export(_site.Pick(_prng));
        Import(_site.Pick(_prng));
        _settings.Verify();
    }

    /// <summary>Copies the last tree out, and compares it.</summary>
    /// <returns>False if the host lost its mount.</returns>
    public bool Export(ServiceHost host)
    {
        if (_copied is not { } source || !_site.Has(LivePart.Exports))
            return true;
        var tool = Tools[_countExports++ % Tools.Length];
        string target = $"{_site.Place}/exported";
        _ = _programs.Run("rm", "-rf", target);
        _ = Directory.CreateDirectory(target);
        if (_site.Use(host, $"{tool.Name} out", "sh", "-ec", tool.Out, _site.MountPoint, target) is not { } life)
            return false;
        string names = _programs.Run("getfattr", "--absolute-names", "-m", "-", target);
        if (names.Split('\n').Intersect(ExpectedSettings.Xattrs).ToArray() is [_, ..] carried)
            throw new SoakFailure($"{tool.Name} has copied settings out of the volume: {string.Join(", ", carried)}.");
        bool isEqual = Describe(target) == Describe(SourceOf(source));
        return isEqual || host.MayFail(life)
            ? isEqual
            : throw new SoakFailure($"{tool.Name} on {host.Name} made {target}, which is not {SourceOf(source)}.");
    }

    private string SourceOf(int source) => $"{_site.Place}/sources/{source}";

    private string Describe(string tree) => _programs.Run(
        "sh",
        "-c",
        "cd \"$0\" && for f in *; do cksum \"$f\"; getfattr -d -m '^(user.source|trusted.file)$' \"$f\"; done; true",
        $"{tree}/{Folder}");

    private void Import(ServiceHost host)
    {
        var tool = Tools[_countImports++ % Tools.Length];
        int source = _prng.NextInt32(_site.Has(LivePart.Foreign) ? Sources : Foreign);
        string[] prefix = _site.Has(LivePart.Signals) && _prng.NextInt32(4) == 0 ? Site.Impatience(_prng, 0.3) : [];

        // An interrupted rsync leaves temporary files.
        string script = $"{(_copied is null ? $"rm -rf \"$1/{Folder}\"" : "")}\n{tool.In}\nsync \"$1/{Folder}\"";
        string[] command =
            [.. prefix, "sh", "-ec", script, SourceOf(source), _site.MountPoint, source == Foreign ? "foreign" : ""];
        _copied = _site.Use(host, $"{tool.Name} in", command) is null ? null : source;
    }
}
