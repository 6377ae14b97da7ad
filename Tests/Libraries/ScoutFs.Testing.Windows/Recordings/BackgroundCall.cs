using System.Threading.Tasks;

namespace ScoutFs.Testing.Windows.Recordings;

/// <summary>A call that goes on while the scenario does other things.</summary>
internal sealed class BackgroundCall(int number)
{
    public int Number => number;

    /// <summary>Set by the call itself as the last it does: its thread ends some time later.</summary>
    public bool IsDone { get; set; }

    public Task Task { get; set; } = Task.CompletedTask;
}
