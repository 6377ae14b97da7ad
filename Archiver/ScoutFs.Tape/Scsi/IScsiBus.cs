using System.Collections.Generic;
using System.Threading.Tasks;

namespace ScoutFs.Tape.Scsi;

/// <summary>The tape drives and changers that a host can reach.</summary>
public interface IScsiBus
{
    /// <summary>The paths of all local drives and changers.</summary>
    IReadOnlyList<string> List();

    /// <summary>Opens a path or an iSCSI URL. An exclusive open keeps the host's other processes out.</summary>
    /// <exception cref="TapeException">It is absent, in use or not accessible.</exception>
    Task<IScsiDevice> OpenAsync(string path, bool isExclusive);
}
