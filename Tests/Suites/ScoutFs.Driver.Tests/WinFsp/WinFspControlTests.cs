using System;
using System.Buffers.Binary;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Agents;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>Calls of archive agents, each with its one buffer.</summary>
internal sealed class WinFspControlTests : WinFspFixture
{
    private const int ByteCount = 8;

    [Test]
    public async Task Agent_WithAFileOpen_LearnsItsVersionAndReleasesIt()
    {
        ulong ino = await MakeFileAsync("f", Random(8192));
        var file = await OpenAsync(@"\f");
        byte[] answer = await CallAsync(file, ControlFunction.Stat, []);
        ulong version = ReadAt(answer, 16);
        Assert.That(version, Is.EqualTo(await VersionAsync(ino)));
        _ = await CallAsync(file, ControlFunction.Release, [0, 8192, version]);
        Assert.That(await CountsAsync(ino), Is.EqualTo((0UL, 2UL)));
        Assert.That(Changed, Is.EqualTo(new[] { @"\f" }));

        // Offset, length, and that it is offline.
        answer = await CallAsync(file, ControlFunction.ListRanges, [0, ulong.MaxValue]);
        Assert.That(ReadAt(answer, -ByteCount), Is.EqualTo(1));
        Assert.That((ReadAt(answer, 0), ReadAt(answer, 8), ReadAt(answer, 16)), Is.EqualTo((0UL, 8192UL, 1UL)));
        await CloseAsync(file);
    }

    [Test]
    public async Task File_ThatOthersMayBeChanging_IsNotForAgents()
    {
        ulong ino = await MakeFileAsync("f", Random(8192));
        ulong version = await VersionAsync(ino);
        var writer = await OpenAsync(@"\f");
        var agent = await OpenAsync(@"\f");
        byte[] answer = await CallAsync(agent, ControlFunction.Stat, []);
        Assert.That(ReadAt(answer, 16), Is.Not.EqualTo(version), "a version that no file has");
        Assert.That(
            await TryCallAsync(agent, ControlFunction.Release, [0, 8192, version]), Is.EqualTo(NtStatus.FileInvalid));
        const ulong staleHandle = 116;
        answer = await CallAsync(agent, ControlFunction.LastError, []);
        Assert.That(ReadAt(answer, -ByteCount), Is.EqualTo(staleHandle), "as on Linux");
        await CloseAsync(writer);
        answer = await CallAsync(agent, ControlFunction.Stat, []);
        Assert.That(ReadAt(answer, 16), Is.EqualTo(version));
        await CloseAsync(agent);
    }

    [Test]
    public async Task Agent_ThatAsksWhoWaits_IsTold()
    {
        ulong ino = await MakeFileAsync("f", Random(8192));
        _ = await Fs.ReleaseAsync(ino, 0, 8192, await VersionAsync(ino), None);
        var file = await OpenAsync(@"\f");
        var reading = Windows.Contents.ReadAsync(file, 4096, new byte[10], None).AsTask();
        _ = await WaitersAsync(1);

        // Flags, the place to go on from, where entries go in the buffer, and how many have room.
        byte[] answer = await CallAsync(file, ControlFunction.ListWaiting, [0, 0, 0, 40, 4, 0, 0, 0, 0, 0, 0]);
        Assert.That(ReadAt(answer, -ByteCount), Is.EqualTo(1));
        Assert.That((ReadAt(answer, 40), ReadAt(answer, 48), ReadAt(answer, 56)), Is.EqualTo((ino, 1UL, 1UL)));
        Windows.EndRecalls();
        Assert.That((await reading).Status, Is.EqualTo(NtStatus.VolumeDismounted));
        await CloseAsync(file);
    }

    [Test]
    public async Task Names_OfAFile_AreThoseOfTheFileItself()
    {
        ulong ino = await CreateAsync("a");
        _ = await CreateAsync("secret");
        _ = await Fs.LinkAsync(ino, Root, Name("b"), false, None);
        var file = await OpenAsync(@"\a");

        // The inode number that the caller gives does not count.
        byte[] answer = await CallAsync(
            file, ControlFunction.ListLinks, [ino + 1, 0, 0, 40, 200, .. new ulong[30]]);
        Assert.That(ReadAt(answer, -ByteCount), Is.EqualTo(2));
        Assert.That(answer[ByteCount + 40 + 29], Is.EqualTo((byte)'a'));
        await CloseAsync(file);
    }

