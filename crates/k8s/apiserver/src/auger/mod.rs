//! `auger`: converts between etcd values and YAML or JSON (`github.com/etcd-io/auger`).
//!
//! Left out: `analyze`, `checksum` and `extract`, which read database files, `completion`, and
//! batch decoding.

mod help;

use apimachinery::{ResourceExt, Value, kinds, protobuf, yaml};
use golang::cobra::suggestions;
use golang::pflag::{FlagSet, Kind, Spec};
use posix::{Process, ToolResult};

/// Each command, and whether the lab has it.
const COMMANDS: [(&str, bool); 8] = [
    ("analyze", false),
    ("checksum", false),
    ("completion", false),
    ("decode", true),
    ("encode", true),
    ("extract", false),
    ("help", true),
    ("version", false),
];
const DECODE: &[Spec] = &[
    Spec::new("batch-process", Kind::Bool, "false", ""),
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

type Run = fn(&FlagSet, &[u8]) -> Result<Vec<u8>, String>;

/// An input or output format.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Media {
    Json,
    Yaml,
    Protobuf,
}

impl Media {
    fn read(name: &str) -> Result<Media, String> {
        match name {
            "json" => Ok(Media::Json),
            "yaml" => Ok(Media::Yaml),
            "proto" => Ok(Media::Protobuf),
            _ => Err(format!("unrecognized 'out' flag value: {name}")),
        }
    }
}

pub(crate) async fn auger(process: Process) -> ToolResult {
    let words = process.texts();
    let is_help = |word: &String| ["help", "--help", "-h"].contains(&word.as_str());
    let (name, rest) = match words.split_first() {
        Some((first, rest)) if is_help(first) => match rest.first() {
            Some(name) => (name.as_str(), vec!["--help".to_string()]),
            None => ("", Vec::new()),
        },
        Some((first, rest)) => (first.as_str(), rest.to_vec()),
        None => ("", Vec::new()),
    };
    match name {
        "" => {
            process.out(help::ROOT).await?;
            Ok(0)
        }
        "decode" => run(&process, &rest, DECODE, (help::DECODE_ABOUT, help::DECODE), decode).await,
        "encode" => run(&process, &rest, ENCODE, (help::ENCODE_ABOUT, help::ENCODE), encode).await,
        name if COMMANDS.contains(&(name, false)) => {
            process.fail(1, format!("{name} is not in this lab")).await
        }
        name => {
            let near = suggestions(COMMANDS.iter().map(|(name, _)| *name), name);
            let why = format!("unknown command \"{name}\" for \"auger\"{near}");
            process.err(format!("Error: {why}\nRun 'auger --help' for usage.\n")).await?;
            process.out(format!("{why}\n")).await?;
            Ok(1)
        }
    }
}

async fn run(
    process: &Process,
    words: &[String],
    specs: &'static [Spec],
    (about, usage): (&str, &str),
    work: Run,
) -> ToolResult {
    let mut flags = FlagSet::default();
    flags.declare(specs, false);
    let done = match flags.parse(words) {
        Err(why) => Err(why),
        Ok(_) if flags.bool("help") => Ok([about, usage].concat().into()),
        Ok(_) if flags.bool("batch-process") => {
            return process.fail(1, "--batch-process is not in this lab").await;
        }
        Ok(_) => match input(process, flags.text("file")).await {
            Ok(bytes) => work(&flags, &bytes),
            Err(why) => Err(why),
        },
    };
    match done {
        Ok(bytes) => {
            process.out(bytes).await?;
            Ok(0)
        }
        Err(why) => {
            process.err(format!("Error: {why}\n{usage}\n")).await?;
            process.out(format!("{why}\n")).await?;
            Ok(1)
        }
    }
}

