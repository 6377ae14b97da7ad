using System;
using System.Runtime.InteropServices;
using System.Runtime.InteropServices.Marshalling;

namespace ScoutFs.Testing.Syscalls;

/// <summary>
/// Hands strings to the kernel one byte a character. Names are bytes there, and so tests can write any of them:
/// <c>"\xff"</c> is the name of one byte that no encoding knows.
/// </summary>
[CustomMarshaller(typeof(string), MarshalMode.ManagedToUnmanagedIn, typeof(ManagedToUnmanagedIn))]
internal static unsafe class ByteStringMarshaller
{
    public ref struct ManagedToUnmanagedIn
    {
        private byte* _text;
        private bool _isAllocated;

        public static int BufferSize => 320;

        public void FromManaged(string? text, Span<byte> buffer)
        {
            if (text is null)
                return;
            if (text.Length >= buffer.Length)
            {
                _text = (byte*)NativeMemory.Alloc((nuint)text.Length + 1);
                _isAllocated = true;
                buffer = new Span<byte>(_text, text.Length + 1);
            }
            else
            {
                // The generated code has the buffer on its stack.
                _text = (byte*)System.Runtime.CompilerServices.Unsafe.AsPointer(ref buffer[0]);
            }

            for (int i = 0; i < text.Length; i++)
                buffer[i] = checked((byte)text[i]);
            buffer[text.Length] = 0;
        }

        public readonly byte* ToUnmanaged() => _text;

        public readonly void Free()
        {
            if (_isAllocated)
                NativeMemory.Free(_text);
        }
    }
}
