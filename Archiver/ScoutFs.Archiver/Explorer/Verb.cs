namespace ScoutFs.Archiver.Explorer;

/// <summary>An entry of Explorer's context menu.</summary>
internal enum Verb
{
    /// <summary>Recall.</summary>
    Recall,

    /// <summary>Free up space: unpins and releases.</summary>
    Release,

    /// <summary>Always keep online.</summary>
    Pin,

    /// <summary>Archive status and versions.</summary>
    Status,
}
