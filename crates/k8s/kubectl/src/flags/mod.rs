//! The names, types and defaults of all flags except the generators', grouped as kubectl adds them.
//! Left out: help texts.

mod utility;

use cobra::pflag::{Kind, Spec};

pub(crate) use utility::*;

const fn string(name: &'static str) -> Spec {
    Spec::new(name, Kind::Text, "", "")
}

const fn string_or(name: &'static str, default: &'static str) -> Spec {
    Spec::new(name, Kind::Text, default, "")
}

const fn bool(name: &'static str) -> Spec {
    Spec::new(name, Kind::Bool, "false", "")
}

const fn default_true(name: &'static str) -> Spec {
    Spec::new(name, Kind::Bool, "true", "")
}

const fn int(name: &'static str, default: &'static str) -> Spec {
    Spec::new(name, Kind::Int, default, "")
}

const fn slice(name: &'static str) -> Spec {
    Spec::new(name, Kind::Slice, "", "")
}

const fn array(name: &'static str) -> Spec {
    Spec::new(name, Kind::Array, "", "")
}

const fn duration(name: &'static str, default: &'static str) -> Spec {
    Spec::new(name, Kind::Duration, default, "")
}

/// Flags of a command, in groups.
pub(crate) type Groups = &'static [&'static [Spec]];

/// Global flags.
pub(crate) const GLOBAL: Groups = &[&[
    string("kubeconfig"),
    string("cache-dir"),
    string("client-certificate"),
    string("client-key"),
    string("token"),
    string("as"),
    string("as-uid"),
    array("as-group"),
    array("as-user-extra"),
    string("username"),
    string("password"),
    string("cluster"),
    string("user"),
    string("namespace").short('n'),
    string("context"),
    string("server").short('s'),
    string("tls-server-name"),
    bool("insecure-skip-tls-verify"),
    string("certificate-authority"),
    string_or("request-timeout", "0"),
    bool("disable-compression"),
    bool("match-server-version"),
    bool("warnings-as-errors"),
    string("kuberc"),
    string_or("profile", "none"),
    string_or("profile-output", "profile.pprof"),
    int("v", "0").short('v'),
    string("vmodule"),
    duration("log-flush-frequency", "5s"),
]];

const PRINT: &[Spec] = &[
    string("output").short('o'),
    string("template"),
    default_true("allow-missing-template-keys"),
    bool("show-managed-fields"),
];
const FILES: &[Spec] =
    &[slice("filename").short('f'), string("kustomize").short('k'), bool("recursive").short('R')];
const DRY_RUN: &[Spec] = &[string_or("dry-run", "none").no_opt_default("unchanged")];
const VALIDATE: &[Spec] = &[string_or("validate", "strict").no_opt_default("strict")];
const SELECTOR: &[Spec] = &[string("selector").short('l')];
const SAVE: &[Spec] = &[bool("save-config")];
const RECORD: &[Spec] = &[bool("record")];
const SUBRESOURCE: &[Spec] = &[string("subresource")];
const DELETE: &[Spec] = &[
    string_or("cascade", "background").no_opt_default("background"),
    bool("force"),
    int("grace-period", "-1"),
    duration("timeout", "0s"),
];
const WAIT: &[Spec] = &[bool("wait")];

/// Flags common to all generators.
pub(crate) const GENERATOR: Groups =
    &[PRINT, SAVE, VALIDATE, DRY_RUN, &[string_or("field-manager", "kubectl-create")]];
pub(crate) const RUN: Groups = &[
    PRINT,
    SAVE,
    DRY_RUN,
    RECORD,
    FILES,
    DELETE,
    WAIT,
    &[
        string_or("field-manager", "kubectl-run"),
        duration("pod-running-timeout", "1m0s"),
        string_or("detach-keys", "ctrl-p,ctrl-q"),
    ],
];
pub(crate) const EXPOSE: Groups =
    &[PRINT, SAVE, DRY_RUN, RECORD, FILES, &[string_or("field-manager", "kubectl-expose")]];
