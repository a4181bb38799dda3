//! `kubectl completion`. The console completes kubectl by itself, so the script only defines the
//! names that instructions refer to, as in `complete -o default -F __start_kubectl k`.

use crate::context::Context;
use crate::failure::{Failure, Outcome};

const BASH: &str = "\
# bash completion for kubectl. This console completes kubectl even without this script.
__start_kubectl() { :; }
complete -o default -F __start_kubectl kubectl
";

pub(super) async fn run(context: &Context) -> Outcome {
    match &context.args[..] {
        [] => Err(context.usage_error("Shell not specified.")),
        [shell] => match shell.as_str() {
            "bash" => context.print(BASH).await,
            "fish" | "powershell" | "zsh" => {
                Err(Failure::unsupported(format!("completion for {shell}")))
            }
            _ => Err(context.usage_error(format!("Unsupported shell type \"{shell}\"."))),
        },
        _ => Err(context.usage_error("Too many arguments. Expected only the shell type.")),
    }
}
