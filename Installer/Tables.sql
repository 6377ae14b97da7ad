-- Windows Installer SQL for what wixl has no elements for or gets wrong. It runs after the compiler on both Linux and
-- Windows, so that both produce the same tables.

-- Adds the program folder to PATH: "=" sets the value, "-" removes it on uninstall, and "*" means all users.
CREATE TABLE `Environment` (
  `Environment` CHAR(72) NOT NULL, `Name` CHAR(255) NOT NULL LOCALIZABLE, `Value` CHAR(255) LOCALIZABLE,
  `Component_` CHAR(72) NOT NULL PRIMARY KEY `Environment`);
INSERT INTO `Environment` (`Environment`, `Name`, `Value`, `Component_`)
  VALUES ('SearchPath', '=-*PATH', '[~];[INSTALLDIR]', 'SearchPath');
UPDATE `Component` SET `Condition` = 'ADDPATH <> "0"' WHERE `Component` = 'SearchPath';
INSERT INTO `InstallExecuteSequence` (`Action`, `Sequence`) VALUES ('RemoveEnvironmentStrings', 3300);
INSERT INTO `InstallExecuteSequence` (`Action`, `Sequence`) VALUES ('WriteEnvironmentStrings', 5200);

-- Service settings: exiting with an error counts as a failure (4); a preshutdown timeout of 120 s to unmount volumes
-- (7). Applied on install and repair: 1 + 4. The start is not delayed, because after a power loss the other nodes wait
-- only fence_boot_wait_s for this one. The service retries until disks and networks are up.
CREATE TABLE `MsiServiceConfig` (
  `MsiServiceConfig` CHAR(72) NOT NULL, `Name` CHAR(255) NOT NULL, `Event` SHORT NOT NULL, `ConfigType` LONG NOT NULL,
  `Argument` CHAR(255), `Component_` CHAR(72) NOT NULL PRIMARY KEY `MsiServiceConfig`);
INSERT INTO `MsiServiceConfig` (`MsiServiceConfig`, `Name`, `Event`, `ConfigType`, `Argument`, `Component_`)
  VALUES ('FailureFlag', 'ScoutFs', 5, 4, '1', 'Service');
INSERT INTO `MsiServiceConfig` (`MsiServiceConfig`, `Name`, `Event`, `ConfigType`, `Argument`, `Component_`)
  VALUES ('Preshutdown', 'ScoutFs', 5, 7, '120000', 'Service');
INSERT INTO `InstallExecuteSequence` (`Action`, `Sequence`) VALUES ('MsiConfigureServices', 5850);

-- wixl ignores Vital (0x8000), without which an installation can succeed although it could not create the service.
UPDATE `ServiceInstall` SET `ErrorControl` = 32769 WHERE `ServiceInstall` = 'Service';

-- CONFIGDIR must have no row here: a new owner and DACL would hide from HostFolder.Secure that a user prepared it.
CREATE TABLE `MsiLockPermissionsEx` (
  `MsiLockPermissionsEx` CHAR(72) NOT NULL, `LockObject` CHAR(72) NOT NULL, `Table` CHAR(32) NOT NULL,
  `SDDLText` CHAR(0) NOT NULL, `Condition` CHAR(255) PRIMARY KEY `MsiLockPermissionsEx`);

-- Users may only read and execute in the program folder, wherever it is: the service loads libraries from it as SYSTEM.
-- The descriptor sets the owner, because an owner can always change the DACL.
INSERT INTO `MsiLockPermissionsEx` (`MsiLockPermissionsEx`, `LockObject`, `Table`, `SDDLText`) VALUES
  ('Programs', 'INSTALLDIR', 'CreateFolder', 'O:BAD:PAI(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)(A;OICI;0x1200a9;;;BU)');

