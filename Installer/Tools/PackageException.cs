using System;

namespace ScoutFs.Installer.Tools;

/// <summary>The installer cannot be built; the message says why and what to do.</summary>
internal sealed class PackageException(string message) : Exception(message);
