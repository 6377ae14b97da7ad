using System;
using System.Collections.Generic;
using System.CommandLine;
using System.ComponentModel;
using System.Linq;
using System.Management.Automation;
using System.Reflection;
using System.Text;
using System.Xml;
using System.Xml.Linq;
using ScoutFs.Cli;

namespace ScoutFs.PowerShell.Tests;

/// <summary>Makes the help of all cmdlets, in the format of PowerShell (MAML): from their attributes, and from the help
/// of the command line where a cmdlet or parameter does the same.</summary>
internal static class HelpDocument
{
    private static readonly XNamespace Msh = "http://msh";
    private static readonly XNamespace Maml = "http://schemas.microsoft.com/maml/2004/10";
    private static readonly XNamespace Command = "http://schemas.microsoft.com/maml/dev/command/2004/10";
    private static readonly XNamespace Dev = "http://schemas.microsoft.com/maml/dev/2004/10";

    // Parameters that the engine adds, and explains itself only where there is no other help.
    private static readonly Dictionary<string, string> Added = new(StringComparer.Ordinal)
    {
        ["WhatIf"] = "Say what would be done, and change nothing.",
        ["Confirm"] = "Ask before anything is changed; -Confirm:$false never asks.",
    };

    /// <summary>The whole document.</summary>
    public static string Write(IEnumerable<CmdletInfo> cmdlets)
    {
        var root = new XElement(
            Msh + "helpItems",
            new XAttribute("schema", "maml"),
            new XAttribute(XNamespace.Xmlns + "maml", Maml),
            new XAttribute(XNamespace.Xmlns + "command", Command),
            new XAttribute(XNamespace.Xmlns + "dev", Dev),
            cmdlets.OrderBy(cmdlet => cmdlet.Name, StringComparer.Ordinal).Select(Describe));
        var text = new StringBuilder();
        using (var writer = XmlWriter.Create(text, new XmlWriterSettings
        {
            Indent = true,
            IndentChars = "  ",
            NewLineChars = "\n",
            OmitXmlDeclaration = true,
        }))
        {
            root.Save(writer);
        }

        return $"<?xml version=\"1.0\" encoding=\"utf-8\"?>\n{text}\n";
    }

    /// <summary>Examples of a cmdlet: what to type, and what it does.</summary>
    public static IEnumerable<(string Code, string Meaning)> ExamplesOf(CmdletInfo cmdlet) =>
        AttributesOf(cmdlet.ImplementingType, "ExampleAttribute")
            .Select(example => (Text(example, "Code"), Text(example, "Meaning")));

    /// <summary>What a cmdlet does.</summary>
    public static string DescriptionOf(CmdletInfo cmdlet) =>
        string.Join(' ', new[]
        {
            SharedText(cmdlet.ImplementingType),
            cmdlet.ImplementingType.GetCustomAttribute<DescriptionAttribute>()?.Description,
        }.OfType<string>());

    /// <summary>What a parameter means.</summary>
    public static string DescriptionOf(CmdletInfo cmdlet, string parameter)
    {
        if (Added.TryGetValue(parameter, out string? added))
            return added;
        var property = cmdlet.ImplementingType.GetProperty(parameter)!;
        return property.GetCustomAttributes<ParameterAttribute>()
            .Select(attribute => attribute.HelpMessage)
            .FirstOrDefault(text => !string.IsNullOrEmpty(text)) ?? SharedText(property) ?? "";
    }

