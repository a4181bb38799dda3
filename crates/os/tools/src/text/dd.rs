//! `dd`: blocks from one file to another. Its operands are `name=value`, so it has no options.

use posix::{Fd, Kind, Options, Process, ToolResult, limits, parse_byte_count};

pub(super) const DD: Options = Options::new(&[]);

struct Settings {
    input: Option<String>,
    output: Option<String>,
    in_bytes: usize,
    out_bytes: usize,
    count: Option<usize>,
    skip: usize,
    seek: usize,
    /// `conv=`: `notrunc`, `ucase`, `lcase`, `sync`.
    conversions: Vec<String>,
    status: String,
}

fn parse_settings(words: &[String]) -> Result<Settings, String> {
    let mut settings = Settings {
        input: None,
        output: None,
        in_bytes: 512,
        out_bytes: 512,
        count: None,
        skip: 0,
        seek: 0,
        conversions: Vec::new(),
        status: String::new(),
    };
    for word in words {
        let Some((name, value)) = word.split_once('=') else {
            return Err(format!("unrecognized operand ‘{word}’"));
        };
        let number = || parse_byte_count(value).ok_or(format!("invalid number: ‘{value}’"));
        match name {
            "if" => settings.input = Some(value.into()),
            "of" => settings.output = Some(value.into()),
            "bs" => (settings.in_bytes, settings.out_bytes) = (number()?, number()?),
            "ibs" => settings.in_bytes = number()?,
            "obs" => settings.out_bytes = number()?,
            "count" => settings.count = Some(number()?),
            "skip" | "iseek" => settings.skip = number()?,
            "seek" | "oseek" => settings.seek = number()?,
            "status" if ["none", "noxfer", "progress"].contains(&value) => {
                settings.status = value.into()
            }
            "status" => return Err(format!("invalid status level: ‘{value}’")),
            "conv" => {
                // Writes are immediate, so `fsync` and `fdatasync` have no effect.
                let known = ["notrunc", "ucase", "lcase", "sync", "fsync", "fdatasync", "noerror"];
                for part in value.split(',') {
                    if !known.contains(&part) {
                        return Err(format!("conv={part}: not in this lab"));
                    }
                    settings.conversions.push(part.into());
                }
            }
            "iflag" | "oflag"
                if ["fullblock", "direct", "sync", "dsync", "append"].contains(&value) =>
            {
                if value == "append" {
                    return Err("oflag=append: not in this lab".into());
                }
            }
            "iflag" | "oflag" | "cbs" => return Err(format!("{word}: not in this lab")),
            _ => return Err(format!("unrecognized operand ‘{word}’")),
        }
    }
    if settings.in_bytes == 0 || settings.out_bytes == 0 {
        return Err("invalid number: ‘0’".into());
    }
    limits::INPUT.check(settings.in_bytes)?;
    Ok(settings)
}

