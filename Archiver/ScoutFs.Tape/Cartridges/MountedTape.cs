using System;
using System.IO;
using System.Threading.Tasks;
using ScoutFs.Tape.Devices;
using ScoutFs.Tape.Format;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Tape.Cartridges;

/// <summary>A cartridge in a drive. Only this class moves or writes the tape. Not thread-safe.</summary>
/// <remarks>A write needs a proof of identity and position. Every other motion and every failure ends that proof, and
/// no failed command is repeated, so a write cannot land where a reset has left the tape. Against motion that
/// this process cannot see, the drive's append-only mode is the protection.</remarks>
public sealed class MountedTape(TapeDrive drive, MediumState medium, TimeProvider time)
{
    // A MODE SELECT from the same host raises no unit attention, so the mode is polled at this interval.
    private const int UncheckedBlocks = 32;

    private const int MaxSearchedFile = 4096;

    // The host's kernel may consume the unit attention of a reset. No drive resets and rewinds in less than this.
    private static readonly TimeSpan UncheckedPause = TimeSpan.FromMilliseconds(250);

    private readonly byte[] _block = GC.AllocateUninitializedArray<byte>(TapeDrive.BlockBytes);

    // The length of a file that has ended early twice. Its further members then cost no motion.
    private (int File, long Blocks, bool IsConfirmed) _cut;

    // The block in front of the head, and the one in _block; null: unknown.
    private (int File, long Block)? _next;
    private (int File, long Block)? _buffered;

    // The drive's own position at the proven end, if it reports one, and when the last write began.
    private (long? Position, long Time)? _proof;

    /// <summary>The cartridge's protection.</summary>
    public MediumState Medium => medium;

    /// <summary>What <see cref="IdentifyAsync"/> has found.</summary>
    public TapeContent Content { get; private set; }

    /// <summary>The label, if it has one.</summary>
    public TapeLabel? Label { get; private set; }

    /// <summary>Another program has partitioned it. Only the first partition is used.</summary>
    public bool HasPartitions { get; private set; }

    /// <summary>The drive has warned that the tape is about to end.</summary>
    public bool IsNearEnd { get; private set; }

    /// <summary>The number of the file that a write would extend.</summary>
    public int EndFile => _proof is not null && _next is { } next
        ? next.File
        : throw new InvalidOperationException("A tape was about to be written without a proof of its position.");

    /// <summary>The number of the block that a write would make; null if the drive reports none.</summary>
    public long? EndBlock => _proof?.Position;

    /// <summary>Whether another task waits for the drive, so that a writer should end its turn.</summary>
    public Func<bool> ShouldYield { get; internal set; } = static () => false;

    /// <summary>The drive refuses to write before the end of the data, or says so.</summary>
    public bool IsAppendOnly => drive.Modes.IsAppendOnly;

    /// <summary>The drive checks a checksum of each block that is written now.</summary>
    public bool ProtectsBlocks => drive.Modes.ProtectsBlocks;

    /// <summary>Gets the file and offset of what cannot be read, before that counts. It throws if another drive
    /// should try first.</summary>
    internal Action<int, long>? Unreadable { get; set; }

    /// <summary>Rewinds, and reads the label. If that is unreadable, its copy in a bundle counts.</summary>
    public async Task IdentifyAsync()
    {
        await FindLabelAsync();
        ReportUnreadableLabel();
    }

    /// <summary>Fails unless it has a certain label.</summary>
    public void Require(TapeLabel expected)
    {
        if (Label == expected)
            return;
        if (Content == TapeContent.Unreadable)
        {
            throw new TapeException(
                TapeFault.Medium,
                $"The drive {drive.Name} cannot read the label of {expected.Barcode}. Clean the drive.")
            {
                IsOfLabel = true,
            };
        }

        string found = Label is null ? $"is {Content}".ToLowerInvariant()
            : Label.Barcode == expected.Barcode ? "has another label of that name"
            : $"is labeled {Label.Barcode}";
        throw new TapeException(
            TapeFault.WrongCartridge, $"The cartridge in {drive.Name} should be {expected.Barcode}, but {found}.");
    }

    /// <summary>Makes the next read start from the label.</summary>
    public void ForgetPosition() => (_next, _buffered, _proof) = (null, null, null);

