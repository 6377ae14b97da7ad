using System;
using System.Runtime.InteropServices;
using ScoutFs.WinFsp.Host.Wrapper;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>The layout of the requests and responses that a filesystem's own handler of opens sees.</summary>
internal static unsafe class NativeMessages
{
    public const int CreationKind = 1;
    public const int RequestLength = 88;

    private const int ResponseLength = 128;
    private const int MaxResponseLength = 16384;
    private const int HeaderLength = 16;

    // Of both.
    private const int SizeAt = 2, KindAt = 4, HintAt = 8;

    // Of a request.
    private const int OptionsAt = 16, ProcessAt = 44, AccessAt = 48, ShareAt = 56, FlagsAt = 64, NameSizeAt = 82;
    private const uint UserModeFlag = 0x1, TargetDirectoryFlag = 0x10;

    // Of a response.
    private const int InformationAt = 16, StatusAt = 20, BufferOffsetAt = 24, BufferSizeAt = 26;

    /// <summary>Calls a handler. Its request is overwritten afterwards, as by the thread's next one.</summary>
    public static int CallHandler(IntPtr handler, IntPtr files, OpenRequest open, ulong hint)
    {
        ReadOnlySpan<byte> name = MemoryMarshal.AsBytes((open.Path + '\0').AsSpan());
        byte[] bytes = new byte[RequestLength + name.Length];
        name.CopyTo(bytes.AsSpan(RequestLength));
        fixed (byte* request = bytes, response = new byte[ResponseLength])
        {
            *(int*)(request + KindAt) = CreationKind;
            *(ulong*)(request + HintAt) = hint;
            bytes.AsSpan(0, HeaderLength).CopyTo(new Span<byte>(response, HeaderLength));
            *(ushort*)(response + SizeAt) = ResponseLength;
            *(ushort*)(request + SizeAt) = (ushort)bytes.Length;
            *(uint*)(request + OptionsAt) = open.CallbackOptions;
            *(int*)(request + ProcessAt) = open.Caller.ProcessId;
            *(uint*)(request + AccessAt) = open.Access;
            *(uint*)(request + ShareAt) = open.Share;
            *(uint*)(request + FlagsAt) =
                (open.Caller.IsKernelMode ? 0 : UserModeFlag) | (open.WantsDirectoryOfTarget ? TargetDirectoryFlag : 0);
            *(ushort*)(request + NameSizeAt) = (ushort)name.Length;
            int status = ((delegate* unmanaged<IntPtr, byte*, byte*, int>)handler)(files, request, response);
            Array.Clear(bytes);
            return status;
        }
    }

    public static ulong HintOf(byte* response) => *(ulong*)(response + HintAt);

    /// <summary>Returns the status of a response, and the symbolic link of a reparse.</summary>
    public static (int Status, byte[] Link) ReadResponse(byte* response)
    {
        int size = *(ushort*)(response + SizeAt);
        int status = *(int*)(response + StatusAt);
        if (size is < ResponseLength or > MaxResponseLength || *(int*)(response + KindAt) != CreationKind)
            return (STATUS_INVALID_PARAMETER, []);
        if (status != STATUS_REPARSE)
            return (status, []);
        int offset = ResponseLength + *(ushort*)(response + BufferOffsetAt);
        var link = new ReadOnlySpan<byte>(response + offset, *(ushort*)(response + BufferSizeAt));
        return offset + link.Length <= size && ReparseBuffer.Check(link) == STATUS_SUCCESS
            && *(uint*)(response + InformationAt) == ReparseBuffer.SymbolicLinkTag
            ? (status, link.ToArray())
            : (STATUS_IO_REPARSE_DATA_INVALID, []);
    }
}
