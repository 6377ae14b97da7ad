using System;
using System.IO;

namespace ScoutFs.Cli.SelfTest.Harness;

/// <summary>Keeps renaming one file and opening another, as other applications would during a check.</summary>
/// <remarks>WinFsp has one rename lock for a drive, so a rename that has to wait blocks all later opens.</remarks>
internal sealed class UnrelatedCalls : IDisposable
{
    private readonly CheckContext _test;
    private readonly BackgroundCall _renames;
    private readonly BackgroundCall _opens;
    private volatile bool _isStopped;

    /// <summary>Creates the two files in a directory, and starts the calls.</summary>
    /// <param name="test">The check.</param>
    /// <param name="directory">Where the files are.</param>
    public UnrelatedCalls(CheckContext test, string directory)
    {
        _test = test;
        string opened = Path.Join(directory, "opened");
        var (from, to) = (Path.Join(directory, "renamed1"), Path.Join(directory, "renamed2"));
        OsFiles.Put(opened, []);
        OsFiles.Put(from, []);
        _renames = Repeat(() =>
        {
            Expect.Succeeds(OsFiles.Rename(from, to), "rename of an unrelated file");
            (from, to) = (to, from);
        });
        _opens = Repeat(() =>
            BackgroundCall.Promptly("an open of an unrelated file", () => OsFiles.Open(opened).Dispose()));
    }

    /// <summary>Stops the calls, and fails the check if one has failed or an open was slow.</summary>
    public void Verify()
    {
        _isStopped = true;
        _opens.Join(_test.Token);
        _renames.Join(_test.Token);
    }

    /// <inheritdoc/>
    public void Dispose() => _isStopped = true;

    private BackgroundCall Repeat(Action call) => new(() =>
    {
        do
        {
            call();
            _test.Sleep(CheckContext.PollInterval);
        }
        while (!_isStopped);
    });
}
