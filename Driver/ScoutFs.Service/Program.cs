using System;
using System.CommandLine;
using System.IO;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Hosting.WindowsServices;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.Grpc.Fencing;
using ScoutFs.Devices;
using ScoutFs.Hosting;
using ScoutFs.Platform.Permissions;
using ScoutFs.Platform.Processes;
using ScoutFs.Platform.Text;
using ScoutFs.Platform.Windows;
using ScoutFs.Service.Clusters;
using ScoutFs.Service.Supervision;
using ScoutFs.Service.Windows;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Service;

/// <summary>The program <c>scoutfsd</c>: one mount of one volume.</summary>
internal static class Program
{
    private static async Task<int> Main(string[] args)
    {
        using var encoding = Utf8Console.Enter();

        // The first signal ends it cleanly, the second without regard to who still uses the mount.
        using var stop = new CancellationTokenSource();
        using var force = new CancellationTokenSource();
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);

        // The terminal that it runs in is closed; in a session of its own there is none.
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Stop);
        using var sessionEnd = SessionEnd.Listen(() => Force(stop, force));
        var reporter = new StartReporter();
        var arguments = new NodeArguments();
        try
        {
            var parse = arguments.Parse(args);
            if (parse is null)
                return ExitCodes.Success;
            reporter.Attach(arguments.ReadyFd);
            return await RunAsync(arguments, parse, reporter, stop, force);
        }
        catch (NodeException exception)
        {
            reporter.Attach(arguments.ReadyFd);
            return Refuse(exception.Message, exception.ExitCode);
        }
        catch (UntrustedPathException exception)
        {
            reporter.Attach(arguments.ReadyFd);
            return Refuse(exception.Message, ExitCodes.Usage);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return Refuse("Told to end before the volume was mounted; nothing has changed.", ExitCodes.Failed);
        }

        int Refuse(string message, int exitCode)
        {
            // A service has nobody who reads what it prints.
            if (OperatingSystem.IsWindows() && exitCode == ExitCodes.Usage && WindowsServiceHelpers.IsWindowsService())
            {
                using var events = EventSource.Find();
                events?.CreateLogger("scoutfs").NotConfigured(message);
            }

            if (reporter.IsAwaited)
                reporter.Fail(message);
            else
                Console.Error.WriteLine(NameText.EscapeLines(message));
            return exitCode;
        }

        void Stop(PosixSignalContext context)
        {
            context.Cancel = true;
            if (stop.IsCancellationRequested)
                force.Cancel();
            else
                stop.Cancel();
        }
    }

    private static async Task<int> RunAsync(
        NodeArguments arguments,
        ParseResult parse,
        StartReporter reporter,
        CancellationTokenSource stop,
        CancellationTokenSource force)
    {
        var settings = arguments.ReadSettings(parse);
        if (arguments.IsService(parse))
            return await ServiceProgram.RunAsync(settings, arguments.ConfigurationFile(parse), force);
        var plan = arguments.Plan(parse, settings);
        if (arguments.IsCheck(parse))
        {
            if (OperatingSystem.IsWindows())
                DriveOptions.RequirePossible(plan.Options);
            return ExitCodes.Success;
        }

        using var log = new NodeLog(plan.Name, settings.Log, hasConsole: !reporter.IsAwaited);
        var logger = log.CreateLogger();
        try
        {
            return await MountAsync(arguments, plan, reporter, log, logger, stop, force);
        }
        catch (Exception exception) when (exception is NodeException or UntrustedPathException)
        {
            logger.NotMounted(exception.Message);
            reporter.Fail(exception.Message);
            return (exception as NodeException)?.ExitCode ?? ExitCodes.Usage;
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            logger.Fault(exception);
            reporter.Fail($"scoutfsd met a fault of its own: {exception.Message} {log.FilePath} has the details.");
            return ExitCodes.Failed;
        }
    }

    private static async Task<int> MountAsync(
        NodeArguments arguments,
        MountConfiguration plan,
        StartReporter reporter,
        NodeLog log,
        ILogger logger,
        CancellationTokenSource stop,
        CancellationTokenSource force)
    {
        logger.Starting(VolumeNode.Version, plan.Meta, plan.Data, plan.MountPoint);

        if (OperatingSystem.IsWindows())
        {
            DriveOptions.RequirePossible(plan.Options);
            WinFspFrontEnd.RequireWinFsp(logger);
            TimerResolution.Raise();
        }

        // Windows has no SIGTERM, so this is the only way to stop a node that still waits for its cluster.
        if (arguments.IsUntilEof && OperatingSystem.IsWindows())
            StopAtEof(stop, force);

        // So that no directory of somebody else's is in use for as long as the volume is mounted.
        Environment.CurrentDirectory = Path.GetPathRoot(AppContext.BaseDirectory)!;
        plan = await StoredOptions.ApplyAsync(plan, stop.Token);
        await using var meta = Open(plan.Meta, plan.Options);
        await using var data = Open(plan.Data, plan.Options);
        await using var node = new VolumeNode(plan, LocalMountRegistry.OfMachine(), TimeProvider.System, logger);
        await using var host = await AdminServer.StartAsync(plan, node, TimeProvider.System, log.Provider, stop.Token);
        await node.StartAsync(meta, data, fs => StartFrontEndAsync(fs, plan, logger, stop.Token), stop.Token);
        NodeLog.SetVolume(node.Id);
        logger.Listening(plan.SocketPath, plan.MetricsAddress?.ToString() ?? "no port");
        reporter.Succeed(plan, keepsInput: arguments.IsUntilEof);
        if (arguments.IsUntilEof && !OperatingSystem.IsWindows())
            StopAtEof(stop, force);
        using var memory = new MemoryTrimmer(
            node.MemoryLimitBytes, () => node.Counts.Operations, TimeProvider.System);
        int exitCode = await ServeAsync(node, plan, logger, stop.Token, force.Token);
        StartReporter.NotifySystemd("STOPPING=1");
        if (node.IsStuck)
        {
            // After the last answers; whatever hangs must not keep the devices.
            await host.DisposeAsync();
            log.Dispose();
            Environment.Exit(exitCode);
        }

        return exitCode;
    }

    // The archiver runs until the volume is unmounted, because the last applications may still wait for recalls.
    private static async Task<int> ServeAsync(
        VolumeNode node, MountConfiguration plan, ILogger logger, CancellationToken stop, CancellationToken force)
    {
        if (plan.Archiver.Length == 0)
            return await node.ServeAsync(stop, force);
        using var unmounted = new CancellationTokenSource();
        var archiver = new ArchiverSupervisor(ArchiverSupervisor.InstalledProgram, plan.Archiver, TimeProvider.System, logger)
            .RunAsync(unmounted.Token);
        try
        {
            return await node.ServeAsync(stop, force);
        }
        finally
        {
            await unmounted.CancelAsync();
            await archiver;
        }
    }

    private static Task<IFrontEnd> StartFrontEndAsync(
        FileSystem fs, MountConfiguration plan, ILogger logger, CancellationToken cancellationToken)
    {
        if (OperatingSystem.IsLinux())
            return Task.FromResult<IFrontEnd>(FuseFrontEnd.Start(fs, plan, logger));
        if (OperatingSystem.IsWindows())
            return WinFspFrontEnd.StartAsync(fs, plan, logger, cancellationToken);
        throw new NodeException(
            "Volumes can be mounted on Linux and Windows. Here, \"scoutfs volume\" reads and changes them without a "
            + "mount.");
    }

    // Exclusively, against tools that would write beside the mount, unless another node of this machine may do so. To a
    // disk that keeps registrations two nodes of one machine would be one.
    private static RawBlockDevice Open(string path, NodeOptions options)
    {
        bool isShared = options is { IsCluster: true, Fence: not FenceKind.Scsi };
        var opened = BlockDevices.Open(path, DeviceOpenOptions.ForWriting with
        {
            Exclusive = !isShared,
            HasOtherWriters = options.IsCluster,
            Discards = options.Discards,
        });
        return opened.Device ?? throw new NodeException(opened.Message);
    }

    private static void Force(CancellationTokenSource stop, CancellationTokenSource force)
    {
        force.Cancel();
        stop.Cancel();
    }

    private static void StopAtEof(CancellationTokenSource stop, CancellationTokenSource force) => new Thread(() =>
    {
        try
        {
            if (ReadUntilEnd())
                Force(stop, force);
            else
                stop.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The program is already exiting.
        }
    })
    { IsBackground = true, Name = "until-eof" }.Start();

    // True: the parent requests a forced unmount. All other input is ignored.
    private static bool ReadUntilEnd()
    {
        try
        {
            using var input = Console.OpenStandardInput();
            int read;
            do
                read = input.ReadByte();
            while (read is not (-1 or NodeProcess.ForceUnmount));
            return read != -1;
        }
        catch (IOException)
        {
            // As good as its end.
            return false;
        }
    }
}
