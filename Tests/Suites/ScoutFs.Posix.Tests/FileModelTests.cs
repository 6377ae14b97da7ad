using NUnit.Framework;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Posix.Tests;

/// <summary>One file under random operations, compared with an array of bytes.</summary>
public sealed class FileModelTests : PosixTests
{
    [TestCase(1, Reach.Cached, 256 * 1024)]
    [TestCase(2, Reach.Cached, 5 * 4096)]
    [TestCase(3, Reach.Cached, 4 * 1024 * 1024)]
    [TestCase(4, Reach.Direct, 256 * 1024)]
    public void File_UnderRandomOperations_HasTheBytesOfItsModel(int seed, Reach reach, int maxBytes)
    {
        var run = RandomRun.Of(seed, TestSize.Of(1000, 3000));
        using var machine = new FileMachine(Dir, run, reach, maxBytes, Traits);
        machine.Run();
    }
}
