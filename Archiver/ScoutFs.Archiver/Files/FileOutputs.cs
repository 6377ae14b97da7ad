namespace ScoutFs.Archiver.Files;

/// <summary>Shorthands for any <see cref="IFileOutput"/>.</summary>
internal static class FileOutputs
{
    /// <summary>Records that a path has failed.</summary>
    public static void Fail(this IFileOutput output, string path, string reason) =>
        output.Add(new NamedFile(path, 0, IsOperand: true), 0, FileResult.Failed(reason));

    /// <summary>Shows <see cref="TreeWalk.Listing"/>.</summary>
    public static void ShowListing(this IFileOutput output, long? count) =>
        output.Phase = count is null ? null : $"{count} offline files found";
}
