//! Every setting that systemd 252 knows in `[Unit]`, `[Service]`, `[Timer]` and `[Install]`, with
//! its syntax and how it is handled here.
//!
//! `docs/systemd.md` gives the reason why each setting in a `no_effect` row has none. A test
//! compares that page with the lab's behaviour and with `systemd --dump-configuration-items`.

use Syntax::*;

use crate::is_listed;

/// How a value is parsed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Syntax {
    /// Not checked.
    Any,
    /// Text with specifiers.
    Text,
    Boolean,
    Unsigned,
    Mode,
    Signal,
    /// A resource limit.
    Limit,
    Span,
    /// A span, where 0 means no timeout.
    Timeout,
    /// The allowed words, and the setting's name in the error. If `yes` is among the words, any
    /// boolean is allowed.
    Choice(&'static str, &'static str),
    Account,
    WorkingDirectory,
    Output,
    /// The unit that a timer starts.
    Trigger,
    // Settings below accumulate, and most of them are reset by an empty value.
    Words,
    Urls,
    Units,
    Paths,
    /// Names of directories below a fixed one.
    Directories,
    /// Exit statuses and signals.
    Statuses,
    Environment,
    EnvironmentFile,
    Commands,
    Condition,
    Timer,
}

pub(crate) struct SettingDef {
    section: &'static str,
    keys: &'static str,
    pub(crate) syntax: Syntax,
    /// If not, `systemctl` reports the setting as `not in this lab`.
    pub(crate) is_supported: bool,
}

const fn supported(section: &'static str, syntax: Syntax, keys: &'static str) -> SettingDef {
    SettingDef { section, keys, syntax, is_supported: true }
}

/// Settings that are checked and shown, but change nothing that can be observed here.
const fn no_effect(section: &'static str, syntax: Syntax, keys: &'static str) -> SettingDef {
    supported(section, syntax, keys)
}

const fn unsupported(section: &'static str, syntax: Syntax, keys: &'static str) -> SettingDef {
    SettingDef { section, keys, syntax, is_supported: false }
}

pub(crate) const LOG_LEVELS: &str = "emerg alert crit err warning notice info debug";

/// The checks of `Condition…=` and `Assert…=` that are implemented.
const CHECKS: &str = "PathExists PathExistsGlob PathIsDirectory PathIsSymbolicLink \
    DirectoryNotEmpty FileNotEmpty FileIsExecutable Host";
const UNSUPPORTED_CHECKS: &str = "PathIsMountPoint PathIsReadWrite PathIsEncrypted NeedsUpdate \
    FirstBoot Architecture Firmware Virtualization KernelCommandLine KernelVersion Credential \
    Security Capability ACPower Memory CPUFeature CPUs Environment User Group \
    ControlGroupController OSRelease MemoryPressure CPUPressure IOPressure";

