//! What a host reports about the user's programs, for explanations. No trace hash covers it.

use primitives::Micros;
use serde::{Deserialize, Serialize};
use session_input::Action;

/// A command line as it was typed, or the command that a click stands for.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct TypedLine {
    pub time_us: Micros,
    pub command: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Observation {
    /// `line` is `None` if no console of this machine started the program.
    Began {
        pid: u32,
        line: Option<TypedLine>,
        program: Program,
    },
    /// `code` is `None` after a signal.
    Ended {
        pid: u32,
        code: Option<i32>,
        certificate_error: Option<CertificateError>,
    },
    /// The name in a valid `etcdctl member add`.
    NamedMember {
        pid: u32,
        name: String,
    },
    /// A program took a directory or a member's file away. The path is absolute, and ends with `/`.
    Removed {
        line: Option<TypedLine>,
        path: String,
    },
    /// The answer to a request for the machine's state, which only crate `why` decodes.
    Inspected(Vec<u8>),
    Called {
        pid: u32,
        call: u64,
        request: Request,
    },
    Answered {
        call: u64,
        answer: Answer,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Program {
    Client(Client),
    Lab(Action),
    /// It can signal a member or change the firewall, such as `systemctl stop`.
    Control,
    /// It starts programs elsewhere, such as `ssh`.
    Remote,
}

/// One invocation of etcdctl or kubectl.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Client {
    pub is_kubectl: bool,
    /// Its subcommand, such as `member add`; empty if it has none.
    pub verb: String,
    /// Its last argument, or the name of the member that it adds.
    pub operand: String,
    pub uses_v2: bool,
    /// Only the other API version has this subcommand and these flags.
    pub is_for_other_api: bool,
    /// The lines that set `ETCDCTL_API` and `ETCDCTL_ENDPOINTS`.
    pub api_line: Option<TypedLine>,
    pub endpoints_line: Option<TypedLine>,
}

/// The client's reason for rejecting a server's certificate.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct CertificateError {
    pub text: String,
    pub is_expired: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Request {
    TlsHello,
    TlsFinished {
        has_certificate: bool,
    },
    Login {
        user: String,
    },
    /// `revision` is 0 for the newest.
    Range {
        key: Vec<u8>,
        is_one_key: bool,
        revision: i64,
        is_serializable: bool,
        needs: RangeNeeds,
    },
    Put {
        key: Vec<u8>,
        lease: i64,
        size_bytes: u32,
    },
    Delete {
        key: Vec<u8>,
        is_one_key: bool,
    },
    Txn {
        comparisons: Vec<Comparison>,
        can_write: bool,
        /// The first operations for success, and for failure.
        branches: [Vec<Operation>; 2],
    },
    Watch {
        revision: i64,
    },
    Compact {
        revision: i64,
    },
    /// A revocation writes. A renewal and a query of the TTL do not.
    Lease {
        lease: i64,
        is_write: bool,
        is_renewal: bool,
    },
    MemberAdd {
        is_learner: bool,
    },
    MemberRemove {
        id: u64,
    },
    MemberPromote {
        id: u64,
    },
    MoveLeader,
    Http {
        is_write: bool,
    },
    /// Any other request that changes the replicated state.
    OtherWrite,
    /// A read that goes through the log, such as the list of users.
    OtherRead,
    /// Any other request, which a member may answer by itself.
    Other,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Comparison {
    pub key: Vec<u8>,
    /// `=`, `!`, `<` or `>`.
    pub operator: u8,
    pub target: ComparisonTarget,
}

/// A request within a transaction.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Operation {
    pub kind: OperationKind,
    pub key: Vec<u8>,
    /// The start of a put's value.
    pub value: Vec<u8>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum OperationKind {
    Get,
    Put,
    Delete,
    Txn,
}

impl Comparison {
    /// Whether it holds for a key whose own value has this order against the wanted one.
    pub fn holds(&self, order: std::cmp::Ordering) -> bool {
        match self.operator {
            b'=' => order.is_eq(),
            b'!' => order.is_ne(),
            b'<' => order.is_lt(),
            _ => order.is_gt(),
        }
    }

    /// As etcdctl spells it.
    pub fn operator_text(&self) -> String {
        if self.operator == b'!' { "!=".into() } else { char::from(self.operator).into() }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ComparisonTarget {
    Version(i64),
    Create(i64),
    Mod(i64),
    Lease(i64),
    Value(Vec<u8>),
    /// A range of keys, or a long value.
    Unknown,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Answer {
    /// `is_negative`: a read or a delete found no key, or a transaction's comparison failed.
    Ok {
        revision: i64,
        is_negative: bool,
    },
    Http {
        status: u32,
    },
    Error {
        kind: ErrorKind,
        text: String,
    },
    ConnectionRefused,
    ConnectionLost,
    /// The client stopped waiting.
    GaveUp,
}

/// The errors of etcd that have a cause outside the request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ErrorKind {
    /// A timeout, or no leader.
    Unavailable,
    Compacted,
    FutureRevision,
    LeaseNotFound,
    NoSpace,
    Corrupt,
    UserEmpty,
    WrongPassword,
    PermissionDenied,
    UnhealthyCluster,
    NotEnoughStarted,
    TooManyLearners,
    LearnerNotReady,
    MemberNotFound,
    NotForLearner,
    /// The listener closed the connection, because only one side spoke TLS.
    TlsMismatch,
    /// The server rejected the client's certificate.
    TlsAlert,
    /// The same, because the certificate is not valid at the server's time.
    TlsExpired,
    Other,
}

/// The data that a member needs in order to answer a range.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum RangeNeeds {
    #[default]
    Values,
    Keys,
    Count,
}
