using System;
using System.Threading.Tasks;

namespace ScoutFs.Integration.Tests.Programs;

/// <summary>How a call of a program ended.</summary>
internal enum Outcome
{
    Done,
    Missing,
    Exists,
    NotEmpty,
    BadName,
}

/// <summary>What a program learns of a file.</summary>
internal readonly record struct KnownFile(long SizeBytes, long AllocatedBytes, DateTime Read, DateTime Written);

/// <summary>Files as programs of one system use them. Names have slashes between them, on Windows, too.</summary>
internal interface IProgramFiles : IAsyncDisposable
{
    /// <summary>Makes a file that must not exist.</summary>
    Outcome Create(string name);

    /// <summary>Makes or empties a file, and writes it.</summary>
    void Write(string name, ReadOnlySpan<byte> contents);

    /// <summary>All of a file.</summary>
    byte[] Read(string name);

    /// <summary>Opens a file that others may read, write, rename and delete meanwhile.</summary>
    IProgramFile Open(string name);

    Outcome Delete(string name);

    Outcome MakeFolder(string name);

    Outcome RemoveFolder(string name);

    /// <summary>Renames a file or folder.</summary>
    Outcome Rename(string name, string newName, bool replaces = false);

    /// <summary>Makes a symbolic link to a file in the same folder.</summary>
    void MakeLink(string name, string target);

    string[] List(string folder);

    KnownFile Look(string name);

    void SetTimes(string name, DateTime read, DateTime written);

    /// <summary>Does something as a program of its own does.</summary>
    Task StartAsync(Action work);
}

/// <summary>An open file.</summary>
internal interface IProgramFile : IDisposable
{
    byte[] Read(long offset, int count);

    void Write(long offset, ReadOnlySpan<byte> contents);

    void SetSize(long size);
}
