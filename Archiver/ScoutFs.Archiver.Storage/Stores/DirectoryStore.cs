using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Security.AccessControl;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Platform.Files;
using ScoutFs.Platform.Permissions;

namespace ScoutFs.Archiver.Stores;

/// <summary>A store in a directory of any filesystem. Each object is a file whose path is the key.</summary>
/// <remarks>
/// <para>An object is written to a temporary file, flushed and then renamed, so a key never names a partial object. An
/// interrupted write leaves a file that ends in <see cref="Unfinished"/>.</para>
/// <para>Each file is flushed through the handle that wrote it, because a writeback error is reported only once, to
/// that handle. Concurrent flushes cost little more than one. Directories are flushed together, by
/// <see cref="FlushAsync"/>.</para>
/// <para>While the archive's mark is missing or different, nothing is read, written or reported as missing: the disk is
/// probably not mounted, and the directory is the empty mount point.</para>
/// <para>The store contains the data of all users, so only the archiver's own user may read it.</para>
/// </remarks>
internal sealed class DirectoryStore : IObjectStore
{
    private const string Unfinished = ".unfinished";
    private const int ParallelCount = 16;
    private const int MaxKnownDirectories = 10_000;
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const FileShare AllowsReplacing = FileShare.ReadWrite | FileShare.Delete;

    // After this, the filesystem has made a rename durable by itself.
    private static readonly TimeSpan MaxWriteBackDelay = TimeSpan.FromMinutes(2);

    private readonly string _root;
    private readonly TimeProvider _time;

    // The bytes of the archive's mark; null while the archive is being created.
    private byte[]? _mark;

    // Directories with new entries that are not yet durable.
    private readonly ConcurrentDictionary<string, bool> _written = new();

    // Directories whose own entries this process has flushed, or will with the next flush.
    private readonly ConcurrentDictionary<string, bool> _known = new();

    // A flush must not return while another thread is still flushing the caller's directories.
    private readonly SemaphoreSlim _flushing = new(1);

    /// <summary>Opens a store in an existing directory.</summary>
    /// <exception cref="StoreException">It does not exist, or is not accessible.</exception>
    public DirectoryStore(string root, TimeProvider time)
    {
        _time = time;
        _root = Path.TrimEndingDirectorySeparator(Path.GetFullPath(root));

        // Never create it: if the archive's disk is not mounted, the directory would end up on another disk.
        if (DirectoryAccess.FindFault(_root) is { } fault)
            throw new StoreException($"The archive cannot be opened. {fault}");
        _mark = ReadMark();
    }

    /// <inheritdoc/>
    public string Name => _root;

    /// <summary>Counts its requests and bytes.</summary>
    public StoreTraffic Traffic { get; init; } = new();

    /// <inheritdoc/>
    public IObjectWriter Create(string key, long expectedBytes) => new Writer(this, PathOf(key));

    /// <inheritdoc/>
    public Task<Stream> OpenAsync(string key, long offset, long? length, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        RequireMark();
        var file = Call("read", key, () => new UncachedFile(PathOf(key), offset, length));

        // One failure may be that of a path or a server, which has recovered since.
        var stream = ReadOnlyStream.Of(file, async (buffer, end) => await StoreRetry.OnceAsync(async () =>
        {
            try
            {
                return await file.ReadAsync(buffer, end);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                throw Failure("read", key, exception);
            }
        }));
        return Task.FromResult(Traffic.CountReads(stream));
    }

    /// <inheritdoc/>
    public Task<long?> FindLengthAsync(string key, CancellationToken cancellationToken) =>
        Task.FromResult(FindLength(key, new FileInfo(PathOf(key))));

