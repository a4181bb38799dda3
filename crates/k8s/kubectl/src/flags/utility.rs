//! Flags of the commands that do not manage objects: server information, container access and
//! `config`.

use super::{
    FILES, Groups, PRINT, SELECTOR, array, bool, default_true, duration, int, slice, string,
    string_or,
};

pub(crate) const API_RESOURCES: Groups = &[&[
    string("output").short('o'),
    bool("no-headers"),
    string("api-group"),
    default_true("namespaced"),
    slice("verbs"),
    string("sort-by"),
    bool("cached"),
    slice("categories"),
    bool("show-managed-fields"),
]];
pub(crate) const EVENTS: Groups = &[
    PRINT,
    &[
        bool("watch").short('w'),
        bool("all-namespaces").short('A'),
        string("for"),
        slice("types"),
        bool("no-headers"),
        int("chunk-size", "500"),
    ],
];
pub(crate) const TOP: Groups = &[
    SELECTOR,
    &[
        string("sort-by"),
        bool("no-headers"),
        default_true("use-protocol-buffers"),
        bool("show-capacity"),
        bool("show-swap"),
        bool("containers"),
        bool("sum"),
        bool("all-namespaces").short('A'),
    ],
];
pub(crate) const KUSTOMIZE: Groups = &[&[string("output").short('o')]];
pub(crate) const TOKEN: Groups = &[
    PRINT,
    &[
        array("audience"),
        duration("duration", "0s"),
        string("bound-object-kind"),
        string("bound-object-name"),
        string("bound-object-uid"),
    ],
];
pub(crate) const EXPLAIN: Groups = &[&[
    bool("recursive").short('R'),
    string("api-version"),
    string_or("output", "plaintext").short('o'),
    int("max-depth", "0"),
]];
pub(crate) const CAN_I: Groups = &[&[
    bool("all-namespaces").short('A'),
    bool("quiet").short('q'),
    string("subresource"),
    bool("list"),
    bool("no-headers"),
]];
pub(crate) const WHOAMI: Groups = &[PRINT];
pub(crate) const LOGS: Groups = &[
    SELECTOR,
    &[
        bool("all-pods"),
        bool("all-containers"),
        bool("follow").short('f'),
        bool("timestamps"),
        int("limit-bytes", "0"),
        bool("previous").short('p'),
        int("tail", "-1"),
        bool("ignore-errors"),
        string("since-time"),
        duration("since", "0s"),
        string("container").short('c'),
        bool("insecure-skip-tls-verify-backend"),
        duration("pod-running-timeout", "20s"),
        int("max-log-requests", "5"),
        bool("prefix"),
    ],
];
pub(crate) const PROXY: Groups = &[&[
    string("www").short('w'),
    string_or("www-prefix", "/static/").short('P'),
    string_or("api-prefix", "/"),
    string("accept-paths"),
    string("reject-paths"),
    string("accept-hosts"),
    string("reject-methods"),
    int("port", "8001").short('p'),
    string_or("address", "127.0.0.1"),
    bool("disable-filter"),
    string("unix-socket").short('u'),
    duration("keepalive", "0s"),
    bool("append-server-path"),
]];
pub(crate) const CP: Groups =
    &[&[string("container").short('c'), bool("no-preserve"), int("retries", "0")]];
pub(crate) const EXEC: Groups = &[&[
    slice("filename").short('f'),
    string("container").short('c'),
    bool("stdin").short('i'),
    bool("tty").short('t'),
    bool("quiet").short('q'),
    duration("pod-running-timeout", "1m0s"),
    string_or("detach-keys", "ctrl-p,ctrl-q"),
]];
pub(crate) const CERTIFICATE: Groups = &[PRINT, FILES, &[bool("force")]];
pub(crate) const VERSION: Groups = &[&[bool("client"), string("output").short('o')]];
pub(crate) const CONFIG_VIEW: Groups = &[&[
    string_or("output", "yaml").short('o'),
    string("template"),
    default_true("allow-missing-template-keys"),
    bool("show-managed-fields"),
    default_true("merge"),
    bool("raw"),
    bool("flatten"),
    bool("minify"),
]];
pub(crate) const CONFIG_CONTEXTS: Groups = &[&[bool("no-headers"), string("output").short('o')]];
pub(crate) const CONFIG_SET: Groups = &[&[bool("set-raw-bytes")]];
pub(crate) const CONFIG_CLUSTER: Groups = &[&[
    string("server"),
    string("tls-server-name"),
    bool("insecure-skip-tls-verify"),
    string("certificate-authority"),
    bool("embed-certs"),
    string("proxy-url"),
]];
pub(crate) const CONFIG_CONTEXT: Groups =
    &[&[bool("current"), string("cluster"), string("user"), string("namespace").short('n')]];
pub(crate) const CONFIG_USER: Groups = &[&[
    string("client-certificate"),
    string("client-key"),
    string("token"),
    string("username"),
    string("password"),
    bool("embed-certs"),
    string("auth-provider"),
    slice("auth-provider-arg"),
    string("exec-command"),
    string("exec-api-version"),
    slice("exec-arg"),
    array("exec-env"),
    string("exec-interactive-mode"),
    bool("exec-provide-cluster-info"),
]];
