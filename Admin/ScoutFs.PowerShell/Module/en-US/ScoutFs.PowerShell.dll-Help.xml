<?xml version="1.0" encoding="utf-8"?>
<helpItems schema="maml" xmlns:maml="http://schemas.microsoft.com/maml/2004/10" xmlns:command="http://schemas.microsoft.com/maml/dev/command/2004/10" xmlns:dev="http://schemas.microsoft.com/maml/dev/2004/10" xmlns="http://msh">
  <command:command>
    <command:details>
      <command:name>Add-ScoutFsPin</command:name>
      <maml:description>
        <maml:para>Keeps files online: the archiver recalls them if necessary, and never releases them.</maml:para>
      </maml:description>
      <command:verb>Add</command:verb>
      <command:noun>ScoutFsPin</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Keeps files online: the archiver recalls them if necessary, and never releases them.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Add-ScoutFsPin</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
          <maml:name>LiteralPath</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Configuration</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Add-ScoutFsPin</maml:name>
        <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Configuration</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Configuration</maml:name>
        <maml:description>
          <maml:para>The archiver's configuration file. Without: the default one, archiver.json.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
        <maml:name>LiteralPath</maml:name>
        <maml:description>
          <maml:para>Files or directories exactly as written, such as those from Get-ChildItem.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>Files of the archived volume, with wildcards. A directory stands for all files below it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archiver.ArchiverResult</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: One file</maml:title>
        <dev:code>Add-ScoutFsPin S:\film.mov</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Add-ScoutFsQuotaRule</command:name>
      <maml:description>
        <maml:para>Adds a quota rule to a volume.</maml:para>
      </maml:description>
      <command:verb>Add</command:verb>
      <command:noun>ScoutFsQuotaRule</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Adds a quota rule to a volume. To change one, add the new one and remove the old.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Add-ScoutFsQuotaRule</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Priority</maml:name>
          <command:parameterValue required="true">Int32</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Name</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Operation</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Limit</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>OfCount</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Limit</maml:name>
        <maml:description>
          <maml:para>What the total may be.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Name</maml:name>
        <maml:description>
          <maml:para>Three parts of the name of the total that is compared with the limit, each as '13,L,-': a number; L for the number itself, P, U or G for the project, user or group that asks for space; S when the rule counts for that number alone, else -.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>OfCount</maml:name>
        <maml:description>
          <maml:para>Compare the total's count, not its sum.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Operation</maml:name>
        <maml:description>
          <maml:para>Create: making files. Write: writing contents.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Priority</maml:name>
        <maml:description>
          <maml:para>0 to 255; of the rules that match, the greatest decides.</maml:para>
        </maml:description>
        <command:parameterValue required="true">Int32</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues />
    <command:examples>
      <command:example>
        <maml:title>Example 1: Nobody writes whose total 1.USER.0 is 10 TB</maml:title>
        <dev:code>Add-ScoutFsQuotaRule -Priority 7 -Name '1,L,-', '0,U,-', '0,L,-' -Operation Write -Limit 10TB</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Backup-ScoutFsFile</command:name>
      <maml:description>
        <maml:para>Copies files to the archive now.</maml:para>
      </maml:description>
      <command:verb>Backup</command:verb>
      <command:noun>ScoutFsFile</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Copies files to the archive now. It does not wait for their quiet time, and needs no running archiver.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Backup-ScoutFsFile</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
          <maml:name>LiteralPath</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Configuration</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Backup-ScoutFsFile</maml:name>
        <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Configuration</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Configuration</maml:name>
        <maml:description>
          <maml:para>The archiver's configuration file. Without: the default one, archiver.json.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
        <maml:name>LiteralPath</maml:name>
        <maml:description>
          <maml:para>Files or directories exactly as written, such as those from Get-ChildItem.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>Files of the archived volume, with wildcards. A directory stands for all files below it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archiver.ArchiverResult</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: One file</maml:title>
        <dev:code>Backup-ScoutFsFile S:\film.mov</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
      <command:example>
        <maml:title>Example 2: Archive a tree, and free its space</maml:title>
        <dev:code>Backup-ScoutFsFile S:\ | Invoke-ScoutFsArchiverRelease</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Clear-ScoutFsOfflineRange</command:name>
      <maml:description>
        <maml:para>Makes archived blocks of a file holes, as when a sparse file is restored.</maml:para>
      </maml:description>
      <command:verb>Clear</command:verb>
      <command:noun>ScoutFsOfflineRange</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Makes archived blocks of a file holes, as when a sparse file is restored.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Clear-ScoutFsOfflineRange</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>DataVersion</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Offset</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Length</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByValue)" aliases="none" globbing="false">
          <maml:name>InputObject</maml:name>
          <command:parameterValue required="true">ArchiveFile</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
          <maml:name>LiteralPath</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Clear-ScoutFsOfflineRange</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>DataVersion</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Offset</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Length</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Clear-ScoutFsOfflineRange</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>DataVersion</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Offset</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Length</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Ino</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>DataVersion</maml:name>
        <maml:description>
          <maml:para>Version that the file must have.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Ino</maml:name>
        <maml:description>
          <maml:para>Inode number, as Get-ScoutFsInode gives it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByValue)" aliases="none" globbing="false">
        <maml:name>InputObject</maml:name>
        <maml:description>
          <maml:para>A file that is piped from Get-ScoutFsFile. Its inode is used, whatever has its path by now.</maml:para>
        </maml:description>
        <command:parameterValue required="true">ArchiveFile</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Length</maml:name>
        <maml:description>
          <maml:para>Its length in bytes, of whole blocks.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
        <maml:name>LiteralPath</maml:name>
        <maml:description>
          <maml:para>Files or directories as they are written, as Get-ChildItem gives them.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Offset</maml:name>
        <maml:description>
          <maml:para>Where the hole begins, in bytes; the start of a block of 4096.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>Files or directories of a mounted volume, with wildcards.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume of -Ino is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues />
    <command:examples>
      <command:example>
        <maml:title>Example 1: What would read as zeros</maml:title>
        <dev:code>Get-ScoutFsFile S:\film.mov | Clear-ScoutFsOfflineRange -Offset 4096 -Length 8192 -WhatIf</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Confirm-ScoutFsFence</command:name>
      <maml:description>
        <maml:para>Confirms that a mount of another node can never write again, so that the others go on.</maml:para>
      </maml:description>
      <command:verb>Confirm</command:verb>
      <command:noun>ScoutFsFence</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Confirms that a mount of another node can never write again, so that the others go on. Switch its machine off first: one that is confirmed but lives destroys the volume together with the others.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Confirm-ScoutFsFence</maml:name>
        <command:parameter required="true" position="0" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Rid</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Rid</maml:name>
        <maml:description>
          <maml:para>IDs of mounts whose hosts are certainly off or have rebooted, as Get-ScoutFsVolume shows them.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues />
    <command:examples>
      <command:example>
        <maml:title>Example 1: After the machines that it shows were switched off</maml:title>
        <dev:code>Get-ScoutFsFence | Confirm-ScoutFsFence</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Dismount-ScoutFsVolume</command:name>
      <maml:description>
        <maml:para>Unmounts a volume and returns when everything is on its devices.</maml:para>
      </maml:description>
      <command:verb>Dismount</command:verb>
      <command:noun>ScoutFsVolume</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Unmounts a volume and returns when everything is on its devices. They may be used elsewhere then.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Dismount-ScoutFsVolume</maml:name>
        <command:parameter required="true" position="0" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Force</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Force</maml:name>
        <maml:description>
          <maml:para>Also while programs use it: they get errors, and what they have not written yet is lost.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Where the volume is mounted.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues />
    <command:examples>
      <command:example>
        <maml:title>Example 1: Refused while programs use it, with their names</maml:title>
        <dev:code>Dismount-ScoutFsVolume S:</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
      <command:example>
        <maml:title>Example 2: All volumes of this machine</maml:title>
        <dev:code>Get-ScoutFsVolume | Dismount-ScoutFsVolume</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Export-ScoutFsDiagnostic</command:name>
      <maml:description>
        <maml:para>Writes what whoever helps you needs to know of a mounted volume to a file of JSON: state, options, nodes that are gone, space, allocators, all counters.</maml:para>
      </maml:description>
      <command:verb>Export</command:verb>
      <command:noun>ScoutFsDiagnostic</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Writes what whoever helps you needs to know of a mounted volume to a file of JSON: state, options, nodes that are gone, space, allocators, all counters. No names of files are in it.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Export-ScoutFsDiagnostic</maml:name>
        <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>File to write; one that is there is replaced.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>System.IO.FileInfo</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: What to send along with a question</maml:title>
        <dev:code>Export-ScoutFsDiagnostic report.json</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Export-ScoutFsQuotaRule</command:name>
      <maml:description>
        <maml:para>Writes the quota rules of a volume to a file, a line each, as the command "quota-restore" reads them, too.</maml:para>
      </maml:description>
      <command:verb>Export</command:verb>
      <command:noun>ScoutFsQuotaRule</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Writes the quota rules of a volume to a file, a line each, as the command "quota-restore" reads them, too.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Export-ScoutFsQuotaRule</maml:name>
        <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>File to write; one that is there is replaced.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>System.IO.FileInfo</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Keep the rules before they are changed</maml:title>
        <dev:code>Export-ScoutFsQuotaRule rules.txt</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Find-ScoutFsNameConflict</command:name>
      <maml:description>
        <maml:para>Finds names that Windows and Linux do not see alike, before a volume of Linux is used on Windows: those that differ in case alone, have characters that Windows does not allow, or are those of devices.</maml:para>
      </maml:description>
      <command:verb>Find</command:verb>
      <command:noun>ScoutFsNameConflict</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Finds names that Windows and Linux do not see alike, before a volume of Linux is used on Windows: those that differ in case alone, have characters that Windows does not allow, or are those of devices.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Find-ScoutFsNameConflict</maml:name>
        <command:parameter required="true" position="0" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Recurse</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="true" position="0" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>Directory whose names are looked at.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Recurse</maml:name>
        <maml:description>
          <maml:para>Look at all directories below it, too.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archive.NameConflict</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: How many there are on a volume</maml:title>
        <dev:code>Find-ScoutFsNameConflict S:\ -Recurse | Group-Object Reason</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Find-ScoutFsXattr</command:name>
      <maml:description>
        <maml:para>Finds the files that have an extended attribute tagged srch, without walking the tree.</maml:para>
      </maml:description>
      <command:verb>Find</command:verb>
      <command:noun>ScoutFsXattr</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Finds the files that have an extended attribute tagged srch, without walking the tree. A few may be among them that do not have it any more.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Find-ScoutFsXattr</maml:name>
        <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Name</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Name</maml:name>
        <maml:description>
          <maml:para>The whole name of the attribute: scoutfs.srch.NAME.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archive.FoundInode</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Files that are marked so</maml:title>
        <dev:code>Find-ScoutFsXattr scoutfs.srch.shelf17 | Get-ScoutFsFile</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsAllocatedInode</command:name>
      <maml:description>
        <maml:para>Lists the inode numbers in use, from one on to the end of its group of 1024.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsAllocatedInode</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Lists the inode numbers in use, from one on to the end of its group of 1024.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsAllocatedInode</maml:name>
        <command:parameter required="true" position="0" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Ino</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="true" position="0" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Ino</maml:name>
        <maml:description>
          <maml:para>The first inode number to look at.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archive.FoundInode</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: The first files of a volume</maml:title>
        <dev:code>Get-ScoutFsAllocatedInode 1 | Get-ScoutFsFile</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsArchiverStatus</command:name>
      <maml:description>
        <maml:para>Shows how full the volume is, which archivers run, and what is left to archive.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsArchiverStatus</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Shows how full the volume is, which archivers run, and what is left to archive.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsArchiverStatus</maml:name>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Configuration</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Configuration</maml:name>
        <maml:description>
          <maml:para>The archiver's configuration file. Without: the default one, archiver.json.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archiver.ArchiverStatus</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Files left to archive</maml:title>
        <dev:code>(Get-ScoutFsArchiverStatus -Configuration T:\archiver.json).OpenChanges</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsDataWaiter</command:name>
      <maml:description>
        <maml:para>Lists the blocks of files that programs wait for, so that an archive agent can bring them back.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsDataWaiter</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Lists the blocks of files that programs wait for, so that an archive agent can bring them back.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsDataWaiter</maml:name>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Follow</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Follow</maml:name>
        <maml:description>
          <maml:para>Go on with those that begin to wait later, until Ctrl-C.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archive.DataWaiter</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Files that somebody waits for</maml:title>
        <dev:code>Get-ScoutFsDataWaiter | Get-ScoutFsFile</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsDisk</command:name>
      <maml:description>
        <maml:para>Shows the disks of this machine: unique id, size, what they hold, whether a volume can use them.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsDisk</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Shows the disks of this machine: unique id, size, what they hold, whether a volume can use them.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsDisk</maml:name>
        <command:parameter required="false" position="0" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Disk</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="0" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Disk</maml:name>
        <maml:description>
          <maml:para>Id or path of one disk. Without: all disks of this machine.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Offline.MachineDisk</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Which command makes a disk usable</maml:title>
        <dev:code>Get-ScoutFsDisk | Format-List Id, IsUsable, Fault</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsFence</command:name>
      <maml:description>
        <maml:para>Shows mounts of other nodes that are gone and that all others wait for, until somebody confirms that they are dead.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsFence</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Shows mounts of other nodes that are gone and that all others wait for, until somebody confirms that they are dead. Only the node that leads knows them.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsFence</maml:name>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Clusters.PendingFence</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Who is waited for; nothing when all is well</maml:title>
        <dev:code>Get-ScoutFsFence</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsFile</command:name>
      <maml:description>
        <maml:para>Shows what archive agents know of a file: versions, blocks, times, retention, project.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsFile</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Shows what archive agents know of a file: versions, blocks, times, retention, project. Reads no contents.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsFile</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
          <maml:name>LiteralPath</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsFile</maml:name>
        <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsFile</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Ino</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Ino</maml:name>
        <maml:description>
          <maml:para>Inode number, as Get-ScoutFsInode gives it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
        <maml:name>LiteralPath</maml:name>
        <maml:description>
          <maml:para>Files or directories as they are written, as Get-ChildItem gives them.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>Files or directories of a mounted volume, with wildcards.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume of -Ino is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archive.ArchiveFile</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: One file</maml:title>
        <dev:code>Get-ScoutFsFile S:\film.mov</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
      <command:example>
        <maml:title>Example 2: Files whose contents are in the archive</maml:title>
        <dev:code>Get-ChildItem S:\ -Recurse -File | Get-ScoutFsFile | Where-Object OfflineBytes -gt 0</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsFileExtent</command:name>
      <maml:description>
        <maml:para>Shows where the contents of a file lie, and which of them are in the archive alone.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsFileExtent</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Shows where the contents of a file lie, and which of them are in the archive alone. Holes are left out.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsFileExtent</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
          <maml:name>LiteralPath</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsFileExtent</maml:name>
        <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsFileExtent</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Ino</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Ino</maml:name>
        <maml:description>
          <maml:para>Inode number, as Get-ScoutFsInode gives it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
        <maml:name>LiteralPath</maml:name>
        <maml:description>
          <maml:para>Files or directories as they are written, as Get-ChildItem gives them.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>Files or directories of a mounted volume, with wildcards.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume of -Ino is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archive.FileExtent</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: All parts of a file</maml:title>
        <dev:code>Get-ScoutFsFileExtent S:\film.mov</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsFileVersion</command:name>
      <maml:description>
        <maml:para>Lists the archived versions of a file, or of all files below a directory, including deleted ones.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsFileVersion</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Lists the archived versions of a file, or of all files below a directory, including deleted ones. Each path takes a search of the whole catalogue.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsFileVersion</maml:name>
        <command:parameter required="true" position="0" pipelineInput="true (ByValue, ByPropertyName)" aliases="FullName" globbing="false">
          <maml:name>LiteralPath</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>FromFsid</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Configuration</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Configuration</maml:name>
        <maml:description>
          <maml:para>The archiver's configuration file. Without: the default one, archiver.json.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>FromFsid</maml:name>
        <maml:description>
          <maml:para>Search the catalogue of an earlier volume, one that was lost or rolled back.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByValue, ByPropertyName)" aliases="FullName" globbing="false">
        <maml:name>LiteralPath</maml:name>
        <maml:description>
          <maml:para>A path that a file or directory has or had, without wildcards.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archiver.ArchivedVersion</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Deleted files that can still be restored</maml:title>
        <dev:code>Get-ScoutFsFileVersion S:\ -Configuration T:\archiver.json | Where-Object State -eq deleted</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsHiddenXattr</command:name>
      <maml:description>
        <maml:para>Lists the extended attributes of a file that are tagged hide.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsHiddenXattr</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Lists the extended attributes of a file that are tagged hide.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsHiddenXattr</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
          <maml:name>LiteralPath</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsHiddenXattr</maml:name>
        <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsHiddenXattr</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Ino</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Ino</maml:name>
        <maml:description>
          <maml:para>Inode number, as Get-ScoutFsInode gives it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
        <maml:name>LiteralPath</maml:name>
        <maml:description>
          <maml:para>Files or directories as they are written, as Get-ChildItem gives them.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>Files or directories of a mounted volume, with wildcards.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume of -Ino is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archive.HiddenXattr</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: What agents have noted on a file</maml:title>
        <dev:code>Get-ScoutFsHiddenXattr S:\film.mov</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsIdMap</command:name>
      <maml:description>
        <maml:para>Shows the numbers that users and groups of Windows were given on a volume, which must not be mounted.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsIdMap</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Shows the numbers that users and groups of Windows were given on a volume, which must not be mounted.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsIdMap</maml:name>
        <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>MetaDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="1" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>DataDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="true" position="1" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>DataDevice</maml:name>
        <maml:description>
          <maml:para>Data device of the same volume: a block device or an image file.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>MetaDevice</maml:name>
        <maml:description>
          <maml:para>Metadata device: a block device or an image file (on Windows a disk's unique id, which Get-ScoutFsDisk shows, or \\.\PhysicalDriveN).</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Offline.IdMapEntry</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Groups that have one</maml:title>
        <dev:code>Get-ScoutFsIdMap $meta $data | Where-Object Kind -eq Group</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsInode</command:name>
      <maml:description>
        <maml:para>Lists files in the order of their last change: how archive agents find what is new.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsInode</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Lists files in the order of their last change: how archive agents find what is new. However many files there are, it takes no longer than there are changes. Only durable ones are in it, and a file comes again after each later change.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsInode</maml:name>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Index</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>After</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Follow</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>After</maml:name>
        <maml:description>
          <maml:para>Place of the last file that was dealt with. From the beginning without.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Follow</maml:name>
        <maml:description>
          <maml:para>Go on with what changes from now on, until Ctrl-C.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Index</maml:name>
        <maml:description>
          <maml:para>Meta: all changes, of names and attributes, too. Data: changes of contents, of files alone.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archive.ChangedInode</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Files by the last change of their contents</maml:title>
        <dev:code>Get-ScoutFsInode -Index Data | Get-ScoutFsFile</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
      <command:example>
        <maml:title>Example 2: What is new since the last time; store $last where it stays</maml:title>
        <dev:code>$last = '0.0'; Get-ScoutFsInode -Index Data -After $last | ForEach-Object { $last = $_.Place }</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsLink</command:name>
      <maml:description>
        <maml:para>Shows every path of an inode number, from the root of the volume.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsLink</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Shows every path of an inode number, from the root of the volume. Files may also be named by one of their paths.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsLink</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
          <maml:name>LiteralPath</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsLink</maml:name>
        <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsLink</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Ino</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Ino</maml:name>
        <maml:description>
          <maml:para>Inode number, as Get-ScoutFsInode gives it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
        <maml:name>LiteralPath</maml:name>
        <maml:description>
          <maml:para>Files or directories as they are written, as Get-ChildItem gives them.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>Files or directories of a mounted volume, with wildcards.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume of -Ino is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archive.FileLink</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Other names of a file</maml:title>
        <dev:code>Get-ScoutFsLink S:\film.mov</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
      <command:example>
        <maml:title>Example 2: Path of an inode number; 1 is the root, which has none</maml:title>
        <dev:code>Get-ScoutFsLink -Ino 1</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsLock</command:name>
      <maml:description>
        <maml:para>Shows the locks of a volume that its mount on this machine has.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsLock</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Shows the locks of a volume that its mount on this machine has. A node keeps them until another one wants them, so that many are no sign of trouble; one that stays wanted is.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsLock</maml:name>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Clusters.ClusterLock</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: What other nodes wait for</maml:title>
        <dev:code>Get-ScoutFsLock -Volume S: | Where-Object IsWanted</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsNode</command:name>
      <maml:description>
        <maml:para>Shows the mounts of this machine that share their volume with other nodes: which one leads, and how they do.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsNode</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Shows the mounts of this machine that share their volume with other nodes: which one leads, and how they do.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsNode</maml:name>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters />
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Clusters.ClusterNode</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: The one that leads, if it is on this machine</maml:title>
        <dev:code>Get-ScoutFsNode | Where-Object IsLeading</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsPath</command:name>
      <maml:description>
        <maml:para>Shows every path of an inode number, from the root of the volume.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsPath</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Shows every path of an inode number, from the root of the volume. Answers text; Get-ScoutFsLink has more of each name.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsPath</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Ino</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsPath</maml:name>
        <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsPath</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
          <maml:name>LiteralPath</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Ino</maml:name>
        <maml:description>
          <maml:para>Inode number, as Get-ScoutFsInode gives it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
        <maml:name>LiteralPath</maml:name>
        <maml:description>
          <maml:para>Files or directories as they are written, as Get-ChildItem gives them.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>Files or directories of a mounted volume, with wildcards.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume of -Ino is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>System.String</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Which files have new contents</maml:title>
        <dev:code>Get-ScoutFsInode -Index Data | Get-ScoutFsPath</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsQuorum</command:name>
      <maml:description>
        <maml:para>Shows the quorum slots of a volume: the nodes that vote and may lead.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsQuorum</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Shows the quorum slots of a volume: the nodes that vote and may lead.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsQuorum</maml:name>
        <command:parameter required="true" position="0" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>MetaDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="true" position="0" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>MetaDevice</maml:name>
        <maml:description>
          <maml:para>Metadata device: a block device or an image file (on Windows a disk's unique id, which Get-ScoutFsDisk shows, or \\.\PhysicalDriveN).</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Offline.QuorumMember</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Those of a volume, mounted or not</maml:title>
        <dev:code>Get-ScoutFsQuorum $meta</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
      <command:example>
        <maml:title>Example 2: Those of a drive</maml:title>
        <dev:code>Get-ScoutFsVolume S: | Get-ScoutFsQuorum</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsQuotaRule</command:name>
      <maml:description>
        <maml:para>Lists the quota rules of a volume, those first that decide.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsQuotaRule</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Lists the quota rules of a volume, those first that decide.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsQuotaRule</maml:name>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archive.QuotaRule</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: All rules</maml:title>
        <dev:code>Get-ScoutFsQuotaRule</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsRecallPolicy</command:name>
      <maml:description>
        <maml:para>Shows which programs bring contents from the archive when they use files.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsRecallPolicy</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Shows which programs bring contents from the archive when they use files.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsRecallPolicy</maml:name>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archive.RecallPolicy</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: That of the mounted volume</maml:title>
        <dev:code>Get-ScoutFsRecallPolicy</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsSession</command:name>
      <maml:description>
        <maml:para>Shows all mounts of a volume, on whatever machine.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsSession</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Shows all mounts of a volume, on whatever machine.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsSession</maml:name>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Clusters.ClusterSession</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Which machine leads</maml:title>
        <dev:code>Get-ScoutFsSession -Volume S: | Where-Object IsLeading</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsStatistics</command:name>
      <maml:description>
        <maml:para>Shows what a mount has done since it was mounted, by more than 200 counters.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsStatistics</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Shows what a mount has done since it was mounted, by more than 200 counters.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsStatistics</maml:name>
        <command:parameter required="false" position="0" pipelineInput="false" aliases="none" globbing="true">
          <maml:name>Counter</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="0" pipelineInput="false" aliases="none" globbing="true">
        <maml:name>Counter</maml:name>
        <maml:description>
          <maml:para>Names of counters, with wildcards. All without.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Volumes.VolumeCounter</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: What has happened at all</maml:title>
        <dev:code>Get-ScoutFsStatistics | Where-Object Value -gt 0</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
      <command:example>
        <maml:title>Example 2: What the cache of metadata does</maml:title>
        <dev:code>Get-ScoutFsStatistics block_cache_* -Volume S:</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsTotal</command:name>
      <maml:description>
        <maml:para>Shows the sums over extended attributes that are tagged "totl", as they were at most ten seconds ago.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsTotal</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Shows the sums over extended attributes that are tagged "totl", as they were at most ten seconds ago.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsTotal</maml:name>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archive.XattrTotal</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: The greatest ones</maml:title>
        <dev:code>Get-ScoutFsTotal | Sort-Object Sum -Descending | Select-Object -First 10</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsVolume</command:name>
      <maml:description>
        <maml:para>Shows the volumes that are mounted on this machine: state, activity, free space.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsVolume</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Shows the volumes that are mounted on this machine: state, activity, free space.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsVolume</maml:name>
        <command:parameter required="false" position="0" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="true">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="0" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="true">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drives or directories where volumes are mounted, with wildcards. All volumes of this machine without.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Volumes.MountedVolume</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: All mounted volumes</maml:title>
        <dev:code>Get-ScoutFsVolume</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
      <command:example>
        <maml:title>Example 2: Everything that is known of one</maml:title>
        <dev:code>Get-ScoutFsVolume S: | Format-List</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
      <command:example>
        <maml:title>Example 3: Those that have a problem</maml:title>
        <dev:code>Get-ScoutFsVolume | Where-Object State -ne Mounted</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsVolumeOption</command:name>
      <maml:description>
        <maml:para>Shows the mount options that are in force on a mounted volume.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsVolumeOption</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Shows the mount options that are in force on a mounted volume.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsVolumeOption</maml:name>
        <command:parameter required="false" position="0" pipelineInput="false" aliases="none" globbing="true">
          <maml:name>Name</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="0" pipelineInput="false" aliases="none" globbing="true">
        <maml:name>Name</maml:name>
        <maml:description>
          <maml:para>Names of options, with wildcards. All without.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Volumes.VolumeOption</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: All options</maml:title>
        <dev:code>Get-ScoutFsVolumeOption -Volume S:</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
      <command:example>
        <maml:title>Example 2: Some of them</maml:title>
        <dev:code>Get-ScoutFsVolumeOption data_prealloc*</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsVolumeState</command:name>
      <maml:description>
        <maml:para>Shows how each node of a volume is, and why: those of this machine, and what they know of the others.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsVolumeState</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Shows how each node of a volume is, and why: those of this machine, and what they know of the others. Ask on the machine whose node leads to know all.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsVolumeState</maml:name>
        <command:parameter required="false" position="0" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="0" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Clusters.NodeCondition</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Nodes that have something to say</maml:title>
        <dev:code>Get-ScoutFsVolumeState S: | Where-Object Reason</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Get-ScoutFsXattrIndex</command:name>
      <maml:description>
        <maml:para>Lists files in the order of the numbers in their extended attributes tagged indx.</maml:para>
      </maml:description>
      <command:verb>Get</command:verb>
      <command:noun>ScoutFsXattrIndex</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Lists files in the order of the numbers in their extended attributes tagged indx.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Get-ScoutFsXattrIndex</maml:name>
        <command:parameter required="false" position="0" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Major</maml:name>
          <command:parameterValue required="true">Int32</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>From</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>To</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>From</maml:name>
        <maml:description>
          <maml:para>The least second number, with -Major.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="0" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Major</maml:name>
        <maml:description>
          <maml:para>The first number, 0 to 255. All without.</maml:para>
        </maml:description>
        <command:parameterValue required="true">Int32</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>To</maml:name>
        <maml:description>
          <maml:para>The greatest second number, with -Major.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archive.IndexedInode</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Files whose attributes have 3 for their first number</maml:title>
        <dev:code>Get-ScoutFsXattrIndex 3 | Get-ScoutFsFile</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Import-ScoutFsQuotaRule</command:name>
      <maml:description>
        <maml:para>Adds the quota rules of a file that Export-ScoutFsQuotaRule or the command "quota-list" has written.</maml:para>
      </maml:description>
      <command:verb>Import</command:verb>
      <command:noun>ScoutFsQuotaRule</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Adds the quota rules of a file that Export-ScoutFsQuotaRule or the command "quota-list" has written. Rules that are there stay. When a line is no rule, none is added.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Import-ScoutFsQuotaRule</maml:name>
        <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>File to read.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues />
    <command:examples>
      <command:example>
        <maml:title>Example 1: Bring them back</maml:title>
        <dev:code>Export-ScoutFsQuotaRule rules.txt -WhatIf:$false; Import-ScoutFsQuotaRule rules.txt</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Initialize-ScoutFsCluster</command:name>
      <maml:description>
        <maml:para>Creates a cluster and makes this host its first node.</maml:para>
      </maml:description>
      <command:verb>Initialize</command:verb>
      <command:noun>ScoutFsCluster</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Creates a cluster and makes this host its first node. It formats the devices, stores the cluster-wide settings on the volume, installs a certificate, writes the configuration and enables the service.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Initialize-ScoutFsCluster</maml:name>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Node</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Fence</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>AllowSmall</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Force</maml:name>
        </command:parameter>
        <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>MetaDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="1" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>DataDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="2" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>MountPoint</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>FenceProgram</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Name</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Option</maml:name>
          <command:parameterValue required="true">IDictionary</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Configuration</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>NoService</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>AllowSmall</maml:name>
        <maml:description>
          <maml:para>Allow devices of less than 64 GiB.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Configuration</maml:name>
        <maml:description>
          <maml:para>Write this configuration file instead of the host's, and the certificates beside it. The service is not enabled.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="1" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>DataDevice</maml:name>
        <maml:description>
          <maml:para>Data device of the same volume: a block device or an image file.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Fence</maml:name>
        <maml:description>
          <maml:para>How a failed node is fenced: by SCSI reservations, by a program, or by an administrator's confirmation. Without: program if one is given, otherwise confirm.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>FenceProgram</maml:name>
        <maml:description>
          <maml:para>Program on this host that fences a failed node, for example by powering it off.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Force</maml:name>
        <maml:description>
          <maml:para>Erase what the devices hold, unless it is a volume that is in use or this same cluster.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>MetaDevice</maml:name>
        <maml:description>
          <maml:para>Metadata device: a block device or an image file (on Windows a disk's unique id, which Get-ScoutFsDisk shows, or \\.\PhysicalDriveN).</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="2" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>MountPoint</maml:name>
        <maml:description>
          <maml:para>Mount point: a directory, which is created if necessary, or on Windows a free drive.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Name</maml:name>
        <maml:description>
          <maml:para>Name of the volume in this host's configuration. Without: the last part of the mount point.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>NoService</maml:name>
        <maml:description>
          <maml:para>Write certificates and configuration, but do not enable or start the service.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Node</maml:name>
        <maml:description>
          <maml:para>IPv4 addresses of the new volume's quorum members, this host included. The port is 5000 unless one is given. Without addresses, the volume on the devices is kept.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Option</maml:name>
        <maml:description>
          <maml:para>Mount options by name; $true for those without a value. "scoutfsd --help" lists them.</maml:para>
        </maml:description>
        <command:parameterValue required="true">IDictionary</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Clusters.ClusterMembership</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: On the first host. The result has the Token for Join-ScoutFsCluster</maml:title>
        <dev:code>Initialize-ScoutFsCluster $meta $data S: -Node 10.0.0.1, 10.0.0.2, 10.0.0.3 -Fence scsi</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Initialize-ScoutFsDataDisk</command:name>
      <maml:description>
        <maml:para>Makes an empty device the data device of a volume without file contents.</maml:para>
      </maml:description>
      <command:verb>Initialize</command:verb>
      <command:noun>ScoutFsDataDisk</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Makes an empty device the data device of a volume without file contents. The volume must be unmounted cleanly, and everything on its old data device released.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Initialize-ScoutFsDataDisk</maml:name>
        <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>MetaDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="1" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>DataDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="1" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>DataDevice</maml:name>
        <maml:description>
          <maml:para>The new data device.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>MetaDevice</maml:name>
        <maml:description>
          <maml:para>Metadata device: a block device or an image file (on Windows a disk's unique id, which Get-ScoutFsDisk shows, or \\.\PhysicalDriveN).</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues />
    <command:examples>
      <command:example>
        <maml:title>Example 1: What it would do</maml:title>
        <dev:code>Initialize-ScoutFsDataDisk $meta $data -WhatIf</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Initialize-ScoutFsVolume</command:name>
      <maml:description>
        <maml:para>Creates a volume on two devices.</maml:para>
      </maml:description>
      <command:verb>Initialize</command:verb>
      <command:noun>ScoutFsVolume</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Creates a volume on two devices. Everything they hold is lost; devices that hold something recognisable are refused.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Initialize-ScoutFsVolume</maml:name>
        <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>MetaDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="1" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>DataDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>QuorumSlot</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>FormatVersion</maml:name>
          <command:parameterValue required="true">Int32</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>MetaSize</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>DataSize</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>AllowSmall</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Force</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>AllowSmall</maml:name>
        <maml:description>
          <maml:para>Allow devices of less than 64 GiB: for trials.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="1" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>DataDevice</maml:name>
        <maml:description>
          <maml:para>Data device of the same volume: a block device or an image file.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>DataSize</maml:name>
        <maml:description>
          <maml:para>Use at most so many bytes of the data device: 10TB.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Force</maml:name>
        <maml:description>
          <maml:para>Overwrite whatever the devices hold, even a volume that is mounted elsewhere.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>FormatVersion</maml:name>
        <maml:description>
          <maml:para>Format version, 1 or 2. Without: 2.</maml:para>
        </maml:description>
        <command:parameterValue required="true">Int32</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>MetaDevice</maml:name>
        <maml:description>
          <maml:para>Metadata device: a block device or an image file (on Windows a disk's unique id, which Get-ScoutFsDisk shows, or \\.\PhysicalDriveN).</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>MetaSize</maml:name>
        <maml:description>
          <maml:para>Use at most so many bytes of the metadata device: 100GB.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>QuorumSlot</maml:name>
        <maml:description>
          <maml:para>Nodes that vote and may lead, each as 'NUMBER,ADDRESS,PORT': number 0 to 14, IPv4 address, and a port of it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Offline.NewVolume</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: What it would do</maml:title>
        <dev:code>Initialize-ScoutFsVolume $meta $data -QuorumSlot '0,10.0.0.1,5000' -WhatIf</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Invoke-ScoutFsArchiverRecall</command:name>
      <maml:description>
        <maml:para>Brings offline files back online.</maml:para>
      </maml:description>
      <command:verb>Invoke</command:verb>
      <command:noun>ScoutFsArchiverRecall</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Brings offline files back online. Unlike Request-ScoutFsRecall it reads the archive itself, and takes whole trees.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Invoke-ScoutFsArchiverRecall</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
          <maml:name>LiteralPath</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Configuration</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Invoke-ScoutFsArchiverRecall</maml:name>
        <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Configuration</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Configuration</maml:name>
        <maml:description>
          <maml:para>The archiver's configuration file. Without: the default one, archiver.json.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
        <maml:name>LiteralPath</maml:name>
        <maml:description>
          <maml:para>Files or directories exactly as written, such as those from Get-ChildItem.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>Files of the archived volume, with wildcards. A directory stands for all files below it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archiver.ArchiverResult</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Everything below a directory</maml:title>
        <dev:code>Invoke-ScoutFsArchiverRecall S:\</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Invoke-ScoutFsArchiverRelease</command:name>
      <maml:description>
        <maml:para>Frees the blocks of archived files after verifying their copies, whatever their age and size.</maml:para>
      </maml:description>
      <command:verb>Invoke</command:verb>
      <command:noun>ScoutFsArchiverRelease</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Frees the blocks of archived files after verifying their copies, whatever their age and size. Pinned and excluded files stay online.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Invoke-ScoutFsArchiverRelease</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
          <maml:name>LiteralPath</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Configuration</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Invoke-ScoutFsArchiverRelease</maml:name>
        <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Configuration</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Configuration</maml:name>
        <maml:description>
          <maml:para>The archiver's configuration file. Without: the default one, archiver.json.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
        <maml:name>LiteralPath</maml:name>
        <maml:description>
          <maml:para>Files or directories exactly as written, such as those from Get-ChildItem.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>Files of the archived volume, with wildcards. A directory stands for all files below it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archiver.ArchiverResult</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: The films of a folder</maml:title>
        <dev:code>Get-ChildItem S:\ -Filter *.mov | Invoke-ScoutFsArchiverRelease</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Invoke-ScoutFsRelease</command:name>
      <maml:description>
        <maml:para>Frees the blocks of a file whose contents the archive has.</maml:para>
      </maml:description>
      <command:verb>Invoke</command:verb>
      <command:noun>ScoutFsRelease</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Frees the blocks of a file whose contents the archive has. Whoever reads them from now on waits for the archive. It must have exactly the version that is named: without it the contents are lost.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Invoke-ScoutFsRelease</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>DataVersion</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Offset</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Length</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByValue)" aliases="none" globbing="false">
          <maml:name>InputObject</maml:name>
          <command:parameterValue required="true">ArchiveFile</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
          <maml:name>LiteralPath</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Invoke-ScoutFsRelease</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>DataVersion</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Offset</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Length</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Invoke-ScoutFsRelease</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>DataVersion</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Offset</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Length</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Ino</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>DataVersion</maml:name>
        <maml:description>
          <maml:para>Version of the contents that the archive has.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Ino</maml:name>
        <maml:description>
          <maml:para>Inode number, as Get-ScoutFsInode gives it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByValue)" aliases="none" globbing="false">
        <maml:name>InputObject</maml:name>
        <maml:description>
          <maml:para>A file that is piped from Get-ScoutFsFile. Its inode is used, whatever has its path by now.</maml:para>
        </maml:description>
        <command:parameterValue required="true">ArchiveFile</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Length</maml:name>
        <maml:description>
          <maml:para>How many bytes, whole blocks of 4096. Without: up to the end of the file.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
        <maml:name>LiteralPath</maml:name>
        <maml:description>
          <maml:para>Files or directories as they are written, as Get-ChildItem gives them.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Offset</maml:name>
        <maml:description>
          <maml:para>Where what is freed begins, in bytes; the start of a block of 4096.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>Files or directories of a mounted volume, with wildcards.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume of -Ino is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues />
    <command:examples>
      <command:example>
        <maml:title>Example 1: Note the version before copying: if the file changes meanwhile, it is another one, and nothing is freed</maml:title>
        <dev:code>$file = Get-ScoutFsFile S:\film.mov; Copy-Item S:\film.mov T:\film.copy -ErrorAction Stop; $file | Invoke-ScoutFsRelease</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Invoke-ScoutFsStage</command:name>
      <maml:description>
        <maml:para>Brings archived contents of a file back; whoever waits for them goes on.</maml:para>
      </maml:description>
      <command:verb>Invoke</command:verb>
      <command:noun>ScoutFsStage</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Brings archived contents of a file back; whoever waits for them goes on. What was brought before it is interrupted stays.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Invoke-ScoutFsStage</maml:name>
        <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>ArchivePath</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>DataVersion</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Offset</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByValue)" aliases="none" globbing="false">
          <maml:name>InputObject</maml:name>
          <command:parameterValue required="true">ArchiveFile</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
          <maml:name>LiteralPath</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Invoke-ScoutFsStage</maml:name>
        <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>ArchivePath</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>DataVersion</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Offset</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Invoke-ScoutFsStage</maml:name>
        <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>ArchivePath</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>DataVersion</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Offset</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Ino</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>ArchivePath</maml:name>
        <maml:description>
          <maml:para>File that has the contents.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>DataVersion</maml:name>
        <maml:description>
          <maml:para>Version of these contents; nothing is brought when the file has another one by now.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Ino</maml:name>
        <maml:description>
          <maml:para>Inode number, as Get-ScoutFsInode gives it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByValue)" aliases="none" globbing="false">
        <maml:name>InputObject</maml:name>
        <maml:description>
          <maml:para>A file that is piped from Get-ScoutFsFile. Its inode is used, whatever has its path by now.</maml:para>
        </maml:description>
        <command:parameterValue required="true">ArchiveFile</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
        <maml:name>LiteralPath</maml:name>
        <maml:description>
          <maml:para>Files or directories as they are written, as Get-ChildItem gives them.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Offset</maml:name>
        <maml:description>
          <maml:para>Where in the file they begin, in bytes; the start of a block of 4096.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>Files or directories of a mounted volume, with wildcards.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume of -Ino is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues />
    <command:examples>
      <command:example>
        <maml:title>Example 1: From a copy</maml:title>
        <dev:code>Get-ScoutFsFile S:\film.mov | Invoke-ScoutFsStage -ArchivePath T:\film.copy</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Join-ScoutFsCluster</command:name>
      <maml:description>
        <maml:para>Makes this host a node of a cluster.</maml:para>
      </maml:description>
      <command:verb>Join</command:verb>
      <command:noun>ScoutFsCluster</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Makes this host a node of a cluster. It reads the cluster-wide settings from the volume, installs a certificate, writes the configuration and enables the service.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Join-ScoutFsCluster</maml:name>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Token</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>MetaDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="1" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>DataDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="2" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>MountPoint</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>FenceProgram</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Name</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Option</maml:name>
          <command:parameterValue required="true">IDictionary</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Configuration</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>NoService</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Configuration</maml:name>
        <maml:description>
          <maml:para>Write this configuration file instead of the host's, and the certificates beside it. The service is not enabled.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="1" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>DataDevice</maml:name>
        <maml:description>
          <maml:para>Data device of the same volume: a block device or an image file.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>FenceProgram</maml:name>
        <maml:description>
          <maml:para>Program on this host that fences a failed node, for example by powering it off.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>MetaDevice</maml:name>
        <maml:description>
          <maml:para>Metadata device: a block device or an image file (on Windows a disk's unique id, which Get-ScoutFsDisk shows, or \\.\PhysicalDriveN).</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="2" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>MountPoint</maml:name>
        <maml:description>
          <maml:para>Mount point: a directory, which is created if necessary, or on Windows a free drive.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Name</maml:name>
        <maml:description>
          <maml:para>Name of the volume in this host's configuration. Without: the last part of the mount point.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>NoService</maml:name>
        <maml:description>
          <maml:para>Write certificates and configuration, but do not enable or start the service.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Option</maml:name>
        <maml:description>
          <maml:para>Mount options by name; $true for those without a value. "scoutfsd --help" lists them.</maml:para>
        </maml:description>
        <command:parameterValue required="true">IDictionary</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Token</maml:name>
        <maml:description>
          <maml:para>The join token that was printed when the cluster was created.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Clusters.ClusterMembership</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: On each other host</maml:title>
        <dev:code>Join-ScoutFsCluster $meta $data S: -Token $token</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Mount-ScoutFsVolume</command:name>
      <maml:description>
        <maml:para>Mounts a volume and returns when it can be used.</maml:para>
      </maml:description>
      <command:verb>Mount</command:verb>
      <command:noun>ScoutFsVolume</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Mounts a volume and returns when it can be used. The node program stays until Dismount-ScoutFsVolume.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Mount-ScoutFsVolume</maml:name>
        <command:parameter required="true" position="0" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>MetaDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="1" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>DataDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="2" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>MountPoint</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Option</maml:name>
          <command:parameterValue required="true">IDictionary</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>TakeOver</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>NoService</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="1" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>DataDevice</maml:name>
        <maml:description>
          <maml:para>Data device of the same volume: a block device or an image file.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>MetaDevice</maml:name>
        <maml:description>
          <maml:para>Metadata device: a block device or an image file (on Windows a disk's unique id, which Get-ScoutFsDisk shows, or \\.\PhysicalDriveN).</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="2" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>MountPoint</maml:name>
        <maml:description>
          <maml:para>A free drive, or a directory: on Linux one that exists, on Windows one that does not.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>NoService</maml:name>
        <maml:description>
          <maml:para>Windows: runs the node under your own account, even if the ScoutFs service is running.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Option</maml:name>
        <maml:description>
          <maml:para>Mount options by name; $true for those without a value. "scoutfsd --help" lists them.</maml:para>
        </maml:description>
        <command:parameterValue required="true">IDictionary</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>TakeOver</maml:name>
        <maml:description>
          <maml:para>Says that whoever holds the volume is dead and stays so; recovers the volume first.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Volumes.MountedVolume</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Mount a volume</maml:title>
        <dev:code>Mount-ScoutFsVolume $meta $data S:</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
      <command:example>
        <maml:title>Example 2: With mount options</maml:title>
        <dev:code>Mount-ScoutFsVolume $meta $data S: -Option @{ ro = $true; noatime = $true }</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Move-ScoutFsBlock</command:name>
      <maml:description>
        <maml:para>Moves blocks from one file into a hole of another, or behind its end, without copying them.</maml:para>
      </maml:description>
      <command:verb>Move</command:verb>
      <command:noun>ScoutFsBlock</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Moves blocks from one file into a hole of another, or behind its end, without copying them.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Move-ScoutFsBlock</maml:name>
        <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Destination</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Length</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Offset</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>DestinationOffset</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
          <maml:name>LiteralPath</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Move-ScoutFsBlock</maml:name>
        <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Destination</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Length</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Offset</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>DestinationOffset</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Move-ScoutFsBlock</maml:name>
        <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Destination</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Length</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Offset</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>DestinationOffset</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Ino</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Destination</maml:name>
        <maml:description>
          <maml:para>File of the same volume that gets them; it has a hole there, or ends.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>DestinationOffset</maml:name>
        <maml:description>
          <maml:para>Where they go, in bytes; the start of a block of 4096.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Ino</maml:name>
        <maml:description>
          <maml:para>Inode number, as Get-ScoutFsInode gives it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Length</maml:name>
        <maml:description>
          <maml:para>How many bytes: whole blocks of 4096, or up to the end of the file.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
        <maml:name>LiteralPath</maml:name>
        <maml:description>
          <maml:para>Files or directories as they are written, as Get-ChildItem gives them.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Offset</maml:name>
        <maml:description>
          <maml:para>Where they begin, in bytes; the start of a block of 4096.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>Files or directories of a mounted volume, with wildcards.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume of -Ino is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues />
    <command:examples>
      <command:example>
        <maml:title>Example 1: How a file is put together out of parts</maml:title>
        <dev:code>Move-ScoutFsBlock S:\film.mov -Destination S:\new.mov -DestinationOffset 1GB -Length 1GB -WhatIf</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Move-ScoutFsLeader</command:name>
      <maml:description>
        <maml:para>Has another node lead the volume, and returns when it does.</maml:para>
      </maml:description>
      <command:verb>Move</command:verb>
      <command:noun>ScoutFsLeader</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Has another node lead the volume, and returns when it does. To be run on the machine whose node leads, as before it is switched off. Programs go on.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Move-ScoutFsLeader</maml:name>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>To</maml:name>
          <command:parameterValue required="true">Int32</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>To</maml:name>
        <maml:description>
          <maml:para>Quorum slot of the node that is to lead, as Get-ScoutFsQuorum has them. Without: any other one.</maml:para>
        </maml:description>
        <command:parameterValue required="true">Int32</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Clusters.ClusterLeader</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: No node of this machine leads any more</maml:title>
        <dev:code>Get-ScoutFsNode | Where-Object IsLeading | Move-ScoutFsLeader</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>New-ScoutFsAuthority</command:name>
      <maml:description>
        <maml:para>Makes the authority of a volume, which signs the certificates of its nodes.</maml:para>
      </maml:description>
      <command:verb>New</command:verb>
      <command:noun>ScoutFsAuthority</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Makes the authority of a volume, which signs the certificates of its nodes.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>New-ScoutFsAuthority</maml:name>
        <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Folder</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="1" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>MetaDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Days</maml:name>
          <command:parameterValue required="true">Int32</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Days</maml:name>
        <maml:description>
          <maml:para>Days that it is valid. Without: 10950.</maml:para>
        </maml:description>
        <command:parameterValue required="true">Int32</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Folder</maml:name>
        <maml:description>
          <maml:para>Folder with the certificates of one volume; made if it is not there.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="1" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>MetaDevice</maml:name>
        <maml:description>
          <maml:para>Metadata device: a block device or an image file (on Windows a disk's unique id, which Get-ScoutFsDisk shows, or \\.\PhysicalDriveN).</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Clusters.NodeCertificate</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: authority.crt and authority.key in that folder</maml:title>
        <dev:code>New-ScoutFsAuthority certificates $meta</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>New-ScoutFsCertificate</command:name>
      <maml:description>
        <maml:para>Makes the certificate of one node, signed by the authority in a folder.</maml:para>
      </maml:description>
      <command:verb>New</command:verb>
      <command:noun>ScoutFsCertificate</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Makes the certificate of one node, signed by the authority in a folder.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>New-ScoutFsCertificate</maml:name>
        <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Folder</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="1" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Name</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="2" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Address</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Days</maml:name>
          <command:parameterValue required="true">Int32</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Force</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="2" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Address</maml:name>
        <maml:description>
          <maml:para>Addresses that other nodes reach it at: that of its quorum slot. A node without a slot needs none.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Days</maml:name>
        <maml:description>
          <maml:para>Days that it is valid. Without: 3650.</maml:para>
        </maml:description>
        <command:parameterValue required="true">Int32</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Folder</maml:name>
        <maml:description>
          <maml:para>Folder that has the authority of the volume.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Force</maml:name>
        <maml:description>
          <maml:para>Replace the node's files if they are there.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="1" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Name</maml:name>
        <maml:description>
          <maml:para>Name of the node, which its files get.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Clusters.NodeCertificate</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: What it would make</maml:title>
        <dev:code>New-ScoutFsCertificate certificates node1 10.0.0.1 -WhatIf</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>New-ScoutFsLink</command:name>
      <maml:description>
        <maml:para>Gives a file one more name: a hard link.</maml:para>
      </maml:description>
      <command:verb>New</command:verb>
      <command:noun>ScoutFsLink</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Gives a file one more name: a hard link. On Windows nothing else makes them on a volume.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>New-ScoutFsLink</maml:name>
        <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="1" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
          <maml:name>Target</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>Its new path, in the same volume.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="1" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
        <maml:name>Target</maml:name>
        <maml:description>
          <maml:para>A file of a mounted volume.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>System.IO.FileInfo</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: The film has two names</maml:title>
        <dev:code>New-ScoutFsLink S:\other.mov -Target S:\film.mov</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Remove-ScoutFsIdMap</command:name>
      <maml:description>
        <maml:para>Takes the number of a user or group of Windows on a volume away.</maml:para>
      </maml:description>
      <command:verb>Remove</command:verb>
      <command:noun>ScoutFsIdMap</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Takes the number of a user or group of Windows on a volume away. The volume must not be mounted.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Remove-ScoutFsIdMap</maml:name>
        <command:parameter required="true" position="2" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Sid</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>MetaDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="1" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>DataDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="1" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>DataDevice</maml:name>
        <maml:description>
          <maml:para>Data device of the same volume: a block device or an image file.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>MetaDevice</maml:name>
        <maml:description>
          <maml:para>Metadata device: a block device or an image file (on Windows a disk's unique id, which Get-ScoutFsDisk shows, or \\.\PhysicalDriveN).</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="2" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Sid</maml:name>
        <maml:description>
          <maml:para>Identifier of the user or group.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues />
    <command:examples>
      <command:example>
        <maml:title>Example 1: His files belong to nobody whom Windows knows</maml:title>
        <dev:code>Remove-ScoutFsIdMap $meta $data S-1-5-21-1-2-3-1104</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Remove-ScoutFsPin</command:name>
      <maml:description>
        <maml:para>Allows pinned files to be released again.</maml:para>
      </maml:description>
      <command:verb>Remove</command:verb>
      <command:noun>ScoutFsPin</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Allows pinned files to be released again.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Remove-ScoutFsPin</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
          <maml:name>LiteralPath</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Configuration</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Remove-ScoutFsPin</maml:name>
        <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Configuration</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Configuration</maml:name>
        <maml:description>
          <maml:para>The archiver's configuration file. Without: the default one, archiver.json.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
        <maml:name>LiteralPath</maml:name>
        <maml:description>
          <maml:para>Files or directories exactly as written, such as those from Get-ChildItem.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>Files of the archived volume, with wildcards. A directory stands for all files below it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archiver.ArchiverResult</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Everything below a directory</maml:title>
        <dev:code>Remove-ScoutFsPin S:\</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Remove-ScoutFsQuotaRule</command:name>
      <maml:description>
        <maml:para>Removes a quota rule of a volume, which must be named as a whole.</maml:para>
      </maml:description>
      <command:verb>Remove</command:verb>
      <command:noun>ScoutFsQuotaRule</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Removes a quota rule of a volume, which must be named as a whole.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Remove-ScoutFsQuotaRule</maml:name>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Priority</maml:name>
          <command:parameterValue required="true">Int32</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Name</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Operation</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Limit</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>OfCount</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Limit</maml:name>
        <maml:description>
          <maml:para>What the total may be.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Name</maml:name>
        <maml:description>
          <maml:para>Three parts of the name of the total that is compared with the limit, each as '13,L,-': a number; L for the number itself, P, U or G for the project, user or group that asks for space; S when the rule counts for that number alone, else -.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>OfCount</maml:name>
        <maml:description>
          <maml:para>Compare the total's count, not its sum.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Operation</maml:name>
        <maml:description>
          <maml:para>Create: making files. Write: writing contents.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Priority</maml:name>
        <maml:description>
          <maml:para>0 to 255; of the rules that match, the greatest decides.</maml:para>
        </maml:description>
        <command:parameterValue required="true">Int32</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues />
    <command:examples>
      <command:example>
        <maml:title>Example 1: All rules of a priority</maml:title>
        <dev:code>Get-ScoutFsQuotaRule | Where-Object Priority -eq 7 | Remove-ScoutFsQuotaRule</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Request-ScoutFsRecall</command:name>
      <maml:description>
        <maml:para>Asks for the contents of files that are in the archive alone, before somebody needs them.</maml:para>
      </maml:description>
      <command:verb>Request</command:verb>
      <command:noun>ScoutFsRecall</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Asks for the contents of files that are in the archive alone, before somebody needs them. The request lasts until they are there, the volume is unmounted, or Stop-ScoutFsRecall ends it.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Request-ScoutFsRecall</maml:name>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Wait</maml:name>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
          <maml:name>LiteralPath</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Request-ScoutFsRecall</maml:name>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Wait</maml:name>
        </command:parameter>
        <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Request-ScoutFsRecall</maml:name>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Wait</maml:name>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Ino</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Ino</maml:name>
        <maml:description>
          <maml:para>Inode number, as Get-ScoutFsInode gives it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
        <maml:name>LiteralPath</maml:name>
        <maml:description>
          <maml:para>Files or directories as they are written, as Get-ChildItem gives them.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>Files or directories of a mounted volume, with wildcards.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume of -Ino is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Wait</maml:name>
        <maml:description>
          <maml:para>Return when the contents of all files are there, and answer the files.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archive.ArchiveFile</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: The films of a folder</maml:title>
        <dev:code>Get-ChildItem S:\ -Filter *.mov | Request-ScoutFsRecall</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
      <command:example>
        <maml:title>Example 2: Go on when it is there</maml:title>
        <dev:code>Request-ScoutFsRecall S:\film.mov -Wait</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Resize-ScoutFsVolume</command:name>
      <maml:description>
        <maml:para>Makes a mounted volume use more of its devices, after they have grown.</maml:para>
      </maml:description>
      <command:verb>Resize</command:verb>
      <command:noun>ScoutFsVolume</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Makes a mounted volume use more of its devices, after they have grown. It cannot shrink again.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Resize-ScoutFsVolume</maml:name>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>MetaSize</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>DataSize</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>DataSize</maml:name>
        <maml:description>
          <maml:para>New size of the data device, in bytes. It stays without.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>MetaSize</maml:name>
        <maml:description>
          <maml:para>New size of the metadata device, in bytes. It stays without.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues />
    <command:examples>
      <command:example>
        <maml:title>Example 1: After the data disk has grown to 20 TB</maml:title>
        <dev:code>Resize-ScoutFsVolume -DataSize 20TB</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Restore-ScoutFsFile</command:name>
      <maml:description>
        <maml:para>Restores a deleted file or directory, or an earlier version, from the archive.</maml:para>
      </maml:description>
      <command:verb>Restore</command:verb>
      <command:noun>ScoutFsFile</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Restores a deleted file or directory, or an earlier version, from the archive. It never overwrites anything.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Restore-ScoutFsFile</maml:name>
        <command:parameter required="false" position="1" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Destination</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Version</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>At</maml:name>
          <command:parameterValue required="true">DateTime</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="0" pipelineInput="true (ByValue, ByPropertyName)" aliases="FullName" globbing="false">
          <maml:name>LiteralPath</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>FromFsid</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Configuration</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>At</maml:name>
        <maml:description>
          <maml:para>The newest state that was archived up to this time.</maml:para>
        </maml:description>
        <command:parameterValue required="true">DateTime</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Configuration</maml:name>
        <maml:description>
          <maml:para>The archiver's configuration file. Without: the default one, archiver.json.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="false" position="1" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Destination</maml:name>
        <maml:description>
          <maml:para>The new path, on the volume. It must not exist. Without: the old path.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>FromFsid</maml:name>
        <maml:description>
          <maml:para>Search the catalogue of an earlier volume, one that was lost or rolled back.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByValue, ByPropertyName)" aliases="FullName" globbing="false">
        <maml:name>LiteralPath</maml:name>
        <maml:description>
          <maml:para>A path that a file or directory has or had, without wildcards.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Version</maml:name>
        <maml:description>
          <maml:para>A version from Get-ScoutFsFileVersion. Without this and -At: the newest.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archiver.ArchiverResult</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Undelete</maml:title>
        <dev:code>Restore-ScoutFsFile S:\deleted.mov</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
      <command:example>
        <maml:title>Example 2: Yesterday's version, beside the current one</maml:title>
        <dev:code>Restore-ScoutFsFile S:\film.mov -At (Get-Date).AddDays(-1) -Destination S:\yesterday.mov</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Set-ScoutFsFile</command:name>
      <maml:description>
        <maml:para>Sets what archive agents know of a file: retention, project, times; of a new file version and size, too.</maml:para>
      </maml:description>
      <command:verb>Set</command:verb>
      <command:noun>ScoutFsFile</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Sets what archive agents know of a file: retention, project, times; of a new file version and size, too.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Set-ScoutFsFile</maml:name>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Retention</maml:name>
          <command:parameterValue required="true">Boolean</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>ProjectId</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>CreationTime</maml:name>
          <command:parameterValue required="true">DateTime</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>DataVersion</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Size</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Offline</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>PassThru</maml:name>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
          <maml:name>LiteralPath</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Set-ScoutFsFile</maml:name>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Retention</maml:name>
          <command:parameterValue required="true">Boolean</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>ProjectId</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>CreationTime</maml:name>
          <command:parameterValue required="true">DateTime</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>DataVersion</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Size</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Offline</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>PassThru</maml:name>
        </command:parameter>
        <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Set-ScoutFsFile</maml:name>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Retention</maml:name>
          <command:parameterValue required="true">Boolean</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>ProjectId</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>CreationTime</maml:name>
          <command:parameterValue required="true">DateTime</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>DataVersion</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Size</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Offline</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>PassThru</maml:name>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Ino</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>CreationTime</maml:name>
        <maml:description>
          <maml:para>When it was made.</maml:para>
        </maml:description>
        <command:parameterValue required="true">DateTime</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>DataVersion</maml:name>
        <maml:description>
          <maml:para>Version of the contents in the archive. Only of a file that never had contents.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Ino</maml:name>
        <maml:description>
          <maml:para>Inode number, as Get-ScoutFsInode gives it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
        <maml:name>LiteralPath</maml:name>
        <maml:description>
          <maml:para>Files or directories as they are written, as Get-ChildItem gives them.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Offline</maml:name>
        <maml:description>
          <maml:para>The archive has all of -Size.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>PassThru</maml:name>
        <maml:description>
          <maml:para>Answer the file as it is afterwards.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>Files or directories of a mounted volume, with wildcards.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>ProjectId</maml:name>
        <maml:description>
          <maml:para>Number of the project that its space counts for.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Retention</maml:name>
        <maml:description>
          <maml:para>$true protects a file: contents and most attributes cannot change, and it cannot be removed. $false ends that.</maml:para>
        </maml:description>
        <command:parameterValue required="true">Boolean</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Size</maml:name>
        <maml:description>
          <maml:para>Size of the contents in the archive, in bytes; together with -DataVersion.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume of -Ino is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Archive.ArchiveFile</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Nobody can change or remove it any more</maml:title>
        <dev:code>Set-ScoutFsFile S:\film.mov -Retention $true</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
      <command:example>
        <maml:title>Example 2: Make an empty file one whose contents are in the archive, and come when somebody reads them</maml:title>
        <dev:code>Set-ScoutFsFile S:\new.mov -DataVersion 7 -Size 1GB -Offline</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Set-ScoutFsIdMap</command:name>
      <maml:description>
        <maml:para>Gives a user or group of Windows a number on a volume, which must not be mounted: that of the same user on Linux.</maml:para>
      </maml:description>
      <command:verb>Set</command:verb>
      <command:noun>ScoutFsIdMap</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Gives a user or group of Windows a number on a volume, which must not be mounted: that of the same user on Linux. Nodes heed it from their next mount on.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Set-ScoutFsIdMap</maml:name>
        <command:parameter required="true" position="2" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Sid</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Uid</maml:name>
          <command:parameterValue required="true">UInt32</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>MetaDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="1" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>DataDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Set-ScoutFsIdMap</maml:name>
        <command:parameter required="true" position="2" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Sid</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Gid</maml:name>
          <command:parameterValue required="true">UInt32</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>MetaDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="1" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>DataDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="1" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>DataDevice</maml:name>
        <maml:description>
          <maml:para>Data device of the same volume: a block device or an image file.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Gid</maml:name>
        <maml:description>
          <maml:para>Number of the group on the volume.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt32</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>MetaDevice</maml:name>
        <maml:description>
          <maml:para>Metadata device: a block device or an image file (on Windows a disk's unique id, which Get-ScoutFsDisk shows, or \\.\PhysicalDriveN).</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="2" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Sid</maml:name>
        <maml:description>
          <maml:para>Identifier of the user or group; "whoami /user" prints one's own.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Uid</maml:name>
        <maml:description>
          <maml:para>Number of the user on the volume.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt32</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Offline.IdMapEntry</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Say who a user of Linux is</maml:title>
        <dev:code>Set-ScoutFsIdMap $meta $data S-1-5-21-1-2-3-1104 -Uid 1000</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Set-ScoutFsQuorum</command:name>
      <maml:description>
        <maml:para>Replaces all quorum slots of a volume.</maml:para>
      </maml:description>
      <command:verb>Set</command:verb>
      <command:noun>ScoutFsQuorum</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Replaces all quorum slots of a volume. The volume must be unmounted cleanly everywhere.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Set-ScoutFsQuorum</maml:name>
        <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>MetaDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="1" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>QuorumSlot</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>MetaDevice</maml:name>
        <maml:description>
          <maml:para>Metadata device: a block device or an image file (on Windows a disk's unique id, which Get-ScoutFsDisk shows, or \\.\PhysicalDriveN).</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="1" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>QuorumSlot</maml:name>
        <maml:description>
          <maml:para>Nodes that vote and may lead, each as 'NUMBER,ADDRESS,PORT', or as Get-ScoutFsQuorum gives them. All others lose their slot.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues />
    <command:examples>
      <command:example>
        <maml:title>Example 1: Three nodes vote</maml:title>
        <dev:code>Set-ScoutFsQuorum $meta '0,10.0.0.1,5000', '1,10.0.0.2,5000', '2,10.0.0.3,5000'</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Set-ScoutFsRecallPolicy</command:name>
      <maml:description>
        <maml:para>Keeps programs from bringing contents from the archive: scanners for viruses, indexers.</maml:para>
      </maml:description>
      <command:verb>Set</command:verb>
      <command:noun>ScoutFsRecallPolicy</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Keeps programs from bringing contents from the archive: scanners for viruses, indexers. They get an error at once. It holds until the volume is unmounted; the mount options recall and never_recall set it from the start.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Set-ScoutFsRecallPolicy</maml:name>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>ImplicitRecall</maml:name>
          <command:parameterValue required="true">Boolean</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>DenyProcess</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>DenyProcess</maml:name>
        <maml:description>
          <maml:para>Names of the programs that bring nothing. An empty list lets all do it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>ImplicitRecall</maml:name>
        <maml:description>
          <maml:para>$false: no program brings anything. $true: all but those of -DenyProcess do.</maml:para>
        </maml:description>
        <command:parameterValue required="true">Boolean</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues />
    <command:examples>
      <command:example>
        <maml:title>Example 1: Scanners do not empty the archive</maml:title>
        <dev:code>Set-ScoutFsRecallPolicy -DenyProcess clamd, updatedb</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
      <command:example>
        <maml:title>Example 2: Nobody does</maml:title>
        <dev:code>Set-ScoutFsRecallPolicy -ImplicitRecall $false</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Set-ScoutFsVolumeOption</command:name>
      <maml:description>
        <maml:para>Changes a mount option of a mounted volume until it is unmounted.</maml:para>
      </maml:description>
      <command:verb>Set</command:verb>
      <command:noun>ScoutFsVolumeOption</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Changes a mount option of a mounted volume until it is unmounted. What is to stay belongs into the configuration. Some options cannot change while a volume is mounted; then an error says so.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Set-ScoutFsVolumeOption</maml:name>
        <command:parameter required="true" position="0" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Name</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="1" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Value</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Name</maml:name>
        <maml:description>
          <maml:para>Name of the option; "scoutfsd --help" explains them.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="1" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Value</maml:name>
        <maml:description>
          <maml:para>Its new value.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues />
    <command:examples>
      <command:example>
        <maml:title>Example 1: Merge logs sooner</maml:title>
        <dev:code>Set-ScoutFsVolumeOption log_merge_wait_timeout_ms 1000 -Volume S:</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Stop-ScoutFsRecall</command:name>
      <maml:description>
        <maml:para>Ends waits for archived contents with an error, as when the archive cannot be read.</maml:para>
      </maml:description>
      <command:verb>Stop</command:verb>
      <command:noun>ScoutFsRecall</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Ends waits for archived contents with an error, as when the archive cannot be read. Answers how many there were.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Stop-ScoutFsRecall</maml:name>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>ErrorNumber</maml:name>
          <command:parameterValue required="true">Int32</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
          <maml:name>LiteralPath</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Stop-ScoutFsRecall</maml:name>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>ErrorNumber</maml:name>
          <command:parameterValue required="true">Int32</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
          <maml:name>Path</maml:name>
          <command:parameterValue required="true">String[]</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
      <command:syntaxItem>
        <maml:name>Stop-ScoutFsRecall</maml:name>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>ErrorNumber</maml:name>
          <command:parameterValue required="true">Int32</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>Ino</maml:name>
          <command:parameterValue required="true">UInt64</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
          <maml:name>Volume</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>ErrorNumber</maml:name>
        <maml:description>
          <maml:para>Number of the error on Linux that programs get: 5, an input or output error, without.</maml:para>
        </maml:description>
        <command:parameterValue required="true">Int32</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>Ino</maml:name>
        <maml:description>
          <maml:para>Inode number, as Get-ScoutFsInode gives it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">UInt64</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="named" pipelineInput="true (ByPropertyName)" aliases="PSPath, FullName" globbing="false">
        <maml:name>LiteralPath</maml:name>
        <maml:description>
          <maml:para>Files or directories as they are written, as Get-ChildItem gives them.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByValue)" aliases="none" globbing="true">
        <maml:name>Path</maml:name>
        <maml:description>
          <maml:para>Files or directories of a mounted volume, with wildcards.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String[]</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="true (ByPropertyName)" aliases="MountPoint" globbing="false">
        <maml:name>Volume</maml:name>
        <maml:description>
          <maml:para>Drive or directory where the volume of -Ino is mounted. It may be left out when only one is, or when the current location is in it.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>System.Int32</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Nobody waits any longer</maml:title>
        <dev:code>Get-ScoutFsDataWaiter | Stop-ScoutFsRecall</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Test-ScoutFsCluster</command:name>
      <maml:description>
        <maml:para>Tests whether this machine has what it needs to join the cluster of a volume.</maml:para>
      </maml:description>
      <command:verb>Test</command:verb>
      <command:noun>ScoutFsCluster</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Tests whether this machine has what it needs to join the cluster of a volume. It changes nothing.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Test-ScoutFsCluster</maml:name>
        <command:parameter required="true" position="0" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>MetaDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="1" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>DataDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Authority</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Certificate</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Key</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>ReportPath</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Authority</maml:name>
        <maml:description>
          <maml:para>Certificate of the volume's authority.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Certificate</maml:name>
        <maml:description>
          <maml:para>Certificate of this machine's node.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="1" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>DataDevice</maml:name>
        <maml:description>
          <maml:para>Data device of the same volume: a block device or an image file.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Key</maml:name>
        <maml:description>
          <maml:para>Its key, when it is in a file of its own.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>MetaDevice</maml:name>
        <maml:description>
          <maml:para>Metadata device: a block device or an image file (on Windows a disk's unique id, which Get-ScoutFsDisk shows, or \\.\PhysicalDriveN).</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>ReportPath</maml:name>
        <maml:description>
          <maml:para>Also write the findings to this file, as a page for browsers.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Clusters.ClusterFinding</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: What to mend before the first mount</maml:title>
        <dev:code>Test-ScoutFsCluster $meta $data | Where-Object Verdict -ne Good</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Test-ScoutFsVolume</command:name>
      <maml:description>
        <maml:para>Checks a volume against every invariant of the format.</maml:para>
      </maml:description>
      <command:verb>Test</command:verb>
      <command:noun>ScoutFsVolume</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Checks a volume against every invariant of the format. Reads only, so that a mounted or crashed volume may be checked, too; then the state of the last commit is.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Test-ScoutFsVolume</maml:name>
        <command:parameter required="true" position="0" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>MetaDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="1" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>DataDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Quiet</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="true" position="1" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>DataDevice</maml:name>
        <maml:description>
          <maml:para>Data device of the same volume: a block device or an image file.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>MetaDevice</maml:name>
        <maml:description>
          <maml:para>Metadata device: a block device or an image file (on Windows a disk's unique id, which Get-ScoutFsDisk shows, or \\.\PhysicalDriveN).</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Quiet</maml:name>
        <maml:description>
          <maml:para>Answer $true or $false instead of a report.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues>
      <command:returnValue>
        <dev:type>
          <maml:name>ScoutFs.PowerShell.Offline.VolumeReport</maml:name>
        </dev:type>
      </command:returnValue>
      <command:returnValue>
        <dev:type>
          <maml:name>System.Boolean</maml:name>
        </dev:type>
      </command:returnValue>
    </command:returnValues>
    <command:examples>
      <command:example>
        <maml:title>Example 1: Check a volume that nobody has mounted</maml:title>
        <dev:code>Test-ScoutFsVolume $meta $data</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
      <command:example>
        <maml:title>Example 2: What is wrong with one that is in use</maml:title>
        <dev:code>(Get-ScoutFsVolume S: | Test-ScoutFsVolume).Findings</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
  <command:command>
    <command:details>
      <command:name>Update-ScoutFsVolumeFormat</command:name>
      <maml:description>
        <maml:para>Raises the format version of a volume.</maml:para>
      </maml:description>
      <command:verb>Update</command:verb>
      <command:noun>ScoutFsVolumeFormat</command:noun>
    </command:details>
    <maml:description>
      <maml:para>Raises the format version of a volume. It cannot be lowered again, and every mount must know the new version. The volume must be unmounted everywhere.</maml:para>
    </maml:description>
    <command:syntax>
      <command:syntaxItem>
        <maml:name>Update-ScoutFsVolumeFormat</maml:name>
        <command:parameter required="true" position="0" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>MetaDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="true" position="1" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
          <maml:name>DataDevice</maml:name>
          <command:parameterValue required="true">String</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
          <maml:name>Version</maml:name>
          <command:parameterValue required="true">Int32</command:parameterValue>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
          <maml:name>WhatIf</maml:name>
        </command:parameter>
        <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
          <maml:name>Confirm</maml:name>
        </command:parameter>
      </command:syntaxItem>
    </command:syntax>
    <command:parameters>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="cf" globbing="false">
        <maml:name>Confirm</maml:name>
        <maml:description>
          <maml:para>Ask before anything is changed; -Confirm:$false never asks.</maml:para>
        </maml:description>
      </command:parameter>
      <command:parameter required="true" position="1" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>DataDevice</maml:name>
        <maml:description>
          <maml:para>Data device of the same volume: a block device or an image file.</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="true" position="0" pipelineInput="true (ByPropertyName)" aliases="none" globbing="false">
        <maml:name>MetaDevice</maml:name>
        <maml:description>
          <maml:para>Metadata device: a block device or an image file (on Windows a disk's unique id, which Get-ScoutFsDisk shows, or \\.\PhysicalDriveN).</maml:para>
        </maml:description>
        <command:parameterValue required="true">String</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="none" globbing="false">
        <maml:name>Version</maml:name>
        <maml:description>
          <maml:para>The new version. Without: the latest.</maml:para>
        </maml:description>
        <command:parameterValue required="true">Int32</command:parameterValue>
      </command:parameter>
      <command:parameter required="false" position="named" pipelineInput="false" aliases="wi" globbing="false">
        <maml:name>WhatIf</maml:name>
        <maml:description>
          <maml:para>Say what would be done, and change nothing.</maml:para>
        </maml:description>
      </command:parameter>
    </command:parameters>
    <command:returnValues />
    <command:examples>
      <command:example>
        <maml:title>Example 1: What it would do</maml:title>
        <dev:code>Update-ScoutFsVolumeFormat $meta $data -WhatIf</dev:code>
        <dev:remarks>
          <maml:para />
        </dev:remarks>
      </command:example>
    </command:examples>
  </command:command>
</helpItems>
