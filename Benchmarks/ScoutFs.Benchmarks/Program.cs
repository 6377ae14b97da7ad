using System;
using System.Linq;
using System.Threading.Tasks;
using BenchmarkDotNet.Columns;
using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Diagnosers;
using BenchmarkDotNet.Environments;
using BenchmarkDotNet.Jobs;
using BenchmarkDotNet.Reports;
using BenchmarkDotNet.Running;
using BenchmarkDotNet.Toolchains;
using BenchmarkDotNet.Toolchains.CsProj;
using BenchmarkDotNet.Toolchains.DotNetCli;
using Perfolizer.Horology;
using ScoutFs.Benchmarks.Latency;

namespace ScoutFs.Benchmarks;

/// <summary>Runs the benchmarks named on the command line; see docs/internals/performance.md.</summary>
internal static class Program
{
    private static async Task<int> Main(string[] args)
    {
        switch (args.FirstOrDefault())
        {
            case EndToEnd.Verb: return await EndToEnd.RunAsync(args[1..]);
            case EngineRates.Verb: return await EngineRates.RunAsync(args[1..]);
            case ThreadScaling.Verb: return await ThreadScaling.RunAsync();
            case EngineCurve.Verb: return await EngineCurve.RunAsync(args[1..]);
            case EngineTransfers.Verb: return await EngineTransfers.RunAsync(args[1..]);
            case EngineOverwrites.Verb: return await EngineOverwrites.RunAsync(args[1..]);
            case EngineOnDisk.Verb: return await EngineOnDisk.RunAsync(args[1..]);
            case ArchiveRates.Verb: return await ArchiveRates.RunAsync(args[1..]);
            case ClusterRates.Verb: return await ClusterRates.RunAsync(args[1..]);
            case CreateRates.Verb: return await CreateRates.RunAsync(args[1..]);
            case NodeRates.Verb: return await NodeRates.RunAsync(args[1..]);
            case LockRates.Verb: return await LockRates.RunAsync();
            case LatencyRates.Verb: return await LatencyRates.RunAsync(args[1..]);
            case BuildComparison.Verb: return await BuildComparison.RunAsync(args[1..]);
            case WindowsRates.Verb: return await WindowsRates.RunAsync(args[1..]);
        }

        bool allRan = true;
        foreach (var summary in BenchmarkSwitcher.FromAssembly(typeof(Program).Assembly).Run(args, MakeConfig()))
            allRan &= !summary.HasCriticalValidationErrors && summary.Reports.All(report => report.Success);
        return allRan ? 0 : 1;
    }

    /// <summary>The default configuration: short iterations and allocation counts.</summary>
    /// <remarks>Each benchmark runs in its own process; docs/internals/performance.md explains why.</remarks>
    private static ManualConfig MakeConfig() => ManualConfig.Create(DefaultConfig.Instance)
        .AddJob(Job.Default
            .WithIterationTime(TimeInterval.FromMilliseconds(250))
            .WithRuntime(CoreRuntime.Core10_0)
            .WithToolchain(MakeToolchain())
            .WithWarmupCount(4)
            .WithMaxIterationCount(20)
            .AsDefault())
        .WithBuildTimeout(TimeSpan.FromMinutes(15))
        .HideColumns(Column.Runtime)
        .AddDiagnoser(MemoryDiagnoser.Default)
        .WithSummaryStyle(SummaryStyle.Default.WithRatioStyle(RatioStyle.Value));

    // BenchmarkDotNet rejects runtimes after .NET 10. So the job names that one, and this toolchain builds for ours.
    private static Toolchain MakeToolchain()
    {
        string framework = $"net{Environment.Version.ToString(2)}";
        return new(
            framework,
            new CsProjGenerator(framework, null!, null!, null!),
            new DotNetCliBuilder(framework),
            new DotNetCliExecutor(null!));
    }
}
