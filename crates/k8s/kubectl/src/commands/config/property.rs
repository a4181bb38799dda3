//! `set` and `unset`: change one value, addressed by a path such as `contexts.day.namespace`.

use apimachinery::Value;

use super::{exact_args, load, save};
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::kubeconfig::{Config, Field, FieldType, KINDS};

pub(super) async fn set(context: &Context) -> Outcome {
    let [property, value] = exact_args(context)?;
    if value.is_empty() {
        return Err("you cannot use set to unset a property".into());
    }
    change_and_save(context, property, Some(value))?;
    context.print(format!("Property \"{property}\" set.\n")).await
}

pub(super) async fn unset(context: &Context) -> Outcome {
    let [property] = exact_args(context)?;
    change_and_save(context, property, None)?;
    context.print(format!("Property \"{property}\" unset.\n")).await
}

fn change_and_save(context: &Context, property: &str, value: Option<&str>) -> Outcome {
    if property.is_empty() {
        return Err("you must specify a property".into());
    }
    let old = load(context)?;
    let mut new = old.clone();
    let is_raw = context.flags.bool("set-raw-bytes");
    apply(&mut new, property, value, is_raw)?;
    save(context, &old, &new)
}

fn apply(config: &mut Config, property: &str, value: Option<&str>, is_raw: bool) -> Outcome {
    let (first, rest) = property.split_once('.').unwrap_or((property, ""));
    if property == "current-context" {
        config.current_context = value.unwrap_or_default().into();
        return Ok(());
    }
    let Some((list, _, fields)) = KINDS.iter().find(|(list, ..)| *list == first) else {
        if ["preferences", "extensions"].contains(&first) && value.is_none() && rest.is_empty() {
            config.others.remove(first);
            return Ok(());
        }
        return Err(Failure::Text(format!("unable to parse {property} after [] at api.Config")));
    };
    let stanzas = config.stanzas_mut(list);
    if rest.is_empty() {
        return match value {
            Some(_) => Err("can't set a map to a value: map[]".into()),
            None => {
                stanzas.clear();
                Ok(())
            }
        };
    }
    let (name, field) = split_name_and_field(rest, fields);
    let Some(field) = field else {
        return match value {
            Some(_) => Err("can't set a map to a value: map[]".into()),
            None => {
                stanzas.remove(&name);
                Ok(())
            }
        };
    };
    if value.is_none() && !stanzas.contains_key(&name) {
        return Err(Failure::Text(format!("current map key `{name}` is invalid")));
    }
    let stanza = stanzas.entry(name).or_default();
    let value: Value = match (field.shape, value) {
        (_, None) => Value::Null,
        (FieldType::Bool, Some(value)) => golang::number::parse_bool(value)?.into(),
        (FieldType::Bytes, Some(value)) if is_raw => {
            golang::base64::encode_padded(value.as_bytes()).into()
        }
        (FieldType::Bytes, Some(value)) if golang::base64::decode_padded(value).is_none() => {
            return Err("error decoding input value: illegal base64 data at input byte 0".into());
        }
        (FieldType::Other, Some(_)) => return Err("can't set a map to a value: map[]".into()),
        (_, Some(value)) => value.into(),
    };
    stanza.set(field.name, value);
    Ok(())
}

/// Splits a path into entry name and field. A name may contain dots, so it ends at the first known
/// field name.
fn split_name_and_field<'f>(path: &str, fields: &'f [Field]) -> (String, Option<&'f Field>) {
    let parts: Vec<&str> = path.split('.').collect();
    for (at, part) in parts.iter().enumerate().skip(1) {
        if let Some(field) = fields.iter().find(|field| field.name == *part) {
            return (parts[..at].join("."), Some(field));
        }
    }
    (path.to_string(), None)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn properties_are_found_by_their_path() {
        let mut config = Config::default();
        let mut set = |property: &str, value| apply(&mut config, property, value, false);
        assert_eq!(set("clusters.10.0.0.1.server", Some("https://x")), Ok(()));
        assert_eq!(set("contexts.day.namespace", Some("store")), Ok(()));
        assert_eq!(
            set("contexts.night.namespace", None),
            Err("current map key `night` is invalid".into())
        );
        assert_eq!(
            set("colour", Some("x")),
            Err("unable to parse colour after [] at api.Config".into())
        );
        assert_eq!(set("contexts.day.namespace", None), Ok(()));
        assert_eq!(config.clusters["10.0.0.1"].text("server"), "https://x");
        assert_eq!(config.contexts["day"].text("namespace"), "");
    }
}