    [Test]
    public async Task Call_WithoutTheRight_IsRefused()
    {
        ulong ino = await MakeFileAsync("f", Random(8192));
        ulong version = await VersionAsync(ino);
        var reader = await OpenAsync(@"\f", AccessRights.ReadData);
        Assert.That(
            await TryCallAsync(reader, ControlFunction.Release, [0, 8192, version]),
            Is.EqualTo(NtStatus.InvalidParameter));
        Assert.That(
            await TryCallAsync(reader, (ControlFunction)0x8ff, []), Is.EqualTo(NtStatus.InvalidDeviceRequest));
        Assert.That(
            (await Windows.Controls.ControlAsync(reader, 0x90018, default, 100, None)).Status,
            Is.EqualTo(NtStatus.InvalidDeviceRequest));

        // Addresses behind the buffer.
        Assert.That(
            await TryCallAsync(reader, ControlFunction.ListWaiting, [0, 0, 0, ulong.MaxValue, 4]),
            Is.EqualTo(NtStatus.Success), "nobody waits");
        Assert.That(
            (await Windows.Controls.ControlAsync(reader, CodeOf(ControlFunction.Stat), default, 20, None)).Status,
            Is.EqualTo(StatusMap.Of(FsError.BadAddress)));
        await CloseAsync(reader);
    }

    [Test]
    public async Task Call_WithABufferOfAnyLength_IsAnswered()
    {
        const int rounds = 4000;
        const int greatestBytes = 200;
        _ = await MakeFileAsync("f", Random(8192));
        _ = await CreateAsync("d", mode: DirectoryMode);
        var random = new Random(3);
        var files = new[] { await OpenAsync(@"\f"), await OpenAsync(@"\d") };
        foreach (var file in files)
            file.IsOfAdministrator = true;
        var functions = Enum.GetValues<ControlFunction>();
        for (int round = 0; round < rounds; round++)
        {
            // Numbers that get further than others: none, small ones, one bit, small ones below zero.
            byte[] input = new byte[random.Next(greatestBytes)];
            for (int i = 0; i + sizeof(ulong) <= input.Length; i += sizeof(ulong))
            {
                int small = random.Next(greatestBytes);
                long number = random.Next(4) switch { 0 => 0, 1 => small, 2 => 1L << small, _ => -small };
                BinaryPrimitives.WriteInt64LittleEndian(input.AsSpan(i), number);
            }

            int outputBytes = random.Next(greatestBytes);
            var function = functions[random.Next(functions.Length)];
            var (status, answer) = await Windows.Controls.ControlAsync(
                files[round % 2], CodeOf(function), input, outputBytes, None);
            Assert.That(
                status, Is.Not.EqualTo(NtStatus.UnexpectedIoError).And.Not.EqualTo(NtStatus.FileCorruptError));
            if (status == NtStatus.Success)
                Assert.That(answer, Has.Length.InRange(ByteCount, outputBytes), function.ToString());
        }

        Assert.That(
            (await Windows.Controls.ControlAsync(
                files[0], CodeOf(ControlFunction.Stat), new byte[4097], 4096, None)).Status,
            Is.EqualTo(NtStatus.InvalidParameter));
        foreach (var file in files)
            await CloseAsync(file);
    }

    [Test]
    public async Task Answer_OfWhichTheCallerTakesTheCountAlone_NeedsNoRoomForTheStructure()
    {
        ulong ino = await MakeFileAsync("f", Random(8192));
        var file = await OpenAsync(@"\f");
        byte[] version = BitConverter.GetBytes(await VersionAsync(ino));
        byte[] release = [.. new byte[sizeof(ulong)], .. BitConverter.GetBytes(8192UL), .. version];
        var (status, answer) = await Windows.Controls.ControlAsync(
            file, CodeOf(ControlFunction.Release), release, ByteCount, None);
        Assert.That((status, answer.Length), Is.EqualTo((NtStatus.Success, ByteCount)));
        Assert.That(await CountsAsync(ino), Is.EqualTo((0UL, 2UL)));
        await CloseAsync(file);
    }

