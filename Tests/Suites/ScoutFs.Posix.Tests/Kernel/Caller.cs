using System;
using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using System.Threading;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Posix.Tests.Kernel;

/// <summary>
/// Somebody else who makes system calls: another user, another umask, another working directory. Linux keeps these for
/// each thread; what is to be done runs on a thread of its own, which ends with it. The C library would change them for
/// all threads, so the system calls are made directly.
/// </summary>
public sealed class Caller
{
    private static readonly bool IsArm = RuntimeInformation.ProcessArchitecture == Architecture.Arm64;

    /// <summary>User to become; null: stay who we are.</summary>
    public int? Uid { get; init; }

    /// <summary>Group to become.</summary>
    public int Gid { get; init; }

    /// <summary>Further groups.</summary>
    public int[] Groups { get; init; } = [];

    /// <summary>Bits that new files do not get, see <see cref="Octal"/>.</summary>
    public int Umask { get; init; } = 22;

    /// <summary>A user with a group of the same number.</summary>
    public static Caller User(int uid, params int[] groups) => new() { Uid = uid, Gid = uid, Groups = groups };

    /// <summary>Does something as this caller, and returns or throws what comes of it.</summary>
    public void Run(Action action)
    {
        ExceptionDispatchInfo? failure = null;
        var thread = new Thread(() =>
        {
            try
            {
                Become();
                action();
            }
            catch (Exception e)
            {
                failure = ExceptionDispatchInfo.Capture(e);
            }
        });
        thread.Start();
        thread.Join();
        failure?.Throw();
    }

    /// <summary>Does something as this caller.</summary>
    public T Run<T>(Func<T> action)
    {
        T value = default!;
        Run(() => { value = action(); });
        return value;
    }

    private unsafe void Become()
    {
        const long CloneFs = 0x200;
        Call(IsArm ? 97 : 272, CloneFs, 0, 0, "unshare");
        _ = Libc.Umask(Octal.Bits(Umask));
        if (Uid is not { } uid)
            return;
        fixed (int* groups = Groups)
            Call(IsArm ? 159 : 116, Groups.Length, (nint)groups, 0, "setgroups");
        Call(IsArm ? 149 : 119, Gid, Gid, Gid, "setresgid");
        Call(IsArm ? 147 : 117, uid, uid, uid, "setresuid");
    }

    private static void Call(long number, long a, long b, long c, string name)
        => Result.Of(Libc.Syscall(number, a, b, c)).Ok(name);
}