    /// <inheritdoc/>
    public async IAsyncEnumerable<StoredObject> ListAsync(
        string folder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        RequireMark();
        Traffic.CountRequest();
        using var objects = Enumerate(folder).GetEnumerator();
        while (MoveNext())
        {
            cancellationToken.ThrowIfCancellationRequested();
            yield return objects.Current;
        }

        await Task.CompletedTask;

        bool MoveNext()
        {
            try
            {
                return objects.MoveNext();
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                throw new StoreException(
                    $"Cannot list {PathOf(folder)}: {DirectoryAccess.Describe(exception)}", inner: exception);
            }
        }
    }

    /// <inheritdoc/>
    public Task DeleteAsync(string key, CancellationToken cancellationToken)
    {
        RequireMark();
        return Call("delete", key, DeleteFileAsync, ifMissing: () => Task.CompletedTask);

        Task DeleteFileAsync()
        {
            File.Delete(PathOf(key));
            _written[Path.GetDirectoryName(PathOf(key))!] = true;
            return Task.CompletedTask;
        }
    }

    /// <inheritdoc/>
    public Task RequireAvailableAsync(CancellationToken cancellationToken) => Task.Run(RequireMark, cancellationToken);

    /// <inheritdoc/>
    /// <remarks>The next flush covers a recent object, whose writer may have died before its own flush.</remarks>
    public Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken)
    {
        var file = new FileInfo(PathOf(key));
        if (FindLength(key, file) is not { } bytes)
            return Task.FromResult<Assessment?>(null);
        if (_time.GetUtcNow() - file.LastWriteTimeUtc < MaxWriteBackDelay)
            _written[Path.GetDirectoryName(PathOf(key))!] = true;
        return Task.FromResult<Assessment?>(new Assessment(bytes, FileVersion.Find(PathOf(key)), Fault: null));
    }

    /// <inheritdoc/>
    public Task RequestRestoreAsync(string key, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task DropUnfinishedAsync(DateTime before, CancellationToken cancellationToken) => Task.Run(
        () =>
        {
            var all = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = 0 };
            foreach (var file in new DirectoryInfo(_root).EnumerateFiles("*" + Unfinished, all))
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (file.LastWriteTimeUtc < before)
                    file.Delete();
            }
        },
        cancellationToken);

    /// <inheritdoc/>
    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        using var held = await _flushing.HoldAsync(cancellationToken);
        await Task.Run(Flush, cancellationToken);
    }

    /// <summary>On Windows, gives the copies that exist already the ACL that new ones get.</summary>
    public void Protect()
    {
        var copies = new DirectoryInfo(PathOf(StoreKeys.Volumes.TrimEnd('/')));
        if (OperatingSystem.IsWindows() && copies.Exists && IsOnLocalDrive())
            copies.SetAccessControl(PrivateAcl.Create<DirectorySecurity>());
    }

    /// <inheritdoc/>
    public void Dispose() => _flushing.Dispose();

    private T Call<T>(string action, string key, Func<T> call, Func<T>? ifMissing = null)
    {
        Traffic.CountRequest();
        try
        {
            return call();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            var failure = Failure(action, key, exception);
            return failure.IsMissing && ifMissing is not null ? ifMissing() : throw failure;
        }
    }

    private long? FindLength(string key, FileInfo file)
    {
        // Length throws on errors, whereas Exists would report every error as a missing file.
        long? length = Call<long?>("find", key, () => file.Length, ifMissing: () => null);
        RequireMark();
        return length;
    }

    private StoreException Failure(string action, string key, Exception exception)
    {
        // EIO, ENODATA, EBADMSG and EUCLEAN; ERROR_CRC, ERROR_DATA_CHECKSUM_ERROR, ERROR_DEVICE_HARDWARE_ERROR,
        // ERROR_IO_DEVICE and ERROR_FILE_CORRUPT.
        uint code = (uint)exception.HResult;
        bool isUnreadable = action == "read" && key != StoreMark.Key
            && code is 5 or 61 or 74 or 117 or 0x80070017 or 0x80070143 or 0x800701e3 or 0x8007045d or 0x80070570;
        return new StoreException(
            $"Cannot {action} {key} of the archive: {DirectoryAccess.Describe(exception)}",
            exception is FileNotFoundException or DirectoryNotFoundException,
            exception)
        {
            IsUnreadable = isUnreadable && UncachedFile.IsReadable(PathOf(StoreMark.Key)),

            // ENOSPC and EDQUOT; ERROR_HANDLE_DISK_FULL, ERROR_DISK_FULL and ERROR_DISK_QUOTA_EXCEEDED.
            IsFull = code is 28 or 122 or 0x80070027 or 0x80070070 or 0x8007050f,
        };
    }

    // Only what is certainly absent is left out. Exists is also false for what is not accessible.
    private IEnumerable<StoredObject> Enumerate(string folder)
    {
        var all = new EnumerationOptions
        {
            RecurseSubdirectories = true,
            AttributesToSkip = 0,
            IgnoreInaccessible = false,
        };
        IEnumerable<FileInfo> files;
        try
        {
            files = new DirectoryInfo(PathOf(folder)).EnumerateFiles("*", all);
        }
        catch (DirectoryNotFoundException)
        {
            RequireMark();
            yield break;
        }

        foreach (var file in files.Where(static file => !file.Name.EndsWith(Unfinished, StringComparison.Ordinal)))
        {
            string key = Path.GetRelativePath(_root, file.FullName).Replace(Path.DirectorySeparatorChar, '/');
            if (Call<long?>("list", key, () => file.Length, ifMissing: () => null) is { } length)
                yield return new StoredObject(key, length);
        }
    }

    private void Flush()
    {
        // Remove the paths first, so that later changes are left for the next flush.
        string[] paths = [.. _written.Keys.Where(path => _written.TryRemove(path, out _))];
        string? fault = null;
        _ = Parallel.ForEach(
            paths,
            new ParallelOptions { MaxDegreeOfParallelism = ParallelCount },
            path => fault = DurableFiles.TryFlushDirectory(path) ?? fault);
        if (fault is not null)
        {
            foreach (string path in paths)
                _written[path] = true;
        }

        RequireMark();
        if (fault is null)
            return;
        throw new StoreException($"What was written to {_root} cannot be made durable: {fault}");
    }

    private string PathOf(string key) => Path.Combine(_root, key.Replace('/', Path.DirectorySeparatorChar));

    // A file server knows SYSTEM as a computer account, which a private ACL would lock out.
    private bool IsOnLocalDrive() => !DirectoryAccess.IsOnShare(_root);

    private byte[]? ReadMark()
    {
        return Call("read", StoreMark.Key, Read, ifMissing: () => null);

        byte[]? Read()
        {
            using var file = new FileStream(
                PathOf(StoreMark.Key), FileMode.Open, FileAccess.Read, AllowsReplacing, bufferSize: 0);
            byte[] mark = new byte[file.Length];
            file.ReadExactly(mark);
            return mark;
        }
    }

    private void RequireMark()
    {
        byte[]? known = _mark;
        byte[]? found = ReadMark();
        if (known.AsSpan().SequenceEqual(found))
            return;
        if (known is not null && !StoreMark.IsUpgrade(known, found))
        {
            throw new StoreException(
                $"The archive is not in {_root} any more: {(found is null ? "no" : "a different")} archive was found "
                + $"there. Mount its disk{(found is null ? "" : ", or upgrade this program if it was converted")}.");
        }

        _mark = found;
    }

    // Flush the parent even if the directory exists: the process that created it may not have done so.
    private void MakeDirectory(string directory)
    {
        if (directory == _root || _known.ContainsKey(directory))
            return;
        string above = Path.GetDirectoryName(directory)!;
        MakeDirectory(above);
        if (!OperatingSystem.IsWindows() || (above == _root && IsOnLocalDrive()))
            PrivateFile.CreateDirectory(directory);
        else
            _ = Directory.CreateDirectory(directory);
        _written[above] = true;
        if (_known.Count >= MaxKnownDirectories)
            _known.Clear();
        _known[directory] = true;
    }

    private sealed class Writer(DirectoryStore store, string path) : IObjectWriter
    {
        // A large file is flushed periodically, which shortens the final flush.
        private const long FlushEveryBytes = 64 << 20;

        // ERROR_FILE_TOO_LARGE as an HRESULT.
        private const int FileTooLarge = unchecked((int)0x800700df);

        private readonly string _unfinished = $"{path}.{UniqueIds.New():n}{Unfinished}";
        private FileStream? _file;
        private Task _flushing = Task.CompletedTask;
        private long _unflushedBytes;

        public async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
        {
            try
            {
                var file = Open();
                await file.WriteAsync(bytes, cancellationToken);
                store.Traffic.CountWritten(bytes.Length);
                _unflushedBytes += bytes.Length;
                if (_unflushedBytes < FlushEveryBytes || !_flushing.IsCompleted)
                    return;

                // A failure is reported only once, so none may be dropped.
                await _flushing;
                var handle = file.SafeFileHandle;
                (_flushing, _unflushedBytes) = (Task.Run(() => DurableFiles.Flush(handle), CancellationToken.None), 0);
            }
            catch (Exception exception)
                when (exception is ArgumentOutOfRangeException or IOException { HResult: FileTooLarge })
            {
                // .NET reports EFBIG as an argument that is out of range.
                throw new StoreException($"Cannot write {path}: it exceeds the file size limit.", inner: exception)
                {
                    IsTooLarge = true,
                };
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                throw store.Failure("write", path, exception);
            }
        }

        public Task CompleteAsync(CancellationToken cancellationToken) =>
            PublishAsync(mayReplace: true, cancellationToken);

        public Task<bool> TryCompleteNewAsync(CancellationToken cancellationToken) =>
            PublishAsync(mayReplace: false, cancellationToken);

        public async ValueTask DisposeAsync()
        {
            if (_file is null)
                return;
            await _flushing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await _file.DisposeAsync();
            _file = null;
            try
            {
                File.Delete(_unfinished);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                // Cleaning deletes it later.
            }
        }

        private async Task<bool> PublishAsync(bool mayReplace, CancellationToken cancellationToken)
        {
            try
            {
                var file = Open();
                await _flushing;
                await file.FlushAsync(cancellationToken);
                await Task.Run(() => DurableFiles.Flush(file.SafeFileHandle), cancellationToken);
                await file.DisposeAsync();
                if (mayReplace)
                    DurableFiles.Rename(_unfinished, path);
                bool isPublished = mayReplace || DurableFiles.TryRenameNew(_unfinished, path);

                // The caller may use an existing object, whose writer died before it flushed the directory.
                store._written[Path.GetDirectoryName(path)!] = true;
                if (!isPublished)
                    return false;
                _file = null;

                // An upgrade replaces the mark.
                if (path == store.PathOf(StoreMark.Key))
                    store._mark = store.ReadMark();
                return true;
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                throw store.Failure("write", path, exception);
            }
        }

        private FileStream Open()
        {
            if (_file is not null)
                return _file;
            store.Traffic.CountRequest();
            store.RequireMark();
            store.MakeDirectory(Path.GetDirectoryName(path)!);
            try
            {
                return _file = Make();
            }
            catch (DirectoryNotFoundException)
            {
                // The directory was deleted after it was created.
                store._known.Clear();
                store.MakeDirectory(Path.GetDirectoryName(path)!);
                return _file = Make();
            }
        }

        private FileStream Make()
        {
            var options = new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,

                // On Windows, a stalled writer would otherwise make every cleaning fail.
                Share = FileShare.Read | FileShare.Delete,
                Options = FileOptions.Asynchronous,
                BufferSize = 0,
            };
            if (!OperatingSystem.IsWindows())
                options.UnixCreateMode = OwnerOnly;
            return new FileStream(_unfinished, options);
        }
    }
}
