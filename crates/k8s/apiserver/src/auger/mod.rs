//! `auger`: converts between etcd values and YAML or JSON (`github.com/etcd-io/auger`).
//!
//! Left out: `checksum`, `completion`, and the flags in [`UNSUPPORTED_FLAGS`].

mod database;
mod help;

use apimachinery::{ResourceExt, Value, kinds, protobuf, yaml};
use cobra::pflag::{FlagSet, Kind, Spec};
use posix::{Process, ToolResult};

/// Each command, and whether the lab has it.
const COMMANDS: [(&str, bool); 8] = [
    ("analyze", true),
    ("checksum", false),
    ("completion", false),
    ("decode", true),
    ("encode", true),
    ("extract", true),
    ("help", true),
    ("version", false),
];
const DECODE: &[Spec] = &[
    Spec::new("file", Kind::Text, "", ""),
    Spec::new("help", Kind::Bool, "false", "").short('h'),
    Spec::new("meta-only", Kind::Bool, "false", ""),
    Spec::new("output", Kind::Text, "yaml", "").short('o'),
];
const ENCODE: &[Spec] = &[
    Spec::new("file", Kind::Text, "", ""),
    Spec::new("format", Kind::Text, "yaml", "").short('f'),
    Spec::new("help", Kind::Bool, "false", "").short('h'),
];
const ANALYZE: &[Spec] = &[
    Spec::new("file", Kind::Text, "", "").short('f'),
    Spec::new("help", Kind::Bool, "false", "").short('h'),
];
const EXTRACT: &[Spec] = &[
    Spec::new("fields", Kind::Text, "key", ""),
    Spec::new("file", Kind::Text, "", "").short('f'),
    Spec::new("help", Kind::Bool, "false", "").short('h'),
    Spec::new("key", Kind::Text, "", "").short('k'),
    Spec::new("keys-by-prefix", Kind::Text, "", ""),
    Spec::new("list-versions", Kind::Bool, "false", ""),
    Spec::new("output", Kind::Text, "yaml", "").short('o'),
    Spec::new("raw", Kind::Bool, "false", ""),
    Spec::new("revision", Kind::Int, "0", "").short('r'),
    Spec::new("version", Kind::Text, "", "").short('v'),
];
/// Flags of the real auger that the lab lacks.
const UNSUPPORTED_FLAGS: [&str; 6] =
    ["--batch-process", "--filter", "--leaf-item", "--meta-summary", "--print-key", "--template"];

type CommandFn = fn(&FlagSet, &[u8]) -> Result<Vec<u8>, String>;

/// An input or output format.
#[derive(Clone, Copy, PartialEq, Eq)]
enum MediaType {
    Json,
    Yaml,
    Protobuf,
}

impl MediaType {
    fn parse(name: &str) -> Result<MediaType, String> {
        match name {
            "json" => Ok(MediaType::Json),
            "yaml" => Ok(MediaType::Yaml),
            "proto" => Ok(MediaType::Protobuf),
            _ => Err(format!("unrecognized 'out' flag value: {name}")),
        }
    }
}

pub(crate) async fn auger(process: Process) -> ToolResult {
    let words = process.text_arguments();
    let is_help = |word: &String| ["help", "--help", "-h"].contains(&word.as_str());
    let (name, rest) = match words.split_first() {
        Some((first, rest)) if is_help(first) => match rest.first() {
            Some(name) => (name.as_str(), vec!["--help".to_string()]),
            None => ("", Vec::new()),
        },
        Some((first, rest)) => (first.as_str(), rest.to_vec()),
        None => ("", Vec::new()),
    };
    if let Some(flag) =
        UNSUPPORTED_FLAGS.iter().find(|flag| rest.iter().any(|word| word.starts_with(*flag)))
    {
        return process.fail(1, format!("{flag} is not in this lab")).await;
    }
    match name {
        "" => {
            process.print(help::ROOT).await?;
            Ok(0)
        }
        "decode" => {
            run_subcommand(&process, &rest, DECODE, help::DECODE_ABOUT, help::DECODE, decode).await
        }
        "encode" => {
            run_subcommand(&process, &rest, ENCODE, help::ENCODE_ABOUT, help::ENCODE, encode).await
        }
        "analyze" => {
            run_subcommand(&process, &rest, ANALYZE, "", help::ANALYZE, database::analyze).await
        }
        "extract" => {
            run_subcommand(&process, &rest, EXTRACT, "", help::EXTRACT, database::extract).await
        }
        name if COMMANDS.contains(&(name, false)) => {
            process.fail(1, format!("{name} is not in this lab")).await
        }
        name => {
            let why = cobra::unknown_command("auger", COMMANDS.iter().map(|(name, _)| *name), name);
            process.eprint(format!("Error: {why}\nRun 'auger --help' for usage.\n")).await?;
            process.print(format!("{why}\n")).await?;
            Ok(1)
        }
    }
}

async fn run_subcommand(
    process: &Process,
    words: &[String],
    specs: &'static [Spec],
    about: &str,
    usage: &str,
    work: CommandFn,
) -> ToolResult {
    let mut flags = FlagSet::default();
    flags.declare(specs, false);
    let done = match flags.parse(words) {
        Err(why) => Err(why),
        Ok(_) if flags.bool("help") => Ok([about, usage].concat().into()),
        Ok(_) if [help::ANALYZE, help::EXTRACT].contains(&usage) => {
            read_database(process, flags.text("file")).await.and_then(|bytes| work(&flags, &bytes))
        }
        Ok(_) => match read_input(process, flags.text("file")).await {
            Ok(bytes) => work(&flags, &bytes),
            Err(why) => Err(why),
        },
    };
    match done {
        Ok(bytes) => {
            process.print(bytes).await?;
            Ok(0)
        }
        Err(why) => {
            process.eprint(format!("Error: {why}\n{usage}\n")).await?;
            process.print(format!("{why}\n")).await?;
            Ok(1)
        }
    }
}

