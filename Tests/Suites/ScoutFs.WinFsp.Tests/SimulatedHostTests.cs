using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using Fsp;
using NUnit.Framework;
using ScoutFs.Testing.Windows.Recordings;
using ScoutFs.WinFsp.Host;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Wrapper;
using ScoutFs.WinFsp.Sample;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp;

/// <summary>What tests of other file systems rely on beside the recorded behaviour.</summary>
public sealed class SimulatedHostTests
{
    private static readonly string[] Names = [@"\??\X:\a.txt", @"\??\X:\dir\one.txt", @"\??\X:\n1", @"\??\X:\dir\n2"];

    private const int Uses = 5;
    private const int Dispositions = 6;
    private const int Combinations = 4 * Uses * Dispositions;

    /// <summary>One a thread; none has a divisor in common with the number of combinations.</summary>
    private static readonly int[] Strides = [7, 11, 13, 17, 19, 23, 29, 31];

    /// <summary>What may happen to anybody when others do the same at once.</summary>
    private static readonly int[] Expected =
    [
        STATUS_SUCCESS, STATUS_OBJECT_NAME_NOT_FOUND, STATUS_OBJECT_NAME_COLLISION, STATUS_DELETE_PENDING,
        STATUS_ACCESS_DENIED, STATUS_END_OF_FILE, STATUS_FILE_DELETED,
    ];

    private Transcript _transcript = null!;
    private SampleFileSystem _files = null!;
    private FileSystemHost _host = null!;
    private NtCalls _calls = null!;

    [SetUp]
    public void Mount() => Mount(isCached: false);

    [TearDown]
    public void Unmount()
    {
        _files.IsTraced = false;
        _host.Dispose();
    }

    [TestCase(false, ExpectedResult = STATUS_OBJECT_NAME_COLLISION)]
    [TestCase(true, ExpectedResult = STATUS_SUCCESS)]
    public int RepeatCreations_FileMadeMeanwhile_IsOpened(bool repeats)
    {
        if (repeats)
            SimulatedHost.RepeatCreations(_host);
        _files.Deviations.Add(new Deviation
        {
            Callback = "GetSecurityByName",
            Name = @"\a.txt",
            Status = STATUS_OBJECT_NAME_NOT_FOUND,
        });
        return _calls.Create(Names[0], new CreateParameters { Disposition = Disposition.OpenIf }, out _).Status;
    }

    [Test]
    public void GetOperationProcessId_Open_IsCallers()
    {
        int seen = -1;
        _files.Opening = () => seen = GetOperationProcessId();
        _calls.Caller = new Caller { ProcessId = 4242 };
        _calls.Create(Names[0], new CreateParameters(), out NtFile? file);
        _calls.Close(file!);
        Assert.That((seen, GetOperationProcessId()), Is.EqualTo((4242, 0)));
    }

    [Test]
    public void StopDriver_Mounted_IsToldAndUnmountsOnce()
    {
        SimulatedHost.StopDriver(_host);
        int status = _calls.Create(Names[0], new CreateParameters(), out _).Status;
        _host.Unmount();
        Assert.That(status, Is.EqualTo(STATUS_CANCELLED));
        Assert.That(_transcript.Take(), Is.EqualTo(new[]
        {
            ". DispatcherStopped normally=false = SUCCESS", ". Unmounted = SUCCESS",
        }));
    }

    [Test]
    public async Task Unmount_CallbackRuns_WaitsForIt()
    {
        var held = new Deviation { Callback = "GetSecurityByName", IsHeld = true };
        _files.Deviations.Add(held);
        Task opening = _calls.Activity.Start(() => _calls.Create(Names[0], new CreateParameters(), out _));
        _calls.Activity.WaitUntilSettled();
        Task unmounting = _calls.Activity.Start(_host.Unmount);
        _calls.Activity.WaitUntilSettled();
        bool wasEarly = unmounting.IsCompleted;
        held.Release();
        await Task.WhenAll(opening, unmounting);
        Assert.That(wasEarly, Is.False);
        Assert.That(_transcript.Take()[^1], Is.EqualTo(". Unmounted = SUCCESS"));
    }

    [Test]
    public async Task LateWrites_AnswerGivenTwice_AreCountedAsIsTheAnswer()
    {
        _files.Deviations.Add(new Deviation { Callback = "Read", AnswersLater = true });
        _calls.Create(Names[0], new CreateParameters(), out NtFile? file);
        Task reading = _calls.Activity.Start(() => _calls.Read(file!, 0, new byte[4]));
        _calls.Activity.WaitUntilSettled();
        LateAnswer late = _files.LateAnswers.Single();
        _files.NtResult(late, STATUS_SUCCESS, 4);
        await reading;
        int before = _calls.StrayAnswers + _calls.LateWrites;
        _files.NtResult(late, STATUS_SUCCESS, 4);
        Assert.That((before, _calls.StrayAnswers, _calls.LateWrites), Is.EqualTo((0, 1, 1)));
    }

