using System;
using System.Runtime.InteropServices;

namespace Fsp.Interop;

/// <summary>The result of an operation: its status and an operation-specific value.</summary>
[StructLayout(LayoutKind.Sequential)]
public struct IoStatusBlock
{
    public IntPtr Status;
    public IntPtr Information;
}
