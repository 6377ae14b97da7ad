using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Archive;

/// <summary>A cmdlet for files of mounted volumes: by path, from Get-ChildItem, or by inode number.</summary>
public abstract class FileCmdlet : ScoutFsCmdlet
{
    /// <summary>Files are named by paths with wildcards.</summary>
    protected const string ByPath = "Path";

    /// <summary>Files are named by paths as they are.</summary>
    protected const string ByLiteralPath = "LiteralPath";

    /// <summary>Files are named by inode numbers.</summary>
    protected const string ByNumber = "Ino";

    /// <summary>Which.</summary>
    [Parameter(ParameterSetName = ByPath, Mandatory = true, Position = 0, ValueFromPipeline = true, HelpMessage =
        "Files or directories of a mounted volume, with wildcards.")]
    [SupportsWildcards]
    public string[] Path { get; set; } = [];

    /// <summary>Which, as they are.</summary>
    [Parameter(ParameterSetName = ByLiteralPath, Mandatory = true, ValueFromPipelineByPropertyName = true, HelpMessage =
        "Files or directories as they are written, as Get-ChildItem gives them.")]
    [Alias("PSPath", "FullName")]
    public string[] LiteralPath { get; set; } = [];

    /// <summary>Which, by number.</summary>
    [Parameter(ParameterSetName = ByNumber, Mandatory = true, ValueFromPipelineByPropertyName = true, HelpMessage =
        "Inode number, as Get-ScoutFsInode gives it.")]
    public ulong Ino { get; set; }

    // Not a parameter of the other sets: PowerShell would take it from an object before it has looked for the rest.
    /// <summary>Where the volume of the number is mounted.</summary>
    [Parameter(ParameterSetName = ByNumber, ValueFromPipelineByPropertyName = true, HelpMessage =
        "Drive or directory where the volume of -Ino is mounted. It may be left out when only one is, or when the "
        + "current location is in it.")]
    [Alias("MountPoint")]
    [ArgumentCompleter(typeof(MountPointCompleter))]
    public string? Volume { get; set; }

    /// <summary>Does the work for one file.</summary>
    protected abstract void Run(FileTarget file);

    /// <summary>The file that an element of <see cref="LiteralPath"/> stands for.</summary>
    protected virtual FileTarget TargetOf(string literalPath) =>
        new(GetUnresolvedProviderPathFromPSPath(literalPath), null, 0);

    /// <inheritdoc/>
    protected sealed override void Run()
    {
        switch (ParameterSetName)
        {
            case ByNumber:
                Visit(new FileTarget(null, Volume, Ino));
                break;
            case ByLiteralPath:
                foreach (string path in LiteralPath)
                    Visit(TargetOf(path));
                break;
            default:
                foreach (string path in Path)
                    Try(path, () => Expand(path).ForEach(found => Visit(new FileTarget(found, null, 0))));
                break;
        }

        void Visit(FileTarget file) => Try(file.ToString(), () => Run(file));
    }

    /// <summary>Makes a call for a file.</summary>
    /// <param name="name">Its name in archive.proto.</param>
    /// <param name="file">The file, whose number gets into "ino".</param>
    /// <param name="request">Other members of the request.</param>
    /// <returns>Messages with "answer", "mountPoint" and "ino".</returns>
    internal IEnumerable<Json> CallFor(string name, FileTarget file, params (string Name, object? Value)[] request)
    {
        string? number = file.FullName is null ? file.Ino.ToString(CultureInfo.InvariantCulture) : null;
        return Ask(
            ("call", name),
            ("file", file.FullName),
            ("volume", file.Volume is null ? null : ResolveMountPoint(file.Volume)),
            ("location", SessionState.Path.CurrentFileSystemLocation.ProviderPath),
            ("request", Json.Object("request", [.. request, ("ino", number)])));
    }

    /// <summary>State of a file.</summary>
    internal ArchiveFile GetFile(FileTarget file)
    {
        var state = CallFor("GetFile", file).Single();
        return new ArchiveFile(file.FullName ?? PathsOf(file).FirstOrDefault(), state);
    }

    /// <summary>All paths of a file.</summary>
    internal IEnumerable<string> PathsOf(FileTarget file) => LinksOf(file).Select(link => link.FullName);

    /// <summary>All names of a file; one without a name must at least be there.</summary>
    internal IEnumerable<FileLink> LinksOf(FileTarget file)
    {
        bool hasName = false;
        foreach (var message in CallFor("ListLinks", file, ("withPaths", true)))
        {
            foreach (var link in message["answer"]["links"].Items)
            {
                hasName = true;
                yield return new FileLink(message, link);
            }
        }

        if (!hasName)
            _ = CallFor("GetFile", file).Single();
    }
}
