using System.Collections.Generic;

namespace ScoutFs.Archiver.Settings;

/// <summary>How the connection to a mail server is protected.</summary>
internal enum MailSecurity
{
    /// <summary>The server must offer STARTTLS.</summary>
    StartTls,

    /// <summary>The connection begins with TLS.</summary>
    Tls,

    /// <summary>It is not.</summary>
    None,
}

/// <summary>How alerts are mailed.</summary>
/// <param name="Server">The SMTP server's name or address.</param>
/// <param name="Port">Its port.</param>
/// <param name="Security">The protection.</param>
/// <param name="From">The sender's address.</param>
/// <param name="To">The recipients' addresses.</param>
/// <param name="User">The account; empty: none.</param>
/// <param name="PasswordFile">The file with its password.</param>
internal sealed record MailSettings(
    string Server,
    int Port,
    MailSecurity Security,
    string From,
    IReadOnlyList<string> To,
    string User,
    string? PasswordFile);