pub(crate) const AUTOSCALE: Groups =
    &[PRINT, SAVE, DRY_RUN, RECORD, FILES, &[string_or("field-manager", "kubectl-autoscale")]];

pub(crate) const CREATE: Groups = &[
    PRINT,
    FILES,
    SAVE,
    VALIDATE,
    DRY_RUN,
    SELECTOR,
    RECORD,
    &[
        string_or("field-manager", "kubectl-create"),
        bool("edit"),
        bool("windows-line-endings"),
        string("raw"),
    ],
];
pub(crate) const GET: Groups = &[
    PRINT,
    FILES,
    SELECTOR,
    SUBRESOURCE,
    &[
        string("raw"),
        bool("watch").short('w'),
        bool("watch-only"),
        bool("output-watch-events"),
        bool("ignore-not-found"),
        string("field-selector"),
        bool("all-namespaces").short('A'),
        default_true("server-print"),
        int("chunk-size", "500"),
        bool("no-headers"),
        bool("show-labels"),
        string("sort-by"),
        slice("label-columns").short('L'),
        bool("show-kind"),
    ],
];
pub(crate) const DESCRIBE: Groups = &[
    FILES,
    SELECTOR,
    &[bool("all-namespaces").short('A'), default_true("show-events"), int("chunk-size", "500")],
];
pub(crate) const REMOVE: Groups = &[
    FILES,
    SELECTOR,
    DRY_RUN,
    DELETE,
    &[
        string("output").short('o'),
        string("field-selector"),
        bool("all"),
        bool("all-namespaces").short('A'),
        bool("ignore-not-found"),
        bool("now"),
        default_true("wait"),
        string("raw"),
        bool("interactive").short('i'),
    ],
];
pub(crate) const APPLY: Groups = &[
    PRINT,
    FILES,
    SELECTOR,
    DRY_RUN,
    VALIDATE,
    DELETE,
    WAIT,
    RECORD,
    SUBRESOURCE,
    &[
        bool("server-side"),
        bool("force-conflicts"),
        string_or("field-manager", "kubectl-client-side-apply"),
        bool("prune"),
        array("prune-allowlist"),
        bool("all"),
        string("applyset"),
        default_true("overwrite"),
        default_true("openapi-patch"),
    ],
];
pub(crate) const VIEW_LAST_APPLIED: Groups =
    &[FILES, SELECTOR, &[string_or("output", "yaml").short('o'), bool("all")]];
pub(crate) const SET_LAST_APPLIED: Groups =
    &[PRINT, DRY_RUN, &[bool("create-annotation"), slice("filename").short('f')]];
