using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Client;
using ScoutFs.Soak.Mounted;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Archiver;

/// <summary>Files whose contents follow from their numbers: whoever reads one knows what must be in it.</summary>
internal sealed class ArchivedFiles
{
    // Each directory is made by one node, as that of a user is.
    private const int FilesOfDirectory = 100;
    private const int MaxBytes = 12_000;
    private const int SavedEvery = 20;

    // Longer than nodes take to come back.
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);

    private readonly string[] _mounts;
    private readonly int _count;
    private readonly ulong _seed;
    private int _done;

    public ArchivedFiles(string[] mounts, int count, ulong seed) => (_mounts, _count, _seed) = (mounts, count, seed);

    /// <summary>Files that the last step has dealt with.</summary>
    public int CountDone => Volatile.Read(ref _done);

    /// <summary>Makes them, on all nodes.</summary>
    public void Write()
    {
        foreach (int directory in Enumerable.Range(0, (_count + FilesOfDirectory - 1) / FilesOfDirectory))
            _ = Directory.CreateDirectory(Path.Combine(_mounts[0], NameOf(directory)));
        ForAll((node, file) => File.WriteAllBytes(PathOf(node, file), ContentsOf(file)));
    }

    /// <summary>Saves some of them as editors do: by renaming a new file over the old one.</summary>
    /// <remarks>Until the next cleaning the archive has both under one name.</remarks>
    public void SaveAgain() => ForAll((node, file) =>
    {
        if (file % SavedEvery != 0)
            return;
        string path = PathOf(node, file);
        File.WriteAllBytes(path + ".new", ContentsOf(file, isSaved: true));
        File.Move(path + ".new", path, overwrite: true);
    });

    /// <summary>Reads all of them, as any program does.</summary>
    /// <param name="turn">How many nodes behind the one that wrote them.</param>
    /// <param name="isSaved">After <see cref="SaveAgain"/>.</param>
    /// <exception cref="SoakFailure">One is not as it was written, or does not come.</exception>
    public void Compare(int turn, bool isSaved = false) => ForAll((node, file) =>
    {
        var start = Stopwatch.StartNew();
        while (true)
        {
            string path = PathOf((node + turn) % _mounts.Length, file);
            try
            {
                if (!File.ReadAllBytes(path).AsSpan().SequenceEqual(ContentsOf(file, isSaved)))
                    throw new SoakFailure($"{path} has other contents than were written.");
                return;
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                // Its node died just now, and comes back.
                if (start.Elapsed > WaitTimeout)
                    throw new SoakFailure($"{path} cannot be read for long: {exception.Message}");
                Thread.Sleep(200);
            }
        }
    });

    /// <summary>Returns when each has been in the archive alone.</summary>
    public async Task AwaitReleaseAsync()
    {
        using var volume = await ScoutFsVolume.OpenAsync(_mounts[0]);
        _done = 0;
        var released = new HashSet<ulong>();
        var sinceLast = Stopwatch.StartNew();
        ChangeCursor? place = null;
        while (released.Count < _count)
        {
            if (sinceLast.Elapsed > WaitTimeout * 2)
                throw new SoakFailure($"{_count - released.Count} files are not released.");
            await Task.Delay(PollInterval);
            try
            {
                await foreach (var batch in volume.ReadChangesAsync(ChangeKind.Anything, place))
                {
                    await foreach (var file in volume.GlanceAtFilesAsync(batch.Changes.Select(change => change.Ino)))
                    {
                        if (file.State is { OnlineBytes: 0, OfflineBytes: > 0 } && released.Add(file.State.Ino))
                            sinceLast.Restart();
                    }

                    place = batch.Next;
                    Volatile.Write(ref _done, released.Count);
                }
            }
            catch (ScoutFsException)
            {
                // Its node died just now.
            }
        }
    }

    private string PathOf(int node, int file) => Path.Combine(
        _mounts[node], NameOf(file / FilesOfDirectory), file.ToString(CultureInfo.InvariantCulture));

    private static string NameOf(int directory) => string.Create(CultureInfo.InvariantCulture, $"d{directory}");

    private byte[] ContentsOf(int file, bool isSaved = false)
    {
        bool isOther = isSaved && file % SavedEvery == 0;
        var prng = new Prng(_seed ^ ((ulong)file << 20) ^ (isOther ? ulong.MaxValue : 0));
        byte[] contents = new byte[1 + prng.NextInt32(MaxBytes)];
        new Random(prng.NextInt32(int.MaxValue)).NextBytes(contents);
        return contents;
    }

    // Threads of their own: a read may wait for the archive, or for a node that is gone.
    private void ForAll(Action<int, int> work)
    {
        const int ThreadsOfNode = 4;
        _done = 0;
        int next = -1;
        Exception? failure = null;
        Thread[] threads = [.. Enumerable.Range(0, _mounts.Length * ThreadsOfNode).Select(number => new Thread(() =>
        {
            try
            {
                for (int file; failure is null && (file = Interlocked.Increment(ref next)) < _count;)
                {
                    work(file / FilesOfDirectory % _mounts.Length, file);
                    _ = Interlocked.Increment(ref _done);
                }
            }
            catch (Exception exception)
            {
                failure = exception;
            }
        }) { IsBackground = true, Name = $"files {number}" })];
        foreach (var thread in threads)
            thread.Start();
        foreach (var thread in threads)
            thread.Join();
        if (failure is not null)
            throw failure as SoakFailure ?? new SoakFailure(failure.ToString());
    }
}
