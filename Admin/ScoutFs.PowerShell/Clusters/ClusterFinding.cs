using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>The result of one preflight check for joining a cluster.</summary>
public sealed class ClusterFinding
{
    /// <summary>Reads a finding of the command line.</summary>
    internal ClusterFinding(Json finding)
    {
        Check = finding["check"].Text;
        Target = finding["target"].Text;
        Verdict = finding["verdict"].Text switch
        {
            "good" => "Good",
            "warning" => "Warning",
            _ => "Fault",
        };
        Text = finding["text"].Text;
    }

    /// <summary>The check: devices, disk, fencing, aptpl, certificate, quorum, port, network or mounting.</summary>
    public string Check { get; }

    /// <summary>The device, address or file.</summary>
    public string Target { get; }

    /// <summary>Good; Warning: the volume works with limitations; Fault: the host cannot join.</summary>
    public string Verdict { get; }

    /// <summary>What was found, and what to do.</summary>
    public string Text { get; }
}
