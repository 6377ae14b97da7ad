using System;

namespace ScoutFs.Archiver.Deleting;

/// <summary>A restore, a new retention or another cleaning has outdated what a cleaning has read. It starts again.
/// </summary>
internal sealed class StaleCleaningException : Exception;
