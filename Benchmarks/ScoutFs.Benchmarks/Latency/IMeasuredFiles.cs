using System;
using System.Collections.Generic;

namespace ScoutFs.Benchmarks.Latency;

/// <summary>How a workload opens a file.</summary>
internal enum OpenKind
{
    /// <summary>A new file, for writing.</summary>
    Create,

    /// <summary>An existing file, for writing only.</summary>
    Write,

    /// <summary>For reading only.</summary>
    Read,

    /// <summary>For reading and writing.</summary>
    ReadWrite,

    /// <summary>For reading with direct I/O.</summary>
    Direct,
}

/// <summary>A filesystem that the workloads run on. Paths are relative to its root and use slashes.</summary>
/// <remarks>Thread-safe. All calls block, and throw if they fail.</remarks>
internal interface IMeasuredFiles
{
    /// <summary>Creates a directory.</summary>
    void CreateDirectory(string path);

    /// <summary>Returns the names in a directory, in the order of the filesystem.</summary>
    IReadOnlyList<string> List(string path);

    /// <summary>Opens a file.</summary>
    IMeasuredFile Open(string path, OpenKind kind);

    /// <summary>Reads the attributes of a file by its path.</summary>
    void Stat(string path);

    /// <summary>Makes all changes durable.</summary>
    void Sync();

    /// <summary>Prepares the host for a workload that passes this much data through its caches.</summary>
    void PrepareCache(long bytes);
}

/// <summary>An open file. Buffers must be aligned and in native memory.</summary>
internal interface IMeasuredFile : IDisposable
{
    /// <summary>Fills the buffer, or reads up to EOF. Returns the number of bytes.</summary>
    int Read(long offset, IntPtr buffer, int length);

    /// <summary>Writes the whole buffer.</summary>
    void Write(long offset, IntPtr buffer, int length);

    /// <summary>Makes the file durable.</summary>
    void Sync();
}
