using System;
using System.Security.Cryptography;
using System.Threading;

namespace ScoutFs.Archiver.Primitives;

/// <summary>The only source of random values, so that a simulation can repeat a run.</summary>
internal static class UniqueIds
{
    /// <summary>Replaces the system's generator for the current asynchronous flow.</summary>
    public static AsyncLocal<Func<Guid>?> Source { get; } = new();

    /// <summary>A version 4 UUID.</summary>
    public static Guid New() => Source.Value?.Invoke() ?? Guid.NewGuid();

    /// <summary>Up to 32 bytes for a cryptographic key.</summary>
    public static byte[] NewSecret(int length) => Source.Value is { } simulated
        ? SHA256.HashData(simulated().ToByteArray())[..length]
        : RandomNumberGenerator.GetBytes(length);
}