    /// <summary>Reads a block, which is valid until the next call. It is empty past the end of its file.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> ReadBlockAsync(int file, long block)
    {
        bool isPastCut = _cut.File == file && _cut.Blocks <= block;
        if (isPastCut && _cut.IsConfirmed)
            return default;
        var outcome = await FetchAsync(file, block);
        if (outcome is ReadOutcome.FileMark or ReadOutcome.EndOfData)
            _cut = (file, block, isPastCut);
        return outcome == ReadOutcome.Block ? _block : default;
    }

    /// <summary>Moves to a member with one command, given its <see cref="BundleHeader.Block"/>.</summary>
    /// <remarks>Only the member's checksum confirms the position. A second attempt to read counts the files.</remarks>
    public async Task LocateAsync(BundleMember member, long fileBlock)
    {
        var (target, next) = ((member.File, Block: member.Offset / TapeDrive.BlockBytes), _next);
        if (_buffered == target || (next?.File == target.File && next.Value.Block <= target.Block))
            return;
        ForgetPosition();
        _next = await drive.TryLocateAsync(fileBlock + target.Block) switch
        {
            true => target,
            false => null,
            null => next,
        };
    }

    /// <summary>Seeks to the end, and returns the number of a bundle near it; 0 if it finds none.</summary>
    public async Task<int> FindLateFileAsync()
    {
        const int MaxFiles = 1 << 22;
        ForgetPosition();
        try
        {
            _ = await drive.SpaceFilesAsync(MaxFiles);
        }
        catch (TapeException exception) when (exception.Fault == TapeFault.Medium)
        {
            // The tape has stopped where its end should be.
        }

        try
        {
            if (!await drive.SpaceFilesAsync(-2) || !await drive.SpaceFilesAsync(1)
                || await drive.ReadAsync(_block) != ReadOutcome.Block
                || BundleHeader.TryParse(_block) is not { } header || header.Label != Label)
                return 0;
            (_buffered, _next) = ((header.File, 0), (header.File, 1));
            return header.File;
        }
        catch (TapeException exception) when (exception is { Fault: TapeFault.Medium } or { IsKeyMissing: true })
        {
            return 0;
        }
    }

    /// <summary>Whether the data ends before a file.</summary>
    public async Task<bool> EndsBeforeAsync(int file) => await FetchAsync(file, 0) == ReadOutcome.EndOfData;

    /// <summary>Moves to the end of the data, and permits writes there. A torn last file is closed and kept.</summary>
    /// <param name="label">The cartridge that this must be.</param>
    /// <param name="lastFile">The last recorded file.</param>
    /// <param name="lastSequence">That of the last write that was begun, which may have left further files.</param>
    public async Task ProveEndAsync(TapeLabel label, int lastFile, long lastSequence)
    {
        Require(label);
        RequireWritable(label.Barcode);
        await drive.ForbidOverwriteAsync();
        await drive.ProtectWritesAsync();
        _buffered = null;
        try
        {
            await FindEndAsync(label, lastFile, lastSequence);
        }
        catch (TapeException exception) when (exception.Fault is TapeFault.Truncated or TapeFault.Unrecorded)
        {
            // Another program may have moved the tape, so only a second search, from the label, blames the cartridge.
            ForgetPosition();
            await FindEndAsync(label, lastFile, lastSequence);
        }
    }

    /// <summary>Erases the tape with a new label, and reads that back.</summary>
    /// <param name="label">The label.</param>
    /// <param name="whyNot">Judges <see cref="Content"/> and <see cref="Label"/>, just after they were read.</param>
    /// <param name="lastCheckpoint">For its header.</param>
    public async Task RelabelAsync(TapeLabel label, Func<string?> whyNot, CheckpointLink? lastCheckpoint = null)
    {
        await IdentifyAsync();
        if (whyNot() is { } reason)
            throw new TapeException(TapeFault.Refused, reason);
        RequireWritable(label.Barcode);
        if (medium.IsWorm && Content != TapeContent.Blank)
            throw new TapeException(TapeFault.Protected, $"{label.Barcode} is a WORM cartridge, and cannot be erased.");

        // A tape that seems blank gets no permission to overwrite, so the drive confirms that it is blank.
        await RewindAsync();
        if (HasPartitions)
            await drive.FormatAsync();
        if (Content != TapeContent.Blank)
            await drive.AllowOverwriteAsync();
        (Content, Label, IsNearEnd, _proof) = (TapeContent.Unreadable, null, false, (null, time.GetTimestamp()));
        var header = new BundleHeader(BundleHeader.CurrentFormat, label, 0, label.Sequence, false, []);
        var bundle = Bundle.Of(header with { LastCheckpoint = lastCheckpoint }, []);
        await BundleWriter.WriteAsync(this, bundle, _ => Task.FromResult(Stream.Null), _ => { }, default);
        await FlushAsync();
        await IdentifyAsync();
        Require(label);
    }

