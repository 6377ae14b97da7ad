using System;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Mail;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Settings;

/// <summary>Where alerts go.</summary>
internal sealed record AlertSettings
{
    /// <summary>The mail server and the addresses; null: no mail is sent.</summary>
    public MailSettings? Mail { get; init; }

    /// <summary>Receives each alert as JSON; null: none does. It may contain a secret.</summary>
    public Uri? Webhook { get; init; }

    /// <summary>Is run for each alert, with the JSON as its input; null: none is.</summary>
    public string? Program { get; init; }

    /// <summary>The local hour of the daily summary.</summary>
    public int SummaryHour { get; init; }

    /// <summary>Whether alerts go anywhere.</summary>
    public bool HasChannel => Mail is not null || Webhook is not null || Program is not null;

    /// <summary>Reads the group "alerts".</summary>
    public static AlertSettings Read(SettingsReader reader)
    {
        Uri? webhook = null;
        if (reader.Text("alerts:webhook") is { Length: > 0 } url
            && (!Uri.TryCreate(url, UriKind.Absolute, out webhook) || webhook.Scheme is not ("https" or "http")))
        {
            // The message of a refusal would quote the secret.
            throw new NodeException("alerts.webhook must be an https:// or http:// URL.", ExitCodes.Usage);
        }

        return new AlertSettings
        {
            Mail = ReadMail(reader),
            Webhook = webhook,
            Program = ReadPath(reader, "alerts:program"),
            SummaryHour = reader.Number("alerts:summaryHour", 0, 23),
        };
    }

    private static MailSettings? ReadMail(SettingsReader reader)
    {
        var mail = new MailSettings(
            reader.Text("alerts:mail:server"),
            reader.Number("alerts:mail:port", 1, ushort.MaxValue),
            reader.Choice(
                "alerts:mail:security",
                ("starttls", MailSecurity.StartTls),
                ("tls", MailSecurity.Tls),
                ("none", MailSecurity.None)),
            reader.Text("alerts:mail:from"),
            reader.Texts("alerts:mail:to"),
            reader.Text("alerts:mail:user"),
            ReadPath(reader, "alerts:mail:passwordFile"));
        if (mail is { Server: "", To: [] })
            return null;
        if (Uri.CheckHostName(mail.Server) == UriHostNameType.Unknown)
            throw reader.Refusal("alerts:mail:server", "it must be a host name or address, without a port");
        if (!MailAddress.TryCreate(mail.From, out _))
            throw reader.Refusal("alerts:mail:from", "it must be a mail address");
        if (mail.To is [] || !mail.To.All(address => MailAddress.TryCreate(address, out _) && !IsList(address)))
            throw reader.Refusal("alerts:mail:to", "it must be a list of mail addresses");
        if (mail.User.Length > 0 != (mail.PasswordFile is not null))
            throw reader.Refusal("alerts:mail:user", "it needs alerts.mail.passwordFile, and the reverse");
        bool isLocal = IPAddress.TryParse(mail.Server, out var server) && IPAddress.IsLoopback(server);
        return mail is { Security: MailSecurity.None, PasswordFile: not null } && !isLocal
            ? throw reader.Refusal("alerts:mail:security", "a password needs starttls or tls")
            : mail;

        static bool IsList(string address) => address.AsSpan().ContainsAny(',', ';');
    }

    private static string? ReadPath(SettingsReader reader, string key) => reader.Text(key) switch
    {
        "" => null,
        var path when Path.IsPathFullyQualified(path) => path,
        _ => throw reader.Refusal(key, "it must be the absolute path of a file"),
    };
}
