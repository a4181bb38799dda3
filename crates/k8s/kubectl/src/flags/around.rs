//! Flags of the commands that do not manage objects: server information, container access and
//! `config`.

use super::{
    FILES, Groups, PRINT, SELECTOR, array, bool, duration, int, slice, text, text_or, yes,
};

pub(crate) const API_RESOURCES: Groups = &[&[
    text("output").short('o'),
    bool("no-headers"),
    text("api-group"),
    yes("namespaced"),
    slice("verbs"),
    text("sort-by"),
    bool("cached"),
    slice("categories"),
    bool("show-managed-fields"),
]];
pub(crate) const EVENTS: Groups = &[
    PRINT,
    &[
        bool("watch").short('w'),
        bool("all-namespaces").short('A'),
        text("for"),
        slice("types"),
        bool("no-headers"),
        int("chunk-size", "500"),
    ],
];
pub(crate) const TOP: Groups = &[
    SELECTOR,
    &[
        text("sort-by"),
        bool("no-headers"),
        yes("use-protocol-buffers"),
        bool("show-capacity"),
        bool("show-swap"),
        bool("containers"),
        bool("sum"),
        bool("all-namespaces").short('A'),
    ],
];
pub(crate) const KUSTOMIZE: Groups = &[&[text("output").short('o')]];
pub(crate) const TOKEN: Groups = &[
    PRINT,
    &[
        array("audience"),
        duration("duration", "0s"),
        text("bound-object-kind"),
        text("bound-object-name"),
        text("bound-object-uid"),
    ],
];
pub(crate) const EXPLAIN: Groups = &[&[
    bool("recursive").short('R'),
    text("api-version"),
    text_or("output", "plaintext").short('o'),
    int("max-depth", "0"),
]];
pub(crate) const CAN_I: Groups = &[&[
    bool("all-namespaces").short('A'),
    bool("quiet").short('q'),
    text("subresource"),
    bool("list"),
    bool("no-headers"),
]];
pub(crate) const WHO: Groups = &[PRINT];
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
        text("since-time"),
        duration("since", "0s"),
        text("container").short('c'),
        bool("insecure-skip-tls-verify-backend"),
        duration("pod-running-timeout", "20s"),
        int("max-log-requests", "5"),
        bool("prefix"),
    ],
];
pub(crate) const PROXY: Groups = &[&[
    text("www").short('w'),
    text_or("www-prefix", "/static/").short('P'),
    text_or("api-prefix", "/"),
    text("accept-paths"),
    text("reject-paths"),
    text("accept-hosts"),
    text("reject-methods"),
    int("port", "8001").short('p'),
    text_or("address", "127.0.0.1"),
    bool("disable-filter"),
    text("unix-socket").short('u'),
    duration("keepalive", "0s"),
    bool("append-server-path"),
]];
pub(crate) const CP: Groups =
    &[&[text("container").short('c'), bool("no-preserve"), int("retries", "0")]];
pub(crate) const EXEC: Groups = &[&[
    slice("filename").short('f'),
    text("container").short('c'),
    bool("stdin").short('i'),
    bool("tty").short('t'),
    bool("quiet").short('q'),
    duration("pod-running-timeout", "1m0s"),
    text_or("detach-keys", "ctrl-p,ctrl-q"),
]];
pub(crate) const CERTIFICATE: Groups = &[PRINT, FILES, &[bool("force")]];
pub(crate) const VERSION: Groups = &[&[bool("client"), text("output").short('o')]];
pub(crate) const CONFIG_VIEW: Groups = &[&[
    text_or("output", "yaml").short('o'),
    text("template"),
    yes("allow-missing-template-keys"),
    bool("show-managed-fields"),
    yes("merge"),
    bool("raw"),
    bool("flatten"),
    bool("minify"),
]];
pub(crate) const CONFIG_CONTEXTS: Groups = &[&[bool("no-headers"), text("output").short('o')]];
pub(crate) const CONFIG_SET: Groups = &[&[bool("set-raw-bytes")]];
pub(crate) const CONFIG_CLUSTER: Groups = &[&[
    text("server"),
    text("tls-server-name"),
    bool("insecure-skip-tls-verify"),
    text("certificate-authority"),
    bool("embed-certs"),
    text("proxy-url"),
]];
pub(crate) const CONFIG_CONTEXT: Groups =
    &[&[bool("current"), text("cluster"), text("user"), text("namespace").short('n')]];
pub(crate) const CONFIG_USER: Groups = &[&[
    text("client-certificate"),
    text("client-key"),
    text("token"),
    text("username"),
    text("password"),
    bool("embed-certs"),
    text("auth-provider"),
    slice("auth-provider-arg"),
    text("exec-command"),
    text("exec-api-version"),
    slice("exec-arg"),
    array("exec-env"),
    text("exec-interactive-mode"),
    bool("exec-provide-cluster-info"),
]];
