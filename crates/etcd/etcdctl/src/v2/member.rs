//! `etcdctl member list|add|remove|update`, and client/v2's members API beneath them
//! (`client/members.go`).

use proto::Profile;

use super::context::{Context, Outcome};
use super::http::{
    Action, Client, Failure, assert_status, assert_status_with_message, parse_json_body,
};
use golang::json::{Object, encode_array, encode_string};
use golang::quote::quote;
use golang::unmarshal::Value;
use golang::url::check_urls;

const PATH: &str = "/v2/members";

/// A member as the cluster lists it.
#[derive(Clone, Debug, Default)]
pub(super) struct Member {
    /// In hexadecimal.
    pub(super) id: String,
    /// Empty until it has started.
    name: String,
    peer_urls: Vec<String>,
    pub(super) client_urls: Vec<String>,
}

impl Member {
    fn from_json(value: &Value) -> Member {
        Member {
            id: value.field("id").text().to_string(),
            name: value.field("name").text().to_string(),
            peer_urls: value.field("peerURLs").texts(),
            client_urls: value.field("clientURLs").texts(),
        }
    }
}

pub(super) async fn fetch_members(
    client: &Client<'_>,
    deadline_us: Option<u64>,
) -> Result<Vec<Member>, Failure> {
    let response = client.send(&Action::new("GET", PATH.to_string()), deadline_us).await?;
    assert_status(&response, &[200])?;
    Ok(parse_json_body(&response)?.field("members").items().iter().map(Member::from_json).collect())
}

/// The client URLs that the cluster publishes.
pub(super) async fn fetch_client_urls(
    client: &Client<'_>,
    deadline_us: Option<u64>,
) -> Result<Vec<String>, Failure> {
    let members = fetch_members(client, deadline_us).await?;
    Ok(members.into_iter().flat_map(|member| member.client_urls).collect())
}

pub(super) async fn list(context: &Context<'_>) -> Outcome {
    context.expect_no_args()?;
    let client = context.client().await?;
    let deadline_us = context.deadline_us();
    let members = context.or_exit(fetch_members(&client, deadline_us).await)?;
    let leader = match fetch_leader_id(&client, deadline_us).await {
        Ok(leader) => leader,
        Err(failure) => return context.fail_plain(format!("Failed to get leader:  {failure}")),
    };
    for Member { id, name, peer_urls, client_urls } in &members {
        let peer_urls = peer_urls.join(",");
        let client_urls = client_urls.join(",");
        context.print(match name.as_str() {
            "" => format!("{id}[unstarted]: peerURLs={peer_urls}\n"),
            name => format!(
                "{id}: name={name} peerURLs={peer_urls} clientURLs={client_urls} isLeader={}\n",
                *id == leader
            ),
        });
    }
    Ok(())
}

/// The leader's id.
async fn fetch_leader_id(client: &Client<'_>, deadline_us: Option<u64>) -> Result<String, Failure> {
    let response = client.send(&Action::new("GET", format!("{PATH}/leader")), deadline_us).await?;
    assert_status(&response, &[200])?;
    Ok(Member::from_json(&parse_json_body(&response)?).id)
}

pub(super) async fn add(context: &Context<'_>) -> Outcome {
    let [name, url] = context.args() else {
        return context.fail_plain("Provide a name and a single member peerURL");
    };
    let client = context.client().await?;
    let deadline_us = context.deadline_us();
    let added = add_or_update(&client, "POST", "", std::slice::from_ref(url), deadline_us).await;
    let id = Member::from_json(&context.or_exit(added)?).id;
    context.print(format!("Added member named {name} with ID {id} to cluster\n"));
    let members = context.or_exit(fetch_members(&client, deadline_us).await)?;
    let mut cluster = Vec::new();
    for member in &members {
        let name = if member.id == id { name } else { &member.name };
        cluster.extend(member.peer_urls.iter().map(|url| format!("{name}={url}")));
    }
    let name = quote(name.as_bytes());
    let cluster = quote(cluster.join(",").as_bytes());
    context.print(format!(
        "\nETCD_NAME={name}\nETCD_INITIAL_CLUSTER={cluster}\nETCD_INITIAL_CLUSTER_STATE=\"existing\"\n"
    ));
    Ok(())
}

pub(super) async fn update(context: &Context<'_>) -> Outcome {
    let [id, urls] = context.args() else {
        return context.fail_plain(
            "Provide an ID and a list of comma separated peerURL (0xabcd \
             http://example.com,http://example1.com)",
        );
    };
    let client = context.client().await?;
    let urls: Vec<String> = urls.split(',').map(String::from).collect();
    context.or_exit(add_or_update(&client, "PUT", id, &urls, context.deadline_us()).await)?;
    context.print(format!("Updated member with ID {id} in cluster\n"));
    Ok(())
}

/// Adds or updates a member. The URLs are validated before anything is sent.
async fn add_or_update(
    client: &Client<'_>,
    method: &'static str,
    id: &str,
    urls: &[String],
    deadline_us: Option<u64>,
) -> Result<Value, Failure> {
    check_urls(urls).map_err(Failure::Other)?;
    let mut urls: Vec<&str> = urls.iter().map(|url| url.trim()).collect();
    urls.sort_unstable();
    let urls = encode_array(urls.into_iter().map(encode_string).collect());
    let body = Object::new().raw("peerURLs", urls).finish();
    let response = client.send(&Action::json(method, member_path(id), body), deadline_us).await?;
    let (done, refused) = if method == "POST" { (201, &[409][..]) } else { (204, &[404, 409][..]) };
    assert_status(&response, &[&[done], refused].concat())?;
    assert_status_with_message(&response, &[done])?;
    if done == 204 { Ok(Value::Null) } else { parse_json_body(&response) }
}

fn member_path(id: &str) -> String {
    format!("{PATH}/{id}").trim_end_matches('/').to_string()
}

pub(super) async fn remove(context: &Context<'_>) -> Outcome {
    let [id] = context.args() else { return context.fail_plain("Provide a single member ID") };
    let client = context.client().await?;
    let deadline_us = context.deadline_us();
    let members = match fetch_members(&client, deadline_us).await {
        Ok(members) => members,
        Err(failure) => {
            return context
                .fail_plain(format!("Error while verifying ID against known members: {failure}"));
        }
    };
    for member in members.iter().filter(|member| member.name == *id) {
        context.print_stderr(&name_hint(context, member));
    }
    if !members.iter().any(|member| member.id == *id) {
        return context
            .fail_plain(format!("Couldn't find a member in the cluster with an ID of {id}."));
    }
    let removed = client.send(&Action::new("DELETE", member_path(id)), deadline_us).await;
    match removed.and_then(|response| assert_status(&response, &[204, 410])) {
        Ok(()) => {
            context.print(format!("Removed member {id} from cluster\n"));
            Ok(())
        }
        Err(failure) => {
            context.print_stderr(&format!(
                "Received an error trying to remove member {id}: {failure}"
            ));
            Err(1)
        }
    }
}

/// The hint printed when a member is given by name instead of ID.
fn name_hint(context: &Context<'_>, member: &Member) -> String {
    let branch = if context.system.profile() <= Profile::V3_4 { "master" } else { "main" };
    let Member { id, name, .. } = member;
    format!(
        "Found a member named {name}; if this is correct, please use its ID, eg:\n\
         \tetcdctl member remove {id}\n\
         For more details, read the documentation at https://github.com/etcd-io/etcd/blob/{branch}/\
         Documentation/runtime-configuration.md#remove-a-member\n\n"
    )
}
