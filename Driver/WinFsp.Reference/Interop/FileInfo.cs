using System.Runtime.InteropServices;

namespace Fsp.Interop;

/// <summary>The file metadata that is returned with nearly every response. Times are FILETIME values.</summary>
[StructLayout(LayoutKind.Sequential)]
public struct FileInfo
{
    public uint FileAttributes;
    public uint ReparseTag;
    public ulong AllocationSize;
    public ulong FileSize;
    public ulong CreationTime;
    public ulong LastAccessTime;
    public ulong LastWriteTime;
    public ulong ChangeTime;
    public ulong IndexNumber;
    public uint HardLinks;
    private uint _eaSize;

    /// <summary>Bytes that the extended attributes would take in a reply.</summary>
    public uint EaSize
    {
        readonly get => _eaSize;
        set => _eaSize = value;
    }
}
