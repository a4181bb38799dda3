//! Finds sample output that has a block of its own, below its commands.

use crate::classify::{Prompts, logical_lines};
use crate::parse::is_foreign_command;
use crate::{Block, Definitions};

/// The text between commands and their output is no longer than this.
const LEAD_IN_LINES_MAX: usize = 4;

/// The lines of `next`, if it shows the output of `commands`. It is the following block of `markdown`,
/// and is not runnable. It must come directly below, or the text before it must announce output.
pub fn find_separate_sample(markdown: &str, commands: &Block, next: &Block) -> Option<Vec<String>> {
    let end = commands.text_line - 1 + commands.text.lines().count();
    let between = markdown.lines().take(next.line - 1).skip(end);
    let markup = regex!(r"^[\s>]*($|```|~~~|:::|</?\w[^>]*>\s*$|\{[{%])");
    let lead_in = Vec::from_iter(between.filter(|line| !markup.is_match(line)));
    let text = lead_in.join(" ").to_lowercase();
    let language = next.language.to_ascii_lowercase();

    let is_output = if lead_in.is_empty() {
        let prints_it = regex!(r"(-[wo]|write-out|output)[ =]?(json|yaml)|\b(curl|jq)\s");
        pattern!("plainLanguage").is_match(&language)
            || ["console", "output", "stdout"].contains(&language.as_str())
            || ["json", "yaml"].contains(&language.as_str()) && prints_it.is_match(&commands.text)
    } else {
        let is_new_section = |line: &&str| line.starts_with('#') && line.split(' ').count() > 3;
        lead_in.len() <= LEAD_IN_LINES_MAX
            && !lead_in.iter().any(is_new_section)
            && announces_output(&text, &commands.text)
    };
    let lines = logical_lines(&next.text);
    let has_commands = Prompts::detect(&lines, &Definitions::default()) == Prompts::Strong
        || lines.first().is_none_or(|(_, line)| is_foreign_command(line));
    if !is_output || has_commands || next.is_excluded || next.is_misplaced {
        return None;
    }

    let lines = next.text.lines().map(str::trim).filter(|line| !line.is_empty());
    let gap = regex!(r"includ|contain|among|excerpt|truncated").is_match(&text).then_some("...");
    Some(
        lines.flat_map(|line| gap.into_iter().chain([line])).chain(gap).map(String::from).collect(),
    )
}

/// Whether the last sentence promises what the commands print when all goes well. `text` is in
/// lower case.
fn announces_output(text: &str, commands: &str) -> bool {
    let sentence = text.trim_end_matches(['.', ':', ' ']).rsplit(". ").next().unwrap_or_default();
    let announcement = regex!(concat!(
        r"\b(outputs?|prints?|returns?|results?|responses?|responds|replies|shows|displays|gives|yields",
        r"|reports|expected|(should|will|ll|you) (now )?(see|get)|ausgabe|ergebnis)\b|输出|结果|返回",
    ));
    let other_source = regex!(concat!(
        r"\b(logs?|browser|save|copy|paste|(other|another|first|second) (terminal|window|shell))\b",
        r"|\b(run|use|type|enter|file|script)\W*$",
    ));
    let condition = regex!(r"\b(if|unless|otherwise|instead|might|may|would|older|earlier)\b");
    let success = regex!(r"\b(succe|works|went well|is (healthy|well|fine|correct|running))");
    announcement.is_match(sentence)
        && !other_source.is_match(sentence)
        && (!sentence.contains("watch") || commands.contains("watch"))
        && (!condition.is_match(sentence) || success.is_match(sentence))
}
