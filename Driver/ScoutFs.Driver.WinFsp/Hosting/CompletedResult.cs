using System.Threading.Tasks;

namespace ScoutFs.Driver.WinFsp.Hosting;

/// <summary>Answers that were there at once, as most are.</summary>
internal static class CompletedResult
{
    /// <summary>Takes an answer; false when it has yet to come, or was none but an exception.</summary>
    /// <param name="answer">The answer; once taken it must not be used again.</param>
    /// <param name="result">What it is.</param>
    public static bool TryTake<T>(in ValueTask<T> answer, out T result)
    {
        bool isThere = answer.IsCompletedSuccessfully;
#pragma warning disable VSTHRD002 // It is complete: this waits for nothing.
        result = isThere ? answer.Result : default!;
#pragma warning restore VSTHRD002
        return isThere;
    }
}
