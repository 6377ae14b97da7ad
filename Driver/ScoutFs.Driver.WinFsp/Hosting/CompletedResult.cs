using System.Threading.Tasks;

namespace ScoutFs.Driver.WinFsp.Hosting;

/// <summary>Fast path for tasks that complete synchronously, as most do.</summary>
internal static class CompletedResult
{
    /// <summary>Gets the result of a task; false if the task is pending or has faulted.</summary>
    /// <param name="answer">The task. It must not be used again after this method returns true.</param>
    /// <param name="result">Its result.</param>
    public static bool TryTake<T>(in ValueTask<T> answer, out T result)
    {
        bool isThere = answer.IsCompletedSuccessfully;
#pragma warning disable VSTHRD002 // The task is complete, so this does not block.
        result = isThere ? answer.Result : default!;
#pragma warning restore VSTHRD002
        return isThere;
    }
}
