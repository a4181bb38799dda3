//! The unit file settings that `systemd --dump-configuration-items` lists in version 252, and how
//! each is handled here.

/// How a setting is handled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    Obeyed,
    /// Accepted, but has no effect on a lab machine.
    Idle,
    /// Supported by systemd; reported as unsupported here.
    Absent,
    Unknown,
}

pub(crate) fn effect(section: &str, key: &str) -> Effect {
    let all = match section {
        "Unit" => [UNIT, UNIT_IDLE, UNIT_ABSENT],
        "Service" => [SERVICE, SERVICE_IDLE, SERVICE_ABSENT],
        "Install" => [INSTALL, "", INSTALL_ABSENT],
        _ => return Effect::Unknown,
    };
    let effects = [Effect::Obeyed, Effect::Idle, Effect::Absent];
    let found = all.iter().zip(effects).find(|(keys, _)| keys.split(' ').any(|known| known == key));
    found.map_or(Effect::Unknown, |(_, effect)| effect)
}

/// Implemented `[Unit]` settings.
const UNIT: &str = "\
    Description Documentation StartLimitIntervalSec StartLimitInterval StartLimitBurst \
    ConditionPathExists AssertPathExists";

/// Ignored `[Unit]` settings.
const UNIT_IDLE: &str = "\
    After Before Wants Requires BindsTo PartOf Conflicts DefaultDependencies SourcePath \
    RequiresMountsFor";

/// Unsupported `[Unit]` settings.
const UNIT_ABSENT: &str = "\
    Requisite BindTo Upholds OnSuccess OnFailure PropagatesReloadTo PropagateReloadTo \
    ReloadPropagatedFrom PropagateReloadFrom PropagatesStopTo StopPropagatedFrom JoinsNamespaceOf \
    RequiresOverridable RequisiteOverridable StopWhenUnneeded RefuseManualStart RefuseManualStop \
    AllowIsolate OnSuccessJobMode OnFailureJobMode OnFailureIsolate IgnoreOnIsolate JobTimeoutSec \
    JobRunningTimeoutSec JobTimeoutAction JobTimeoutRebootArgument StartLimitAction FailureAction \
    SuccessAction FailureActionExitStatus SuccessActionExitStatus RebootArgument \
    ConditionPathExistsGlob ConditionPathIsDirectory ConditionPathIsSymbolicLink \
    ConditionPathIsMountPoint ConditionPathIsReadWrite ConditionPathIsEncrypted \
    ConditionDirectoryNotEmpty ConditionFileNotEmpty ConditionFileIsExecutable ConditionNeedsUpdate \
    ConditionFirstBoot ConditionArchitecture ConditionFirmware ConditionVirtualization ConditionHost \
    ConditionKernelCommandLine ConditionKernelVersion ConditionCredential ConditionSecurity \
    ConditionCapability ConditionACPower ConditionMemory ConditionCPUFeature ConditionCPUs \
    ConditionEnvironment ConditionUser ConditionGroup ConditionControlGroupController \
    ConditionOSRelease ConditionMemoryPressure ConditionCPUPressure ConditionIOPressure \
    AssertPathExistsGlob AssertPathIsDirectory AssertPathIsSymbolicLink AssertPathIsMountPoint \
    AssertPathIsReadWrite AssertPathIsEncrypted AssertDirectoryNotEmpty AssertFileNotEmpty \
    AssertFileIsExecutable AssertNeedsUpdate AssertFirstBoot AssertArchitecture AssertVirtualization \
    AssertHost AssertKernelCommandLine AssertKernelVersion AssertCredential AssertSecurity \
    AssertCapability AssertACPower AssertMemory AssertCPUFeature AssertCPUs AssertEnvironment \
    AssertUser AssertGroup AssertControlGroupController AssertOSRelease AssertMemoryPressure \
    AssertCPUPressure AssertIOPressure CollectMode";

/// Implemented `[Service]` settings.
const SERVICE: &str = "\
    ExecStartPre ExecStart ExecReload ExecStop RestartSec TimeoutSec TimeoutStartSec \
    TimeoutStopSec Type Restart RemainAfterExit WorkingDirectory User \
    Environment EnvironmentFile SyslogIdentifier StateDirectory RuntimeDirectory \
    KillSignal StartLimitInterval StartLimitBurst";

/// Ignored `[Service]` settings.
const SERVICE_IDLE: &str = "\
    Group NotifyAccess KillMode SendSIGKILL Nice OOMScoreAdjust IOSchedulingClass IOSchedulingPriority \
    CPUSchedulingPolicy CPUSchedulingPriority UMask LimitCPU LimitFSIZE LimitDATA LimitSTACK \
    LimitCORE LimitRSS LimitNOFILE LimitAS LimitNPROC LimitMEMLOCK LimitLOCKS LimitSIGPENDING \
    LimitMSGQUEUE LimitNICE LimitRTPRIO LimitRTTIME StandardOutput StandardError SyslogLevel \
    SyslogFacility TasksMax CPUAccounting MemoryAccounting IOAccounting TasksAccounting Delegate \
    Slice PrivateTmp PrivateDevices ProtectSystem ProtectHome ProtectKernelTunables \
    ProtectKernelModules ProtectControlGroups NoNewPrivileges PermissionsStartOnly \
    CapabilityBoundingSet AmbientCapabilities RestrictAddressFamilies RestrictNamespaces \
    RestrictRealtime RestrictSUIDSGID SystemCallFilter SystemCallArchitectures \
    MemoryDenyWriteExecute LockPersonality CPUQuota CPUWeight MemoryMax MemoryHigh MemoryLimit";