#[rustfmt::skip]
const TABLE: &[SettingDef] = &[
    supported("Unit", Text, "Description"),
    supported("Unit", Urls, "Documentation"),
    supported("Unit", Units, "Requires Requisite Wants BindsTo PartOf Conflicts Before After \
        OnFailure OnSuccess PropagatesStopTo StopPropagatedFrom BindTo"),
    supported("Unit", Boolean, "RefuseManualStart RefuseManualStop"),
    supported("Unit", Span, "StartLimitIntervalSec StartLimitInterval"),
    supported("Unit", Unsigned, "StartLimitBurst"),
    no_effect("Unit", Boolean, "DefaultDependencies AllowIsolate IgnoreOnIsolate"),
    no_effect("Unit", Paths, "RequiresMountsFor"),
    no_effect("Unit", Any, "SourcePath RebootArgument JobTimeoutRebootArgument"),
    unsupported("Unit", Any, "Upholds PropagatesReloadTo PropagateReloadTo ReloadPropagatedFrom \
        PropagateReloadFrom JoinsNamespaceOf RequiresOverridable RequisiteOverridable \
        StopWhenUnneeded OnSuccessJobMode OnFailureJobMode OnFailureIsolate JobTimeoutSec \
        JobRunningTimeoutSec JobTimeoutAction StartLimitAction FailureAction SuccessAction \
        FailureActionExitStatus SuccessActionExitStatus CollectMode"),

    supported("Service", Choice("simple exec notify oneshot idle forking dbus", "service type"), "Type"),
    supported("Service", Commands, "ExecCondition ExecStartPre ExecStart ExecStartPost ExecReload \
        ExecStop ExecStopPost"),
    supported("Service", Choice("no always on-success on-failure on-abnormal on-abort on-watchdog",
        "service restart specifier"), "Restart"),
    supported("Service", Span, "RestartSec RuntimeMaxSec StartLimitInterval"),
    supported("Service", Timeout, "TimeoutSec TimeoutStartSec TimeoutStopSec"),
    supported("Service", Unsigned, "StartLimitBurst"),
    supported("Service", Statuses, "SuccessExitStatus RestartPreventExitStatus RestartForceExitStatus"),
    supported("Service", Boolean, "RemainAfterExit PermissionsStartOnly SendSIGKILL PrivateNetwork \
        SyslogLevelPrefix"),
    supported("Service", Choice("none main exec all", "notify access specifier"), "NotifyAccess"),
    supported("Service", Choice("control-group mixed process none", "kill mode specification"), "KillMode"),
    supported("Service", Signal, "KillSignal"),
    supported("Service", Account, "User Group"),
    supported("Service", Words, "SupplementaryGroups UnsetEnvironment"),
    supported("Service", WorkingDirectory, "WorkingDirectory"),
    supported("Service", Environment, "Environment"),
    supported("Service", EnvironmentFile, "EnvironmentFile"),
    supported("Service", Output, "StandardOutput StandardError"),
    supported("Service", Text, "SyslogIdentifier"),
    supported("Service", Choice(LOG_LEVELS, "log level"), "SyslogLevel"),
    supported("Service", Mode, "UMask RuntimeDirectoryMode StateDirectoryMode CacheDirectoryMode \
        LogsDirectoryMode ConfigurationDirectoryMode"),
    supported("Service", Directories, "RuntimeDirectory StateDirectory CacheDirectory LogsDirectory \
        ConfigurationDirectory"),
    supported("Service", Choice("yes no restart", "runtime directory preserve mode"), "RuntimeDirectoryPreserve"),
    supported("Service", Choice("yes no full strict", "protect system value"), "ProtectSystem"),
    supported("Service", Choice("yes no read-only tmpfs", "protect home value"), "ProtectHome"),
    supported("Service", Paths, "ReadWritePaths ReadOnlyPaths InaccessiblePaths ReadWriteDirectories \
        ReadOnlyDirectories InaccessibleDirectories"),
    no_effect("Service", Limit, "LimitCPU LimitDATA LimitSTACK LimitCORE LimitRSS LimitNOFILE \
        LimitAS LimitNPROC LimitMEMLOCK LimitLOCKS LimitSIGPENDING LimitMSGQUEUE LimitNICE \
        LimitRTPRIO LimitRTTIME"),
    no_effect("Service", Boolean, "CPUAccounting MemoryAccounting IOAccounting BlockIOAccounting \
        TasksAccounting IPAccounting CPUSchedulingResetOnFork NoNewPrivileges PrivateDevices \
        PrivateMounts PrivateIPC RemoveIPC ProtectKernelTunables ProtectKernelModules \
        ProtectKernelLogs ProtectControlGroups ProtectHostname RestrictRealtime RestrictSUIDSGID \
        MemoryDenyWriteExecute LockPersonality NonBlocking GuessMainPID RootDirectoryStartOnly \
        TTYReset TTYVHangup TTYVTDisallocate"),
    no_effect("Service", Any, "Nice IOSchedulingClass IOSchedulingPriority CPUSchedulingPolicy \
        CPUSchedulingPriority CPUAffinity NUMAPolicy NUMAMask TimerSlackNSec Slice Delegate \
        DisableControllers AllowedCPUs StartupAllowedCPUs AllowedMemoryNodes \
        StartupAllowedMemoryNodes CPUWeight StartupCPUWeight CPUShares StartupCPUShares \
        CPUQuotaPeriodSec IOWeight StartupIOWeight IODeviceWeight IODeviceLatencyTargetSec \
        BlockIOWeight StartupBlockIOWeight BlockIODeviceWeight MemoryMin DefaultMemoryMin \
        MemoryLow DefaultMemoryLow MemorySwapMax OOMScoreAdjust OOMPolicy ManagedOOMSwap \
        ManagedOOMMemoryPressure ManagedOOMMemoryPressureLimit ManagedOOMPreference \
        CoredumpFilter SecureBits KeyringMode SystemCallArchitectures SystemCallErrorNumber \
        SystemCallLog RestrictNamespaces MountFlags MountAPIVFS IPCNamespacePath DeviceAllow \
        DevicePolicy SELinuxContext AppArmorProfile SmackProcessLabel TTYPath TTYRows TTYColumns \
        UtmpIdentifier UtmpMode SyslogFacility LogExtraFields PassEnvironment PIDFile \
        FileDescriptorStoreMax RebootArgument TimeoutCleanSec TimeoutAbortSec WatchdogSignal"),
    unsupported("Service", Boolean, "PrivateTmp PrivateUsers ProtectClock DynamicUser SendSIGHUP \
        IgnoreSIGPIPE"),
    unsupported("Service", Any, "TimeoutStartFailureMode TimeoutStopFailureMode \
        RuntimeRandomizedExtraSec WatchdogSec StartLimitAction FailureAction ExitType BusName \
        Sockets USBFunctionDescriptors USBFunctionStrings RootDirectory RootImage \
        RootImageOptions RootHash RootHashSignature RootVerity ExtensionDirectories \
        ExtensionImages MountImages StandardInput StandardInputText StandardInputData LogLevelMax \
        LogRateLimitIntervalSec LogRateLimitBurst LogNamespace CapabilityBoundingSet \
        AmbientCapabilities ProtectProc ProcSubset SystemCallFilter RestrictAddressFamilies \
        RestrictFileSystems LimitFSIZE ExecPaths NoExecPaths ExecSearchPath BindPaths \
        BindReadOnlyPaths TemporaryFileSystem NetworkNamespacePath Personality SetCredential \
        SetCredentialEncrypted LoadCredential LoadCredentialEncrypted PAMName CPUQuota MemoryHigh \
        MemoryMax MemoryLimit TasksMax IOReadBandwidthMax IOWriteBandwidthMax IOReadIOPSMax \
        IOWriteIOPSMax BlockIOReadBandwidth BlockIOWriteBandwidth IPAddressAllow IPAddressDeny \
        IPIngressFilterPath IPEgressFilterPath BPFProgram SocketBindAllow SocketBindDeny \
        RestrictNetworkInterfaces RestartKillSignal FinalKillSignal"),

    supported("Timer", Timer, "OnCalendar OnActiveSec OnBootSec OnStartupSec OnUnitActiveSec \
        OnUnitInactiveSec"),
    supported("Timer", Boolean, "Persistent RemainAfterElapse FixedRandomDelay"),
    supported("Timer", Span, "RandomizedDelaySec"),
    supported("Timer", Trigger, "Unit"),
    no_effect("Timer", Span, "AccuracySec"),
    no_effect("Timer", Boolean, "WakeSystem OnTimezoneChange"),
    unsupported("Timer", Boolean, "OnClockChange"),

    supported("Install", Words, "WantedBy RequiredBy Alias Also"),
    supported("Install", Text, "DefaultInstance"),
];

