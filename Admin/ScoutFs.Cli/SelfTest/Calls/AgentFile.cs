using System;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Grpc.Core;
using ScoutFs.AdminApi;
using ScoutFs.Cluster.Grpc.Archive;

namespace ScoutFs.Cli.SelfTest.Calls;

/// <summary>The calls of an archive agent on one scratch file, through the node's admin API.</summary>
/// <remarks>Disposing it stages what is still offline, so that a failed check leaves no call waiting.</remarks>
internal sealed class AgentFile : IDisposable
{
    private const int MinRecallSeconds = 15;

    // Windows reports the last close of a file some time after CloseHandle.
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(5);

    private readonly CheckContext _test;
    private readonly NodeAdminClient _node;
    private readonly string _inside;
    private ulong? _ino;
    private ulong _version;
    private byte[] _released = [];
    private int _stagedBytes;

    /// <summary>Finds the node of a file in the check's directory, or skips the check.</summary>
    public AgentFile(CheckContext test, string name)
    {
        _test = test;
        (_node, _inside) = Wait(NodeAdminClient.FindOfFileAsync(test.PathOf(name), test.Token)) ?? throw NoAccess();
    }

    private ArchiveStub Archive => _node.Archive;

    private ulong Ino => _ino ??= Wait(Archive.FindFileAsync(_inside, _test.Token));

    /// <summary>Creates a hard link whose name is the file's plus a suffix.</summary>
    public void Link(string suffix) =>
        Call(Archive.CreateLinkAsync, new CreateLinkRequest { Ino = Ino, Path = Archive.ToName(_inside + suffix) });

    /// <summary>Releases the file. Skips the check if the mount would not let this process wait for it.</summary>
    /// <param name="bytes">The file's data, in whole blocks.</param>
    public void Release(byte[] bytes)
    {
        RequireRecalls();
        long start = _test.Time.GetTimestamp();
        while (TryRelease(bytes.Length) is { } refusal)
        {
            Expect.That(_test.Time.GetElapsedTime(start) < CloseTimeout, $"the file is closed, but {refusal}");
            _test.Sleep(CheckContext.PollInterval);
        }

        _released = bytes;
    }

    /// <summary>Starts a call, and returns when it waits for offline data at or after an offset.</summary>
    public BackgroundCall StartWaiting(int offset, Action work)
    {
        var call = new BackgroundCall(work);
        var waiters = Archive.ListAsync(Archive.ListWaiting, new WaitingRequest(), piece => piece.Waiting, _test.Token);
        while (!Wait(waiters.AnyAsync(one => one.Ino == Ino && one.Offset >= (ulong)offset, _test.Token).AsTask()))
        {
            if (call.TryJoin(CheckContext.PollInterval))
                throw CheckStoppedException.Skip("the call did not wait: a cache or another agent had the data");
        }

        return call;
    }

    /// <summary>Stages the data from the end of the last call up to an offset.</summary>
    public void StageTo(int endBytes)
    {
        var state = Call(Archive.GetFileAsync, new FileRequest { Ino = Ino });
        if ((long)state.OfflineBlocks * OsFiles.BlockBytes < _released.Length - _stagedBytes)
            throw CheckStoppedException.Skip("another archive agent has recalled the file");
        Stage(endBytes);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        try
        {
            if (_stagedBytes < _released.Length)
                Stage(_released.Length);
        }
        catch (NodeAdminException)
        {
            // The check has already failed or been skipped, and reports that reason.
        }
        finally
        {
            _node.Dispose();
        }
    }

    private static CheckStoppedException NoAccess() =>
        CheckStoppedException.Skip("needs a ScoutFS drive of this host, and an administrator");

    private static T Wait<T>(Task<T> call)
    {
        try
        {
#pragma warning disable VSTHRD002 // A check runs on its own thread.
            return call.GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        }
        catch (NodeAdminException exception) when (exception is { Code: StatusCode.PermissionDenied, Errno: 0 })
        {
            throw NoAccess();
        }
    }

    private TReply Call<TRequest, TReply>(
        Func<TRequest, CallOptions, AsyncUnaryCall<TReply>> method, TRequest request) =>
        Wait(Archive.CallAsync(method, request, _test.Token));

    private void Stage(int endBytes)
    {
        using var bytes = new MemoryStream(_released[_stagedBytes..endBytes]);
        _ = Wait(Archive.StageAsync(Ino, _version, (ulong)_stagedBytes, bytes, CancellationToken.None));
        _stagedBytes = endBytes;
    }

    private string? TryRelease(int lengthBytes)
    {
        // The node sets the top bit while a writer may have cached changes.
        _version = Call(Archive.GetFileAsync, new FileRequest { Ino = Ino }).DataVersion;
        if (_version > long.MaxValue)
            return "it has no valid data_version";
        try
        {
            var request = new ReleaseRequest { Ino = Ino, DataVersion = _version, Length = (ulong)lengthBytes };
            _ = Call(Archive.ReleaseAsync, request);
            return null;
        }
        catch (NodeAdminException exception)
        {
            return $"its release fails: {exception.Message}";
        }
    }

    private void RequireRecalls()
    {
        string? program = Path.GetFileNameWithoutExtension(Environment.ProcessPath);
        foreach (var (name, value) in Wait(_node.GetStatusAsync(_test.Token)).Options)
        {
            bool prevents = name switch
            {
                "recall" => value == "0",
                "recall_seconds" => int.Parse(value, CultureInfo.InvariantCulture) < MinRecallSeconds,
                "never_recall" => value.Split(':').Contains(program, StringComparer.OrdinalIgnoreCase),
                _ => false,
            };
            if (prevents)
                throw CheckStoppedException.Skip($"the mount option {name}={value} prevents a slow recall");
        }
    }
}
