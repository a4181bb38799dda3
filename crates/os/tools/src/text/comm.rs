//! `comm` and `join`: compare and join two sorted files. Left out: outer joins and custom output
//! formats.

use std::cmp::Ordering;

use posix::{ByteString, Exit, Options, Process, ToolResult, flag, value};

pub(super) const COMM: Options = Options::new(&[
    flag('1', ""),
    flag('2', ""),
    flag('3', ""),
    flag('n', "nocheck-order").long_only().ignored(),
    value('d', "output-delimiter").long_only(),
])
.with_unsupported("--check-order --total z --zero-terminated");

pub(super) const JOIN: Options = Options::new(&[
    value('1', ""),
    value('2', ""),
    value('j', ""),
    value('t', ""),
    flag('i', "ignore-case"),
    flag('n', "nocheck-order").long_only().ignored(),
])
.with_unsupported("a e o v --check-order --header z --zero-terminated");

/// The lines of the two files.
async fn read_both_files(
    process: &Process,
    names: &[ByteString],
) -> Result<[Vec<String>; 2], Exit> {
    let [first, second] = names else {
        let name = process.name();
        let text = match names.last() {
            None => "missing operand".into(),
            Some(last) if names.len() == 1 => format!("missing operand after '{last}'"),
            Some(_) => format!("extra operand '{}'", names[2]),
        };
        process
            .eprint(format!("{name}: {text}\nTry '{name} --help' for more information.\n"))
            .await?;
        return Err(Exit(1));
    };
    let mut files = [Vec::new(), Vec::new()];
    for (lines, name) in files.iter_mut().zip([first, second]) {
        match process.open(name).await {
            Ok(mut reader) => {
                let bytes = reader.read_to_end().await;
                super::input::enforce_line_limit(process, &bytes, b'\n').await?;
                let text = posix::encode_lossless(&bytes);
                *lines = text.lines().map(String::from).collect();
            }
            Err(error) => {
                process.fail(1, format!("{name}: {error}")).await?;
                return Err(Exit(1));
            }
        }
    }
    Ok(files)
}

pub(super) async fn comm(process: Process) -> ToolResult {
    let options = process.parse_options(&COMM).await?;
    let [a, b] = read_both_files(&process, &options.operands).await?;
    let gap = options.value('d').unwrap_or("\t".into());
    let mut i = 0;
    let mut j = 0;
    let mut out = String::new();
    while i < a.len() || j < b.len() {
        let order = match (a.get(i), b.get(j)) {
            (Some(a), Some(b)) => a.cmp(b),
            (Some(_), None) => Ordering::Less,
            _ => Ordering::Greater,
        };
        let (column, line) = match order {
            Ordering::Less => ('1', &a[i]),
            Ordering::Greater => ('2', &b[j]),
            Ordering::Equal => ('3', &a[i]),
        };
        i += usize::from(order.is_le());
        j += usize::from(order.is_ge());
        if options.has(column) {
            continue;
        }
        let before = ['1', '2'].into_iter().filter(|other| *other < column && !options.has(*other));
        out.push_str(&gap.repeat(before.count()));
        out.push_str(line);
        out.push('\n');
    }
    process.print(posix::decode_lossless(&out)).await?;
    Ok(0)
}

pub(super) async fn join(process: Process) -> ToolResult {
    let options = process.parse_options(&JOIN).await?;
    let [a, b] = read_both_files(&process, &options.operands).await?;
    let separator = options.value('t');
    let place = |letter| {
        let text = options.value(letter).or(options.value('j')).unwrap_or("1".into());
        text.parse::<usize>().ok().filter(|field| *field > 0).map(|field| field - 1).ok_or(text)
    };
    let places = match (place('1'), place('2')) {
        (Ok(first), Ok(second)) => [first, second],
        (Err(text), _) | (_, Err(text)) => {
            return process.fail(1, format!("invalid field number: ‘{text}’")).await;
        }
    };
    let fields = |line: &String| -> Vec<String> {
        match &separator {
            Some(separator) => line.split(separator.as_str()).map(String::from).collect(),
            None => line.split_whitespace().map(String::from).collect(),
        }
    };
    let a: Vec<_> = a.iter().map(fields).collect();
    let b: Vec<_> = b.iter().map(fields).collect();
    let gap = separator.clone().unwrap_or(" ".into());
    let key = |row: &Vec<String>, place: usize| {
        let key = row.get(place).cloned().unwrap_or_default();
        if options.has('i') { key.to_lowercase() } else { key }
    };
    let mut out = String::new();
    for row in &a {
        process.kernel.charge_step().await;
        for other in b.iter().filter(|other| key(other, places[1]) == key(row, places[0])) {
            let mut cells = vec![row.get(places[0]).cloned().unwrap_or_default()];
            let rest = |row: &Vec<String>, place: usize| -> Vec<String> {
                row.iter()
                    .enumerate()
                    .filter(|(at, _)| *at != place)
                    .map(|(_, cell)| cell.clone())
                    .collect()
            };
            cells.extend(rest(row, places[0]));
            cells.extend(rest(other, places[1]));
            out.push_str(&(cells.join(&gap) + "\n"));
        }
    }
    process.print(posix::decode_lossless(&out)).await?;
    Ok(0)
}
