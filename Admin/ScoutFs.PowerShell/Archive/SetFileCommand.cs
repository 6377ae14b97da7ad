using System;
using System.Linq;
using System.Management.Automation;
using System.Xml.Linq;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Set-ScoutFsFile.</summary>
[Cmdlet(VerbsCommon.Set, "ScoutFsFile", SupportsShouldProcess = true, DefaultParameterSetName = ByLiteralPath)]
[OutputType(typeof(ArchiveFile))]
[SameAs("set-attr-x")]
[Example(@"Set-ScoutFsFile S:\film.mov -Retention $true", "Protect a file from changes and deletion")]
[Example(@"Set-ScoutFsFile S:\new.mov -DataVersion 7 -Size 1GB -Offline",
    "Turn an empty file into an offline file that is recalled when it is read")]
public sealed class SetFileCommand : FileCmdlet
{
    /// <summary>Retention.</summary>
    [Parameter(HelpMessage =
        "$true protects the file: its data and most attributes cannot change, and it cannot be deleted. $false "
        + "removes the protection.")]
    public bool? Retention { get; set; }

    /// <summary>Project.</summary>
    [Parameter(HelpMessage = "The project ID that the file's space is charged to.")]
    public ulong? ProjectId { get; set; }

    /// <summary>Creation time.</summary>
    [Parameter(HelpMessage = "The creation time.")]
    public DateTime? CreationTime { get; set; }

    /// <summary>Version.</summary>
    [Parameter(HelpMessage = "Data version of the archived copy. Only for a file that has never been written.")]
    public ulong? DataVersion { get; set; }

    /// <summary>Size.</summary>
    [Parameter(HelpMessage = "Size of the archived copy, in bytes. Requires -DataVersion.")]
    public ulong? Size { get; set; }

    /// <summary>Marks the file offline.</summary>
    [Parameter(HelpMessage = "Mark all of -Size offline.")]
    public SwitchParameter Offline { get; set; }

    /// <summary>Returns the file.</summary>
    [Parameter(HelpMessage = "Return the updated file.")]
    public SwitchParameter PassThru { get; set; }

    /// <inheritdoc/>
    protected override void Run(FileTarget file)
    {
        (string Name, object? Value, string Text)[] changes =
        [
            ("isRetained", Retention, $"retention {Retention}"),
            ("projectId", ProjectId, $"project {ProjectId}"),
            ("crtime", CreationTime is { } time ? TimeOf("crtime", time) : null, $"creation time {CreationTime}"),
            ("dataVersion", DataVersion, $"version {DataVersion}"),
            ("size", Size, $"size {Size}"),
            ("isOffline", Offline ? true : null, "offline"),
        ];
        var given = changes.Where(change => change.Value is not null).ToList();
        if (given.Count == 0)
            throw new ScoutFsException("Invalid", "Nothing to set. Specify -Retention or another attribute.");
        if (!ShouldProcess(file.ToString(), $"Set {string.Join(", ", given.Select(change => change.Text))}"))
            return;
        _ = CallFor("SetFile", file, [.. given.Select(change => (change.Name, change.Value))]).ToList();
        if (PassThru)
            WriteObject(GetFile(file));
    }

    private static XElement TimeOf(string name, DateTime time)
    {
        var sinceEpoch = time.ToUniversalTime() - new DateTime(1970, 1, 1, 0, 0, 0, DateTimeKind.Utc);
        long seconds = (long)Math.Floor(sinceEpoch.TotalSeconds);
        long ticks = sinceEpoch.Ticks - seconds * TimeSpan.TicksPerSecond;
        return Json.Object(name, ("seconds", seconds), ("nanoseconds", ticks * 100));
    }
}