    private static XElement Describe(CmdletInfo cmdlet)
    {
        string text = DescriptionOf(cmdlet);
        int end = text.IndexOf(". ", StringComparison.Ordinal);
        var sets = cmdlet.ParameterSets.Select(set => new XElement(
            Command + "syntaxItem",
            new XElement(Maml + "name", cmdlet.Name),
            Own(set.Parameters).Select(parameter => Describe(cmdlet, parameter, isInSyntax: true))));
        var parameters = Own(cmdlet.ParameterSets.SelectMany(set => set.Parameters))
            .GroupBy(parameter => parameter.Name)
            .OrderBy(group => group.Key, StringComparer.Ordinal)
            .Select(group => Describe(cmdlet, group.First(), isInSyntax: false));
        return new XElement(
            Command + "command",
            new XElement(
                Command + "details",
                new XElement(Command + "name", cmdlet.Name),
                Paragraph(Maml + "description", end < 0 ? text : text[..(end + 1)]),
                new XElement(Command + "verb", cmdlet.Verb),
                new XElement(Command + "noun", cmdlet.Noun)),
            Paragraph(Maml + "description", text),
            new XElement(Command + "syntax", sets),
            new XElement(Command + "parameters", parameters),
            new XElement(Command + "returnValues", cmdlet.OutputType.Select(type => new XElement(
                Command + "returnValue", new XElement(Dev + "type", new XElement(Maml + "name", type.Name))))),
            new XElement(Command + "examples", ExamplesOf(cmdlet).Select((example, i) => new XElement(
                Command + "example",
                new XElement(Maml + "title", $"Example {i + 1}: {example.Meaning}"),
                new XElement(Dev + "code", example.Code),
                new XElement(Dev + "remarks", new XElement(Maml + "para"))))));
    }

    private static XElement Describe(CmdletInfo cmdlet, CommandParameterInfo parameter, bool isInSyntax)
    {
        var inputs = new List<string>();
        if (parameter.ValueFromPipeline)
            inputs.Add("ByValue");
        if (parameter.ValueFromPipelineByPropertyName)
            inputs.Add("ByPropertyName");
        var type = Nullable.GetUnderlyingType(parameter.ParameterType) ?? parameter.ParameterType;
        return new XElement(
            Command + "parameter",
            new XAttribute("required", parameter.IsMandatory),
            new XAttribute("position", parameter.Position < 0 ? "named" : parameter.Position),
            new XAttribute("pipelineInput", inputs.Count == 0 ? "false" : $"true ({string.Join(", ", inputs)})"),
            new XAttribute("aliases", parameter.Aliases.Count == 0 ? "none" : string.Join(", ", parameter.Aliases)),
            new XAttribute("globbing", parameter.Attributes.OfType<SupportsWildcardsAttribute>().Any()),
            new XElement(Maml + "name", parameter.Name),
            isInSyntax ? null : Paragraph(Maml + "description", DescriptionOf(cmdlet, parameter.Name)),
            type == typeof(SwitchParameter)
                ? null
                : new XElement(Command + "parameterValue", new XAttribute("required", "true"), type.Name));
    }

    private static IEnumerable<CommandParameterInfo> Own(IEnumerable<CommandParameterInfo> parameters) => parameters
        .Where(parameter => !Cmdlet.CommonParameters.Contains(parameter.Name));

    private static XElement Paragraph(XName name, string text) => new(name, new XElement(Maml + "para", text));

    // "mkfs", "mkfs --force", "mkfs META" or "cert node NAME" in the help of the command line, in the words of cmdlets.
    private static string? SharedText(MemberInfo member)
    {
        if (AttributesOf(member, "SameAsAttribute").FirstOrDefault() is not { } same)
            return null;
        string[] words = Text(same, "CommandLine").Split(' ');
        System.CommandLine.Command command = Program.CreateRoot();
        int depth = 0;
        while (depth < words.Length && Find(command, words[depth]) is { } inner)
            (command, depth) = (inner, depth + 1);
        string? text = depth == words.Length
            ? command.Description
            : command.Options.Cast<Symbol>()
                .Concat(command.Arguments)
                .Single(part => part.Name == words[depth])
                .Description;
        var commandWords = same.GetType().Assembly.GetType("ScoutFs.PowerShell.Shared.CommandWords")!;
        return (string)commandWords.GetMethod("Translate")!.Invoke(null, [text ?? ""])!;

        static System.CommandLine.Command? Find(System.CommandLine.Command command, string name) =>
            command.Subcommands.SingleOrDefault(inner => inner.Name == name);
    }

    // The module was loaded by PowerShell; nothing is compiled against it.
    private static IEnumerable<object> AttributesOf(MemberInfo member, string name) =>
        member.GetCustomAttributes(inherit: false).Where(attribute => attribute.GetType().Name == name);

    private static string Text(object attribute, string property) =>
        (string)attribute.GetType().GetProperty(property)!.GetValue(attribute)!;
}
