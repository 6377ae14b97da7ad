using System;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.Archive;

/// <summary>Request numbers, structures and required privileges of all archive ioctls.</summary>
internal sealed class ArchiveRequestTests : ArchiveFixture
{
    private static readonly ArchiveRequest[] All = Enum.GetValues<ArchiveRequest>();

    private static readonly Dictionary<ArchiveRequest, int> Sizes = new()
    {
        [ArchiveRequest.WalkInodes] = Unsafe.SizeOf<ArchiveWalkInodes>(),
        [ArchiveRequest.InoPath] = Unsafe.SizeOf<ArchiveInoPath>(),
        [ArchiveRequest.Release] = Unsafe.SizeOf<ArchiveRelease>(),
        [ArchiveRequest.Stage] = Unsafe.SizeOf<ArchiveStage>(),
        [ArchiveRequest.StatMore] = Unsafe.SizeOf<ArchiveStatMore>(),
        [ArchiveRequest.DataWaiting] = Unsafe.SizeOf<ArchiveDataWaiting>(),
        [ArchiveRequest.SetAttrMore] = Unsafe.SizeOf<ArchiveSetAttrMore>(),
        [ArchiveRequest.ListXattrHidden] = Unsafe.SizeOf<ArchiveListXattrHidden>(),
        [ArchiveRequest.SearchXattrs] = Unsafe.SizeOf<ArchiveSearchXattrs>(),
        [ArchiveRequest.StatFsMore] = Unsafe.SizeOf<ArchiveStatFsMore>(),
        [ArchiveRequest.DataWaitErr] = Unsafe.SizeOf<ArchiveDataWaitErr>(),
        [ArchiveRequest.AllocDetail] = Unsafe.SizeOf<ArchiveAllocDetail>(),
        [ArchiveRequest.MoveBlocks] = Unsafe.SizeOf<ArchiveMoveBlocks>(),
        [ArchiveRequest.ResizeDevices] = Unsafe.SizeOf<ArchiveResizeDevices>(),
        [ArchiveRequest.ReadXattrTotals] = Unsafe.SizeOf<ArchiveReadXattrTotals>(),
        [ArchiveRequest.GetAllocatedInos] = Unsafe.SizeOf<ArchiveGetAllocatedInos>(),
        [ArchiveRequest.GetReferringEntries] = Unsafe.SizeOf<ArchiveGetReferringEntries>(),
        [ArchiveRequest.GetAttrX] = Unsafe.SizeOf<ArchiveAttrX>(),
        [ArchiveRequest.SetAttrX] = Unsafe.SizeOf<ArchiveAttrX>(),
        [ArchiveRequest.GetQuotaRules] = Unsafe.SizeOf<ArchiveGetQuotaRules>(),
        [ArchiveRequest.AddQuotaRule] = Unsafe.SizeOf<ArchiveQuotaRule>(),
        [ArchiveRequest.DelQuotaRule] = Unsafe.SizeOf<ArchiveQuotaRule>(),
        [ArchiveRequest.ReadXattrIndex] = Unsafe.SizeOf<ArchiveReadXattrIndex>(),
        [ArchiveRequest.PunchOffline] = Unsafe.SizeOf<ArchivePunchOffline>(),
        [ArchiveRequest.InjectTotlDelta] = Unsafe.SizeOf<ArchiveInjectTotlDelta>(),
    };

    [TestCaseSource(nameof(All))]
    public void Number_OfEachCall_HasTheSizeOfItsStructure(ArchiveRequest request)
    {
        uint number = (uint)request;
        Assert.That((number >> 16) & 0x3fff, Is.EqualTo(Sizes[request]));
        Assert.That((number >> 8) & 0xff, Is.EqualTo(0xe8));
        Assert.That(number & 0xff, Is.InRange(1, All.Length));
    }

