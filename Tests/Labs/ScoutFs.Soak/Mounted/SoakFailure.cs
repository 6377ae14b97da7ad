using System;

namespace ScoutFs.Soak.Mounted;

/// <summary>Something that must not happen, told in full.</summary>
internal sealed class SoakFailure(string message) : Exception(message);
