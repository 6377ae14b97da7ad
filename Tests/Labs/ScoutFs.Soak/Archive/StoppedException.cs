using System;

namespace ScoutFs.Soak.Archive;

/// <summary>A thread has nothing more to do: the node is dead, or a failure was found.</summary>
internal sealed class StoppedException : Exception;
