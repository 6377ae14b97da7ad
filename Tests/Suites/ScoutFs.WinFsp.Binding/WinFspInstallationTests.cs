using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using Microsoft.Extensions.Logging;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Mounting;
using ScoutFs.Driver.WinFsp.Primitives;

namespace ScoutFs.WinFsp.Binding;

/// <summary>The front end with the assembly that WinFsp has installed. This program has no other one.</summary>
public sealed class WinFspInstallationTests
{
    private const string FileName = "winfsp-msil.dll";

    private static readonly string Installed = Path.Combine(AppContext.BaseDirectory, "installed");

    [Test]
    public void Assembly_WithAStrongName_TakesThePlaceOfTheReference()
    {
        Assert.That(File.Exists(Path.Combine(AppContext.BaseDirectory, FileName)), Is.False, "it is not shipped");
        var log = new EventLog();
        Assert.That(
            WinFspInstallation.FindFault(
                Installed, AssemblyLoadContext.Default, LoadNothing, static () => new Version(2, 2), log),
            Is.Null);
        Assert.That(log.Events, Is.Empty);

        // Whatever the front end uses must be there: all of its code is compiled.
        var types = typeof(WinFspMount).Assembly.GetTypes();
        foreach (var type in types.Where(static type => !type.ContainsGenericParameters))
        {
            const BindingFlags all = BindingFlags.DeclaredOnly | BindingFlags.Instance | BindingFlags.Static
                | BindingFlags.Public | BindingFlags.NonPublic;
            foreach (var method in type.GetMethods(all).Where(IsCompiled))
                RuntimeHelpers.PrepareMethod(method.MethodHandle);
        }

        var bound = types.Single(static type => type.Name == "WinFspFileSystem").BaseType!.Assembly;
        Assert.That(bound.Location, Is.EqualTo(Path.Combine(Installed, "bin", FileName)));
        Assert.That(bound.GetName().GetPublicKeyToken(), Has.Length.EqualTo(8));
    }

    [Test]
    public void WinFsp_ThatIsMissing_IsEvent1002()
    {
        Assert.That(EventOf(null), Is.EqualTo(1002));
        Assert.That(EventOf(Path.Combine(Installed, "elsewhere")), Is.EqualTo(1002));
    }

    [Test]
    public void WinFsp_WithoutItsNativeLibrary_IsEvent1002()
    {
        var log = new EventLog();
        var context = new AssemblyLoadContext("unused", isCollectible: true);
        Assert.That(
            WinFspInstallation.FindFault(Installed, context, NativeLibrary.Load, static () => new Version(2, 2), log),
            Does.Contain(Path.Combine(Installed, "bin", "winfsp-")));
        Assert.That(log.Events.Single(), Is.EqualTo(1002));
    }

    [Test]
    public void WinFsp_ThatIsUnsuitable_IsEvent1003()
    {
        Assert.That(EventOf(Installed, new Version(2, 0)), Is.EqualTo(1003));
        string root = Path.Combine(TestContext.CurrentContext.WorkDirectory, Guid.NewGuid().ToString("n"));
        string file = Path.Combine(Directory.CreateDirectory(Path.Combine(root, "bin")).FullName, FileName);
        File.WriteAllText(file, "no program");
        Assert.That(EventOf(root), Is.EqualTo(1003));
        File.Copy(typeof(WinFspMount).Assembly.Location, file, overwrite: true);
        Assert.That(EventOf(root), Is.EqualTo(1003), "another assembly");
        Directory.Delete(root, recursive: true);
    }

    [Test]
    public void WinFsp_StableVersion21_IsAcceptedWithAWarning()
    {
        var log = new EventLog();
        var context = new AssemblyLoadContext("unused", isCollectible: true);
        Assert.That(
            WinFspInstallation.FindFault(Installed, context, LoadNothing, static () => new Version(2, 1), log),
            Is.Null);
        Assert.That(log.Events.Single(), Is.EqualTo(1010));
        Assert.That(WinFspInstallation.Release, Is.EqualTo(new WinFspRelease(new Version(2, 1))));
    }

    // Building the native library takes a C compiler. The labs under Wine load it.
    private static nint LoadNothing(string library) => 0;

    private static bool IsCompiled(MethodInfo method) => !method.IsAbstract && !method.ContainsGenericParameters
        && method.GetMethodBody() is not null;

    // The event that says why it cannot be used.
    private static int EventOf(string? root, Version? version = null)
    {
        var log = new EventLog();
        var context = new AssemblyLoadContext("unused", isCollectible: true);
        Assert.That(
            WinFspInstallation.FindFault(root, context, LoadNothing, () => version ?? new Version(2, 2), log),
            Does.StartWith("WinFsp ").And.Contain("https://winfsp.dev"));
        return log.Events.Single();
    }

    private sealed class EventLog : ILogger
    {
        public List<int> Events { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter) => Events.Add(eventId.Id);
    }
}
