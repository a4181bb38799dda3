//! The name validations of `k8s.io/apimachinery/pkg/util/validation` that only kubectl uses, with
//! upstream's messages.

/// The validation errors for an environment variable name.
pub(crate) fn validate_env_var_name(name: &str) -> Vec<String> {
    let mut faults = Vec::new();
    let begins_well = name.bytes().next().is_some_and(is_name_byte);
    if !begins_well || !name.bytes().all(|byte| is_name_byte(byte) || byte.is_ascii_digit()) {
        faults.push(
            "a valid environment variable name must consist of alphabetic characters, digits, '_', '-', or '.', \
             and must not start with a digit (e.g. 'my.env-name',  or 'MY_ENV.NAME',  or 'MyEnvName1', regex \
             used for validation is '[-._a-zA-Z][-._a-zA-Z0-9]*')"
                .to_string(),
        );
    }
    faults.extend(path_traversal_error(name));
    faults
}

fn is_name_byte(byte: u8) -> bool {
    byte.is_ascii_alphabetic() || b"-._".contains(&byte)
}

/// Rejects names that could escape a directory.
fn path_traversal_error(name: &str) -> Option<String> {
    match name {
        "." => Some("must not be '.'".into()),
        ".." => Some("must not be '..'".into()),
        _ if name.starts_with("..") => Some("must not start with '..'".into()),
        _ => None,
    }
}

/// The validation errors for a port name.
pub(super) fn validate_port_name(name: &str) -> Vec<String> {
    let allowed = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    [
        (name.len() > 15, "must be no more than 15 characters"),
        (
            name.is_empty() || !name.bytes().all(allowed),
            "must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)",
        ),
        (
            !name.bytes().any(|byte| byte.is_ascii_lowercase()),
            "must contain at least one letter (a-z)",
        ),
        (name.contains("--"), "must not contain consecutive hyphens"),
        (name.starts_with('-') || name.ends_with('-'), "must not begin or end with a hyphen"),
    ]
    .into_iter()
    .filter(|(is_wrong, _)| *is_wrong)
    .map(|(_, why)| why.to_string())
    .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn name_validation_matches_kubernetes() {
        assert_eq!(validate_env_var_name("..x"), ["must not start with '..'"]);
        assert!(validate_env_var_name("1A")[0].starts_with("a valid environment variable name"));
        assert!(validate_port_name("http").is_empty());
        assert_eq!(validate_port_name("80"), ["must contain at least one letter (a-z)"]);
    }
}
