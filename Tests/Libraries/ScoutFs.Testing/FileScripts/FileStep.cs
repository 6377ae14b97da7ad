namespace ScoutFs.Testing.FileScripts;

/// <summary>What a step does to a file.</summary>
internal enum FileAct
{
    /// <summary>Makes it, or empties it.</summary>
    Create,

    /// <summary>Adds bytes at its end, with one write.</summary>
    Append,

    /// <summary>Cuts it.</summary>
    Truncate,

    /// <summary>Gives it another name; what had that is gone.</summary>
    Rename,

    /// <summary>Removes it.</summary>
    Delete,

    /// <summary>fsync: from now on everything up to here is safe.</summary>
    Sync,
}

/// <summary>One system call that changes or syncs a file.</summary>
/// <param name="Act">What it does.</param>
/// <param name="Name">The file.</param>
/// <param name="NewName">For <see cref="FileAct.Rename"/>.</param>
/// <param name="LengthBytes">Bytes to add, or the length to cut to.</param>
/// <param name="Seed">Contents of what is added.</param>
internal readonly record struct FileStep(
    FileAct Act, string Name, string NewName = "", int LengthBytes = 0, ulong Seed = 0);
