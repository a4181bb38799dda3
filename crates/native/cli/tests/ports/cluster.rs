//! Clusters of three processes with peer TLS.

use nix::sys::signal::Signal;
use proto::etcdserverpb::{
    MemberAddRequest, MemberListRequest, MemberListResponse, MemberRemoveRequest,
};
use proto::method;

use super::calls::Client;
use super::certificates::Authority;
use super::process::{Etcd, retry_until_ok, start_all};

async fn start_three_members(authority: &Authority, flags: &str) -> Vec<Etcd> {
    let mut members = Etcd::cluster(3, |etcd| {
        authority.secure_peers(etcd);
        etcd.set_flags(flags);
    });
    start_all(&mut members).await;
    members
}

async fn take_leader(members: &mut Vec<Etcd>) -> Etcd {
    let find = async || {
        for (at, member) in members.iter().enumerate() {
            let status = Client::for_member(member).await.status().await.expect("a status");
            if status.header.is_some_and(|header| header.member_id == status.leader) {
                return Ok(at);
            }
        }
        Err("no leader")
    };
    let at = retry_until_ok("a leader", find).await;
    members.remove(at)
}

#[tokio::test]
async fn a_killed_leader_is_replaced_and_catches_up_from_a_snapshot_despite_crashes() {
    let flags = "snapshot-count=10 snapshot-catchup-entries=5";
    let mut members = start_three_members(&Authority::new("peers"), flags).await;
    let mut written = Client::for_member(&members[0]).await.put_keys("before", 3).await;
    let mut lagging = take_leader(&mut members).await;
    lagging.stop(Signal::SIGKILL).await;
    let client = Client::for_member(&members[0]).await;
    written.extend(client.put_keys("during", 30).await);

    for (round, point) in [
        "raftBeforeSaveSnap",
        "raftBeforeWALSaveSnaphot",
        "raftAfterSaveSnap",
        // The last crash has left a complete snapshot, whose installation the restart finishes.
        "applyBeforeOpenSnapshot",
    ]
    .into_iter()
    .enumerate()
    {
        lagging.env.insert("GOFAIL_FAILPOINTS", format!("{point}=panic"));
        lagging.spawn();
        assert_eq!(lagging.wait_for_exit().await.code(), Some(2), "{point}");
        written.extend(client.put_keys(&format!("round{round}-"), 20).await);
    }
    lagging.env.clear();
    lagging.start().await;
    lagging.wait_for_log("applied snapshot").await;
    Client::for_member(&lagging).await.assert_has_keys(&written).await;

    lagging.stop(Signal::SIGTERM).await;
    let names = std::fs::read_dir(lagging.path("data/member/snap")).unwrap();
    let names = names.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    assert_eq!(names.filter(|name| name.contains("db")).collect::<Vec<_>>(), ["db"]);
}

/// The id of the member with this peer URL.
async fn find_member_id(client: &Client, url: &str) -> Option<u64> {
    let request = MemberListRequest { linearizable: true };
    let list: MemberListResponse = retry_until_ok("the members", async || {
        client.call(method::cluster::MEMBER_LIST, &request).await
    })
    .await;
    list.members.iter().find(|member| member.peer_ur_ls == [url]).map(|member| member.id)
}

#[tokio::test]
async fn an_added_member_gets_the_keys_and_a_removed_one_exits() {
    // The strict check would refuse every change during the first five seconds.
    let authority = Authority::new("peers");
    let flags = "strict-reconfig-check=false";
    let mut members = start_three_members(&authority, flags).await;
    let mut removed = take_leader(&mut members).await;
    let client = Client::for_member(&members[0]).await;
    let mut written = client.put_keys("before", 3).await;

    let mut added = Etcd::new();
    authority.secure_peers(&mut added);
    let initial: Vec<_> =
        members.iter().chain([&removed, &added]).map(Etcd::initial_cluster_entry).collect();
    added.set_initial_cluster(&initial.join(","));
    added.set_flags(&format!("initial-cluster-state=existing {flags}"));
    let request = MemberAddRequest { peer_ur_ls: vec![added.peer_url().into()], is_learner: false };
    // A change may take effect although its call fails, so the member list decides.
    let add = async || {
        let result = client.call::<()>(method::cluster::MEMBER_ADD, &request).await;
        find_member_id(&client, added.peer_url()).await.ok_or(result)
    };
    retry_until_ok("the addition", add).await;
    // The new member may ask any of the others for the list.
    for member in members.iter().chain([&removed]) {
        assert!(
            find_member_id(&Client::for_member(member).await, added.peer_url()).await.is_some()
        );
    }
    added.start().await;

    let request =
        MemberRemoveRequest { id: find_member_id(&client, removed.peer_url()).await.unwrap() };
    let remove = async || {
        let result = client.call::<()>(method::cluster::MEMBER_REMOVE, &request).await;
        find_member_id(&client, removed.peer_url()).await.map_or(Ok(()), |_| Err(result))
    };
    retry_until_ok("the removal", remove).await;
    assert_eq!(removed.wait_for_exit().await.code(), Some(0));

    // A quorum now needs the new member.
    members[1].stop(Signal::SIGTERM).await;
    written.extend(client.put_keys("after", 3).await);
    Client::for_member(&added).await.assert_has_keys(&written).await;
}
