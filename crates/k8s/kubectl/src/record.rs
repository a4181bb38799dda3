//! `--record`: stores the command line in the change-cause annotation, which `rollout history`
//! shows (`genericclioptions/record_flags.go`).

use apimachinery::Value;
use cobra::pflag::{Flag, FlagSet};
use serde_json::json;

use crate::client::Request;
use crate::context::Context;
use crate::failure::Outcome;
use crate::targets::Target;
use apimachinery::field_path::get_or_insert;

const CAUSE: &str = "kubernetes.io/change-cause";

impl Context {
    /// Records the command in an object that is about to be written.
    pub(crate) fn record_change_cause(&self, object: &mut Value) {
        if self.flags.bool("record") {
            *get_or_insert(object, &["metadata", "annotations", CAUSE]) =
                self.change_cause().into();
        }
    }

    /// Records the command with a separate patch, after the object has been changed.
    pub(crate) async fn patch_change_cause(&self, target: &Target) -> Outcome {
        if !self.flags.bool("record") {
            return Ok(());
        }
        let patch = json!({"metadata": {"annotations": {CAUSE: self.change_cause()}}});
        let mut request = Request::with_body("PATCH", target.path(), &patch);
        request.headers[0].value = "application/merge-patch+json".into();
        self.client()
            .await?
            .fetch_object(request.with_subject(target.error_subject()))
            .await
            .map(|_| ())
    }

    fn change_cause(&self) -> String {
        format_command_line(&self.process.text_arguments(), &self.flags)
    }
}

/// The command line with arguments first, then flags with explicit values.
fn format_command_line(words: &[String], flags: &FlagSet) -> String {
    let mut text = String::from("kubectl");
    let mut options = String::new();
    let mut words = words.iter();
    while let Some(word) = words.next() {
        if word == "--" {
            text.extend(words.by_ref().map(|word| format!(" {word}")));
            break;
        }
        let Some(rest) = word.strip_prefix('-').filter(|rest| !rest.is_empty()) else {
            text.push_str(&format!(" {word}"));
            continue;
        };
        let (flag, value): (Option<&Flag>, Option<&str>) = match rest.strip_prefix('-') {
            Some(long) => match long.split_once('=') {
                Some((name, value)) => (flags.find(name), Some(value)),
                None => (flags.find(long), None),
            },
            None => {
                let mut letters = rest.chars();
                let flag = letters.next().and_then(|letter| flags.find_short(letter));
                let value = letters.as_str();
                let value = value.strip_prefix('=').unwrap_or(value);
                (flag, Some(value).filter(|value| !value.is_empty()))
            }
        };
        let Some(flag) = flag else { continue };
        let value = value.or(flag.spec.no_opt_default).or_else(|| words.next().map(String::as_str));
        options.push_str(&format!(" --{}={}", flag.spec.name, value.unwrap_or_default()));
    }
    text + &options
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_line_is_recorded_as_pflag_parses_it() {
        let mut flags = FlagSet::default();
        for specs in crate::flags::SET_IMAGE.iter().chain(crate::flags::GLOBAL) {
            flags.declare(specs, false);
        }
        let words = ["set", "image", "-n", "x", "deploy/web", "web=a:2", "--record", "-fa.yaml"];
        let words = words.map(String::from);
        assert_eq!(
            format_command_line(&words, &flags),
            "kubectl set image deploy/web web=a:2 --namespace=x --record=true --filename=a.yaml"
        );
    }
}
