using System;
using System.Collections.Generic;
using ScoutFs.Testing.Windows.Recordings;
using ScoutFs.WinFsp.Host.Security;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Sample;

/// <summary>The files of a volume, as the recordings describe those that they were made with.</summary>
internal sealed class SampleTree
{
    private readonly StringComparer _names;
    private ulong _lastIndex;

    /// <param name="lines">One file a line: its path, kind, and what it holds.</param>
    public SampleTree(IEnumerable<string> lines, bool isCaseSensitive)
    {
        _names = isCaseSensitive ? StringComparer.Ordinal : StringComparer.OrdinalIgnoreCase;
        Root = null!;
        foreach (string line in lines)
            Load(new RecordedLine(line));
    }

    public SampleFile Root { get; private set; }

    public string Label { get; set; } = "TRACE";

    /// <summary>Descriptor of files that get none.</summary>
    public static byte[] OpenToAll { get; } = Sddl.Parse("O:BAG:BAD:P(A;OICI;FA;;;WD)").ToBytes();

    /// <summary>Looks a path up.</summary>
    /// <param name="status">Says which part is missing, or is a link.</param>
    public SampleFile? Find(string path, out int status)
    {
        string[] streamParts = path.Split(':');
        string[] parts = streamParts[0].Split('\\', StringSplitOptions.RemoveEmptyEntries);
        SampleFile file = Root;
        for (int i = 0; i < parts.Length; i++)
        {
            if (file.Reparse is not null)
            {
                status = STATUS_REPARSE;
                return null;
            }

            if (!file.IsDirectory || !file.Children.TryGetValue(parts[i], out SampleFile? child))
            {
                bool isLast = i == parts.Length - 1 && file.IsDirectory;
                status = isLast ? STATUS_OBJECT_NAME_NOT_FOUND : STATUS_OBJECT_PATH_NOT_FOUND;
                return null;
            }

            file = child;
        }

        status = STATUS_SUCCESS;
        if (streamParts.Length == 1 || file.Streams.TryGetValue(streamParts[1], out file!))
            return file;
        status = STATUS_OBJECT_NAME_NOT_FOUND;
        return null;
    }

    /// <summary>The directory that a name lies in, or would.</summary>
    public SampleFile? FindParent(string path, out string name, out int status)
    {
        int last = path.LastIndexOf('\\');
        name = path[(last + 1)..];
        SampleFile? parent = Find(path[..Math.Max(last, 1)], out status);
        if (status == STATUS_OBJECT_NAME_NOT_FOUND)
            status = STATUS_OBJECT_PATH_NOT_FOUND;
        return parent;
    }

    public SampleFile Add(SampleFile? parent, string name, bool isDirectory, uint attributes, ulong time)
    {
        var file = new SampleFile(_names)
        {
            Name = name,
            Parent = parent,
            IsDirectory = isDirectory,
            Attributes = attributes,
            Security = OpenToAll,
            Index = ++_lastIndex,
            Created = time,
            Accessed = time,
            Written = time,
            Changed = time,
        };
        parent?.Children.Add(name, file);
        return file;
    }

    public SampleFile AddStream(SampleFile main, string name, byte[] data)
    {
        var stream = new SampleFile(_names) { Name = name, Main = main, Data = data };
        main.Streams.Add(name, stream);
        return stream;
    }

    private void Load(RecordedLine line)
    {
        string path = RecordedText.ParseText(line.Words[0])!;
        if (line.Words[1] == "stream")
        {
            string[] parts = path.Split(':');
            AddStream(Find(parts[0], out _)!, parts[1], RecordedText.ParseData(line["data"]));
            return;
        }

        string name = "";
        SampleFile? parent = path == "\\" ? null : FindParent(path, out name, out _);
        SampleFile file = Add(
            parent, name, line.Words[1] == "directory", (uint)line.Number("attributes"), (ulong)RecordedText.T0);
        file.Security = Sddl.Parse(line.Text("sd")!).ToBytes();
        if (line.Has("data"))
            file.Data = RecordedText.ParseData(line["data"]);
        if (line.Has("reparse"))
            file.Reparse = Convert.FromHexString(line["reparse"]);
        foreach ((string eaName, byte[] value) in line.Attributes("ea"))
            file.Eas.Add(eaName, (value, false));
        if (parent is null)
            Root = file;
    }
}
