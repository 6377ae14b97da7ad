using System;
using System.Text;
using ScoutFs.WinFsp.Host.Calls;
using static Fsp.FileSystemBase;

namespace ScoutFs.Testing.Windows.Recordings;

/// <summary>Information classes of files and of the volume.</summary>
internal sealed partial class CallPlayer
{
    private delegate string Formatter(ReadOnlySpan<byte> buffer, int length);

    private string QueryPath(RecordedLine line)
    {
        byte[] buffer = new byte[56];
        IoResult result = calls.QueryFullAttributes(FullName(line.Text("name")!), buffer);
        return Result(result) + (result.Status == STATUS_SUCCESS
            ? $" attributes={Hex(buffer, 48)} size={Long(buffer, 40)}"
            : "");
    }

    private string QueryInformation(NtFile file, RecordedLine line)
    {
        uint informationClass = (uint)line.Number("class");
        (int size, Formatter format) =
            line.Words.Count > 2 ? Layout(line.Words[2]) : (0, (_, length) => $"bytes={length}");
        byte[] buffer = new byte[line.Has("length") ? line.Number("length") : size];
        IoResult result = calls.QueryInformation(file, informationClass, buffer);
        bool hasAnswer = result.IsSuccess || result.Status == STATUS_BUFFER_OVERFLOW;
        return Result(result) + (hasAnswer ? " " + format(buffer, (int)result.Information) : "");
    }

    private static (int Size, Formatter Format) Layout(string name) => name switch
    {
        "FileBasicInformation" => (40, (buffer, _) =>
            $"attributes={Hex(buffer, 32)} created={Time(buffer, 0)} accessed={Time(buffer, 8)} " +
            $"written={Time(buffer, 16)} changed={Time(buffer, 24)}"),
        "FileStandardInformation" => (24, (buffer, _) =>
            $"allocation={Long(buffer, 0)} size={Long(buffer, 8)} links={Int(buffer, 16)} " +
            $"deletepending={buffer[20]} directory={buffer[21]}"),
        "FileInternalInformation" => (8, (buffer, _) => $"index={Long(buffer, 0)}"),
        "FileEaInformation" => (4, (buffer, _) => $"easize={Int(buffer, 0)}"),
        "FileNameInformation" => (2100, (buffer, _) => $"name={Name(buffer, 0)}"),
        "FileAllInformation" => (2200, (buffer, _) =>
            $"attributes={Hex(buffer, 32)} size={Long(buffer, 48)} name={Name(buffer, 96)}"),
        "FileStreamInformation" => (4096, Streams),
        "FileNetworkOpenInformation" => (56, (buffer, _) =>
            $"attributes={Hex(buffer, 48)} size={Long(buffer, 40)} allocation={Long(buffer, 32)}"),
        "FileAttributeTagInformation" => (8, (buffer, _) => $"attributes={Hex(buffer, 0)} tag={Hex(buffer, 4)}"),
        _ => throw new NotSupportedException($"{name} is not known."),
    };

    private static string Streams(ReadOnlySpan<byte> buffer, int length)
    {
        const int NameAt = 24;
        return length == 0 ? "streams=-" : "streams=" + string.Join('|', ReadChain(buffer[..length], entry =>
        {
            int fits = Math.Min(BitConverter.ToInt32(entry[4..]), entry.Length - NameAt);
            return $"{RecordedText.Text(Encoding.Unicode.GetString(entry.Slice(NameAt, fits)))}/{Long(entry, 8)}";
        }));
    }

    private IoResult SetInformation(NtFile file, RecordedLine line)
    {
        uint informationClass = (uint)line.Number("class");
        switch (informationClass)
        {
            case 4:
                return calls.SetBasic(
                    file, (uint)line.Number("attributes"), line.Time("created"), line.Time("accessed"),
                    line.Time("written"), line.Time("changed"));
            case 13:
                return calls.SetDisposition(file, line.Flag("delete") ? 1u : 0);
            case 64:
                return calls.SetDisposition(file, (uint)line.Number("flags"));
            case 19:
                return calls.SetAllocation(file, line.Number("size"));
            case 20:
                return calls.SetEndOfFile(file, line.Number("size"));
            case 10 or 65:
                string name = line.Text("new")!;
                uint flags = line.Has("flags") ? (uint)line.Number("flags") : line.Flag("replace") ? 1u : 0;
                NtFile? root = line.Has("root") ? _files[line["root"]] : null;
                return calls.Rename(file, name.StartsWith('\\') ? FullName(name) : name, flags, root);
            default:
                return calls.SetUnsupported(file, informationClass);
        }
    }

    private string QueryVolume(RecordedLine line)
    {
        byte[] buffer = new byte[512];
        uint informationClass = (uint)line.Number("class");
        IoResult result = calls.QueryVolume(informationClass, buffer);
        if (!result.IsSuccess)
            return Result(result);
        return "SUCCESS " + informationClass switch
        {
            1 => $"serial={Hex(buffer, 8)} label={Text(buffer, 12, 18)}",
            3 => $"total={Long(buffer, 0)} free={Long(buffer, 8)} sectorsperunit={Int(buffer, 16)} " +
                $"bytespersector={Int(buffer, 20)}",
            5 => $"flags={Hex(buffer, 0)} maxcomponent={Int(buffer, 4)} name={Text(buffer, 8, 12)}",
            7 => $"total={Long(buffer, 0)} callerfree={Long(buffer, 8)} free={Long(buffer, 16)}",
            _ => $"bytes={result.Information}",
        };
    }

    private static string Hex(ReadOnlySpan<byte> buffer, int at) => RecordedText.Hex((uint)Int(buffer, at));

    private static int Int(ReadOnlySpan<byte> buffer, int at) => BitConverter.ToInt32(buffer[at..]);

    private static long Long(ReadOnlySpan<byte> buffer, int at) => BitConverter.ToInt64(buffer[at..]);

    private static string Time(ReadOnlySpan<byte> buffer, int at) => RecordedText.Time(Long(buffer, at));

    private static string Name(ReadOnlySpan<byte> buffer, int lengthAt) => Text(buffer, lengthAt, lengthAt + 4);

    private static string Text(ReadOnlySpan<byte> buffer, int lengthAt, int textAt)
        => RecordedText.Text(Encoding.Unicode.GetString(buffer.Slice(textAt, Int(buffer, lengthAt))));
}
