using System;

namespace ScoutFs.Platform.Permissions;

/// <summary>A privileged process refused a path that an unprivileged account can control.</summary>
/// <param name="message">Names the path, the account and the commands that fix it.</param>
public sealed class UntrustedPathException(string message) : UnauthorizedAccessException(message);
