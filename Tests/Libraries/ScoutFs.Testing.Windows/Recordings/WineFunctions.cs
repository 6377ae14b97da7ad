using System;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Wrapper;
using static Fsp.FileSystemBase;

namespace ScoutFs.Testing.Windows.Recordings;

/// <summary>
/// The functions of Win32 and .NET that were recorded, with the calls of the kernel that Wine made for them. Windows
/// makes others: <see cref="WinFsp.Host.Win32.Win32Calls"/>.
/// </summary>
internal sealed partial class WineFunctions(NtCalls calls)
{
    private const uint ToFile = FILE_NON_DIRECTORY_FILE | FILE_SYNCHRONOUS_IO_NONALERT;
    private const uint ToText = ToFile | FILE_OPEN_NO_RECALL;
    private const uint ToName = FILE_SYNCHRONOUS_IO_NONALERT | FILE_OPEN_FOR_BACKUP_INTENT | FILE_OPEN_REPARSE_POINT;
    private const uint Writing = Rights.AllWrite | Rights.ReadAttributes;
    private const uint Deleting = Rights.Delete | Rights.Synchronize;
    private const int CopyLength = 65536;
    private const int TextLength = 4096;

    /// <summary>Calls the function that a text names; gives its result as recordings have it.</summary>
    public string Play(string text)
    {
        string[] words = text.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries);
        return words[0] switch
        {
            "DeleteFileW" => Result(Delete(words[1])),
            "MoveFileExW" => Result(Move(words[1], words[2], words[3] == "flags=1")),
            "CopyFileW" => Result(Copy(words[1], words[2])),
            "SetFileAttributesW" => Result(With(
                words[1], Rights.WriteAttributes | Rights.Synchronize, ToName,
                file => calls.SetBasic(file, Convert.ToUInt32(words[2], 16)))),
            _ => "OK " + RecordedText.Text(CallNet(words)),
        };
    }

    private static string Result(int status) => status < 0 ? $"ERROR {ErrorNumbers.FromStatus(status)}" : "OK";

    /// <summary>Gives what a function of .NET returned, as text; none of them failed.</summary>
    private string CallNet(string[] words)
    {
        switch (words[0])
        {
            case "File.ReadAllText":
                return ReadText(words[1]);
            case "File.WriteAllText":
                With(words[1], Writing, ToText, file => Write(file, 0, words[2]), Disposition.OverwriteIf);
                return "";
            case "File.AppendAllText":
                With(words[1], Writing, ToText, file => Write(file, SizeOf(file), words[2]), Disposition.OpenIf);
                return "";
            case "File.Exists":
                return string.Join(',', words.Skip(1).Select(name => Find(name, out _)));
            case "File.Delete":
                Delete(words[1]);
                return "";
            case "File.Move":
                Find(words[1], out _);
                Move(words[1], words[2], words[^1] == "overwrite");
                return "";
            case "File.Copy":
                Copy(words[1], words[2]);
                return "";
            case "File.Replace":
                Replace(words[1], words[2], words[3]);
                return "";
            case "File.SetLastWriteTimeUtc":
                var time = DateTime.Parse(words[2], CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);
                With(
                    words[1], Rights.ReadAttributes | Rights.WriteAttributes | Rights.Synchronize,
                    ToFile | FILE_OPEN_REPARSE_POINT, file => calls.SetBasic(file, 0, written: time.ToFileTimeUtc()));
                return "";
            case "new":
                Find(words[2].TrimEnd(':'), out byte[] facts);
                return $"{BitConverter.ToInt64(facts, 40)},{(FileAttributes)BitConverter.ToInt32(facts, 48)}";
            default:
                return CallDirectory(words);
        }
    }

    private static string FullName(string name) => @"\??\X:\" + name;

    private IoResult Open(
        string name, uint access, uint options, out NtFile? file, Disposition disposition = Disposition.Open,
        uint attributes = 0, NtFile? root = null)
    {
        var parameters = new CreateParameters
        {
            Access = access,
            Options = options,
            Disposition = disposition,
            Attributes = attributes,
            Root = root,
        };
        return calls.Create(root is null ? FullName(name) : name, parameters, out file);
    }

    /// <summary>Opens a name, lets something be done with it, and closes it.</summary>
    private int With(
        string name, uint access, uint options, Func<NtFile, IoResult> use, Disposition disposition = Disposition.Open)
    {
        IoResult result = Open(name, access, options, out NtFile? file, disposition);
        if (file is null)
            return result.Status;
        result = use(file);
        calls.Close(file);
        return result.Status;
    }

    /// <summary>Looks a name up.</summary>
    /// <param name="facts">FileNetworkOpenInformation.</param>
    private bool Find(string name, out byte[] facts)
    {
        facts = new byte[56];
        return calls.QueryFullAttributes(FullName(name), facts).IsSuccess;
    }

    private byte[] Query(NtFile file, uint informationClass, int length)
    {
        byte[] buffer = new byte[length];
        calls.QueryInformation(file, informationClass, buffer);
        return buffer;
    }

    private long SizeOf(NtFile file) => BitConverter.ToInt64(Query(file, 5, 24), 8);

    private IoResult Write(NtFile file, long offset, string text)
        => calls.Write(file, offset, Encoding.UTF8.GetBytes(text));

    private string ReadText(string name)
    {
        byte[] buffer = new byte[TextLength];
        string text = "";
        With(name, Rights.AllRead, ToText, file =>
        {
            while (calls.Read(file, text.Length, buffer) is { IsSuccess: true } result)
                text += Encoding.ASCII.GetString(buffer, 0, (int)result.Information);
            return default;
        });
        return text;
    }

    private int Delete(string name) => With(
        name, Deleting, FILE_NON_DIRECTORY_FILE | FILE_DELETE_ON_CLOSE | FILE_OPEN_REPARSE_POINT, _ => default);

    private int Move(string name, string newName, bool replaces)
        => With(name, Deleting, FILE_SYNCHRONOUS_IO_NONALERT, file =>
        {
            _ = SizeOf(file);
            return calls.Rename(file, FullName(newName), replaces ? 1u : 0);
        });

    private int Copy(string name, string newName)
    {
        Open(name, Rights.AllRead, ToFile, out NtFile? source);
        byte[] basic = Query(source!, 4, 40);
        Open(newName, Writing, ToFile, out NtFile? target, Disposition.Create, BitConverter.ToUInt32(basic, 32));
        byte[] buffer = new byte[CopyLength];
        while (calls.Read(source!, null, buffer) is { IsSuccess: true } result)
            calls.Write(target!, null, buffer.AsSpan(0, (int)result.Information));
        long[] times = [.. Enumerable.Range(0, 4).Select(number => BitConverter.ToInt64(basic, 8 * number))];
        int status = calls.SetBasic(target!, 0, times[0], times[1], times[2], times[3]).Status;
        calls.Close(source!);
        calls.Close(target!);
        return status;
    }

    private void Replace(string name, string replaced, string backup)
    {
        Find(replaced, out _);
        With(name, Rights.AllRead | Rights.AllWrite | Rights.Delete | Rights.WriteDacl, ToFile, _ => default);
        Move(replaced, backup, replaces: true);
        Move(name, replaced, replaces: false);
    }
}
