using System;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>Names of containers and their indexes.</summary>
internal static class ContainerKey
{
    private const string TarFolder = "/contents/tar/";
    private const string IndexFolder = "/indexes/";
    private const string TarEnding = ".tar";
    private const string IndexEnding = ".jsonl.gz";

    /// <summary>The index of a container. It is outside contents/, which may move to a cold storage class.</summary>
    public static string IndexOf(string container) =>
        container.Replace(TarFolder, IndexFolder, StringComparison.Ordinal)[..^TarEnding.Length] + IndexEnding;
}
