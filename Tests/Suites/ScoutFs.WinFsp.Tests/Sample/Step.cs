using ScoutFs.Testing.Windows.Recordings;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Sample;

/// <summary>One callback from its call to its line in the transcript.</summary>
internal readonly struct Step(Transcript transcript, string call, Deviation? deviation)
{
    public Deviation? Deviation => deviation;

    /// <summary>True when the callback has to give this status and do nothing.</summary>
    public bool IsRefused(out int status)
    {
        status = deviation?.Status ?? STATUS_SUCCESS;
        if (deviation?.Status is null)
            return false;
        End(status);
        return true;
    }

    public int End(int status, string results = "")
    {
        transcript.Add($". {call} = {RecordedText.Status(status)}{(results.Length == 0 ? "" : " " + results)}");
        return status;
    }
}
