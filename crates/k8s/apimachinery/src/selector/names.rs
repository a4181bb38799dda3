//! Validation of names, labels and data keys (`util/validation`). Each function returns the error
//! messages, none for a valid name.
//!
//! Left out: port names, wildcards, and rules specific to single fields.

const LOWER: &str = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
const WORD: &str = "([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]";
const LABEL_KEY: &str = "must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an \
                         alphanumeric character";

/// A DNS subdomain, used for most object names: `a.b-c`.
pub fn validate_dns_subdomain(name: &str) -> Vec<String> {
    validate_subdomain_with_unit(name, "characters")
}

/// A DNS label, used for namespace names: `a-b`.
pub fn validate_dns_label(name: &str) -> Vec<String> {
    let mut errors = validate_length(name, 63, "characters");
    if !is_label(name) {
        errors.push(if is_subdomain(name) {
            "must not contain dots".to_string()
        } else {
            let text = "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', \
                        and must start and end with an alphanumeric character";
            regex_error(text, LOWER, &["my-name", "123-abc"])
        });
    }
    errors
}

/// A DNS-1035 label, used for service names. It must begin with a letter.
pub fn validate_dns1035_label(name: &str) -> Vec<String> {
    let mut errors = validate_length(name, 63, "characters");
    if !is_label(name) || !name.starts_with(|letter: char| letter.is_ascii_lowercase()) {
        let text = "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an \
                    alphabetic character, and end with an alphanumeric character";
        errors.push(regex_error(text, "[a-z]([-a-z0-9]*[a-z0-9])?", &["my-name", "abc-123"]));
    }
    errors
}

/// Keys of labels and annotations: `example.com/Name`.
pub fn validate_label_key(key: &str) -> Vec<String> {
    let examples = ["MyName", "my.name", "123-abc"];
    let mut errors = Vec::new();
    let name = match key.split('/').collect::<Vec<_>>()[..] {
        [name] => name,
        [prefix, name] => {
            if prefix.is_empty() {
                errors.push("prefix part must be non-empty".to_string());
            } else {
                let texts = validate_subdomain_with_unit(prefix, "bytes");
                errors.extend(texts.into_iter().map(|text| format!("prefix part {text}")));
            }
            name
        }
        _ => {
            let text = regex_error(&format!("a valid label key {LABEL_KEY}"), WORD, &examples);
            let more = " with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')";
            return vec![text + more];
        }
    };
    if name.is_empty() {
        errors.push("name part must be non-empty".to_string());
    }
    errors.extend(
        validate_length(name, 63, "bytes").into_iter().map(|text| format!("name part {text}")),
    );
    if !is_word(name) {
        errors.push(regex_error(&format!("name part {LABEL_KEY}"), WORD, &examples));
    }
    errors
}

pub fn validate_label_value(value: &str) -> Vec<String> {
    let mut errors = validate_length(value, 63, "bytes");
    if !value.is_empty() && !is_word(value) {
        let text = "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or \
                    '.', and must start and end with an alphanumeric character";
        errors.push(regex_error(text, &format!("({WORD})?"), &["MyValue", "my_value", "12345"]));
    }
    errors
}

/// Keys in the data of a ConfigMap or Secret.
pub fn validate_data_key(key: &str) -> Vec<String> {
    let mut errors = validate_length(key, 253, "characters");
    if key.is_empty() || !key.bytes().all(is_word_byte) {
        let text = "a valid config key must consist of alphanumeric characters, '-', '_' or '.'";
        errors.push(regex_error(text, "[-._a-zA-Z0-9]+", &["key.name", "KEY_NAME", "key-name"]));
    }
    if key == "." || key == ".." {
        errors.push(format!("must not be '{key}'"));
    } else if key.starts_with("..") {
        errors.push("must not start with '..'".to_string());
    }
    errors
}

fn validate_subdomain_with_unit(name: &str, unit: &str) -> Vec<String> {
    let mut errors = validate_length(name, 253, unit);
    if !is_subdomain(name) {
        let text = "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or \
                    '.', and must start and end with an alphanumeric character";
        errors.push(regex_error(text, &format!("{LOWER}(\\.{LOWER})*"), &["example.com"]));
    }
    errors
}

fn validate_length(text: &str, max_len: usize, unit: &str) -> Vec<String> {
    let error = (text.len() > max_len).then(|| format!("must be no more than {max_len} {unit}"));
    Vec::from_iter(error)
}

fn regex_error(text: &str, pattern: &str, examples: &[&str]) -> String {
    let examples: Vec<String> = examples.iter().map(|example| format!("'{example}', ")).collect();
    format!("{text} (e.g. {}regex used for validation is '{pattern}')", examples.join(" or "))
}

fn is_subdomain(name: &str) -> bool {
    name.split('.').all(is_label)
}

fn is_label(name: &str) -> bool {
    let is_inner = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    name.bytes().all(is_inner) && !name.is_empty() && !name.starts_with('-') && !name.ends_with('-')
}

fn is_word(name: &str) -> bool {
    let is_end = |end: Option<u8>| end.is_some_and(|byte| byte.is_ascii_alphanumeric());
    name.bytes().all(is_word_byte) && is_end(name.bytes().next()) && is_end(name.bytes().last())
}

fn is_word_byte(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || b"-_.".contains(&byte)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::Value;

    #[test]
    fn name_validation_matches_go() {
        let mut compared = 0;
        for line in include_str!("../../tests/data/selectors.jsonl").lines() {
            let row: Value = serde_json::from_str(line).unwrap();
            let Some(name) = row["name"].as_str() else { continue };
            for (rule, errors) in [
                ("subdomain", validate_dns_subdomain(name)),
                ("label", validate_dns_label(name)),
                ("label1035", validate_dns1035_label(name)),
                ("key", validate_label_key(name)),
                ("value", validate_label_value(name)),
                ("envKey", validate_data_key(name)),
            ] {
                let expected: Option<Vec<String>> =
                    serde_json::from_value(row[rule].clone()).unwrap();
                assert_eq!(errors, expected.unwrap_or_default(), "{rule} of {name:?}");
            }
            compared += 1;
        }
        assert_eq!(compared, 28);
    }
}
