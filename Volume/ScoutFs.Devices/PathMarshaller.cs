using System;
using System.Runtime.InteropServices;
using System.Runtime.InteropServices.Marshalling;
using System.Text;
using ScoutFs.Platform.Text;

namespace ScoutFs.Devices;

/// <summary>Hands a path to the system with the very bytes that its name has, UTF-8 or not.</summary>
[CustomMarshaller(typeof(string), MarshalMode.ManagedToUnmanagedIn, typeof(PathMarshaller))]
internal static unsafe class PathMarshaller
{
    /// <summary>Makes a string of C.</summary>
    public static byte* ConvertToUnmanaged(string path)
    {
        byte[] bytes = NameText.TryEncode(path, out byte[] name) ? name : Encoding.UTF8.GetBytes(path);
        byte* text = (byte*)NativeMemory.Alloc((nuint)bytes.Length + 1);
        bytes.CopyTo(new Span<byte>(text, bytes.Length));
        text[bytes.Length] = 0;
        return text;
    }

    /// <summary>Frees it.</summary>
    public static void Free(byte* text) => NativeMemory.Free(text);
}
