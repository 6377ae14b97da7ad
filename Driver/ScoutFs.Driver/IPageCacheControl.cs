using System;
using System.Threading.Tasks;

namespace ScoutFs.Driver;

/// <summary>What the system holds of files in memory of its own, and the rule for it. Port of this project, implemented
/// by front ends.</summary>
/// <remarks>
/// <para>The rule: before a file's contents, size, version or times are told to an archive agent, released, moved or
/// given away, what the system holds of the file is handed over or known to be older; and nothing is dropped that is
/// being written.</para>
/// <para>Nobody waits in a circle: no call here waits for archived contents, because its caller may be the one who
/// brings them. A program that waits for the archive while it keeps others from writing is as good as a file that
/// nobody writes to: it has changed nothing yet.</para>
/// <para>Any thread, without locks of the engine.</para>
/// </remarks>
public interface IPageCacheControl
{
    /// <summary>Attributes of an inode that is in use have changed.</summary>
    void DropAttributes(ulong ino);

    /// <summary>An entry was added to a directory that is in use. Completes when the OS no longer has the name cached
    /// as missing, nor a listing without it.</summary>
    Task DropNameAsync(ulong directory, byte[] name)
    {
        DropAttributes(directory);
        return Task.CompletedTask;
    }

    /// <summary>Has the system hand over what programs have changed in mapped files, and then runs a step while no
    /// program writes to the file: whatever was answered has ended on the program's side, too, and nothing new
    /// begins.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="step">What to do; it runs once.</param>
    /// <returns>False when somebody may have written meanwhile: what was learned must be learned again.</returns>
    ValueTask<bool> HoldAsync(ulong ino, Func<ValueTask> step);

    /// <summary>Writes back what programs have changed in many mapped files. It is much cheaper than
    /// <see cref="HoldAsync"/> for each, and does not wait for a write(2) in progress.</summary>
    /// <param name="inos">Inode numbers, of any type or of none.</param>
    /// <returns>False: it was not done, and each file needs <see cref="HoldAsync"/>.</returns>
    ValueTask<bool> TryWriteBackAsync(ulong[] inos) => new(false);

    /// <summary>Does what <see cref="HoldAsync"/> does; then forgets contents that nobody uses at the moment, so that
    /// the next reader asks for them.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="length">Bytes; may reach past the end of the file.</param>
    /// <param name="step">What to do; it runs once, and says whether there is something to forget.</param>
    ValueTask InvalidateAsync(ulong ino, ulong offset, ulong length, Func<ValueTask<bool>> step);

    /// <summary>Whether changes of a mapped file wait for archived contents of it, to become a new version as soon as
    /// these are there.</summary>
    bool HasWaitingChanges(ulong ino);

    /// <summary>Does what <see cref="HoldAsync"/> does with a step that gives a file other contents; afterwards nobody
    /// sees the old ones.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte, the start of a block.</param>
    /// <param name="length">Bytes; may reach past the end of the file.</param>
    /// <param name="step">What to do; it runs once.</param>
    ValueTask ReplaceAsync(ulong ino, ulong offset, ulong length, Func<ValueTask> step);

    /// <summary>Whether programs' changes of the file were refused since this was asked last: whoever read it
    /// meanwhile may have seen contents that it never had.</summary>
    bool TakeWriteError(ulong ino);
}