pub(crate) const DIFF: Groups = &[
    FILES,
    SELECTOR,
    &[
        bool("server-side"),
        bool("force-conflicts"),
        string_or("field-manager", "kubectl-client-side-apply"),
        bool("show-managed-fields"),
        int("concurrency", "1"),
        bool("prune"),
        array("prune-allowlist"),
    ],
];
pub(crate) const REPLACE: Groups = &[
    PRINT,
    FILES,
    SAVE,
    VALIDATE,
    DRY_RUN,
    DELETE,
    WAIT,
    RECORD,
    SUBRESOURCE,
    &[string("raw"), string_or("field-manager", "kubectl-replace")],
];
pub(crate) const PATCH: Groups = &[
    PRINT,
    FILES,
    DRY_RUN,
    RECORD,
    SUBRESOURCE,
    &[
        string("patch").short('p'),
        string("patch-file"),
        string_or("type", "strategic"),
        bool("local"),
        string_or("field-manager", "kubectl-patch"),
    ],
];
pub(crate) const EDIT: Groups = &[
    PRINT,
    FILES,
    VALIDATE,
    SAVE,
    RECORD,
    SUBRESOURCE,
    &[
        bool("output-patch"),
        bool("windows-line-endings"),
        string_or("field-manager", "kubectl-edit"),
    ],
];
const LABEL_ANNOTATE: &[Spec] = &[
    bool("overwrite"),
    bool("list"),
    bool("local"),
    string("field-selector"),
    bool("all"),
    bool("all-namespaces").short('A'),
    string("resource-version"),
];
pub(crate) const LABEL: Groups = &[
    PRINT,
    FILES,
    DRY_RUN,
    SELECTOR,
    RECORD,
    LABEL_ANNOTATE,
    &[string_or("field-manager", "kubectl-label")],
];
pub(crate) const ANNOTATE: Groups = &[
    PRINT,
    FILES,
    DRY_RUN,
    SELECTOR,
    RECORD,
    LABEL_ANNOTATE,
    &[string_or("field-manager", "kubectl-annotate")],
];
pub(crate) const SCALE: Groups = &[
    PRINT,
    FILES,
    DRY_RUN,
    SELECTOR,
    RECORD,
    &[
        bool("all"),
        string("resource-version"),
        int("current-replicas", "-1"),
        int("replicas", "0").required(),
        duration("timeout", "0s"),
    ],
];
pub(crate) const WAIT_FOR: Groups = &[
    PRINT,
    &[
        slice("filename").short('f'),
        default_true("recursive").short('R'),
        string("selector").short('l'),
        string("field-selector"),
        bool("all"),
        bool("all-namespaces").short('A'),
        bool("local"),
        duration("timeout", "30s"),
        array("for"),
    ],
];
const ROLLOUT_MANAGER: &[Spec] = &[string_or("field-manager", "kubectl-rollout")];
pub(crate) const ROLLOUT: Groups = &[PRINT, FILES, SELECTOR, ROLLOUT_MANAGER];
pub(crate) const ROLLOUT_HISTORY: Groups = &[PRINT, FILES, SELECTOR, &[int("revision", "0")]];
pub(crate) const ROLLOUT_STATUS: Groups = &[
    FILES,
    SELECTOR,
    &[default_true("watch").short('w'), int("revision", "0"), duration("timeout", "0s")],
];
pub(crate) const ROLLOUT_UNDO: Groups =
    &[PRINT, FILES, SELECTOR, DRY_RUN, &[int("to-revision", "0")]];
const SET: &[Spec] = &[bool("all"), bool("local"), string_or("field-manager", "kubectl-set")];
pub(crate) const SET_IMAGE: Groups = &[PRINT, FILES, SELECTOR, DRY_RUN, RECORD, SET];
pub(crate) const SET_ENV: Groups = &[
    PRINT,
    FILES,
    SELECTOR,
    DRY_RUN,
    SET,
    &[
        string_or("containers", "*").short('c'),
        string("from"),
        string("prefix"),
        array("env").short('e'),
        slice("keys"),
        bool("list"),
        bool("resolve"),
        default_true("overwrite"),
    ],
];
pub(crate) const SET_RESOURCES: Groups = &[
    PRINT,
    FILES,
    SELECTOR,
    DRY_RUN,
    RECORD,
    SET,
    &[string_or("containers", "*").short('c'), string("limits"), string("requests")],
];
pub(crate) const SET_SELECTOR: Groups =
    &[PRINT, FILES, SELECTOR, DRY_RUN, RECORD, SET, &[string("resource-version")]];
pub(crate) const SET_SUBJECT: Groups = &[
    PRINT,
    FILES,
    SELECTOR,
    DRY_RUN,
    SET,
    &[array("user"), array("group"), array("serviceaccount")],
];
pub(crate) const CORDON: Groups = &[SELECTOR, DRY_RUN];
pub(crate) const DRAIN: Groups = &[
    SELECTOR,
    DRY_RUN,
    &[
        bool("force"),
        bool("ignore-daemonsets"),
        bool("delete-emptydir-data"),
        int("grace-period", "-1"),
        duration("timeout", "0s"),
        string("pod-selector"),
        bool("disable-eviction"),
        int("skip-wait-for-delete-timeout", "0"),
        int("chunk-size", "500"),
    ],
];
pub(crate) const TAINT: Groups = &[
    PRINT,
    SELECTOR,
    DRY_RUN,
    VALIDATE,
    &[bool("overwrite"), bool("all"), string_or("field-manager", "kubectl-taint")],
];
