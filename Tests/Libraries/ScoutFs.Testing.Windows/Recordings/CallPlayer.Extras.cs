using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Wrapper;
using static Fsp.FileSystemBase;

namespace ScoutFs.Testing.Windows.Recordings;

/// <summary>Descriptors, extended attributes and control codes.</summary>
internal sealed partial class CallPlayer
{
    private const uint JunctionTag = 0xA0000003;
    private const uint ForwardedDevice = 0xA5C0;

    /// <summary>The GUID that all reparse points of the recordings have.</summary>
    private static readonly Guid ReparseOwner = new("11111111-2222-3333-4444-555555555555");

    private string QuerySecurity(NtFile file, RecordedLine line)
    {
        IoResult result = calls.QuerySecurity(
            file, (uint)line.Number("sections"), (int)line.Number("length"), out SecurityDescriptor? descriptor);
        return Result(result) + (descriptor is null ? "" : $" sd={RecordedText.Text(Sddl.Format(descriptor))}");
    }

    private string QueryEa(NtFile file, RecordedLine line)
    {
        byte[] buffer = new byte[line.Number("length")];
        string[]? names = line["names"] == "null" ? null : line["names"].Split('|');
        IoResult result = calls.QueryEa(file, names, line.Flag("single"), line.Flag("restart"), buffer);
        if (!result.IsSuccess && result.Status != STATUS_BUFFER_OVERFLOW)
            return Result(result);
        IEnumerable<string> list = ExtendedAttributes.Read(buffer.AsSpan(0, (int)result.Information)).Select(
            ea => $"{RecordedText.Text(ea.Name)}:{RecordedText.Text(Encoding.Latin1.GetString(ea.Value))}");
        return $"{Result(result)} ea={string.Join('|', list)}";
    }

    private string FsControl(NtFile file, RecordedLine line)
    {
        uint code = (uint)line.Number("code");
        byte[] output = new byte[line.Number("out")];
        IoResult result = calls.FsControl(file, code, ReparseInput(line), output);
        string tag = line.Words[^1] == "FSCTL_GET_REPARSE_POINT"
            ? $" tag={Hex(output.Length > 3 ? output : new byte[4], 0)}"
            : "";
        return Result(result) + (result.IsSuccess && output.Length > 0 ? $" bytes={result.Information}{tag}" : "");
    }

    private string DeviceControl(NtFile file, RecordedLine line)
    {
        uint code = (uint)line.Number("code");
        byte[] output = new byte[line.Number("out")];
        IoResult result = calls.DeviceControl(file, code, RecordedText.ParseData(line["data"]), output);
        if (!result.IsSuccess)
            return Result(result);
        string data = code >> 16 == ForwardedDevice
            ? $" data={RecordedText.Data(output.AsSpan(0, (int)result.Information))}"
            : "";
        return $"{Result(result)} bytes={result.Information}{data}";
    }

    /// <summary>The input of a control code, which recordings describe in a word or two.</summary>
    private static byte[] ReparseInput(RecordedLine line)
    {
        int length = (int)line.Number("in");
        if (line.Has("symlink"))
            return ReparseBuffer.MakeLink(line.Text("symlink")!, isRelative: true);
        if (line.Has("junction"))
            return MakeJunction(line.Text("junction")!);
        byte[] input = new byte[length];
        if (line.Has("length") && length > 8)
        {
            input = ReparseBuffer.MakeLink("a.txt", isRelative: true);
            input[4]++;
        }
        else if (line.Has("tag"))
        {
            const int HeaderLength = 24;
            BinaryPrimitives.WriteUInt32LittleEndian(input, (uint)line.Number("tag"));
            if (length < HeaderLength)
                return input;
            BinaryPrimitives.WriteUInt16LittleEndian(input.AsSpan(4), (ushort)(length - HeaderLength));
            ReparseOwner.TryWriteBytes(input.AsSpan(8));
            if (line.Has("guid"))
                input[8] ^= 1;
        }

        return input;
    }

    private static byte[] MakeJunction(string target)
    {
        const int PathAt = 16;
        byte[] substitute = Encoding.Unicode.GetBytes(target + "\0");
        byte[] print = Encoding.Unicode.GetBytes(target[4..] + "\0");
        byte[] input = new byte[PathAt + substitute.Length + print.Length];
        BinaryPrimitives.WriteUInt32LittleEndian(input, JunctionTag);
        BinaryPrimitives.WriteUInt16LittleEndian(input.AsSpan(4), (ushort)(input.Length - 8));
        BinaryPrimitives.WriteUInt16LittleEndian(input.AsSpan(10), (ushort)(substitute.Length - 2));
        BinaryPrimitives.WriteUInt16LittleEndian(input.AsSpan(12), (ushort)substitute.Length);
        BinaryPrimitives.WriteUInt16LittleEndian(input.AsSpan(14), (ushort)(print.Length - 2));
        substitute.CopyTo(input, PathAt);
        print.CopyTo(input, PathAt + substitute.Length);
        return input;
    }
}
