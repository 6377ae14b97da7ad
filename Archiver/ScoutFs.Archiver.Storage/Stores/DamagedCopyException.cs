using System;

namespace ScoutFs.Archiver.Stores;

/// <summary>A copy is corrupt. A retry will not help, and its data must not be staged.</summary>
internal sealed class DamagedCopyException(string message) : Exception(message);
