using System.Collections.Generic;
using System.IO;
using System.Linq;

namespace ScoutFs.Testing.Faults;

/// <summary>The copy of the sources in which faults are planted.</summary>
internal static class PlantedFaultCopy
{
    // What builds leave, in the sources and in the copy, and what is no source.
    private static readonly string[] LeftOut = ["artifacts", "bin", "obj", ".git", "BenchmarkDotNet.Artifacts"];

    /// <summary>Makes the copy like the sources: what they do not have any more goes, too.</summary>
    /// <remarks>What did not change keeps its time, so that the next build is short.</remarks>
    /// <param name="from">The sources.</param>
    /// <param name="to">The copy.</param>
    /// <param name="planted">Files that the caller writes himself: paths with "/" between names.</param>
    public static void Renew(string from, string to, IReadOnlyCollection<string> planted) =>
        Renew(new DirectoryInfo(from), new DirectoryInfo(to), "", planted);

    private static void Renew(
        DirectoryInfo from, DirectoryInfo to, string path, IReadOnlyCollection<string> planted)
    {
        to.Create();
        var files = from.GetFiles().Where(file => !planted.Contains(path + file.Name)).ToArray();
        var folders = from.GetDirectories().Where(static folder => !LeftOut.Contains(folder.Name)).ToArray();
        var copies = to.GetFiles().Where(file => !planted.Contains(path + file.Name)).ToDictionary(file => file.Name);
        foreach (var file in files)
        {
            if (!copies.Remove(file.Name, out var copy) || copy.LastWriteTimeUtc != file.LastWriteTimeUtc
                || copy.Length != file.Length)
            {
                _ = file.CopyTo(Path.Combine(to.FullName, file.Name), overwrite: true);
            }
        }

        foreach (var gone in copies.Values)
            gone.Delete();
        foreach (var folder in to.GetDirectories().Where(static folder => !LeftOut.Contains(folder.Name)))
        {
            if (folders.All(source => source.Name != folder.Name))
                folder.Delete(recursive: true);
        }

        foreach (var folder in folders)
        {
            var copy = new DirectoryInfo(Path.Combine(to.FullName, folder.Name));
            Renew(folder, copy, $"{path}{folder.Name}/", planted);
        }
    }
}
