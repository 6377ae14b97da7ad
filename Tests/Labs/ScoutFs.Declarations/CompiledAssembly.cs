using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;

namespace ScoutFs.Declarations;

/// <summary>Reads the Windows declarations of an assembly. Its PDB gives source files and local constants.</summary>
/// <remarks>Linux and Windows lay out structures alike on x64, so this runs on either.</remarks>
internal sealed partial class CompiledAssembly : IDisposable
{
    private const BindingFlags InstanceFields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    // The PDB record with the source files of a type that has no code.
    private static readonly Guid TypeDocuments = new("932e74bc-dba9-4478-8d46-0f32a7bab3d3");

    private readonly string _path;
    private readonly PEReader _image;
    private readonly MetadataReaderProvider _pdb;
    private readonly MetadataReader _metadata;
    private readonly MetadataReader _symbols;

    public CompiledAssembly(string path)
    {
        _path = path;
        _image = new PEReader(File.OpenRead(path));
        _ = _image.TryOpenAssociatedPortablePdb(
            path, file => File.Exists(file) ? File.OpenRead(file) : null, out var pdb, out _);
        _pdb = pdb ?? throw new FileNotFoundException($"{path} has no PDB. Run: dotnet run build.cs build");
        _metadata = _image.GetMetadataReader();
        _symbols = _pdb.GetMetadataReader();
    }

    private Module Module => Assembly.LoadFrom(_path).ManifestModule;

