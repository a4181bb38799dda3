//! The commands of `etcd-lab ctl`, and of `lab` in the attached page's terminal.
//!
//! Each returns once its effect is in place. `traffic` has those that act on the clients' requests
//! and connections, `data` and `members` those that change the cluster, and `health` those that wait.

mod arguments;
mod data;
mod health;
mod members;
mod roles;
mod traffic;

use cluster::OwnerCommand;
use session_input::{Action, ProcessAction};

use crate::driver::{Driver, Handle};
use arguments::{Arguments, parse_timeout};

/// A command's output, or its one-line error.
pub(crate) type Output = Result<String, String>;

/// Why an attached lab cannot switch to another release.
pub(crate) const NEEDS_RESTART: &str = "run etcd-lab up again with --profile to change the release";
pub(crate) const TIME_CONTROL_ERROR: &str =
    "this lab runs in real time, because real clients keep wall time";

pub(crate) async fn run(driver: &Handle, command: OwnerCommand) -> Output {
    let mut words = match command {
        OwnerCommand::Words(words) => words,
        OwnerCommand::Action(action) => {
            match crate::ctl::command_words(vec![action.as_command()]) {
                words if roles::find(&words).is_empty() => return run_action(driver, action).await,
                words => words,
            }
        }
    };
    if roles::find(&words).is_empty() {
        return run_words(driver, words).await;
    }
    let resolve = move |it: &mut Driver| roles::resolve(it, &mut words).map(|names| (names, words));
    let (names, words) = driver.run(resolve).await?;
    Ok(names + &run_words(driver, words).await?)
}

async fn run_words(driver: &Handle, words: Vec<String>) -> Output {
    let command = board::Command::parse(&Vec::from_iter(words.iter().map(String::as_str)));
    // With a flag, `latency` is about real clients.
    if let Ok(command) = command.clone()
        && !words.iter().any(|it| it.starts_with("--"))
        && let Some(result) = driver.run(move |it| it.world_mut().intervene(&command)).await
    {
        return result.map(|()| String::new());
    }

    let mut arguments = Arguments::new(&words);
    let now = |command: fn(&mut Driver, Arguments) -> Output, arguments| {
        driver.run(move |it| command(it, arguments))
    };
    let output = match arguments.verb.as_str() {
        "faults" => return Ok(crate::ctl::USAGE.into()),
        "profile" if words.len() > 1 => return Err(NEEDS_RESTART.into()),
        "profile" => return now(show_profile, arguments).await,
        verb @ ("answer" | "download" | "disable-auth") => {
            return Err(format!("{verb} works only in the page's terminal"));
        }
        "settle" | "wait" => {
            let limit = arguments.parsed("--timeout", parse_timeout)?;
            let target = (arguments.verb == "wait")
                .then(|| arguments.required("a member or URL"))
                .transpose()?;
            arguments.finish()?;
            return health::wait(driver, target, limit).await;
        }
        "restart" => {
            let member = arguments.required("a member")?;
            arguments.finish()?;
            return members::start_and_check_ports(driver, members::stop(driver, member).await?)
                .await;
        }
        "status" => return now(health::status, arguments).await,
        "requests" => return now(traffic::list_requests, arguments).await,
        "client" => return now(traffic::add_client, arguments).await,
        "fail" | "drop-reply" => now(traffic::add_rule, arguments).await,
        "latency" => now(traffic::set_latency, arguments).await,
        "reset" => now(traffic::reset, arguments).await,
        "expire" => data::expire(driver, arguments).await,
        "compact" => data::compact(driver, arguments).await,
        "snapshot" => data::snapshot(driver, arguments).await,
        "restore" => now(data::restore, arguments).await,
        "member" => members::change(driver, arguments).await,
        "timeout" | "drop" | "zone" if command.is_err() => return command.map(|_| String::new()),
        verb if session_input::MANUAL_VERBS.contains(&verb) => {
            return Err(format!("'{verb}' needs manual mode, but {TIME_CONTROL_ERROR}"));
        }
        _ => return run_action(driver, session_input::parse_lab_words(&words)?).await,
    }?;
    driver.run(move |driver| driver.world_mut().log_command(&words.join(" "))).await;
    Ok(output)
}

async fn run_action(driver: &Handle, action: Action) -> Output {
    match action {
        action if action.is_about_time() => Err(TIME_CONTROL_ERROR.into()),
        Action::Wait { target } => health::wait(driver, Some(target), None).await,
        Action::Settle => health::wait(driver, None, None).await,
        Action::Status => driver.run(|it| health::status(it, Arguments::new(&[]))).await,
        Action::Member { kind: ProcessAction::Start, member } => {
            members::start_and_check_ports(driver, member).await
        }
        Action::Member { kind: ProcessAction::Stop, member } => {
            members::stop(driver, member).await.map(|_| String::new())
        }
        Action::Member { kind: kind @ ProcessAction::Trap, member } => {
            let signal = move |driver: &mut Driver| {
                let member = driver.world().member_named(&member)?;
                members::signal(driver, member, kind).map(|_| member)
            };
            members::wait_for_exit(driver, driver.run(signal).await?).await;
            Ok(String::new())
        }
        action => {
            let act = move |driver: &mut Driver| {
                if action == Action::Heal {
                    driver.clear_faults();
                }
                // Unlike `Lab::act`, this keeps no record, which would grow with every command.
                driver.world_mut().try_act(&action)
            };
            Ok(driver.run(act).await?)
        }
    }
}

fn show_profile(driver: &mut Driver, _: Arguments) -> Output {
    Ok(format!(
        "profile {} (etcd {})\n",
        driver.cluster.lab().options().profile,
        driver.world().release(0)
    ))
}