-- A descriptor does not protect against files planted earlier, or against a parent that users can rename. So any folder
-- but the default is checked by CheckInstallFolder.ps1, which the builder stores in the property FolderCheck: before
-- CreateFolders (3700), so that a shared folder keeps its permissions, and after it, so that nothing slips in between.
-- The type is a program (34) run as SYSTEM (0x800) in the script (0x400); its failure rolls the installation back.
INSERT INTO `CustomAction` (`Action`, `Type`, `Source`, `Target`) VALUES ('CheckInstallFolder', 3106, 'System64Folder',
  '"[System64Folder]WindowsPowerShell\v1.0\
  powershell.exe" -NoProfile -NonInteractive -Command "exit (& [FolderCheck] [Quote][INSTALLDIR][Quote])"');
INSERT INTO `CustomAction` (`Action`, `Type`, `Source`, `Target`) VALUES ('CheckCreatedFolder', 3106, 'System64Folder',
  '"[System64Folder]WindowsPowerShell\v1.0\
  powershell.exe" -NoProfile -NonInteractive -Command "exit (& [FolderCheck] [Quote][INSTALLDIR][Quote])"');
INSERT INTO `InstallExecuteSequence` (`Action`, `Condition`, `Sequence`)
  VALUES ('CheckInstallFolder', 'NOT REMOVE AND INSTALLDIR ~<> DefaultFolder', 3699);
INSERT INTO `InstallExecuteSequence` (`Action`, `Condition`, `Sequence`)
  VALUES ('CheckCreatedFolder', 'NOT REMOVE AND INSTALLDIR ~<> DefaultFolder', 3701);

-- Every name needs a short (8.3) form, which wixl does not generate. The builder adds those of files.
UPDATE `Shortcut` SET `Name` = 'SCOUTCON|ScoutFS Console', `Arguments` = 'open' WHERE `Shortcut` = 'Console';
UPDATE `Directory` SET `DefaultDir` = 'WINDOWSP|WindowsPowerShell' WHERE `Directory` = 'POWERSHELLDIR';

-- Older versions of wixl mark the actions that set a property (51) to run as SYSTEM (0x800), which applies only to
-- actions in the script.
UPDATE `CustomAction` SET `Type` = 51 WHERE `Type` = 2099;

-- Rollback actions: a program (18) run as SYSTEM (0x800) in the script (0x400) for rollback (0x100), whose failure is
-- ignored (0x40).
UPDATE `CustomAction` SET `Type` = 3410 WHERE `Action` = 'AddFirewallRulesUndo';
UPDATE `CustomAction` SET `Type` = 3410 WHERE `Action` = 'RemoveFirewallRulesUndo';

-- A Windows program (34) starts the service, with the same flags. With a ServiceControl row, a configuration error
-- would roll back the installation. A rollback also restarts the service, since it cannot tell what stopped it.
INSERT INTO `CustomAction` (`Action`, `Type`, `Source`, `Target`)
  VALUES ('StartService', 3170, 'INSTALLDIR', '[System64Folder]sc.exe start ScoutFs');
INSERT INTO `CustomAction` (`Action`, `Type`, `Source`, `Target`)
  VALUES ('LeaveVolumesUndo', 3426, 'INSTALLDIR', '[System64Folder]sc.exe start ScoutFs');
INSERT INTO `InstallExecuteSequence` (`Action`, `Condition`, `Sequence`)
  VALUES ('StartService', 'NOT REMOVE AND STARTSERVICE <> "0"', 5901);
INSERT INTO `InstallExecuteSequence` (`Action`, `Condition`, `Sequence`)
  VALUES ('LeaveVolumesUndo', 'Installed AND (REMOVE OR REINSTALL)', 1889);

-- The service also keeps running when the same package is installed again.
UPDATE `InstallExecuteSequence` SET `Condition` = 'NOT Installed OR REMOVE OR REINSTALL'
  WHERE `Action` = 'StopServices';

