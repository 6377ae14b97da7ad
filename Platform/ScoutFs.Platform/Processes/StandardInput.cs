using System;
using System.IO;
using System.Threading;

namespace ScoutFs.Platform.Processes;

/// <summary>Ends a child process with its parent, which holds the pipe of its standard input.</summary>
public static class StandardInput
{
    /// <summary>Returns a token that is also canceled when standard input closes.</summary>
    /// <remarks>Its source lives as long as the process, like the thread that reads.</remarks>
    public static CancellationToken CancelAtEof(CancellationToken cancellationToken)
    {
        var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        new Thread(() =>
        {
            try
            {
                Console.OpenStandardInput().CopyTo(Stream.Null);
            }
            catch (IOException)
            {
                // The same as end of file.
            }

            end.Cancel();
        })
        { IsBackground = true, Name = "until-eof" }.Start();
        return end.Token;
    }
}