/// Looks up a setting. With no section, finds it in any.
pub(crate) fn find(section: Option<&str>, key: &str) -> Option<&'static SettingDef> {
    const CHECK: SettingDef = supported("Unit", Condition, "");
    const UNSUPPORTED_CHECK: SettingDef = unsupported("Unit", Condition, "");
    let is_in_section = |row: &&SettingDef| section.is_none_or(|section| row.section == section);
    match condition_name(key) {
        Some(check) if is_listed(CHECKS, check) => Some(&CHECK),
        Some(check) if is_listed(UNSUPPORTED_CHECKS, check) => Some(&UNSUPPORTED_CHECK),
        _ => TABLE.iter().filter(is_in_section).find(|row| is_listed(row.keys, key)),
    }
    .filter(is_in_section)
}

/// `PathExists` for `ConditionPathExists` and `AssertPathExists`.
pub(crate) fn condition_name(key: &str) -> Option<&str> {
    key.strip_prefix("Condition").or(key.strip_prefix("Assert"))
}

/// The present name of a setting that was renamed.
pub(crate) fn canonical_name(key: &str) -> &str {
    match key {
        "BindTo" => "BindsTo",
        "StartLimitInterval" => "StartLimitIntervalSec",
        "ReadWriteDirectories" => "ReadWritePaths",
        "ReadOnlyDirectories" => "ReadOnlyPaths",
        "InaccessibleDirectories" => "InaccessiblePaths",
        key => key,
    }
}

/// A setting's default, in the form in which parsed values are stored.
pub(crate) fn default_value(key: &str) -> &'static str {
    match key {
        "Type" => "simple",
        "Restart" | "RemainAfterExit" | "ProtectSystem" | "ProtectHome" | "Persistent" => "no",
        "RestartSec" => "100ms",
        "TimeoutStartSec" | "TimeoutStopSec" => "1min 30s",
        "RuntimeMaxSec" => "infinity",
        "StartLimitIntervalSec" => "10s",
        "StartLimitBurst" => "5",
        "SendSIGKILL" | "SyslogLevelPrefix" | "RemainAfterElapse" => "yes",
        "KillMode" => "control-group",
        "KillSignal" => "15",
        "StandardOutput" => "journal",
        "StandardError" => "inherit",
        "SyslogLevel" => "info",
        "LimitNOFILE" => "524288",
        "UMask" => "0022",
        _ if key.ends_with("DirectoryMode") => "0755",
        _ => "",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_setting_is_known_once_and_in_its_own_section() {
        for row in TABLE {
            for key in row.keys.split(' ') {
                let has_it =
                    |it: &&SettingDef| it.section == row.section && is_listed(it.keys, key);
                assert_eq!(TABLE.iter().filter(has_it).count(), 1, "{key}");
            }
        }
        assert!(find(Some("Unit"), "ExecStart").is_none());
        assert!(find(Some("Service"), "ConditionPathExists").is_none());
        assert!(find(Some("Service"), "").is_none());
    }
}
