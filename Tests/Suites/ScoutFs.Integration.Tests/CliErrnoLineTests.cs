using System;
using System.IO;
using System.Threading.Tasks;
using Grpc.Core;
using NUnit.Framework;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Shared;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Integration.Tests;

/// <summary>A failure ends in "Input/output error" only if I/O has failed, or as in Linux scoutfs.</summary>
internal sealed class CliErrnoLineTests
{
    [TestCase(StatusCode.FailedPrecondition, 0, ExpectedResult = "")]
    [TestCase(StatusCode.InvalidArgument, 0, ExpectedResult = "")]
    [TestCase(StatusCode.DeadlineExceeded, 0, ExpectedResult = "")]
    [TestCase(StatusCode.Unavailable, 0, ExpectedResult = "")]
    [TestCase(StatusCode.Aborted, 116, ExpectedResult = "")]
    [TestCase(StatusCode.NotFound, 2, ExpectedResult = "scoutfs: x failed: No such file or directory (2)\n")]
    [TestCase(StatusCode.DataLoss, 0, ExpectedResult = "scoutfs: x failed: Input/output error (5)\n")]
    public Task<string> Run_RefusedByANode_AddsNoFalseErrno(StatusCode code, int errno) =>
        LastLineAsync(new NodeAdminException(code, "Why.") { Errno = errno }, isOfLinux: false);

    [TestCase(false, ExpectedResult = "")]
    [TestCase(true, ExpectedResult = "scoutfs: x failed: Input/output error (5)\n")]
    public Task<string> Run_OnADeviceWithoutAVolume_HasTheErrnoOnlyAsInLinux(bool isOfLinux) =>
        LastLineAsync(new VolumeException(FsError.Corrupt, "Why."), isOfLinux);

    [TestCase(-1, ExpectedResult = "")]
    [TestCase(5, ExpectedResult = "scoutfs: x failed: Input/output error (5)\n")]
    public Task<string> Run_OfAFileOperation_HasTheErrnoOnlyIfItIsReal(int number) =>
        LastLineAsync(new IOException("Why.", number), isOfLinux: false);

    private static async Task<string> LastLineAsync(Exception failure, bool isOfLinux)
    {
        using var output = new MemoryStream();
        await using var error = new StringWriter { NewLine = "\n" };
        var console = new CliConsole(output, error, false, false, TimeProvider.System);
        Assert.That(await CliErrors.RunAsync("x", console, 1, () => throw failure, isOfLinux), Is.EqualTo(1));
        Assert.That(error.ToString(), Does.StartWith("Why.\n"));
        return error.ToString()["Why.\n".Length..];
    }
}
