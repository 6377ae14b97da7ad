using System.Collections.Generic;
using System.CommandLine;

namespace ScoutFs.Cli.Archive;

/// <summary>The scoutfs(8) commands that operate on a mounted volume, in help order.</summary>
internal static class ArchiveCommands
{
    /// <summary>Creates the commands.</summary>
    public static IEnumerable<Command> Create() =>
    [
        StatCommands.CreateStat(),
        StatCommands.CreateStatFs(),
        SpaceCommands.CreateDf(),
        SpaceCommands.CreateResize(),
        CountersCommand.Create(),
        AttributeCommands.CreateGet(),
        AttributeCommands.CreateSet(),
        AttributeCommands.CreateSetOlder(),
        ContentsCommands.CreateRelease(),
        ContentsCommands.CreateStage(),
        ContentsCommands.CreatePunch(),
        ContentsCommands.CreateMove(),
        ContentsCommands.CreateExtents(),
        WaitingCommands.CreateList(),
        WaitingCommands.CreateFail(),
        InodeCommands.CreateWalk(),
        InodeCommands.CreatePath(),
        InodeCommands.CreateEntries(),
        InodeCommands.CreateAllocated(),
        XattrCommands.CreateSearch(),
        XattrCommands.CreateListHidden(),
        XattrCommands.CreateTotals(),
        XattrCommands.CreateIndex(),
        .. QuotaCommands.Create(),
    ];
}