/// Unsupported `[Service]` settings.
const SERVICE_ABSENT: &str = "\
    ExecStartPost SuccessExitStatus StateDirectoryMode RuntimeDirectoryMode PIDFile ExecCondition ExecStopPost TimeoutAbortSec TimeoutStartFailureMode \
    TimeoutStopFailureMode RuntimeMaxSec RuntimeRandomizedExtraSec WatchdogSec StartLimitAction \
    FailureAction RebootArgument ExitType RootDirectoryStartOnly GuessMainPID \
    RestartPreventExitStatus RestartForceExitStatus NonBlocking BusName FileDescriptorStoreMax \
    Sockets USBFunctionDescriptors USBFunctionStrings OOMPolicy RootDirectory RootImage \
    RootImageOptions RootHash RootHashSignature RootVerity ExtensionDirectories ExtensionImages \
    MountImages SupplementaryGroups CoredumpFilter CPUSchedulingResetOnFork CPUAffinity NUMAPolicy \
    NUMAMask PassEnvironment UnsetEnvironment DynamicUser RemoveIPC StandardInput StandardInputText \
    StandardInputData TTYPath TTYReset TTYVHangup TTYVTDisallocate TTYRows TTYColumns \
    SyslogLevelPrefix LogLevelMax LogRateLimitIntervalSec LogRateLimitBurst LogExtraFields \
    SecureBits TimerSlackNSec KeyringMode ProtectProc ProcSubset SystemCallErrorNumber SystemCallLog \
    RestrictFileSystems ReadWriteDirectories ReadOnlyDirectories InaccessibleDirectories \
    ReadWritePaths ReadOnlyPaths InaccessiblePaths ExecPaths NoExecPaths ExecSearchPath BindPaths \
    BindReadOnlyPaths TemporaryFileSystem ProtectKernelLogs ProtectClock NetworkNamespacePath \
    IPCNamespacePath LogNamespace PrivateNetwork PrivateUsers PrivateMounts PrivateIPC MountFlags \
    MountAPIVFS Personality RuntimeDirectoryPreserve CacheDirectoryMode CacheDirectory \
    LogsDirectoryMode LogsDirectory ConfigurationDirectoryMode ConfigurationDirectory SetCredential \
    SetCredentialEncrypted LoadCredential LoadCredentialEncrypted TimeoutCleanSec PAMName \
    IgnoreSIGPIPE UtmpIdentifier UtmpMode SELinuxContext AppArmorProfile SmackProcessLabel \
    ProtectHostname AllowedCPUs StartupAllowedCPUs AllowedMemoryNodes StartupAllowedMemoryNodes \
    StartupCPUWeight CPUShares StartupCPUShares CPUQuotaPeriodSec MemoryMin DefaultMemoryMin \
    DefaultMemoryLow MemoryLow MemorySwapMax DeviceAllow DevicePolicy IOWeight StartupIOWeight \
    IODeviceWeight IOReadBandwidthMax IOWriteBandwidthMax IOReadIOPSMax IOWriteIOPSMax \
    IODeviceLatencyTargetSec BlockIOAccounting BlockIOWeight StartupBlockIOWeight \
    BlockIODeviceWeight BlockIOReadBandwidth BlockIOWriteBandwidth DisableControllers IPAccounting \
    IPAddressAllow IPAddressDeny IPIngressFilterPath IPEgressFilterPath ManagedOOMSwap \
    ManagedOOMMemoryPressure ManagedOOMMemoryPressureLimit ManagedOOMPreference BPFProgram \
    SocketBindAllow SocketBindDeny RestrictNetworkInterfaces SendSIGHUP RestartKillSignal \
    FinalKillSignal WatchdogSignal";

/// Implemented `[Install]` settings.
const INSTALL: &str = "\
    WantedBy RequiredBy";

/// Unsupported `[Install]` settings.
const INSTALL_ABSENT: &str = "\
    Alias Also DefaultInstance";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_setting_is_known_in_its_own_section() {
        assert_eq!(effect("Service", "ExecStart"), Effect::Obeyed);
        assert_eq!(effect("Service", "LimitNOFILE"), Effect::Idle);
        assert_eq!(effect("Service", "RootDirectory"), Effect::Absent);
        assert_eq!(effect("Unit", "ExecStart"), Effect::Unknown);
        assert_eq!(effect("Service", ""), Effect::Unknown);
    }
}
