using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>What the archiver did with a cartridge, a drive or a cache.</summary>
public sealed class TapeResult
{
    internal TapeResult(Json result)
    {
        Store = result["store"].Text;
        Subject = result["subject"].Text;
        Message = result["message"].Text;
    }

    /// <summary>The tape store.</summary>
    public string Store { get; }

    /// <summary>A barcode or a drive; empty for the store as a whole.</summary>
    public string Subject { get; }

    /// <summary>What was done.</summary>
    public string Message { get; }

    /// <inheritdoc/>
    public override string ToString() => Subject;
}
