using System;
using NUnit.Framework;
using ScoutFs.Devices;

namespace ScoutFs.Service.Tests.Fencing;

/// <summary>Commands, parameter lists and answers as SPC-3 lays them out.</summary>
internal sealed class PersistentReserveTests
{
    private const ulong Own = 0x0102030405060708;
    private const ulong Other = 0x1112131415161718;

    [TestCase((int)ReserveAction.Register, "5f000000000000001800")]
    [TestCase((int)ReserveAction.Reserve, "5f010500000000001800")]
    [TestCase((int)ReserveAction.Preempt, "5f040500000000001800")]
    [TestCase((int)ReserveAction.PreemptAndAbort, "5f050500000000001800")]
    [TestCase((int)ReserveAction.RegisterAnyway, "5f060000000000001800")]
    public void Out_Action_IsACommandOfTenBytes(int action, string expected) =>
        Assert.That(Hex(PersistentReserve.Out((ReserveAction)action)), Is.EqualTo(expected));

    [Test]
    public void In_Room_IsACommandOfTenBytes()
    {
        Assert.That(Hex(PersistentReserve.ReadKeys(0x1000)), Is.EqualTo("5e000000000000100000"));
        Assert.That(Hex(PersistentReserve.ReadReservation(0x0100)), Is.EqualTo("5e010000000000010000"));
    }

    [TestCase(false, "00")]
    [TestCase(true, "01")]
    public void Parameters_Keys_AreBigEndian(bool isLasting, string flags) => Assert.That(
        Hex(PersistentReserve.Parameters(Own, Other, isLasting)),
        Is.EqualTo("0102030405060708" + "1112131415161718" + "00000000" + flags + "000000"));

    [Test]
    public void KeysOf_Answer_AreAllThatAreThere()
    {
        byte[] answer = Convert.FromHexString(
            "00000007" + "00000018" + "0102030405060708" + "1112131415161718" + "0000");
        Assert.That(PersistentReserve.KeysOf(answer, out long needed), Is.EqualTo(new[] { Own, Other }));
        Assert.That(needed, Is.EqualTo(32));
        Assert.That(PersistentReserve.KeysOf([], out _), Is.Empty);
    }

    [TestCase("0000000700000000", 0UL, 0)]
    [TestCase("0000000700000010" + "0102030405060708" + "00000000" + "00050000", Own, 5)]
    [TestCase("0000000700000010" + "0000000000000000" + "00000000" + "00070000", 0UL, 7)]
    [TestCase("00000007000000100102", 0UL, 0)]
    public void ReservationOf_Answer_IsHolderAndType(string answer, ulong key, int type)
    {
        var held = PersistentReserve.ReservationOf(Convert.FromHexString(answer));
        Assert.That(held, Is.EqualTo(new HeldReservation(key, (byte)type)));
        Assert.That(held.IsNone, Is.EqualTo(type == 0));
    }

    [Test]
    public void WindowsArgument_Out_HasParametersBehindTheCommand()
    {
        byte[] argument = WindowsReserve.Argument(
            PersistentReserve.Out(ReserveAction.PreemptAndAbort), PersistentReserve.Parameters(Own, Other));
        Assert.That(
            Hex(argument),
            Is.EqualTo("0c000000" + "24000000" + "0505" + "0102030405060708" + "1112131415161718" + "0000000000000000"
                + "0000"));
    }

    [Test]
    public void WindowsArgument_In_HasRoomInTheOrderOfTheMachine() => Assert.That(
        Hex(WindowsReserve.Argument(PersistentReserve.ReadReservation(0x1234), [])),
        Is.EqualTo("0c000000" + "0c000000" + "0100" + "3412"));

    [TestCase(0, ScsiOutcome.Done)]
    [TestCase(170, ScsiOutcome.Conflict)]
    [TestCase(87, ScsiOutcome.Refused)]
    [TestCase(21, ScsiOutcome.Again)]
    [TestCase(1117, ScsiOutcome.Failed)]
    public void WindowsReply_ErrorNumber_HasAMeaning(int error, ScsiOutcome expected) =>
        Assert.That(WindowsReserve.ReplyOf(error, 0, "").Outcome, Is.EqualTo(expected));

    [TestCase(0x00, "", ScsiOutcome.Done)]
    [TestCase(0x18, "", ScsiOutcome.Conflict)]
    [TestCase(0x08, "", ScsiOutcome.Again)]
    [TestCase(0x28, "", ScsiOutcome.Again)]
    [TestCase(0x40, "", ScsiOutcome.Failed)]
    [TestCase(0x02, "", ScsiOutcome.Failed)]
    [TestCase(0x02, "70000500000000000000000020000000", ScsiOutcome.Refused)]
    [TestCase(0x02, "7000060000000000000000002a050000", ScsiOutcome.Again)]
    [TestCase(0x02, "72062a0500000000", ScsiOutcome.Again)]
    [TestCase(0x02, "7205240000000000", ScsiOutcome.Refused)]
    [TestCase(0x02, "70000400000000000000000044000000", ScsiOutcome.Failed)]
    public void Reply_StatusAndSense_HaveAMeaning(int status, string sense, ScsiOutcome expected)
    {
        var reply = ScsiReply.Of((byte)status, Convert.FromHexString(sense), 0);
        Assert.That(reply.Outcome, Is.EqualTo(expected));
        Assert.That(reply.Text.Length > 0, Is.EqualTo(expected != ScsiOutcome.Done));
    }

    private static string Hex(byte[] bytes) => Convert.ToHexStringLower(bytes);
}