-- Properties that are passed from the user's process to the elevated part of the installation.
DELETE FROM `Property` WHERE `Property` = 'SecureCustomProperties';
INSERT INTO `Property` (`Property`, `Value`) VALUES ('SecureCustomProperties',
  'ADDPATH;CONFIG;FIREWALL;INSTALLDIR;NEWERVERSION;OLDADDPATH;OLDFIREWALL;
  OLDINSTALLDIR;OLDWINFSP;OTHERVERSION;REQUIREWINFSP;STARTSERVICE;WINDOWSBUILD;WINFSP');

-- Progress messages for these actions.
CREATE TABLE `ActionText` (
  `Action` CHAR(72) NOT NULL, `Description` CHAR(64) LOCALIZABLE, `Template` CHAR(128) LOCALIZABLE
  PRIMARY KEY `Action`);
INSERT INTO `ActionText` (`Action`, `Description`) VALUES ('LeaveVolumes', 'Leaving the volumes');
INSERT INTO `ActionText` (`Action`, `Description`) VALUES ('AddFirewallRules', 'Opening the firewall for other nodes');
INSERT INTO `ActionText` (`Action`, `Description`) VALUES ('RemoveFirewallRules', 'Closing the firewall');

-- ICE03 fails for a column without a row here, and WiX describes only the tables that it has created.
INSERT INTO `_Validation` (`Table`, `Column`, `Nullable`, `Category`)
  VALUES ('Environment', 'Environment', 'N', 'Identifier');
INSERT INTO `_Validation` (`Table`, `Column`, `Nullable`, `Category`)
  VALUES ('Environment', 'Name', 'N', 'Text');
INSERT INTO `_Validation` (`Table`, `Column`, `Nullable`, `Category`)
  VALUES ('Environment', 'Value', 'Y', 'Formatted');
INSERT INTO `_Validation` (`Table`, `Column`, `Nullable`, `KeyTable`, `KeyColumn`, `Category`)
  VALUES ('Environment', 'Component_', 'N', 'Component', 1, 'Identifier');
INSERT INTO `_Validation` (`Table`, `Column`, `Nullable`, `Category`)
  VALUES ('MsiServiceConfig', 'MsiServiceConfig', 'N', 'Identifier');
INSERT INTO `_Validation` (`Table`, `Column`, `Nullable`, `Category`)
  VALUES ('MsiServiceConfig', 'Name', 'N', 'Formatted');
INSERT INTO `_Validation` (`Table`, `Column`, `Nullable`, `MinValue`, `MaxValue`)
  VALUES ('MsiServiceConfig', 'Event', 'N', 0, 7);
INSERT INTO `_Validation` (`Table`, `Column`, `Nullable`, `MinValue`, `MaxValue`)
  VALUES ('MsiServiceConfig', 'ConfigType', 'N', 3, 7);
INSERT INTO `_Validation` (`Table`, `Column`, `Nullable`, `Category`)
  VALUES ('MsiServiceConfig', 'Argument', 'Y', 'Text');
INSERT INTO `_Validation` (`Table`, `Column`, `Nullable`, `KeyTable`, `KeyColumn`, `Category`)
  VALUES ('MsiServiceConfig', 'Component_', 'N', 'Component', 1, 'Identifier');
INSERT INTO `_Validation` (`Table`, `Column`, `Nullable`, `Category`)
  VALUES ('MsiLockPermissionsEx', 'MsiLockPermissionsEx', 'N', 'Identifier');
INSERT INTO `_Validation` (`Table`, `Column`, `Nullable`, `Category`)
  VALUES ('MsiLockPermissionsEx', 'LockObject', 'N', 'Identifier');
INSERT INTO `_Validation` (`Table`, `Column`, `Nullable`, `Category`)
  VALUES ('MsiLockPermissionsEx', 'Table', 'N', 'Identifier');
INSERT INTO `_Validation` (`Table`, `Column`, `Nullable`, `Category`)
  VALUES ('MsiLockPermissionsEx', 'SDDLText', 'N', 'FormattedSDDLText');
INSERT INTO `_Validation` (`Table`, `Column`, `Nullable`, `Category`)
  VALUES ('MsiLockPermissionsEx', 'Condition', 'Y', 'Condition');
INSERT INTO `_Validation` (`Table`, `Column`, `Nullable`, `Category`)
  VALUES ('ActionText', 'Action', 'N', 'Identifier');
INSERT INTO `_Validation` (`Table`, `Column`, `Nullable`, `Category`)
  VALUES ('ActionText', 'Description', 'Y', 'Text');
INSERT INTO `_Validation` (`Table`, `Column`, `Nullable`, `Category`)
  VALUES ('ActionText', 'Template', 'Y', 'Template');
