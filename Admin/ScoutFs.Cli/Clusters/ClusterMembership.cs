namespace ScoutFs.Cli.Clusters;

/// <summary>The result of <c>cluster init</c> or <c>cluster join</c>.</summary>
/// <param name="Volume">The host's configuration entry.</param>
/// <param name="Cluster">The volume.</param>
/// <param name="Certificate">The host's certificate file.</param>
/// <param name="IsQuorumMember">The host has a quorum slot.</param>
/// <param name="CountMissing">Quorum members that must still join before the volume can be mounted.</param>
internal sealed record ClusterMembership(
    ConfiguredVolume Volume, ClusterVolume Cluster, string Certificate, bool IsQuorumMember, int CountMissing)
{
    /// <summary>The join token; null after <c>cluster join</c>.</summary>
    public string? Token { get; init; }
}
