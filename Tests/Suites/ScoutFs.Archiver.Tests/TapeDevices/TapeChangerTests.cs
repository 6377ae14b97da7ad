using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Tape.Devices;
using ScoutFs.Tape.Scsi;
using ScoutFs.Testing.Time;
using static ScoutFs.Archiver.Tests.TapeDevices.ScriptedDevice;

namespace ScoutFs.Archiver.Tests.TapeDevices;

internal sealed class TapeChangerTests
{
    [Test]
    public async Task ReadElements_ResponseCutAnywhereAfterTheFirstSlot_RequestsTheRest()
    {
        string whole = Page(2, Full(100, "A00001L8"), Full(101, "A00002L8"));
        for (int bytes = 60; bytes <= whole.Length / 2; bytes++)
        {
            var elements = await ReadAsync(
                Layout(2, 0), Returns(whole[..(2 * bytes)]), Returns(Page(2, Full(101, "A00002L8"))));
            Assert.That(elements.Select(element => element.Barcode), Is.EqualTo(["A00001L8", "A00002L8"]));
        }
    }

    [Test]
    public async Task ReadElements_OverstatedLengthsAndRepeats_InventsNoSlot()
    {
        string page = "0064000900ffffff 0280003000ffffff" + Full(100, "A") + Full(100, "A") + Full(101, "B\u0001");
        var elements = await ReadAsync(Layout(3, 0), new Step(Reply: page, Length: 1 << 20), Unsupported, Unsupported);
        Assert.That(elements.Select(one => (one.Address, one.Barcode)), Is.EqualTo([(100, "A"), (101, "")]));
    }

    [TestCase("")]
    [TestCase("0000000000000000")]
    [TestCase("0064000100000038 0280000000000030 006401000000000000000000")]
    [TestCase("0064000100000014 0400000c0000000c 006401000000000000000000")]
    public Task ReadElements_Malformed_IsNotAnEmptyLibrary(string page) => Assert.ThatAsync(
        () => ReadAsync(Layout(1, 0), Returns(page)),
        Throws.TypeOf<TapeException>().With.Message.Contains("malformed"));

    [Test]
    public async Task ReadElements_NoBarcodeReaderAndAMissingMagazine_ListsTheUsableSlots()
    {
        var page = Returns("0064000200000020 0200000c00000018 006409000000000000000000 006504003b12000000000000");
        Assert.That(
            await ReadAsync(Layout(2, 0), Unsupported, page),
            Is.EqualTo([new ChangerElement(ElementKind.Slot, 100, true, "", null, "")]));
    }

    [TestCase("0201", "VENDOR  PRODUCT 01234567SN1   ", "SN1")]
    [TestCase("0200", "  SN1\0\0", "SN1")]
    [TestCase("0103", "12345678", "")]
    [TestCase("0201", "", "")]
    public async Task ReadElements_SerialsOnlyWithoutBarcodes_HasBoth(string type, string identifier, string serial)
    {
        int bytes = 16 + identifier.Length;
        string page = $"00010001{bytes + 8:x8} 0400{bytes:x4}{bytes:x8} 000101{0:x18} {type}{identifier.Length:x4}";
        Assert.That(
            await ReadAsync(Layout(0, 1), Returns(Page(4, Full(1, "A"))), Unsupported, Returns(page + Hex(identifier))),
            Is.EqualTo([new ChangerElement(ElementKind.Drive, 1, true, "A", 100, serial)]));
    }

    [Test]
    public async Task ReadElements_TruncatedSerial_IsUnknown([Values(null, 60 << 10)] int? reportedBytes)
    {
        var page = new Step(Reply: Page(4, Full(1, "A") + "02000004" + Hex("SN12"))[..^4], Length: reportedBytes);
        Assert.That((await ReadAsync(Layout(0, 1), page, page, Unsupported)).Single().Serial, Is.Empty);
    }

    [Test]
    public void Parse_AlternateTagThatIsAnnouncedButAbsent_HasTheSerial()
    {
        byte[] page = Bytes(Page(4, Full(1, "A") + "02000004" + Hex("SN12")));
        page[9] |= 0x40;
        Assert.That(ElementStatus.Parse(page, ElementKind.Drive).Single().Element.Serial, Is.EqualTo("SN12"));
    }

    [Test]
    public void Parse_AnyByteChanged_DoesNotThrow()
    {
        byte[] page = Bytes(Page(4, Full(1, "A") + "02010002 4141", Full(2, "B") + "02010002 4242"));
        Assert.That(
            () =>
            {
                for (int change = 0; change < page.Length * 256; change++)
                {
                    byte[] changed = [.. page];
                    changed[change / 256] = (byte)(change % 256);
                    _ = ElementStatus.Parse(changed, ElementKind.Drive);
                }
            },
            Throws.Nothing);
    }

    [Test]
    public async Task Move_Declined_IsRepeatedUntilItFails()
    {
        using var device = new ScriptedDevice(Layout(1, 1), Reset, new Step(8), Sense(2, 0x0401), Sense(4, 0x1501));
        var changer = new TapeChanger(device, new PauselessTime(TimeProvider.System));
        await Assert.ThatAsync(
            () => changer.MoveAsync(100, 1, default),
            Throws.TypeOf<TapeException>().With.Message.Contains("from 100 to 1 failed: hardware error"));
        Assert.That(device.Commands.Skip(1), Is.EqualTo(Enumerable.Repeat("a50000560064000100000000", 4)));
    }

    private static Task<IReadOnlyList<ChangerElement>> ReadAsync(params Step[] steps) =>
        new TapeChanger(new ScriptedDevice(steps), TimeProvider.System).ReadElementsAsync(default);

    private static Step Layout(int slots, int drives) =>
        Returns($"17000000 1d12 00560001 0064{slots:x4} 00000000 0001{drives:x4} 0000");

    private static string Hex(string text) => Convert.ToHexString(Encoding.ASCII.GetBytes(text));

    private static string Full(int address, string barcode) =>
        $"{address:x4}09000000000000800064{Hex(barcode.PadRight(32))}00000000";

    private static string Page(int type, params string[] descriptors)
    {
        int stride = Bytes(descriptors[0]).Length, bytes = stride * descriptors.Length;
        return $"{descriptors[0][..4]}{descriptors.Length:x4}{bytes + 8:x8}{type:x2}80{stride:x4}{bytes:x8}"
            + string.Concat(descriptors);
    }
}