    [Test]
    public async Task BatchOplock_DuringItsBreak_BlocksTheOpenAndAllRenames([Values] bool closes)
    {
        _calls.Create(Names[1], new CreateParameters { Access = Rights.All }, out NtFile? other);
        _calls.Create(Names[0], new CreateParameters { Options = 0, Share = 0 }, out NtFile? holder);
        Assert.That(_calls.RequestOplock(holder!, OplockLevel.Batch).Status, Is.EqualTo(STATUS_PENDING));
        _calls.QueryFullAttributes(Names[0], new byte[56]);
        Assert.That(holder!.Oplock, Is.EqualTo(OplockLevel.Batch));
        int status = -1;
        Task opening = _calls.Activity.Start(() => status = _calls.Create(Names[0], new(), out _).Status);
        _calls.Activity.WaitUntilSettled();
        Task renaming = _calls.Activity.Start(() => _calls.Rename(other!, "new"));
        _calls.Activity.WaitUntilSettled();
        Assert.That((holder.Oplock, status, renaming.IsCompleted), Is.EqualTo((OplockLevel.Level2, -1, false)));
        _ = closes ? _calls.Close(holder) : _calls.AcknowledgeOplockBreak(holder);
        await Task.WhenAll(opening, renaming);
        Assert.That(status, Is.EqualTo(closes ? STATUS_SUCCESS : STATUS_SHARING_VIOLATION));
    }

    [Test]
    public void Level2Oplock_BesideAWriter_LastsUntilItsChange([Values("write", "size", "lock")] string change)
    {
        _calls.Create(Names[0], new CreateParameters { Options = 0 }, out NtFile? holder);
        _calls.RequestOplock(holder!, OplockLevel.Level2);
        _calls.Create(Names[0], new CreateParameters { Access = Rights.All, Options = 0 }, out NtFile? writer);
        Assert.That(_calls.RequestOplock(writer!, OplockLevel.Batch).IsSuccess, Is.False);
        Assert.That(holder!.Oplock, Is.EqualTo(OplockLevel.Level2));
        _ = change switch
        {
            "write" => _calls.Write(writer!, 0, [1]),
            "size" => _calls.SetEndOfFile(writer!, 1),
            _ => _calls.Lock(writer!, 0, 1, isExclusive: false),
        };
        Assert.That(holder.Oplock, Is.EqualTo(OplockLevel.None));
    }

    [Test]
    public async Task Query_BehindAPendingRead_SpinsAndLetsReadsPass()
    {
        _files.Deviations.Add(new Deviation { Callback = "Read", AnswersLater = true });
        _calls.Create(Names[0], new CreateParameters { Options = 0 }, out NtFile? file);
        var reading = _calls.ReadOverlappedAsync(file!, 0, 4);
        Task querying = _calls.Activity.Start(() => _calls.QueryInformation(file!, 5, new byte[24]));
        _calls.Activity.WaitUntilSettled();
        Assert.That((await _calls.ReadOverlappedAsync(file!, 1, 2)).Bytes, Is.EqualTo("12"u8.ToArray()));
        Assert.That(_calls.SpinningRequests, Is.EqualTo(1));
        _files.NtResult(_files.LateAnswers.Single(), STATUS_SUCCESS, 4);
        await Task.WhenAll(reading, querying);
        Assert.That(_calls.SpinningRequests, Is.Zero);
    }

    [TestCase(STATUS_REPARSE, ExpectedResult = STATUS_SUCCESS)]
    [TestCase(STATUS_FILE_IS_OFFLINE, ExpectedResult = STATUS_FILE_IS_OFFLINE)]
    [TestCase(null, ExpectedResult = STATUS_CANCELLED)]
    public async Task<int> Open_ThatWaitsOnASecondVolume_BlocksNoRename(int? answer)
    {
        int status = -1;
        Task opening;
        using (var second = new SecondVolume())
        {
            _calls.Create(Names[2], new() { Access = Rights.All, Disposition = Disposition.Create }, out NtFile? link);
            byte[] target = ReparseBuffer.MakeLink(second.DeviceName + @"\token", isRelative: false);
            Assert.That(_calls.FsControl(link!, NtCalls.SetReparsePoint, target, []).Status, Is.Zero);
            opening = _calls.Activity.Start(() => status = _calls.Create(Names[2], new(), out _).Status);
            _calls.Activity.WaitUntilSettled();
            Assert.That((_calls.Rename(link!, "new").Status, second.Path, status), Is.EqualTo((0, @"\token", -1)));
            if (answer is not null)
                second.Answer(answer.Value, SimulatedHost.DeviceNameOf(_host) + @"\a.txt");
        }

        await opening;
        return status;
    }