pub(super) async fn dd(process: Process) -> ToolResult {
    let options = process.parse_options(&DD).await?;
    let settings = match parse_settings(&posix::to_strings(&options.operands)) {
        Ok(settings) => settings,
        Err(error) => {
            process.fail(1, error).await?;
            process.eprint("Try 'dd --help' for more information.\n").await?;
            return Ok(1);
        }
    };
    let began_us = process.kernel.now_us();
    let mut input = match &settings.input {
        None => process.stdin(),
        Some(name) => match process.open(name).await {
            Ok(reader) => reader,
            Err(error) => {
                return process.fail(1, format!("failed to open '{name}': {error}")).await;
            }
        },
    };
    let output = match &settings.output {
        None => None,
        Some(name) => match process.files().create(&process.absolute_path(name), process.user) {
            Ok(Kind::File(file)) => {
                let no_truncate = settings.conversions.iter().any(|part| part == "notrunc");
                let length = settings.seek.saturating_mul(settings.out_bytes);
                let growth = length.saturating_sub(file.borrow().bytes.len());
                if let Err(error) = process.files().check_space(growth) {
                    return process.fail(1, format!("error writing '{name}': {error}")).await;
                }
                let mut data = file.borrow_mut();
                if !no_truncate || data.bytes.len() < length {
                    data.bytes.resize(length, 0);
                }
                drop(data);
                Some((
                    Fd::file(&process.kernel, file.clone(), !no_truncate),
                    no_truncate.then_some(file),
                ))
            }
            Ok(Kind::Device(device)) => Some((Fd::device(&process.kernel, device), None)),
            Ok(Kind::Link(_)) => None,
            Ok(Kind::Directory) => {
                return process.fail(1, format!("failed to open '{name}': Is a directory")).await;
            }
            Err(error) => {
                return process.fail(1, format!("failed to open '{name}': {error}")).await;
            }
        },
    };
    let mut whole = 0usize;
    let mut part = 0usize;
    let mut written = Vec::new();
    let mut buffer = Vec::new();
    let mut left = settings.count.unwrap_or(usize::MAX);
    let mut copied = 0usize;
    let mut skip = settings.skip.saturating_mul(settings.in_bytes);
    let mut status = 0;
    'blocks: while left > 0 {
        while buffer.len() < settings.in_bytes.saturating_add(skip) {
            let bytes = input.read_some().await;
            if bytes.is_empty() {
                break;
            }
            buffer.extend(bytes);
            if skip > 0 {
                let cut = skip.min(buffer.len());
                buffer.drain(..cut);
                skip -= cut;
            }
        }
        let size = buffer.len().min(settings.in_bytes);
        if size == 0 {
            break;
        }
        let mut block: Vec<u8> = buffer.drain(..size).collect();
        if size == settings.in_bytes {
            whole += 1
        } else {
            part += 1
        }
        for conversion in &settings.conversions {
            match conversion.as_str() {
                "ucase" => block.make_ascii_uppercase(),
                "lcase" => block.make_ascii_lowercase(),
                "sync" => block.resize(settings.in_bytes, 0),
                _ => {}
            }
        }
        copied = copied.saturating_add(block.len());
        left -= 1;
        process.kernel.charge_step().await;
        match &output {
            None => process.print(&block).await?,
            Some((_, Some(_))) => {
                written.extend(block);
                super::input::enforce_limit(&process, limits::INPUT, written.len()).await?;
            }
            Some((fd, None)) => {
                if fd.write(&block).await.is_err() {
                    let name = settings.output.as_deref().unwrap_or("standard output");
                    status = process
                        .fail(1, format!("error writing '{name}': No space left on device"))
                        .await?;
                    break 'blocks;
                }
            }
        }
    }
    if let Some((_, Some(file))) = &output {
        let start = settings.seek * settings.out_bytes;
        process.files().mark_written(file);
        let mut data = file.borrow_mut();
        let end = start + written.len();
        if data.bytes.len() < end {
            data.bytes.resize(end, 0);
        }
        data.bytes[start..end].copy_from_slice(&written);
        data.modified_us = process.kernel.wall_us();
    }
    if settings.status != "none" {
        let out =
            (copied / settings.out_bytes, usize::from(!copied.is_multiple_of(settings.out_bytes)));
        let mut text = format!("{whole}+{part} records in\n{}+{} records out\n", out.0, out.1);
        if settings.status != "noxfer" {
            let took_us = (process.kernel.now_us() - began_us).max(1);
            text += &transfer_summary(copied, took_us);
        }
        process.eprint(text).await?;
    }
    Ok(status)
}

/// `1048576 bytes (1.0 MB, 1.0 MiB) copied, 0.001 s, 1.0 GB/s`.
fn transfer_summary(bytes: usize, took_us: u64) -> String {
    let scaled = |size: f64, base: f64, unit: &str| {
        let letters = ["", if base > 1000.0 { "K" } else { "k" }, "M", "G", "T"];
        let mut size = (size, 0);
        while size.0 >= base && size.1 < 4 {
            size = (size.0 / base, size.1 + 1);
        }
        let digits = if size.1 > 0 && size.0 < 10.0 { 1 } else { 0 };
        format!("{:.digits$} {}{unit}", size.0, letters[size.1])
    };
    let size = bytes as f64;
    let sizes = match bytes {
        0..1000 => String::new(),
        1000..1024 => format!(" ({})", scaled(size, 1000.0, "B")),
        _ => format!(" ({}, {})", scaled(size, 1000.0, "B"), scaled(size, 1024.0, "iB")),
    };
    let seconds = took_us as f64 / 1e6;
    let word = if bytes == 1 { "byte" } else { "bytes" };
    format!(
        "{bytes} {word}{sizes} copied, {seconds} s, {}/s\n",
        scaled(size / seconds, 1000.0, "B")
    )
}