/// Reads a file or stdin, without the newline that etcdctl prints after a value.
async fn input(process: &Process, file: &str) -> Result<Vec<u8>, String> {
    let mut bytes = match file {
        "" => process.stdin().all().await,
        // The real auger does not report a missing file either.
        name => process.files().read(&process.path(name)).unwrap_or_default(),
    };
    bytes.pop_if(|last| *last == b'\n');
    if bytes.is_empty() { Err("no input data".into()) } else { Ok(bytes) }
}

fn decode(flags: &FlagSet, bytes: &[u8]) -> Result<Vec<u8>, String> {
    let media = Media::read(flags.text("output"))?;
    let is_short = flags.bool("meta-only");
    let found = bytes.windows(protobuf::PREFIX.len()).position(|part| part == protobuf::PREFIX);
    let Some(at) = found else { return decode_json(bytes, media, is_short) };
    let value = &bytes[at..];
    if media == Media::Protobuf && !is_short {
        let object = protobuf::envelope(value);
        return Ok(object.map(|object| value[object].to_vec()).unwrap_or_default());
    }
    let object = protobuf::decode(value).map_err(|why| {
        format!("error decoding from application/vnd.kubernetes.storagebinary: {why}")
    })?;
    match media {
        _ if is_short => Ok(summary(&object)),
        Media::Yaml => Ok(yaml::write(&object).into()),
        _ => protobuf::encode_json(&object),
    }
}

/// Decodes the first JSON in the input, skipping leading text such as a key.
fn decode_json(bytes: &[u8], media: Media, is_short: bool) -> Result<Vec<u8>, String> {
    let starts = bytes.iter().enumerate().filter(|(_, byte)| b"{[".contains(byte));
    let mut found = starts.filter_map(|(at, _)| {
        let text = &bytes[at..];
        serde_json::from_slice::<Value>(text).ok().map(|object| (text, object))
    });
    let (text, object) = found
        .next()
        .ok_or("error reading input, does not appear to contain valid JSON or binary data")?;
    match media {
        _ if is_short => Ok(summary(&object)),
        Media::Yaml => Ok(yaml::write(&object).into()),
        Media::Json => Ok([text, b"\n"].concat()),
        Media::Protobuf => Err("JSON as protobuf is not in this lab".into()),
    }
}

fn summary(object: &Value) -> Vec<u8> {
    let text = |name: &str| object[name].text();
    format!("TypeMeta.APIVersion: {}\nTypeMeta.Kind: {}\n", text("apiVersion"), text("kind")).into()
}

fn encode(flags: &FlagSet, bytes: &[u8]) -> Result<Vec<u8>, String> {
    let text = String::from_utf8_lossy(bytes);
    let (object, media) = match Media::read(flags.text("format"))? {
        Media::Json => {
            let object = serde_json::from_slice(bytes).map_err(|error| {
                golang::unmarshal::unmarshal(bytes).err().unwrap_or_else(|| error.to_string())
            });
            (object?, "application/json")
        }
        Media::Yaml => {
            let read = yaml::read(&text);
            let object = read.map_err(|why| format!("error converting YAML to JSON: {why}"))?;
            (object, "application/yaml")
        }
        Media::Protobuf => {
            let why =
                "unsupported conversion: protobuf to kubernetes binary storage representation";
            return Err(why.into());
        }
    };
    let unread = |why: String| format!("error decoding from {media}: {why}");
    let name = |name: &str| object[name].text();
    let (version, kind) = (name("apiVersion"), name("kind"));
    for (missing, given) in [("Kind", kind), ("apiVersion", version)] {
        if given.is_empty() {
            return Err(unread(format!("Object '{missing}' is missing in '{text}'")));
        }
    }
    // auger does not include the schemes of CRDs and APIServices.
    let is_known = kinds::kind(version, kind).is_some()
        && !["CustomResourceDefinition", "APIService"].contains(&kind);
    if !is_known {
        return Err(unread(format!(
            "no kind \"{kind}\" is registered for version \"{version}\" in scheme \"pkg/runtime/scheme.go:111\""
        )));
    }
    protobuf::encode(&object).map_err(unread)
}