    /// <summary>Waits until all writes are on the tape.</summary>
    public async Task FlushAsync()
    {
        var next = _next;
        ForgetPosition();
        IsNearEnd |= await drive.FlushAsync();
        await drive.Modes.RequireNoKeyAsync();
        await drive.Modes.EndBlockProtectionAsync();
        _next = next;
    }

    /// <summary>Tries to overwrite the label of a test cartridge, and returns whether the drive has refused.</summary>
    public async Task<bool> RefusesOverwriteAsync()
    {
        await IdentifyAsync();
        if (Label is not { IsOfTest: true })
            throw new TapeException(TapeFault.Reset, $"The cartridge in {drive.Name} has lost its test label.");

        // The label's own block is written, so that the cartridge remains a test cartridge.
        await RewindAsync();
        ForgetPosition();
        try
        {
            _ = await drive.WriteAsync(_block);
            _ = await drive.FlushAsync();
            return false;
        }
        catch (TapeException exception) when (exception.Fault is TapeFault.Reset or TapeFault.Protected)
        {
            return true;
        }
    }

    /// <summary>Passes an unreadable label to <see cref="Unreadable"/>.</summary>
    internal void ReportUnreadableLabel()
    {
        if (Content == TapeContent.Unreadable)
            Unreadable?.Invoke(0, 0);
    }

    /// <summary>Passes a place to <see cref="Unreadable"/>, unless its file was cut short.</summary>
    internal void ReportUnreadable(int file, long offset)
    {
        if (_cut.File != file || !_cut.IsConfirmed)
            Unreadable?.Invoke(file, offset);
    }

    /// <summary>Appends a block, or a file mark if it is empty.</summary>
    internal async ValueTask WriteAsync(ReadOnlyMemory<byte> block)
    {
        var (file, number, (position, since)) = (EndFile, _next!.Value.Block, _proof!.Value);
        ForgetPosition();
        bool isCheckDue = number == 0 || block.IsEmpty || time.GetElapsedTime(since) > UncheckedPause;
        if (isCheckDue || number % UncheckedBlocks == 0)
            await drive.Modes.RequireAppendOnlyAsync();
        if (isCheckDue && position is not null && await drive.ReadPositionAsync() != position)
        {
            throw new TapeException(
                TapeFault.Reset,
                $"A reset or another program has moved the tape in {drive.Name}. Writing has stopped.");
        }

        _cut = default;
        long now = time.GetTimestamp();
        IsNearEnd |= block.IsEmpty ? await drive.WriteFileMarkAsync() : await drive.WriteAsync(block);
        (_next, _proof) = (block.IsEmpty ? (file + 1, 0) : (file, number + 1), (position + 1, now));
    }

    private async Task FindLabelAsync()
    {
        (Content, Label) = (TapeContent.Unreadable, null);
        HasPartitions = await drive.Modes.HasPartitionsAsync();

        // A drive may take minutes to give up on a block, so the search soon takes long steps.
        for (int file = 0; file <= MaxSearchedFile && Content == TapeContent.Unreadable; file += file < 8 ? 1 : file)
        {
            try
            {
                await RewindAsync();
                var outcome = await SpaceToAsync(file) ? await ReadNextAsync() : ReadOutcome.EndOfData;
                bool isBlank = outcome == ReadOutcome.EndOfData && !HasPartitions;
                if (outcome == ReadOutcome.Block && BundleHeader.TryParse(_block) is { } header && header.File == file)
                    (Content, Label) = (TapeContent.Labeled, header.Label);
                else if (file == 0)
                    Content = isBlank ? TapeContent.Blank : TapeContent.Foreign;
                else if (outcome == ReadOutcome.EndOfData)
                    break;
            }
            catch (TapeException exception) when (exception.IsKeyMissing)
            {
                Content = TapeContent.Encrypted;
            }
            catch (TapeException exception) when (exception.Fault == TapeFault.Medium)
            {
                if (exception.IsEndMissing)
                    break;
            }
        }
    }

