using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging.Abstractions;
using NUnit.Framework;
using ScoutFs.Testing.Sizes;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Testing.Windows.Model;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;

namespace ScoutFs.Integration.Tests.Windows;

/// <summary>Programs race with another node in real time. A call may fail, but its success must be true.</summary>
internal sealed class RacingDriveTests
{
    private const uint ReadWrite = Rights.AllRead | Rights.AllWrite;
    private const uint InternalClass = 6;
    private const ulong Root = FormatConstants.RootIno;

    private DriveCluster _cluster = null!;
    private volatile bool _hasEnded;
    private int _successes;

    private FileSystem Linux => _cluster.Drives[1].Node.Fs;

    [SetUp]
    public async Task StartAsync()
    {
        _cluster = await DriveCluster.StartAsync(2, 1, NullLogger.Instance, usesNotifySessions: true);
        (_hasEnded, _successes) = (false, 0);
    }

    [TearDown]
    public async Task StopAsync() => await _cluster.DisposeAsync();

    [Test]
    public async Task RelativeCalls_WhileAnotherNodeExchangesDirectories_StayInTheirOwnTree()
    {
        var own = _cluster.Drives[0].Kernel;
        var other = new NtCalls(_cluster.Drives[0].Mount.Host) { Caller = SimulatedDrive.Stranger };
        string[] roots = ["", @"\s", @"\s\f"], names = [@"s\f", "f", ":x"];
        var treeOf = new Dictionary<ulong, char>();
        foreach (char tree in "ab")
        {
            foreach (var (depth, path) in roots.Append(@"\s\f:x").Index())
            {
                var file = Create(own, tree + path, depth < 2 ? Fsp.FileSystemBase.FILE_DIRECTORY_FILE : 0);
                treeOf[InoOf(own, file)] = tree;
                _ = own.Close(file);
            }
        }

        await RaceAsync(Exchange, prng => Use(own, prng), prng => Use(own, prng), prng => Use(other, prng));

        void Exchange(Prng prng)
        {
            _ = NodeComparison.Wait(Linux.ExchangeAsync(Root, "a"u8.ToArray(), Root, "b"u8.ToArray(), default));
            Thread.Sleep(prng.NextInt32(150));
        }

        void Use(NtCalls kernel, Prng prng)
        {
            int depth = prng.NextInt32(roots.Length);
            if (!kernel.Create($@"\??\X:\{"ab"[prng.NextInt32(2)]}{roots[depth]}", new(), out var root).IsSuccess)
                return;
            for (int i = 0; i < 4; i++)
            {
                Thread.Sleep(prng.NextInt32(20));
                var parameters = new CreateParameters { Root = root, Access = i % 2 == 0 ? Rights.AllRead : ReadWrite };
                if (!kernel.Create(names[depth], parameters, out var file).IsSuccess)
                    continue;
                Expect(treeOf[InoOf(kernel, file!)] == treeOf[InoOf(kernel, root!)], $"Open of {names[depth]}");
                _ = kernel.Close(file!);
            }

            if (depth < 2)
                MoveInto(kernel, root!, $"{prng.NextUInt64()}");
            _ = kernel.Close(root!);
        }
    }

    [Test]
    public async Task StoresAndWrites_ToOnePage_EraseNothingThatWasAcknowledged(
        [Values(1, 2)] int nodes, [Values("f", "f:s")] string path)
    {
        var first = _cluster.Drives[0].Kernel;
        var created = Create(first, path);
        Assert.That(first.Write(created, 0, new byte[4096]).Status, Is.Zero);
        ulong ino = InoOf(first, created);
        byte[] xattr = "user.DosStream.s:$DATA"u8.ToArray();
        _ = first.Close(created);
        await RaceAsync(prng => Change(0, prng), prng => Change(1, prng), prng => Change(2, prng));

        void Change(int slot, Prng prng)
        {
            var (node, _, _, kernel) = _cluster.Drives[slot % nodes];
            byte[] value = BitConverter.GetBytes(prng.NextUInt64()), stored = new byte[sizeof(ulong)];
            int offset = slot * value.Length;
            var file = Create(kernel, path);
            NtView? view = null;
            int status = slot == 2
                ? kernel.Write(file, offset, value).Status
                : kernel.Map(file, out view).Status | view!.Write(offset, value) | kernel.Flush(file).Status;
            view?.Dispose();
            _ = kernel.Close(file);
            Thread.Sleep(prng.NextInt32(20));
            if (path == "f")
                _ = NodeComparison.Wait(node.Fs.ReadAsync(ino, (ulong)offset, stored, default));
            else
                stored = NodeComparison.Wait(node.Fs.GetXattrAsync(ino, xattr, default)).Value[offset..];
            if (status == 0)
                Expect(stored.AsSpan().StartsWith(value), $"Change of slot {slot}");
        }
    }

    [Test]
    public async Task Appends_ToOneStreamOnTwoNodes_AreAllKept()
    {
        NtFile[] files = [.. _cluster.Drives.Select(static drive => Create(drive.Kernel, "f:s"))];
        await RaceAsync(prng => Append(0, prng), prng => Append(1, prng));
        Assert.That(_cluster.Drives[0].Kernel.Read(files[0], 0, new byte[8192]).Information, Is.EqualTo(_successes));

        void Append(int node, Prng prng)
        {
            Expect(_cluster.Drives[node].Kernel.Write(files[node], -1, [1]).Information == 1, "Append");
            Thread.Sleep(prng.NextInt32(4));
        }
    }

    private static NtFile Create(NtCalls kernel, string path, uint options = 0)
    {
        var parameters = new CreateParameters
        {
            Access = ReadWrite | Rights.Delete,
            Disposition = Disposition.OpenIf,
            Options = options,
        };
        Assert.That(kernel.Create($@"\??\X:\{path}", parameters, out var file).Status, Is.Zero);
        return file!;
    }

    private static ulong InoOf(NtCalls kernel, NtFile file)
    {
        byte[] id = new byte[sizeof(ulong)];
        Assert.That(kernel.QueryInformation(file, InternalClass, id).Status, Is.Zero);
        return BitConverter.ToUInt64(id);
    }

    private void MoveInto(NtCalls kernel, NtFile directory, string name)
    {
        var file = Create(kernel, name);
        if (kernel.Rename(file, name, 0, directory).IsSuccess)
        {
            var (_, link) = NodeComparison.Wait(Linux.GetParentAsync(InoOf(kernel, file), default));
            Expect(link.Directory == InoOf(kernel, directory), "Relative rename");
        }

        _ = kernel.Close(file);
    }

    private void Expect(bool isRight, string call)
    {
        Assert.That(isRight, $"{call} succeeded with a wrong result.");
        if (Interlocked.Increment(ref _successes) >= TestSize.Of(200, 3000))
            _hasEnded = true;
    }

    private Task RaceAsync(params Action<Prng>[] steps) => Task.WhenAll(steps.Select((step, seed) =>
        Task.Factory.StartNew(
            () =>
            {
                var watch = Stopwatch.StartNew();
                try
                {
                    for (var prng = new Prng((ulong)seed + 1); !_hasEnded; step(prng))
                        Assert.That(watch.Elapsed, Is.LessThan(TimeSpan.FromMinutes(10)), "Too few calls succeed.");
                }
                finally
                {
                    _hasEnded = true;
                }
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
}
