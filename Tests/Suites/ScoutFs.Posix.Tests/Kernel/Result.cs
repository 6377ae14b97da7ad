using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using NUnit.Framework;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Posix.Tests.Kernel;

/// <summary>What a system call returned: a value, or an error.</summary>
public readonly record struct Result(long Value, Errno Error)
{
    /// <summary>Takes the error number when the value says that there is one; right after the call.</summary>
    public static Result Of(long value) => value >= 0 ? new Result(value, Errno.OK) : new Result(-1, Last);

    /// <summary>Error number of this thread's last call.</summary>
    public static Errno Last => (Errno)Marshal.GetLastPInvokeError();
}

/// <summary>Expectations of results, which name the call when they fail.</summary>
public static class ResultExpectations
{
    /// <summary>The call must have succeeded; returns its value.</summary>
    public static long Ok(this Result result, [CallerArgumentExpression(nameof(result))] string call = "")
    {
        if (result.Error != Errno.OK)
            Assert.Fail($"{call}: {result.Error}, should succeed");
        return result.Value;
    }

    /// <summary>The call must have failed in this way, or succeeded where it is <see cref="Errno.OK"/>.</summary>
    public static void Is(
        this Result result, Errno expected, [CallerArgumentExpression(nameof(result))] string call = "")
    {
        if (result.Error != expected)
            Assert.Fail($"{call}: {result.Error}, expected {expected}");
    }
}