    /// <summary>A source file with such a path or text makes its types Windows code, as an import does.</summary>
    [GeneratedRegex(
        """
        \A.*(?:WinFsp|[/.]Windows) | \bconst\ \w+\ \w*Windows | \[SupportedOSPlatform\("windows"\) |
        (?<!\.)(?:Kernel32|Win32|WindowsNative)\. | IDiskIoctls | HResult | \b(?:IOCTL|FSCTL|STORAGE)_[A-Z]
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex WindowsCode { get; }

    /// <summary>The structures of a source file with this text may be passed to the OS.</summary>
    [GeneratedRegex(@"\[(?:StructLayout|DllImport|LibraryImport)")]
    private static partial Regex Interop { get; }

    [GeneratedRegex("^[A-Z]+(?:_[A-Z0-9]+)+$")]
    private static partial Regex SdkSpelling { get; }

    public void Dispose()
    {
        _pdb.Dispose();
        _image.Dispose();
    }

    /// <summary>Returns the integer constants, GUIDs, structures and imports of Windows code.</summary>
    public IEnumerable<Declaration> Read()
    {
        foreach (var family in _metadata.TypeDefinitions.GroupBy(Outermost))
        {
            string[] sources =
            [
                .. family.SelectMany(DocumentsOf).Distinct()
                    .Select(document => _symbols.GetString(_symbols.GetDocument(document).Name))
                    .Where(file => !file.Contains("/artifacts/obj/", StringComparison.Ordinal))
                    .Select(ReadSource),
            ];
            var methods = family.SelectMany(type => _metadata.GetTypeDefinition(type).GetMethods());
            if (!sources.Any(WindowsCode.IsMatch) && !methods.Any(IsWindowsImport))
                continue;
            foreach (var declaration in family.SelectMany(type => Read(type, sources.Any(Interop.IsMatch))))
                yield return declaration;
        }
    }

    /// <summary>Returns a line with the file's path in the repository, and its text.</summary>
    /// <param name="recorded">The path in the PDB, which may start with another root.</param>
    private static string ReadSource(string recorded)
    {
        string[] parts = recorded.Split('/', StringSplitOptions.RemoveEmptyEntries);
        string path = parts.Select((_, start) => string.Join('/', parts[start..])).FirstOrDefault(File.Exists)
            ?? throw new FileNotFoundException($"{recorded} no longer exists. Run: dotnet run build.cs build");
        return $"{path}\n{File.ReadAllText(path)}";
    }

    private static Declaration? ReadConstant(string owner, string name, ConstantTypeCode type, BlobReader blob)
    {
        if (type is < ConstantTypeCode.SByte or > ConstantTypeCode.UInt64)
            return null;

        // The SDK gives many 32-bit values the other signedness.
        string cast = type >= ConstantTypeCode.Int64 ? "(long long)" : "(unsigned)";
        string value = string.Create(CultureInfo.InvariantCulture, $"0x{blob.ReadConstant(type):x}");
        return new Declaration(
            owner, name, value, sdk => $"{cast}({sdk}) == {cast}{value}", SdkSpelling.IsMatch(name) ? name : null);
    }

    private static Declaration DescribeGuid(string owner, FieldInfo field)
    {
        var value = (Guid)field.GetValue(null)!;
        return new Declaration(owner, field.Name, value.ToString(), sdk => $"same({sdk}, {value:X})");
    }

    private static Declaration DescribeImport(string owner, string entryPoint, MethodInfo method)
    {
        string sizes = string.Join(
            ", ", method.GetParameters().Prepend(method.ReturnParameter).Select(item => SizeOf(item.ParameterType)));
        return new Declaration(
            owner,
            entryPoint + "()",
            $"a result and parameters of {sizes} bytes",
            sdk => $"__is_same(decltype(signature(&{sdk})), Sizes<{sizes}>)",
            entryPoint);
    }

    private static IEnumerable<Declaration> DescribeStructure(string owner, Type type)
    {
        int size = Marshal.SizeOf(type);
        yield return new Declaration(owner, "struct", $"{size} bytes", sdk => $"sizeof({sdk}) == {size}");
        foreach (var field in type.GetFields(InstanceFields))
        {
            var (offset, bytes) = (Marshal.OffsetOf(type, field.Name), SizeOf(field.FieldType));

            // The field of a record is named <Property>k__BackingField.
            yield return new Declaration(
                owner,
                field.Name.TrimStart('<').Split('>')[0],
                $"{bytes} bytes at offset {offset}",
                sdk => $"AT({sdk}) == {offset} && BYTES({sdk}) == {bytes}");
        }
    }

    private static int SizeOf(Type type) => type == typeof(void) ? 0
        : !type.IsValueType ? nint.Size
        : Marshal.SizeOf(type.IsEnum ? type.GetEnumUnderlyingType() : type);

    private IEnumerable<Declaration> Read(TypeDefinitionHandle handle, bool isInterop)
    {
        var type = _metadata.GetTypeDefinition(handle);
        string owner = NameOf(handle);
        bool isGenerated = _metadata.GetString(type.Name).StartsWith('<');
        List<Declaration?> found = [];
        foreach (var fieldHandle in type.GetFields())
        {
            var field = _metadata.GetFieldDefinition(fieldHandle);
            if (!field.GetDefaultValue().IsNil)
            {
                var constant = _metadata.GetConstant(field.GetDefaultValue());
                found.Add(ReadConstant(
                    owner, _metadata.GetString(field.Name), constant.TypeCode,
                    _metadata.GetBlobReader(constant.Value)));
            }
            else if (field.Attributes.HasFlag(FieldAttributes.Static) && IsGuid(field))
            {
                found.Add(DescribeGuid(owner, Module.ResolveField(MetadataTokens.GetToken(fieldHandle))!));
            }
        }

        foreach (var method in type.GetMethods())
        {
            found.AddRange(
                _symbols.GetLocalScopes(method)
                    .SelectMany(scope => _symbols.GetLocalScope(scope).GetLocalConstants())
                    .Select(constant => ReadLocal(owner, _symbols.GetLocalConstant(constant))));
            if (IsWindowsImport(method))
            {
                var import = _metadata.GetMethodDefinition(method).GetImport();
                var loaded = (MethodInfo)Module.ResolveMethod(MetadataTokens.GetToken(method))!;
                found.Add(DescribeImport(owner, _metadata.GetString(import.Name), loaded));
            }
        }

        if (isInterop && !isGenerated && IsType(type.BaseType, nameof(ValueType)))
            found.AddRange(DescribeStructure(owner, Module.ResolveType(MetadataTokens.GetToken(handle))));
        return found.OfType<Declaration>();
    }

    private Declaration? ReadLocal(string owner, LocalConstant constant)
    {
        var blob = _symbols.GetBlobReader(constant.Signature);
        var type = (ConstantTypeCode)blob.ReadByte();
        return ReadConstant(owner, _symbols.GetString(constant.Name), type, blob);
    }

    private bool IsWindowsImport(MethodDefinitionHandle method)
        => _metadata.GetMethodDefinition(method).GetImport().Module is { IsNil: false } library
            && !_metadata.StringComparer.StartsWith(_metadata.GetModuleReference(library).Name, "lib");

    private bool IsGuid(FieldDefinition field)
    {
        var signature = _metadata.GetBlobReader(field.Signature);
        _ = signature.ReadSignatureHeader();
        return signature.ReadSignatureTypeCode() == SignatureTypeCode.TypeHandle
            && IsType(signature.ReadTypeHandle(), nameof(Guid));
    }

    private bool IsType(EntityHandle type, string name) => type.Kind == HandleKind.TypeReference
        && _metadata.StringComparer.Equals(_metadata.GetTypeReference((TypeReferenceHandle)type).Name, name);

    private TypeDefinitionHandle Outermost(TypeDefinitionHandle type)
        => _metadata.GetTypeDefinition(type).GetDeclaringType() is { IsNil: false } outer ? Outermost(outer) : type;

    // The constants of lambdas and async methods belong to the type in the source, not to the generated one.
    private string NameOf(TypeDefinitionHandle handle)
    {
        var type = _metadata.GetTypeDefinition(handle);
        string name = _metadata.GetString(type.Name);
        if (type.IsNested)
            return NameOf(type.GetDeclaringType()) + (name.StartsWith('<') ? "" : $".{name}");
        return $"{_metadata.GetString(type.Namespace)}.{name}".Replace("ScoutFs.", "", StringComparison.Ordinal);
    }

    private IEnumerable<DocumentHandle> DocumentsOf(TypeDefinitionHandle type)
    {
        foreach (var method in _metadata.GetTypeDefinition(type).GetMethods())
        {
            foreach (var point in _symbols.GetMethodDebugInformation(method).GetSequencePoints().Take(1))
                yield return point.Document;
        }

        foreach (var record in _symbols.GetCustomDebugInformation(type).Select(_symbols.GetCustomDebugInformation))
        {
            var rows = _symbols.GetBlobReader(record.Value);
            while (_symbols.GetGuid(record.Kind) == TypeDocuments && rows.RemainingBytes > 0)
                yield return MetadataTokens.DocumentHandle(rows.ReadCompressedInteger());
        }
    }
}