    private async Task FindEndAsync(TapeLabel label, int lastFile, long lastSequence)
    {
        if (await FetchAsync(lastFile, 0) != ReadOutcome.Block || !IsAccountedFor(lastFile))
            throw new TapeException(TapeFault.Truncated, $"{label.Barcode} has lost its tape file {lastFile}.");
        for (int file = lastFile; ; file++)
        {
            bool isClosed = await SpaceToAsync(file + 1);
            ForgetPosition();
            long? position = await drive.ReadPositionAsync();
            _next = isClosed ? (file + 1, 0) : (file, 1);
            var outcome = await ReadNextAsync();
            if (outcome == ReadOutcome.EndOfData)
            {
                // A label precedes the end, so a drive that reports 0 here does not count blocks.
                _proof = (position > 0 ? position : null, time.GetTimestamp());
                if (!isClosed)
                    await WriteAsync(default);
                return;
            }

            if (!isClosed || outcome == ReadOutcome.OtherLength
                || (outcome == ReadOutcome.Block && !IsAccountedFor(file + 1)))
                throw new TapeException(
                    TapeFault.Unrecorded, $"{label.Barcode} has more tape files than are recorded.");
        }

        bool IsAccountedFor(int file) => FindHeader(file)?.Sequence <= lastSequence;
    }

    private void RequireWritable(string barcode)
    {
        if (medium.IsWriteProtected)
            throw new TapeException(TapeFault.Protected, $"{barcode} is write-protected. Check its switch.");
    }

    private BundleHeader? FindHeader(int file) =>
        BundleHeader.TryParse(_block) is { } header && header.Label == Label && header.File == file ? header : null;

    private async ValueTask<ReadOutcome> FetchAsync(int file, long block)
    {
        if (_buffered != (file, block) && !(_next?.File == file && _next.Value.Block <= block)
            && !await EnterAsync(file))
            return ReadOutcome.EndOfData;
        if (_buffered == (file, block))
            return ReadOutcome.Block;
        if (block - _next!.Value.Block is > 0 and long count)
        {
            ForgetPosition();
            if (!await drive.SpaceBlocksAsync(checked((int)count)))
                return ReadOutcome.FileMark;
            _next = (file, block);
        }

        return await ReadNextAsync();
    }

    // A relative move counts only if the bundle's header confirms it. Otherwise files are counted from the label.
    private async Task<bool> EnterAsync(int file)
    {
        if (_next is not null && file > 0 && await SpaceToAsync(file) && await ReadNextAsync() == ReadOutcome.Block
            && FindHeader(file) is not null)
            return true;

        var label = Label ?? throw new TapeException(TapeFault.Reset, $"The label in {drive.Name} was not read.");
        await FindLabelAsync();
        Require(label);
        if (_next!.Value.File > file)
            await RewindAsync();
        return _next!.Value.File == file || await SpaceToAsync(file);
    }

    private async Task RewindAsync()
    {
        ForgetPosition();
        if (HasPartitions)
            await drive.EnterFirstPartitionAsync();
        await drive.RewindAsync();
        _next = (0, 0);
    }

    private async Task<bool> SpaceToAsync(int file)
    {
        if (_next == (file, 0))
            return true;
        int count = file - _next!.Value.File;
        ForgetPosition();
        if ((count <= 0 && !await drive.SpaceFilesAsync(count - 1)) || !await drive.SpaceFilesAsync(Math.Max(1, count)))
            return false;
        _next = (file, 0);
        return true;
    }

    private async ValueTask<ReadOutcome> ReadNextAsync()
    {
        var (file, block) = _next!.Value;
        ForgetPosition();
        var outcome = await drive.ReadAsync(_block);
        _buffered = outcome == ReadOutcome.Block ? (file, block) : null;
        _next = outcome switch
        {
            ReadOutcome.FileMark => (file + 1, 0),
            ReadOutcome.EndOfData => (file, block),
            _ => (file, block + 1),
        };
        return outcome;
    }
}
