using System;
using System.IO;
using System.Runtime.InteropServices;
using System.Text;

namespace ScoutFs.WinFsp.Host.Installed;

/// <summary>
/// One command of another process. It sends its number, the length of its arguments in bytes, and these in UTF-16 with
/// a zero behind each. Then it does what it is told, by numbers of 4 bytes: n > 0, n bytes follow, print them; -1, send
/// input: its length, and so many bytes, 0 at its end; -2, a Win32 error follows, the end.
/// </summary>
internal sealed class DriveConnection(Stream pipe)
{
    private const int WantsInput = -1;
    private const int Ended = -2;
    private const int MaxArguments = 1 << 20;

    /// <param name="processId">Who asks.</param>
    public string[] ReadCommand(out int processId)
    {
        processId = ReadNumber();
        int length = ReadNumber();
        if (length is < 0 or > MaxArguments)
            throw new InvalidDataException("Somebody else than drive.exe has opened the pipe.");
        byte[] text = new byte[length];
        pipe.ReadExactly(text);
        return Encoding.Unicode.GetString(text).TrimEnd('\0').Split('\0');
    }

    /// <summary>Lets the caller print.</summary>
    public void Send(ReadOnlySpan<byte> output)
    {
        if (output.IsEmpty)
            return;
        WriteNumber(output.Length);
        pipe.Write(output);
    }

    /// <summary>Lets the caller print a line.</summary>
    public void SendLine(string line) => Send(Encoding.UTF8.GetBytes(line + "\n"));

    /// <summary>Gets some of the caller's input; 0 at its end.</summary>
    public int Receive(byte[] buffer)
    {
        WriteNumber(WantsInput);
        int length = ReadNumber();
        pipe.ReadExactly(buffer, 0, length);
        return length;
    }

    public void End(uint error)
    {
        WriteNumber(Ended);
        WriteNumber((int)error);
    }

    private int ReadNumber()
    {
        int number = 0;
        pipe.ReadExactly(MemoryMarshal.AsBytes(new Span<int>(ref number)));
        return number;
    }

    private void WriteNumber(int number) => pipe.Write(MemoryMarshal.AsBytes(new ReadOnlySpan<int>(ref number)));
}
