using System;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Which processes trigger a recall when they access offline files.</summary>
public sealed class RecallPolicy
{
    /// <summary>Reads the options of a NodeStatus.</summary>
    internal RecallPolicy(Json message)
    {
        var options = message["answer"]["options"];
        MountPoint = message["mountPoint"].Text;
        ImplicitRecall = options["recall"].Text != "0";
        DenyProcess = options["never_recall"].Text.Split([':'], StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>Where the volume is mounted.</summary>
    public string MountPoint { get; }

    /// <summary>Whether accessing offline data triggers a recall.</summary>
    public bool ImplicitRecall { get; }

    /// <summary>Process names that never trigger a recall; if empty, only the built-in exclusions apply.</summary>
    public string[] DenyProcess { get; }
}
