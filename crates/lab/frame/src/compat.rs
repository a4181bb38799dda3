//! Former names of the types that programs need in order to call the stable API of crate `lab`.

#[deprecated(note = "renamed to `DrillQuery`")]
pub use crate::DrillQuery as DrillAsk;
#[deprecated(note = "renamed to `LinkTls`")]
pub use crate::LinkTls as Lock;
#[deprecated(note = "renamed to `ProcessAction`")]
pub use crate::ProcessAction as Kind;
#[deprecated(note = "renamed to `StepTarget`")]
pub use crate::StepTarget as StepWhat;
#[deprecated(note = "renamed to `CommandEnd`")]
pub type After = crate::CommandEnd;
#[deprecated(note = "renamed to `KeyQuery`")]
pub type Look = crate::KeyQuery;
#[deprecated(note = "renamed to `KeyQueryRange`")]
pub type LookRange = crate::KeyQueryRange;
#[deprecated(note = "renamed to `KeyReply`")]
pub type Looked = crate::KeyReply;
#[deprecated(note = "renamed to `StepEvaluation`")]
pub type Judged = crate::StepEvaluation;
#[deprecated(note = "renamed to `CheckContext`")]
pub type Situation = crate::CheckContext;
#[deprecated(note = "renamed to `RemoteTerm`")]
pub type Elsewhere = crate::RemoteTerm;
#[deprecated(note = "renamed to `DrillPreferences`")]
pub type DrillWish = crate::DrillPreferences;