async fn read_database(process: &Process, name: &str) -> Result<Vec<u8>, String> {
    let path = process.absolute_path(name);
    // Like bbolt, wait for the lock of a running member.
    if !process.files().is_dir(&path) {
        process.kernel.until_unlocked(&path).await;
    }
    process.kernel.fetch_data_dirs(std::slice::from_ref(&path)).await;
    process.files().read(&path).map_err(|why| match why {
        posix::NOT_FOUND | posix::IS_DIRECTORY => format!("file does not exist: {name}"),
        why => format!("open {name}: {}", why.to_lowercase()),
    })
}

/// Reads a file or stdin, without the newline that etcdctl prints after a value.
async fn read_input(process: &Process, file: &str) -> Result<Vec<u8>, String> {
    let mut bytes = match file {
        "" => process.stdin().read_to_end().await,
        // The real auger does not report a missing file either.
        name => process.files().read(&process.absolute_path(name)).unwrap_or_default(),
    };
    bytes.pop_if(|last| *last == b'\n');
    if bytes.is_empty() { Err("no input data".into()) } else { Ok(bytes) }
}

fn decode(flags: &FlagSet, bytes: &[u8]) -> Result<Vec<u8>, String> {
    convert(bytes, MediaType::parse(flags.text("output"))?, flags.bool("meta-only"))
}

/// Converts a stored value. `is_short` asks for only its version and kind.
fn convert(bytes: &[u8], media: MediaType, is_short: bool) -> Result<Vec<u8>, String> {
    let found = bytes.windows(protobuf::PREFIX.len()).position(|part| part == protobuf::PREFIX);
    let Some(at) = found else { return decode_json(bytes, media, is_short) };
    let value = &bytes[at..];
    if media == MediaType::Protobuf && !is_short {
        let object = protobuf::object_range(value);
        return Ok(object.map(|object| value[object].to_vec()).unwrap_or_default());
    }
    let object = protobuf::decode(value).map_err(|why| {
        format!("error decoding from application/vnd.kubernetes.storagebinary: {why}")
    })?;
    match media {
        _ if is_short => Ok(format_type_meta(&object)),
        MediaType::Yaml => Ok(yaml::write(&object).into()),
        _ => protobuf::encode_json(&object),
    }
}

/// Decodes the first JSON in the input, skipping leading text such as a key.
fn decode_json(bytes: &[u8], media: MediaType, is_short: bool) -> Result<Vec<u8>, String> {
    let starts = bytes.iter().enumerate().filter(|(_, byte)| b"{[".contains(byte));
    let mut found = starts.filter_map(|(at, _)| {
        let text = &bytes[at..];
        serde_json::from_slice::<Value>(text).ok().map(|object| (text, object))
    });
    let (text, object) = found
        .next()
        .ok_or("error reading input, does not appear to contain valid JSON or binary data")?;
    match media {
        _ if is_short => Ok(format_type_meta(&object)),
        MediaType::Yaml => Ok(yaml::write(&object).into()),
        MediaType::Json => Ok([text, b"\n"].concat()),
        MediaType::Protobuf => Err("JSON as protobuf is not in this lab".into()),
    }
}

fn format_type_meta(object: &Value) -> Vec<u8> {
    let text = |name: &str| object[name].text();
    format!("TypeMeta.APIVersion: {}\nTypeMeta.Kind: {}\n", text("apiVersion"), text("kind")).into()
}

fn encode(flags: &FlagSet, bytes: &[u8]) -> Result<Vec<u8>, String> {
    let text = String::from_utf8_lossy(bytes);
    let (object, media) = match MediaType::parse(flags.text("format"))? {
        MediaType::Json => {
            let object = serde_json::from_slice(bytes).map_err(|error| {
                golang::unmarshal::unmarshal(bytes).err().unwrap_or_else(|| error.to_string())
            });
            (object?, "application/json")
        }
        MediaType::Yaml => {
            let read = yaml::read(&text);
            let object = read.map_err(|why| format!("error converting YAML to JSON: {why}"))?;
            (object, "application/yaml")
        }
        MediaType::Protobuf => {
            let why =
                "unsupported conversion: protobuf to kubernetes binary storage representation";
            return Err(why.into());
        }
    };
    let unread = |why: String| format!("error decoding from {media}: {why}");
    let name = |name: &str| object[name].text();
    let version = name("apiVersion");
    let kind = name("kind");
    for (missing, given) in [("Kind", kind), ("apiVersion", version)] {
        if given.is_empty() {
            return Err(unread(format!("Object '{missing}' is missing in '{text}'")));
        }
    }
    // auger does not include the schemes of CRDs and APIServices.
    let is_known = kinds::find_kind(version, kind).is_some()
        && !["CustomResourceDefinition", "APIService"].contains(&kind);
    if !is_known {
        return Err(unread(format!(
            "no kind \"{kind}\" is registered for version \"{version}\" in scheme \"pkg/runtime/scheme.go:111\""
        )));
    }
    protobuf::encode(&object).map_err(unread)
}
