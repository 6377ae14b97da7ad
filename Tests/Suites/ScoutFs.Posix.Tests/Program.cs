using System.Threading.Tasks;
using Microsoft.Testing.Platform.Builder;

namespace ScoutFs.Posix.Tests;

/// <summary>The test program, which also plays the second process that some tests need.</summary>
internal static class Program
{
    public static async Task<int> Main(string[] arguments)
    {
        if (arguments is [PeerProgram.Verb])
            return PeerProgram.Serve();
        ITestApplicationBuilder builder = await TestApplication.CreateBuilderAsync(arguments);
        SelfRegisteredExtensions.AddSelfRegisteredExtensions(builder, arguments);
        using ITestApplication application = await builder.BuildAsync();
        return await application.RunAsync();
    }
}
