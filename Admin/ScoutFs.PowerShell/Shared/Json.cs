using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Runtime.Serialization.Json;
using System.Text;
using System.Xml;
using System.Xml.Linq;

namespace ScoutFs.PowerShell.Shared;

/// <summary>A read-only JSON value. A missing value reads as empty, 0 or false.</summary>
/// <remarks>It uses the JSON-to-XML reader, the only JSON reader that Windows PowerShell also has.</remarks>
internal readonly struct Json
{
    private const string Type = "type";

    private readonly XElement? _element;

    private Json(XElement? element) => _element = element;

    /// <summary>There is a value.</summary>
    public bool IsThere => _element is not null && (string?)_element.Attribute(Type) != "null";

    /// <summary>The value as text.</summary>
    public string Text => _element?.Value ?? "";

    /// <summary>The value as a number.</summary>
    public ulong Number => Text.Length == 0 ? 0 : ulong.Parse(Text, CultureInfo.InvariantCulture);

    /// <summary>The value as a number that may be negative.</summary>
    public long Signed => Text.Length == 0 ? 0 : long.Parse(Text, CultureInfo.InvariantCulture);

    /// <summary>The value is true.</summary>
    public bool IsTrue => Text == "true";

    /// <summary>The value as a time in milliseconds since 1970; null: 0 or nothing.</summary>
    public DateTime? Time => Signed == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(Signed).LocalDateTime;

    /// <summary>Values of an array.</summary>
    public IEnumerable<Json> Items => _element?.Elements().Select(item => new Json(item)) ?? [];

    /// <summary>Members of an object.</summary>
    public IEnumerable<KeyValuePair<string, Json>> Members =>
        _element?.Elements().Select(member => new KeyValuePair<string, Json>(NameOf(member), new Json(member))) ?? [];

    /// <summary>A member of an object.</summary>
    public Json this[string name] => new(_element?.Elements().FirstOrDefault(member => NameOf(member) == name));

    /// <summary>Reads a text.</summary>
    public static Json Parse(string text)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(text);
        using var reader = JsonReaderWriterFactory.CreateJsonReader(bytes, XmlDictionaryReaderQuotas.Max);
        return new Json(XElement.Load(reader));
    }

    /// <summary>An object on one line.</summary>
    /// <param name="members">Text, numbers, booleans, lists of text, objects made by <see cref="Object"/>; null is
    /// left out.</param>
    public static byte[] Line(params (string Name, object? Value)[] members)
    {
        using var stream = new MemoryStream();
        var encoding = new UTF8Encoding(false);
        using (var writer = JsonReaderWriterFactory.CreateJsonWriter(stream, encoding, ownsStream: false))
            Object("root", members).WriteTo(writer);
        stream.WriteByte((byte)'\n');
        return stream.ToArray();
    }

    /// <summary>An object inside of another.</summary>
    public static XElement Object(string name, params (string Name, object? Value)[] members) => new(
        name,
        new XAttribute(Type, "object"),
        members.Where(member => member.Value is not null).Select(member => Member(member.Name, member.Value!)));

    /// <summary>The value as a member of an object that is written.</summary>
    public XElement As(string name) => new(name, _element?.Attributes(), _element?.Nodes());

    private static XElement Member(string name, object value) => value switch
    {
        XElement element => element,
        bool flag => new XElement(name, new XAttribute(Type, "boolean"), flag),
        IEnumerable<string> items => new XElement(
            name, new XAttribute(Type, "array"), items.Select(item => Member("item", item))),
        IEnumerable<XElement> items => new XElement(name, new XAttribute(Type, "array"), items),
        _ => new XElement(name, Convert.ToString(value, CultureInfo.InvariantCulture)),
    };

    // Names that are invalid in XML are stored in an attribute.
    private static string NameOf(XElement member) => (string?)member.Attribute("item") ?? member.Name.LocalName;
}