    [Test]
    public async Task Ticket_ChangedForeignOrExpired_IsRefused()
    {
        var time = new FakeTimeProvider();
        Initialize(new WinFspOptions { MountPoint = "X:" }, time);
        ulong ino = await MakeFileAsync("f", Random(1));
        var file = await OpenAsync(@"\f", AccessRights.ReadData);
        byte[] answer = await CallAsync(file, ControlFunction.IssueTicket, []);
        ulong[] ticket = new ulong[7];
        Buffer.BlockCopy(answer, ByteCount, ticket, 0, ticket.Length * sizeof(ulong));
        Assert.That((ticket[0], ticket[1]), Is.EqualTo((ino, (ulong)AccessRights.ReadData)));
        Task<NtStatus> CheckAsync(ulong[] fields) => TryCallAsync(file, ControlFunction.CheckTicket, fields);
        for (int i = 0; i < ticket.Length; i++)
        {
            ulong[] changed = [.. ticket];
            changed[i] ^= 2;
            Assert.That(await CheckAsync(changed), Is.EqualTo(NtStatus.AccessDenied));
            Assert.That(await CheckAsync(ticket[..i]), Is.EqualTo(NtStatus.AccessDenied));
        }

        Assert.That(new FileTickets(time).Check(answer.AsSpan(ByteCount, 56)), Is.EqualTo(NtStatus.AccessDenied));
        time.Advance(TimeSpan.FromMinutes(5));
        Assert.That(await CheckAsync(ticket), Is.EqualTo(NtStatus.Success));
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.That(await CheckAsync(ticket), Is.EqualTo(NtStatus.AccessDenied));
        await CloseAsync(file);
    }

    [TestCase("S-1-22-1-1000", 1000U, IdMap.Nobody)]
    [TestCase("S-1-22-2-1000", IdMap.Nobody, 1000U)]
    [TestCase("S-1-5-4", IdMap.Nobody, IdMap.Nobody)]
    [TestCase("S-1-5-21-1-2-3-1001", IdMap.Nobody, IdMap.Nobody)]
    public async Task MapSid_Always_GivesOnlyIdsThatLeadBack(string text, uint uid, uint gid)
    {
        _ = await MakeFileAsync("f", Random(1));
        var file = await OpenAsync(@"\f", AccessRights.ReadData);
        var (code, sid) = (CodeOf(ControlFunction.MapSid), Sid.Parse(text));
        var (_, answer) = await Windows.Controls.ControlAsync(file, code, sid, ByteCount, None);
        Assert.That((BitConverter.ToUInt32(answer), BitConverter.ToUInt32(answer, 4)), Is.EqualTo((uid, gid)));
        var cut = await Windows.Controls.ControlAsync(file, code, sid.AsMemory(..^1), ByteCount, None);
        Assert.That(cut.Status, Is.EqualTo(NtStatus.InvalidParameter));
        await CloseAsync(file);
    }

    [TestCase(0, "S-1-22-1-1000")]
    [TestCase(1, "S-1-22-2-1000")]
    public async Task MapId_Always_GivesTheSidThatIsShown(byte isGroup, string text)
    {
        _ = await MakeFileAsync("f", Random(1));
        var file = await OpenAsync(@"\f", AccessRights.ReadData);
        uint code = CodeOf(ControlFunction.MapId);
        byte[] input = [.. BitConverter.GetBytes(1000), isGroup, 0, 0, 0];
        var (_, answer) = await Windows.Controls.ControlAsync(file, code, input, 100, None);
        Assert.That(answer[ByteCount..], Is.EqualTo(Sid.Parse(text)));
        var cut = await Windows.Controls.ControlAsync(file, code, input, ByteCount, None);
        Assert.That(cut.Status, Is.EqualTo(NtStatus.BufferTooSmall));
        await CloseAsync(file);
    }

    private async Task<byte[]> CallAsync(OpenFile file, ControlFunction function, ulong[] input)
    {
        var (status, answer) = await CallWindowsAsync(file, function, input);
        Assert.That(status, Is.EqualTo(NtStatus.Success), function.ToString());
        return answer;
    }

    private async Task<NtStatus> TryCallAsync(OpenFile file, ControlFunction function, ulong[] input) =>
        (await CallWindowsAsync(file, function, input)).Status;

    private ValueTask<NtResult<byte[]>> CallWindowsAsync(OpenFile file, ControlFunction function, ulong[] input)
    {
        byte[] bytes = new byte[input.Length * sizeof(ulong)];
        Buffer.BlockCopy(input, 0, bytes, 0, bytes.Length);
        return Windows.Controls.ControlAsync(file, CodeOf(function), bytes, 4096, None);
    }

    private static uint CodeOf(ControlFunction function) => 0xa5c00000 | ((uint)function << 2);

    // At an offset of the buffer; the count lies before it.
    private static ulong ReadAt(byte[] answer, int offset) =>
        BinaryPrimitives.ReadUInt64LittleEndian(answer.AsSpan(ByteCount + offset));
}
