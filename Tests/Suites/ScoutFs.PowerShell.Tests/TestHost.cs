using System;
using System.Collections.Generic;
using System.Collections.ObjectModel;
using System.Globalization;
using System.Management.Automation;
using System.Management.Automation.Host;
using System.Security;

namespace ScoutFs.PowerShell.Tests;

/// <summary>The person at the keyboard: notes what is asked, and answers.</summary>
internal sealed class TestHost : PSHost
{
    private readonly TestInterface _interface = new();

    /// <summary>What was asked so far.</summary>
    public List<string> Questions => _interface.Questions;

    /// <summary>Phases of progress so far.</summary>
    public List<string> Progress => _interface.Progress;

    /// <summary>What cmdlets have said that they would do.</summary>
    public List<string> Plans => _interface.Plans;

    /// <summary>Answers yes from now on.</summary>
    public bool SaysYes
    {
        get => _interface.SaysYes;
        set => _interface.SaysYes = value;
    }

    public override CultureInfo CurrentCulture => CultureInfo.InvariantCulture;

    public override CultureInfo CurrentUICulture => CultureInfo.InvariantCulture;

    public override Guid InstanceId { get; } = Guid.NewGuid();

    public override string Name => "Test";

    public override PSHostUserInterface UI => _interface;

    public override Version Version { get; } = new(1, 0);

    public override void EnterNestedPrompt() => throw new NotSupportedException();

    public override void ExitNestedPrompt() => throw new NotSupportedException();

    public override void NotifyBeginApplication()
    {
        // Nothing to restore.
    }

    public override void NotifyEndApplication()
    {
        // Nothing to restore.
    }

    public override void SetShouldExit(int exitCode) => throw new NotSupportedException();

    private sealed class TestInterface : PSHostUserInterface
    {
        public List<string> Questions { get; } = [];

        public List<string> Progress { get; } = [];

        public List<string> Plans { get; } = [];

        public bool SaysYes { get; set; }

        public override PSHostRawUserInterface? RawUI => null;

        public override Dictionary<string, PSObject> Prompt(
            string caption, string message, Collection<FieldDescription> descriptions) =>
            throw new NotSupportedException();

        public override int PromptForChoice(
            string caption, string message, Collection<ChoiceDescription> choices, int defaultChoice)
        {
            Questions.Add($"{caption}: {message}");
            for (int i = 0; i < choices.Count; i++)
            {
                if (choices[i].Label.Replace("&", "", StringComparison.Ordinal) == (SaysYes ? "Yes" : "No"))
                    return i;
            }

            return defaultChoice;
        }

        public override PSCredential PromptForCredential(
            string caption, string message, string userName, string targetName) => throw new NotSupportedException();

        public override PSCredential PromptForCredential(
            string caption,
            string message,
            string userName,
            string targetName,
            PSCredentialTypes allowedCredentialTypes,
            PSCredentialUIOptions options) => throw new NotSupportedException();

        public override string ReadLine() => throw new NotSupportedException();

        public override SecureString ReadLineAsSecureString() => throw new NotSupportedException();

        public override void Write(string value)
        {
            // Results are taken as objects.
        }

        public override void Write(ConsoleColor foregroundColor, ConsoleColor backgroundColor, string value) =>
            Write(value);

        public override void WriteDebugLine(string message) => Write(message);

        public override void WriteErrorLine(string value) => Write(value);

        public override void WriteLine(string value)
        {
            if (value.StartsWith("What if:", StringComparison.Ordinal))
                Plans.Add(value);
        }

        public override void WriteProgress(long sourceId, ProgressRecord record) =>
            Progress.Add(record.StatusDescription);

        public override void WriteVerboseLine(string message) => Write(message);

        public override void WriteWarningLine(string message) => Write(message);
    }
}