    [Test]
    public void Map_HandleClosed_ReadsAndWritesPagesBeforeClose()
    {
        _calls.Create(Names[0], new CreateParameters { Access = Rights.All }, out NtFile? file);
        _calls.Map(file!, out NtView? view);
        _calls.Close(file!);
        view!.Write(2, "XY"u8.ToArray());
        view.Read(0, 5, out byte[] data);
        view.Dispose();
        _calls.TrimMemory();
        _calls.Activity.WaitUntilSettled();
        _transcript.WriteCloses();
        Assert.That(Encoding.ASCII.GetString(data), Is.EqualTo("01XY4"));
        Assert.That(_transcript.Take()[^4..], Is.EqualTo(new[]
        {
            ". Cleanup file=d1 name=null flags=0x20 = SUCCESS",
            ". Read file=d1 offset=0 length=4096 = SUCCESS bytes=10",
            ". Write file=d1 offset=0 length=4096 toend=false constrained=true = SUCCESS bytes=10 size=10",
            ". Close file=d1",
        }));
    }

    [Test]
    public void Map_FileThatGetsShorter_IsRefusedWhileMapped()
    {
        _calls.Create(Names[0], new CreateParameters { Access = Rights.All }, out NtFile? file);
        _calls.Map(file!, out NtView? view);
        int[] mapped = [_calls.SetEndOfFile(file!, 3).Status, _calls.SetEndOfFile(file!, 30).Status];
        view!.Dispose();
        int unmapped = _calls.SetEndOfFile(file!, 3).Status;
        _calls.Close(file!);
        Assert.That((mapped[0], mapped[1], unmapped), Is.EqualTo((unchecked((int)0xC0000243), 0, 0)));
    }

    [Test]
    public async Task Calls_ManyThreadsOnFewNames_EndAndCloseWhatTheyOpened([Values] bool isCached)
    {
        Unmount();
        Mount(isCached);
        var unexpected = new ConcurrentBag<string>();
        await Task.WhenAll(Strides.Select(stride => _calls.Activity.Start(() => Work(stride, unexpected))));
        _calls.Activity.WaitUntilSettled();
        _transcript.WriteCloses();
        List<string> lines = _transcript.Take();
        int opened = lines.Count(line => line.Contains(" = SUCCESS file=d", StringComparison.Ordinal));
        Assert.That(unexpected.Distinct(), Is.Empty);
        Assert.That(opened, Is.GreaterThan(Strides.Length * Combinations / 2));
        Assert.That(lines.Count(line => line.StartsWith(". Close ", StringComparison.Ordinal)), Is.EqualTo(opened));
        Assert.That(_calls.StrayAnswers + _calls.LateWrites, Is.Zero);
    }

    private void Mount(bool isCached)
    {
        SimulatedHost.Install();
        _transcript = new Transcript();
        var tree = new SampleTree(RecordedFiles.TreeLines(), isCaseSensitive: false);
        _files = new SampleFileSystem(tree, _transcript, removesGuard: true);
        _host = SampleHost.Make(_files, isCached);
        Assert.That(_host.Mount("X:"), Is.Zero);
        _calls = new NtCalls(_host);
        _files.Activity = _calls.Activity;
        _files.IsTraced = true;
    }

    /// <summary>Opens each name in each way and does each thing with it, in an order that the stride makes.</summary>
    private void Work(int stride, ConcurrentBag<string> unexpected)
    {
        for (int i = 0; i < Combinations; i++)
        {
            int combination = i * stride % Combinations;
            int name = combination % Names.Length;
            int use = combination / Names.Length % Uses;
            var disposition = (Disposition)(combination / Names.Length / Uses);
            var parameters = new CreateParameters { Access = Rights.All, Disposition = disposition };
            int status = _calls.Create(Names[name], parameters, out NtFile? file).Status;
            if (file is not null)
            {
                status = use switch
                {
                    0 => _calls.Write(file, 5, new byte[10]).Status,
                    1 => _calls.Read(file, 0, new byte[10]).Status,
                    2 => _calls.SetDisposition(file, 1).Status,
                    3 => _calls.SetDisposition(file, 3).Status,
                    _ => _calls.Rename(file, Names[(name + 1) % Names.Length], 3).Status,
                };
                _calls.Close(file);
            }

            if (!Expected.Contains(status))
                unexpected.Add($"{disposition} {Names[name]}, then {use}: {RecordedText.Status(status)}");
        }
    }
}
