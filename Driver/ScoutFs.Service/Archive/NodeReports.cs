using System.Linq;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Service.Lifecycle;

namespace ScoutFs.Service.Archive;

/// <summary>Describes the disks and the health of a node to archive agents.</summary>
internal static class NodeReports
{
    /// <summary>The current report of a mounted node.</summary>
    public static NodeReport Of(VolumeNode node)
    {
        var problems = node.Problems.ToList();
        return new NodeReport
        {
            MetadataDiskId = node.Fingerprints!.Value.Meta.ToString(),
            DataDiskId = node.Fingerprints.Value.Data.ToString(),
            Problems = { problems.Select(static problem => problem.Message) },
            ProblemCodes = { problems.Select(static problem => problem.Code) },
        };
    }
}
