//! Tests of how messages update the console's blocks.

use super::*;

fn add_line(console: &mut Console, call: u64, line: &str) {
    console.add_line(call, "$ ".into(), line.into());
}

fn lines(console: &Console) -> Vec<&str> {
    console.blocks.iter().map(|block| block.line.as_str()).collect()
}

#[test]
fn old_output_is_dropped_first() {
    let mut console = Console::default();
    let line = "\u{e9}".repeat(100) + "\n";
    add_line(&mut console, 1, "cat big");
    console.print_stdout(1, &line.repeat(BLOCK_BYTES_MAX / 100));
    assert!(console.blocks[0].output.bytes <= BLOCK_BYTES_MAX);
    assert!(console.blocks[0].output.dropped_lines > 0);
    for call in 2..40 {
        add_line(&mut console, call, "cat big");
        console.print_stdout(call, &line.repeat(BLOCK_BYTES_MAX / 800));
    }
    let total: usize = console.blocks.iter().map(|b| b.output.bytes).sum();
    assert!(total <= TOTAL_BYTES_MAX);
    assert_eq!(console.dropped as usize + console.blocks.len(), 39);
    add_line(&mut console, 40, "yes");
    console.print_stdout(40, &"y\n".repeat(300_000));
    assert_eq!(console.blocks.last().unwrap().output.dropped_lines, 200_000);
}

#[test]
fn an_empty_line_does_not_repeat_the_previous_exit_status() {
    let mut console = Console::default();
    for (call, line, has_status) in [(1, "false", true), (2, "", false), (3, "  ", false)] {
        add_line(&mut console, call, line);
        console.finish_command(call, 1, Some(CommandEnd::default()));
        let block = console.block(call).unwrap();
        assert_eq!((has_failed(block), !status_items(block).is_empty()), (has_status, has_status));
    }
}

#[test]
fn the_clear_command_removes_finished_commands() {
    let mut console = Console::default();
    for (call, line) in [(1, "ls"), (2, "clear; echo a"), (3, "pwd")] {
        add_line(&mut console, call, line);
    }
    console.finish_command(1, 0, None);
    console.print_stdout(2, &format!("{CLEAR_SCREEN}a\n"));
    assert_eq!(lines(&console), ["clear; echo a", "pwd"]);
    assert!(console.blocks[0].is_cleared);
    assert_eq!(console.blocks[0].output.text(), "a\n");
}

#[test]
fn a_repeated_quiet_echo_is_counted() {
    let mut console = Console::default();
    for call in 1..=3 {
        console.echo_action(call, "$".into(), "lab step event".into());
        console.finish_command(call, 0, None);
    }
    assert_eq!(console.blocks.len(), 1);
    assert_eq!((console.blocks[0].repeat_count, console.blocks[0].exit_code), (3, Some(0)));
    console.echo_action(4, "$".into(), "lab heal".into());
    assert_eq!(console.blocks.len(), 2);
}

#[test]
fn output_finds_its_command_while_others_wait() {
    let mut console = Console::default();
    add_line(&mut console, 1, "first");
    add_line(&mut console, 2, "second");
    console.print_stdout(1, "one\n");
    console.finish_command(1, 0, None);
    console.print_stdout(2, "two\n");
    assert_eq!(console.blocks[0].output.text(), "one\n");
    assert_eq!(console.blocks[1].output.text(), "two\n");
    assert_eq!(console.running_count(), 1);
}

#[test]
fn an_unfinished_line_continues_in_its_block() {
    let mut console = Console::default();
    add_line(&mut console, 1, "for k in a b; do");
    console.mark_unfinished(1);
    assert!(console.is_continuing());
    add_line(&mut console, 2, "echo $k");
    assert!(!console.is_continuing(), "it is known again when the shell says so");
    console.mark_unfinished(2);
    add_line(&mut console, 3, "done");
    console.print_stdout(3, "a\nb\n");
    assert_eq!(console.sibling_calls(2), [1, 2, 3]);
    console.finish_command(3, 0, None);
    assert_eq!(console.blocks.len(), 1);
    let block = &console.blocks[0];
    assert_eq!(
        (block.continuation_lines.as_slice(), block.exit_code),
        (&["echo $k".into(), "done".into()][..], Some(0))
    );
    assert_eq!(block.output.text(), "a\nb\n");
}

