using System;
using System.IO;
using System.IO.Pipes;
using System.Runtime.Loader;
using System.Text;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging.Abstractions;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Mounting;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Inodes;

namespace ScoutFs.WinFsp.Binding;

/// <summary>A drive of the simulated WinFsp that other processes use, as drive.exe does.</summary>
internal sealed class InstalledDriveTests : MountedFixture
{
    private const int WantsInput = -1;
    private const int Ended = -2;

    // Numbers of calls, as redirect.h has them.
    private const int Create = 0;
    private const int Write = 4;
    private const int SetInformation = 9;

    private TimeSpan _connectTimeout;

    [SetUp]
    public void ResetTimeout() => _connectTimeout = TimeSpan.FromMinutes(1);

    [Test]
    public async Task Drive_CommandsOfOtherProcesses_UseFiles()
    {
        FindWinFsp();
        await UseAsync();
    }

    [Test]
    public async Task Drive_ForwardedCalls_ShareHandlesUntilTheProcessExits()
    {
        FindWinFsp();
        await ForwardAsync();
    }

    private static void FindWinFsp()
    {
        // The assembly is found from then on; nothing that needs it may be compiled before.
        string folder = Path.Combine(AppContext.BaseDirectory, "installed");
        Assert.That(
            WinFspInstallation.FindFault(
                folder, AssemblyLoadContext.Default, static _ => 0, static () => new Version(2, 2),
                NullLogger.Instance),
            Is.Null);
    }

    private async Task ForwardAsync()
    {
        const int NotSimulated = unchecked((int)0xE0000001);
        const long GenericWrite = 0x40000000;
        const long CreateNew = 2;
        _ = await Fs.SetAttributesAsync(Root, new AttributeChanges { Permissions = 0x1ff }, None);
        string place = Guid.NewGuid().ToString("n");
        var options = new WinFspOptions { MountPoint = $@"C:\{place}" };
        await using var mount = await WinFspMount.StartAsync(Fs, options, NullLogger.Instance, None);
        string[] greeting = ["--forward-calls", "S-1-5-18", "S-1-5-18"];
        byte[] name = Encoding.Unicode.GetBytes($@"\??\C:\{place}\a.txt");

        using (var first = Connect(place, greeting))
        using (var second = Connect(place, greeting))
        {
            var (status, output) = Call(first, Create, 0, name, GenericWrite, 0, CreateNew, 0, 0, 0, name.Length);
            Assert.That(status, Is.Zero);
            int file = BitConverter.ToInt32(output);
            Assert.That(Call(second, Write, file, "text"u8.ToArray()).Status, Is.Zero, "on another connection");
            Assert.That(Ask(place, "", "read", @"\a.txt"), Is.EqualTo("32:"), "not shared");

            (status, output) = Call(second, SetInformation, file, [], 40);
            Assert.That(status, Is.EqualTo(NotSimulated));
            Assert.That(Encoding.UTF8.GetString(output), Does.Contain("class 40 is not simulated"));
        }

        Assert.That(() => Ask(place, "", "read", @"\a.txt"), Is.EqualTo("0:text").After(60_000, 10));
    }

    private static (int Status, byte[] Output) Call(
        Stream pipe, int call, int handle, byte[] input, params long[] arguments)
    {
        using var reader = new BinaryReader(pipe, Encoding.UTF8, leaveOpen: true);
        using var writer = new BinaryWriter(pipe, Encoding.UTF8, leaveOpen: true);
        Array.ForEach([call, handle, sizeof(int), input.Length], writer.Write);
        Array.Resize(ref arguments, 8);
        Array.ForEach(arguments, writer.Write);
        writer.Write(input);
        (int status, int length, _) = (reader.ReadInt32(), reader.ReadInt32(), reader.ReadInt64());
        return (status, reader.ReadBytes(length));
    }

    private NamedPipeClientStream Connect(string place, string[] arguments)
    {
        var pipe = new NamedPipeClientStream($"simulated-winfsp-C--{place}");
        pipe.Connect(_connectTimeout);
        byte[] command = Encoding.Unicode.GetBytes(string.Join('\0', arguments) + "\0");
        pipe.Write(
            [.. BitConverter.GetBytes(Environment.ProcessId), .. BitConverter.GetBytes(command.Length), .. command]);
        return pipe;
    }

    private async Task UseAsync()
    {
        // A new volume is root's alone.
        _ = await Fs.SetAttributesAsync(Root, new AttributeChanges { Permissions = 0x1ff }, None);
        string place = Guid.NewGuid().ToString("n");
        var options = new WinFspOptions { MountPoint = $@"C:\{place}" };
        var mount = await WinFspMount.StartAsync(Fs, options, NullLogger.Instance, None);
        Assert.That(
            async () => await WinFspMount.StartAsync(Fs, options, NullLogger.Instance, None),
            Throws.TypeOf<WinFspException>(), "taken");

        Assert.That(Ask(place, "", "mkdir", @"\dir"), Is.EqualTo("0:"));
        Assert.That(Ask(place, "some text", "write", @"\dir\a.txt"), Is.EqualTo("0:"));
        Assert.That(Ask(place, ", more", "append", @"\dir\A.TXT"), Is.EqualTo("0:"));
        Assert.That(Ask(place, "", "read", @"\dir\a.txt"), Is.EqualTo("0:some text, more"));
        Assert.That(Ask(place, "", "rename", @"\dir\a.txt", @"\dir\b.txt"), Is.EqualTo("0:"));
        Assert.That(Ask(place, "", "list", @"\dir"), Is.EqualTo("0:b.txt\n"));
        Assert.That(Ask(place, "", "list", "\\"), Is.EqualTo("0:dir\\\n"));
        Assert.That(Ask(place, "", "info", @"\dir\b.txt"), Does.StartWith("0:size 15\n"));
        Assert.That(Ask(place, "", "delete", @"\dir\a.txt"), Is.EqualTo("2:"));
        Assert.That(Ask(place, "", "delete", @"\dir\b.txt"), Is.EqualTo("0:"));
        Assert.That(Ask(place, "", "volume"), Does.Contain("filesystem NTFS\n"));

        await mount.DisposeAsync();
        _connectTimeout = TimeSpan.FromMilliseconds(500);
        Assert.That(() => Ask(place, "", "volume"), Throws.InstanceOf<Exception>());
    }

    /// <summary>Gives the error and what is printed.</summary>
    private string Ask(string place, string input, params string[] arguments)
    {
        using var pipe = Connect(place, arguments);
        using var reader = new BinaryReader(pipe);
        using var writer = new BinaryWriter(pipe);
        var output = new StringBuilder();
        while (true)
        {
            int order = reader.ReadInt32();
            if (order == Ended)
                return $"{reader.ReadInt32()}:{output}";
            if (order != WantsInput)
            {
                output.Append(Encoding.UTF8.GetString(reader.ReadBytes(order)));
                continue;
            }

            writer.Write(Encoding.UTF8.GetByteCount(input));
            writer.Write(Encoding.UTF8.GetBytes(input));
            input = "";
        }
    }
}
