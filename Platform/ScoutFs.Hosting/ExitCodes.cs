namespace ScoutFs.Hosting;

/// <summary>How the program ends.</summary>
public static class ExitCodes
{
    /// <summary>The volume was left cleanly.</summary>
    public const int Success = 0;

    /// <summary>The volume was not mounted; nothing has changed.</summary>
    public const int Failed = 1;

    /// <summary>The volume was mounted, but could not be left cleanly: its last committed state stands.</summary>
    public const int NotClean = 2;

    /// <summary>Wrong command line or configuration, as sysexits have it.</summary>
    public const int Usage = 64;
}