#[test]
fn lines_sent_early_still_continue_an_unfinished_line() {
    let mut console = Console::default();
    add_line(&mut console, 1, "echo 'one");
    console.echo_action(2, "$ ".into(), "lab heal".into());
    add_line(&mut console, 3, "two'");
    add_line(&mut console, 4, "echo next");
    console.mark_unfinished(1);
    assert_eq!(lines(&console), ["echo 'one", "lab heal", "echo next"]);
    assert_eq!(console.blocks[0].continuation_lines, ["two'"]);
    // Any call of the block identifies it.
    console.print_stdout(1, "one\ntwo\n");
    console.finish_command(1, 0, None);
    assert_eq!(console.blocks[0].exit_code, Some(0));
    assert!(!console.is_continuing());
}

#[test]
fn an_interrupted_line_is_not_continued() {
    let mut console = Console::default();
    add_line(&mut console, 1, "echo 'one");
    console.mark_unfinished(1);
    console.show_interrupt("> ".into(), "tw");
    assert!(!console.is_continuing());
    assert_eq!(console.blocks[0].output.text(), "tw^C\n");
    console.finish_command(1, 130, None);
    console.show_interrupt("$ ".into(), "draft");
    assert_eq!(lines(&console), ["echo 'one", "draft^C"]);
    assert_eq!(console.blocks[1].exit_code, Some(0));
}

#[test]
fn input_shows_in_the_command_that_read_it() {
    let mut console = Console::default();
    add_line(&mut console, 1, "cat");
    add_line(&mut console, 2, "hello");
    console.mark_read_as_input(2, 1);
    console.print_stdout(1, "hello\n");
    assert_eq!(lines(&console), ["cat"]);
    assert_eq!(console.blocks[0].output.text(), "hello\nhello\n");
    let kinds: Vec<Kind> = console.blocks[0].output.pieces.iter().map(|p| p.kind).collect();
    assert_eq!(kinds, [Kind::Typed, Kind::Stdout]);
    assert_eq!(console.running_count(), 1);
}

#[test]
fn a_password_does_not_show() {
    let mut console = Console::default();
    add_line(&mut console, 1, "etcdctl user add root");
    console.print_stdout(1, "Password of root: ");
    console.block_mut(1).unwrap().hides_input = true;
    assert!(console.asks_for_secret());
    add_line(&mut console, 2, "secret");
    console.hide_line(2, "secret");
    console.mark_read_as_input(2, 1);
    assert_eq!(console.blocks[0].output.text(), "Password of root: ");
}

#[test]
fn input_read_by_an_unknown_command_just_finishes() {
    let mut console = Console::default();
    add_line(&mut console, 2, "hello");
    console.mark_read_as_input(2, 0);
    console.mark_read_as_input(2, 2);
    console.mark_read_as_input(9, 2);
    console.mark_unfinished(9);
    assert_eq!((lines(&console), console.running_count()), (vec!["hello"], 0));
}

#[test]
fn hints_are_bounded_and_apart_from_the_output() {
    let mut console = Console::default();
    add_line(&mut console, 1, "etcdctl gte");
    for _ in 0..10 {
        console.add_tip(1, Sentence::from("x".repeat(5000)).into());
    }
    assert_eq!(console.blocks[0].tips.len(), TIPS_MAX);
    assert!(console.blocks[0].tips[0].text.to_string().len() <= TIP_BYTES_MAX + 3);
    assert!(console.blocks[0].output.is_empty());
}

#[test]
fn screen_readers_get_a_summary_of_long_output() {
    let mut console = Console::default();
    add_line(&mut console, 1, "seq");
    console.print_stdout(1, &"line\n".repeat(10_000));
    console.finish_command(1, 0, None);
    assert_eq!(screen_reader_text(&console.blocks[0]), "10000 lines, exit 0. First: line");
}

#[test]
fn output_after_a_commands_end_names_the_jobs_that_can_have_printed_it() {
    let mut console = Console::default();
    let cases: [(&str, &[&str]); 3] = [("a &", &[]), ("kill", &["a &"]), ("b &", &["b &", "a &"])];
    for (call, (line, expected)) in (1..).zip(cases) {
        add_line(&mut console, call, line);
        console.print_stdout(call, "own\n");
        console.finish_command(call, 0, None);
        console.print_stdout(call, "late\n");

        let block = console.block(call).unwrap();
        let (id, jobs) = block.job_output.clone().unwrap_or_default();
        assert_eq!(jobs, expected);
        assert_eq!(block.output.text(), "own\nlate\n");
        assert!(block.output.pieces.iter().all(|it| (it.id == id) == (it.text == "late\n")));
    }
}
