using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Volumes;

/// <summary>A volume that is mounted on this host.</summary>
public sealed class MountedVolume
{
    /// <summary>Reads a NodeStatus.</summary>
    internal MountedVolume(Json status)
    {
        MountPoint = status["mountPoint"].Text;
        _ = Enum.TryParse(status["state"].Text.Replace("NODE_STATE_", ""), ignoreCase: true, out VolumeState state);
        State = state;
        Message = status["message"].Text;
        MetaDevice = status["metaDevice"].Text;
        DataDevice = status["dataDevice"].Text;
        FormatVersion = (int)status["formatVersion"].Number;
        Fsid = Hexadecimal(status["fsid"].Number);
        Rid = Hexadecimal(status["rid"].Number);
        var space = status["space"];
        TotalDataBytes = space["totalDataBytes"].Number;
        FreeDataBytes = space["freeDataBytes"].Number;
        TotalMetaBytes = space["totalMetaBytes"].Number;
        FreeMetaBytes = space["freeMetaBytes"].Number;
        Inodes = space["inodes"].Number;
        var activity = status["activity"];
        Operations = activity["operations"].Number;
        ReadBytes = activity["readBytes"].Number;
        WrittenBytes = activity["writtenBytes"].Number;
        Commits = activity["commits"].Number;
        WaitingForData = (int)activity["waitingForData"].Number;
        Options = status["options"].Members.ToDictionary(option => option.Key, option => option.Value.Text);
        StartTime = status["startedAtMs"].Time;
        ProcessId = (int)status["processId"].Number;
        Transport = status["transport"].Text;
        Version = status["version"].Text;
    }

    /// <summary>Drive or directory.</summary>
    public string MountPoint { get; }

    /// <summary>State of the mount.</summary>
    public VolumeState State { get; }

    /// <summary>Why it is isolated, or what it is waiting for; otherwise empty.</summary>
    public string Message { get; }

    /// <summary>Metadata device.</summary>
    public string MetaDevice { get; }

    /// <summary>Data device.</summary>
    public string DataDevice { get; }

    /// <summary>Version of the format on the devices.</summary>
    public int FormatVersion { get; }

    /// <summary>Filesystem ID, hexadecimal.</summary>
    public string Fsid { get; }

    /// <summary>Mount ID, hexadecimal.</summary>
    public string Rid { get; }

    /// <summary>Size of the data device.</summary>
    public ulong TotalDataBytes { get; }

    /// <summary>Free space on the data device.</summary>
    public ulong FreeDataBytes { get; }

    /// <summary>Size of the metadata device.</summary>
    public ulong TotalMetaBytes { get; }

    /// <summary>Free space on the metadata device.</summary>
    public ulong FreeMetaBytes { get; }

    /// <summary>Number of inodes in use.</summary>
    public ulong Inodes { get; }

    /// <summary>Calls since the mount.</summary>
    public ulong Operations { get; }

    /// <summary>Bytes read since the mount.</summary>
    public ulong ReadBytes { get; }

    /// <summary>Bytes written since the mount.</summary>
    public ulong WrittenBytes { get; }

    /// <summary>Commits since the mount.</summary>
    public ulong Commits { get; }

    /// <summary>Operations that are currently blocked on offline data.</summary>
    public int WaitingForData { get; }

    /// <summary>Mount options in effect, by name.</summary>
    public IReadOnlyDictionary<string, string> Options { get; }

    /// <summary>When its node started.</summary>
    public DateTime? StartTime { get; }

    /// <summary>PID of the daemon.</summary>
    public int ProcessId { get; }

    /// <summary>The transport between the daemon and the kernel.</summary>
    public string Transport { get; }

    /// <summary>Version of its node.</summary>
    public string Version { get; }

    /// <inheritdoc/>
    public override string ToString() => MountPoint;

    /// <summary>A number as logs and the command line show it.</summary>
    internal static string Hexadecimal(ulong number) => number.ToString("x16", CultureInfo.InvariantCulture);
}
