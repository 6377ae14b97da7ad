using System;
using System.Collections.Generic;
using System.IO;
using System.Runtime.InteropServices;
using System.Text;
using System.Threading;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Cli.SelfTest.Harness;

/// <summary>FILE_ACTION_* of Windows.</summary>
internal enum ChangeAction
{
    Added = 1,
    Removed,
    Modified,
    RenamedFrom,
    RenamedTo,
}

/// <summary>Watches a directory with ReadDirectoryChangesW.</summary>
internal sealed class DirectoryWatch : IDisposable
{
    private const NotifyFilters Filter =
        NotifyFilters.FileName | NotifyFilters.DirectoryName | NotifyFilters.Size | NotifyFilters.LastWrite;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly SafeFileHandle _directory;
    private readonly CancellationToken _token;
    private readonly ManualResetEvent _completed = new(initialState: false);
    private readonly byte[] _buffer = GC.AllocateArray<byte>(16 << 10, pinned: true);
    private readonly nint[] _overlapped = GC.AllocateArray<nint>(4, pinned: true);
    private readonly List<(ChangeAction, string)> _seen = [];
    private bool _isPending;

    public DirectoryWatch(string path, CancellationToken token)
    {
        _token = token;
        _directory = Expect.Opened(
            Win32.Open(path, Win32.ReadData, flags: Win32.BackupSemantics | Win32.Overlapped), "open for watching");
        try
        {
            Request();
        }
        catch (CheckStoppedException)
        {
            Dispose();
            throw;
        }
    }

    private nint Overlapped => Marshal.UnsafeAddrOfPinnedArrayElement(_overlapped, 0);

    /// <summary>Makes changes until one is reported, or fails the check.</summary>
    /// <param name="change">Gets the number of the attempt.</param>
    public void WaitUntilActive(Action<int> change)
    {
        const int Attempts = 40;
        for (int attempt = 0; attempt < Attempts; attempt++)
        {
            change(attempt);
            if (WaitHandle.WaitAny([_completed, _token.WaitHandle], Timeout / Attempts) == 0)
                return;
            _token.ThrowIfCancellationRequested();
        }

        throw CheckStoppedException.Fail($"no notification of {Attempts} changes in {Timeout.TotalSeconds} s");
    }

    /// <summary>Waits until this change has been reported, or fails the check.</summary>
    public void WaitFor(ChangeAction action, string name)
    {
        while (!_seen.Contains((action, name)))
        {
            int signalled = WaitHandle.WaitAny([_completed, _token.WaitHandle], Timeout);
            _token.ThrowIfCancellationRequested();
            Expect.That(
                signalled == 0,
                $"no notification ({action}, {name}) in {Timeout.TotalSeconds} s; got [{string.Join(", ", _seen)}]");
            Receive();
        }
    }

    /// <summary>All changes that have been reported so far.</summary>
    public List<(ChangeAction Action, string Name)> ListChanges()
    {
        // One request has the first change, and the next all that Windows has buffered since.
        for (int request = 0; request < 2 && _completed.WaitOne(CheckContext.PollInterval); request++)
            Receive();
        return [.. _seen];
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        // The kernel writes to the buffers until the request has completed.
        if (_isPending && Win32.CancelIo(_directory, Overlapped))
            _ = Win32.GetOverlappedResult(_directory, Overlapped, out _, waits: true);
        _directory.Dispose();
        _completed.Dispose();
    }

    private void Receive()
    {
        _isPending = false;
        Expect.Succeeds(Win32.GetOverlappedResult(_directory, Overlapped, out int count, false), "notification");
        for (int at = 0, next = count; next != 0; at += next)
        {
            next = BitConverter.ToInt32(_buffer, at);
            string changed = Encoding.Unicode.GetString(_buffer, at + 12, BitConverter.ToInt32(_buffer, at + 8));
            _seen.Add(((ChangeAction)BitConverter.ToInt32(_buffer, at + 4), changed));
        }

        Request();
    }

    private void Request()
    {
        _ = _completed.Reset();
        Array.Clear(_overlapped);
        _overlapped[3] = _completed.SafeWaitHandle.DangerousGetHandle();
        nint buffer = Marshal.UnsafeAddrOfPinnedArrayElement(_buffer, 0);
        Expect.Succeeds(
            Win32.ReadDirectoryChanges(_directory, buffer, _buffer.Length, false, Filter, 0, Overlapped, 0),
            "ReadDirectoryChanges");
        _isPending = true;
    }
}
