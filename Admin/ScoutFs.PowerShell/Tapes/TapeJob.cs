using System.Collections.Generic;
using System.Linq;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>A job of the tape mover.</summary>
public sealed class TapeJob
{
    internal TapeJob(Json job)
    {
        Store = job["store"].Text;
        Id = job["id"].Text;
        Command = job["command"].Text;
        Subjects = [.. job["subjects"].Items.Select(item => item.Text)];
        State = job["state"].Text;
        Message = job["message"].Text;
    }

    /// <summary>The tape store.</summary>
    public string Store { get; }

    /// <summary>Its ID.</summary>
    public string Id { get; }

    /// <summary>The subcommand of <c>scoutfs-archiver tape</c>.</summary>
    public string Command { get; }

    /// <summary>Its cartridges or drives.</summary>
    public IReadOnlyList<string> Subjects { get; }

    /// <summary>running, waiting, succeeded or failed.</summary>
    public string State { get; }

    /// <summary>Its progress and failures.</summary>
    public string Message { get; }

    /// <inheritdoc/>
    public override string ToString() => Id;
}
