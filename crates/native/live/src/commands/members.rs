//! `member add`, `member promote` and `member remove`, and the start of a member that was added.

use std::time::Duration;

use cluster::{Process, default_client_port};
use member::{MemberConfig, MemberInfo, PeerConfig};
use proto::etcdserverpb::{MemberAddRequest, MemberPromoteRequest, MemberRemoveRequest};
use proto::method::cluster::{MEMBER_ADD, MEMBER_PROMOTE, MEMBER_REMOVE};
use session_input::{Action, MEMBERS_MAX, ProcessAction};
use tokio::time::{sleep, timeout};

use super::Output;
use super::arguments::Arguments;
use super::data::wait_for_followers;
use crate::admin::{POLL_INTERVAL, call_leader};
use crate::driver::{Driver, Handle};
use crate::ports::{listen_for_member, port_of};

/// A stopping leader tries to transfer its leadership for up to a request timeout.
const EXIT_TIMEOUT: Duration = Duration::from_secs(10);

/// Time for the calls that clients sent before they learned of the stop, and etcd's limit for them.
const DRAIN_MIN: Duration = Duration::from_millis(100);
const DRAIN_MAX: Duration = Duration::from_secs(7);

pub(super) async fn change(driver: &Handle, mut arguments: Arguments) -> Output {
    const OPERANDS: &str = "add, promote or remove";
    let change = arguments.required(OPERANDS)?;
    if change == "add" {
        let is_learner = arguments.switch("--learner");
        arguments.finish()?;
        return add(driver, is_learner).await;
    } else if change != "promote" && change != "remove" {
        return Err(format!("member needs {OPERANDS}"));
    }
    let name = arguments.required("the name of a member")?;
    arguments.finish()?;
    let find = move |it: &mut Driver| {
        it.world().member_named(&name).map(|member| (member, it.world().member_id(member)))
    };
    let (member, id) = driver.run(find).await?;
    if change == "promote" {
        call_leader(driver, MEMBER_PROMOTE, &MemberPromoteRequest { id }).await?;
    } else {
        call_leader(driver, MEMBER_REMOVE, &MemberRemoveRequest { id }).await?;
        wait_for_exit(driver, member).await;
    }
    wait_for_followers(driver).await;
    Ok(String::new())
}

async fn add(driver: &Handle, is_learner: bool) -> Output {
    let prepare = move |driver: &mut Driver| {
        if driver.members().len() >= MEMBERS_MAX as usize {
            return Err(format!("not in this lab: more than {MEMBERS_MAX} members"));
        } else if is_learner && driver.world().member_config(0).profile < member::Profile::V3_4 {
            return Err("etcd 3.3 has no learners".into());
        }
        // A port that is in use must not leave the cluster with a member that cannot start.
        bind_next_port(driver)?;
        Ok((1..u16::MAX)
            .find(|it| driver.world().member_named(&format!("m{it}")).is_err())
            .unwrap_or(0))
    };
    let number = driver.run(prepare).await?;
    let peer_urls =
        vec![format!("http://127.0.0.1:{}", default_client_port(number).wrapping_add(1))];
    call_leader(driver, MEMBER_ADD, &MemberAddRequest { peer_ur_ls: peer_urls, is_learner })
        .await?;
    // The new member asks any of the others for the member list.
    wait_for_followers(driver).await;
    driver.run(move |driver| start(driver, &format!("m{number}"))).await
}

fn bind_next_port(driver: &mut Driver) -> Result<u16, String> {
    let member = driver.world().member_count() as u16;
    let ports = &mut driver.ports;
    if ports.bound.is_empty() {
        ports.bound.push(
            listen_for_member(ports.server.ip, ports.server.first_port, member, "--client-port")
                .map_err(|error| error.to_string())?,
        );
    }
    Ok(port_of(&ports.bound[0]))
}

/// Starts a member. A new name starts one that has been added to the cluster but has never run.
pub(super) fn start(driver: &mut Driver, name: &str) -> Output {
    let world = driver.world();
    let unknown = match world.member_named(name) {
        Ok(member) => return signal(driver, member, ProcessAction::Start),
        Err(error) => error,
    };
    let informed = world.best_informed(|_| true).unwrap_or(0);
    let membership = world.membership(informed);
    let slot_of = |info: &MemberInfo| {
        (0..world.member_count() as u16).rfind(|it| world.member_id(*it) == info.id)
    };
    let is_valid = name.strip_prefix('m').is_some_and(|number| number.parse::<u16>().is_ok());
    let added =
        membership.iter().find(|info| is_valid && slot_of(info).is_none()).ok_or(unknown)?;
    let peer = |info: &MemberInfo| PeerConfig {
        name: if info.id == added.id { name.into() } else { format!("{:x}", info.id) },
        peer_urls: info.peer_urls.clone(),
    };
    let initial_cluster = membership.iter().map(peer).collect();
    let mut config = MemberConfig {
        name: name.into(),
        initial_cluster,
        join: None,
        ..world.member_config(informed).clone()
    };
    let port = bind_next_port(driver)?;
    let url = format!("{}:{port}", driver.ports.server.origin);
    config.advertise_client_urls = vec![url.clone()];
    let member = driver.world_mut().add_joining_member(config, port);
    driver.world_mut().set_data_dir(member, &format!("/var/lib/etcd/{name}.data"));
    signal(driver, member, ProcessAction::Start)?;
    Ok(format!("{name} {url}"))
}

pub(super) fn signal(driver: &mut Driver, member: u16, kind: ProcessAction) -> Output {
    let member = driver.member_name(member);
    driver.world_mut().try_act(&Action::Member { kind, member }).map_err(String::from)
}

/// Starts a member, and fails if clients cannot reach it.
pub(super) async fn start_and_check_ports(driver: &Handle, name: String) -> Output {
    let wanted = name.clone();
    let output = driver.run(move |it| start(it, &wanted)).await?;
    // The ports have reacted to the start by now.
    let check = move |it: &mut Driver| {
        let checked = it.ports.server.check_ports(it.world().member_named(&name)?);
        checked.map_err(|why| format!("{name} runs, but {why}"))
    };
    driver.run(check).await.map(|()| output)
}

/// Stops a member as etcd does: it first lets the calls finish that it has accepted, and tells its
/// clients to send no more. Returns its name.
pub(super) async fn stop(driver: &Handle, name: String) -> Output {
    let begin = move |it: &mut Driver| {
        let member = it.world().member_named(&name)?;
        let is_running = it.world().process(member) == Process::Running;
        if is_running {
            it.ports.draining.insert(member, it.world().incarnation(member));
        }
        Ok::<_, String>((member, is_running))
    };
    let (member, is_running) = driver.run(begin).await?;
    let drained = async {
        sleep(DRAIN_MIN).await;
        while driver.run(move |it| it.calls.has_unary_calls(member)).await {
            sleep(POLL_INTERVAL).await;
        }
    };
    if is_running {
        let _ = timeout(DRAIN_MAX, drained).await;
    }
    driver.run(move |it| signal(it, member, ProcessAction::Stop)).await?;
    wait_for_exit(driver, member).await;
    Ok(driver.run(move |it| it.member_name(member)).await)
}

/// A member that is paused or cut off may exit only later.
pub(super) async fn wait_for_exit(driver: &Handle, member: u16) {
    let exit = async {
        while driver.run(move |it| it.world().process(member) == Process::Running).await {
            sleep(POLL_INTERVAL).await;
        }
    };
    let _ = timeout(EXIT_TIMEOUT, exit).await;
}