    [Test]
    public void Entries_OfResults_HaveTheSizesOfTheSpecification() => Assert.That(
        new[]
        {
            Unsafe.SizeOf<ArchiveInodeEntry>(), Unsafe.SizeOf<ArchiveInoPathResult>(),
            Unsafe.SizeOf<ArchiveDataWaitingEntry>(), Unsafe.SizeOf<ArchiveAllocDetailEntry>(),
            Unsafe.SizeOf<ArchiveXattrTotal>(), Unsafe.SizeOf<ArchiveXattrIndexEntry>(),
        },
        Is.EqualTo(new[] { 24, 24, 24, 24, 40, 24 }));

    [TestCase(0x4018e81aU)]
    [TestCase(0x4010e803U)]
    [TestCase(0x80086601U)]
    [TestCase(0U)]
    public async Task Number_OfNoCall_IsUnknown(uint number) => Assert.That(
        await TryAtAsync((ArchiveRequest)number, Root, 0), Is.EqualTo(Fails(FsError.UnknownRequest)));

    [TestCaseSource(nameof(All))]
    public async Task Structure_OutsideTheCallersMemory_IsABadAddress(ArchiveRequest request) => Assert.That(
        await TryAtAsync(request, Root, 64), Is.EqualTo(Fails(FsError.BadAddress)));

    [Test]
    public async Task Call_WithoutCapability_IsNotPermitted()
    {
        ArchiveRequest[] asAdministrator =
        [
            ArchiveRequest.SetAttrMore, ArchiveRequest.SearchXattrs, ArchiveRequest.DataWaitErr,
            ArchiveRequest.ResizeDevices, ArchiveRequest.ReadXattrTotals, ArchiveRequest.GetAllocatedInos,
            ArchiveRequest.SetAttrX, ArchiveRequest.GetQuotaRules, ArchiveRequest.AddQuotaRule,
            ArchiveRequest.DelQuotaRule, ArchiveRequest.ReadXattrIndex, ArchiveRequest.InjectTotlDelta,
        ];
        Caller.IsAdministrator = false;
        Assert.That(await RefusedAsync(FsError.NotPermitted), Is.EquivalentTo(asAdministrator));
        Caller.IsAdministrator = true;
        Caller.MaySearchAll = false;
        Assert.That(
            await RefusedAsync(FsError.NotPermitted),
            Is.EquivalentTo(new[] { ArchiveRequest.InoPath, ArchiveRequest.GetReferringEntries }));
    }

    [Test]
    public async Task Call_OnAFileNotOpenForIt_IsRefused()
    {
        Caller.Uses = OpenUses.Write;
        Assert.That(
            await RefusedAsync(FsError.BadHandle),
            Is.EquivalentTo(new[]
            {
                ArchiveRequest.SearchXattrs, ArchiveRequest.ResizeDevices, ArchiveRequest.ReadXattrTotals,
                ArchiveRequest.GetAllocatedInos,
            }));
        Caller.Uses = OpenUses.Read;
        Assert.That(await RefusedAsync(FsError.BadHandle), Is.EquivalentTo(new[] { ArchiveRequest.SetAttrMore }));
    }

    [Test]
    public async Task Changes_ThroughAReadOnlyMount_AreRefused()
    {
        Caller.MayChange = false;
        Assert.That(
            await RefusedAsync(FsError.ReadOnly),
            Is.EquivalentTo(new[]
            {
                ArchiveRequest.Release, ArchiveRequest.Stage, ArchiveRequest.SetAttrMore, ArchiveRequest.SetAttrX,
                ArchiveRequest.MoveBlocks, ArchiveRequest.ResizeDevices, ArchiveRequest.PunchOffline,
                ArchiveRequest.AddQuotaRule, ArchiveRequest.DelQuotaRule, ArchiveRequest.InjectTotlDelta,
            }));
    }

    // Which calls fail so, before they have looked at their structure.
    private async Task<List<ArchiveRequest>> RefusedAsync(FsError error)
    {
        var refused = new List<ArchiveRequest>();
        foreach (var request in All)
        {
            if ((await TryAtAsync(request, Root, 64)).Error == error)
                refused.Add(request);
        }

        return refused;
    }
}
