using System;
using System.IO;
using System.IO.Pipes;
using System.Linq;
using System.Runtime.Versioning;
using System.Security;
using System.Security.Principal;

namespace ScoutFs.Archiver.Explorer;

/// <summary>The account at the other end of a pipe, as Windows reports it.</summary>
[SupportedOSPlatform("windows")]
internal static class PipeUser
{
    /// <summary>Returns the SID of the user, followed by those of its enabled groups. Call it after a read.</summary>
    /// <exception cref="IOException">The client is anonymous.</exception>
    public static byte[][] ListSids(NamedPipeServerStream pipe)
    {
        // This loads the assemblies, which a thread cannot do while it has the client's identification token.
        WindowsIdentity.GetCurrent().Dispose();
        WindowsIdentity? client = null;
        try
        {
            pipe.RunAsClient(() => client = WindowsIdentity.GetCurrent(ifImpersonating: true));
            return client?.User is { } user
                ? [.. (client.Groups ?? []).OfType<SecurityIdentifier>().Prepend(user).Select(BytesOf)]
                : throw new SecurityException();
        }
        catch (Exception exception) when (exception is SecurityException or UnauthorizedAccessException)
        {
            throw new IOException("Windows does not tell the archiver who you are. Ask an administrator.", exception);
        }
        finally
        {
            client?.Dispose();
        }
    }

    private static byte[] BytesOf(SecurityIdentifier sid)
    {
        byte[] bytes = new byte[sid.BinaryLength];
        sid.GetBinaryForm(bytes, 0);
        return bytes;
    }
}
