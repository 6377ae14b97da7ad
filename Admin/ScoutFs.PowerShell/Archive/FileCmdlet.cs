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

    /// <summary>Files are named by literal paths.</summary>
    protected const string ByLiteralPath = "LiteralPath";

    /// <summary>Files are named by inode numbers.</summary>
    protected const string ByNumber = "Ino";

    /// <summary>Paths, with wildcards.</summary>
    [Parameter(ParameterSetName = ByPath, Mandatory = true, Position = 0, ValueFromPipeline = true, HelpMessage =
        "Files or directories of a mounted volume, with wildcards.")]
    [SupportsWildcards]
    public string[] Path { get; set; } = [];

    /// <summary>Literal paths.</summary>
    [Parameter(ParameterSetName = ByLiteralPath, Mandatory = true, ValueFromPipelineByPropertyName = true, HelpMessage =
        "Files or directories exactly as written, such as those from Get-ChildItem.")]
    [Alias("PSPath", "FullName")]
    public string[] LiteralPath { get; set; } = [];

    /// <summary>Inode number.</summary>
    [Parameter(ParameterSetName = ByNumber, Mandatory = true, ValueFromPipelineByPropertyName = true, HelpMessage =
        "Inode number, such as one from Get-ScoutFsInode.")]
    public ulong Ino { get; set; }

    // Only in this set: in the others, PowerShell would bind it from a piped object before the other parameters.
    /// <summary>Mount point of the inode's volume.</summary>
    [Parameter(ParameterSetName = ByNumber, ValueFromPipelineByPropertyName = true, HelpMessage =
        "Mount point (drive or directory) of the volume of -Ino. Optional if only one volume is mounted or the "
        + "current location is on it.")]
    [Alias("MountPoint")]
    [ArgumentCompleter(typeof(MountPointCompleter))]
    public string? Volume { get; set; }

    /// <summary>Does the work for one file.</summary>
    protected abstract void Run(FileTarget file);

    /// <summary>The file that an element of <see cref="LiteralPath"/> stands for.</summary>
    protected virtual FileTarget TargetOf(string literalPath) => new(Resolve(literalPath), null, 0);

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
    /// <param name="file">The file; its inode number is sent as "ino".</param>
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

    /// <summary>All links of a file. Fails if the inode does not exist.</summary>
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
