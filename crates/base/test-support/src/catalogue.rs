//! Reads the page's gettext catalogues, for the tests and for the tools that build the page.

use std::collections::BTreeMap;

/// Translations by their English text.
pub type Translations = BTreeMap<String, String>;

/// Leaves out untranslated and fuzzy messages, as `msgfmt` does.
///
/// # Errors
/// If the text is not a PO file, or has a message twice.
pub fn parse(po: &str) -> Result<Translations, String> {
    // polib panics if a file begins with an empty comment, which `msginit` can write.
    let lines = Vec::from_iter(po.trim_start_matches('\u{feff}').lines().filter(|it| *it != "#"));
    let catalogue = polib::po_file::parse_from_reader(lines.join("\n").as_bytes());
    let catalogue = catalogue.map_err(|error| error.to_string())?;

    // polib merges such messages silently. The first msgid is the header's.
    if lines.iter().filter(|it| it.starts_with("msgid ")).count() != catalogue.count() + 1 {
        return Err("a msgid occurs twice, or has no blank line before it".into());
    }
    let done = catalogue.messages().filter(|it| it.is_translated() && !it.is_fuzzy());
    done.map(|it| match it.msgstr() {
        Ok(translation) => Ok((it.msgid().into(), translation.into())),
        Err(_) => Err(format!("each plural form must be a message of its own: {}", it.msgid())),
    })
    .collect()
}

/// The table that `primitives::Language` parses: lines of English text, a tab and the translation.
pub fn to_table(translations: &Translations) -> String {
    translations.iter().map(|(english, other)| format!("{english}\t{other}\n")).collect()
}

/// The table of one of the page's languages. It is leaked.
///
/// # Panics
/// If the language has no valid catalogue.
pub fn read_table(code: &str) -> &'static str {
    let po = std::fs::read_to_string(crate::workspace_path(&format!("web/words/{code}.po")));
    to_table(&parse(&po.expect("a catalogue")).expect("a valid catalogue")).leak()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_catalogue_is_read_as_translators_tools_save_it() {
        let po = "\u{feff}#\nmsgid \"\"\nmsgstr \"Language: de\\n\"\n\n\
                  #: a.rs:1\nmsgid \"\"\n\"Close \"\n\"\\\"it\\\"\"\nmsgstr \"Zu\"\n\n\
                  #, fuzzy\nmsgid \"Open\"\nmsgstr \"Zu\"\n\n\
                  msgid \"Name\"\nmsgstr \"\"\n\n\
                  #~ msgid \"Old\"\n#~ msgstr \"Alt\"\n";
        for text in [po.to_owned(), po.replace('\n', "\r\n")] {
            assert_eq!(parse(&text).map(|it| to_table(&it)), Ok("Close \"it\"\tZu\n".into()));
        }
    }
}
