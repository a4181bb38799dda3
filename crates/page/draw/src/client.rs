//! The client: a box with the state of its last call, and a dashed line to the member it called.

use crate::geometry::{Rect, rounded_rect_path};
use crate::measure::Style;
use crate::{Context, Entity, Group, Item, fitted_text, group, path_item, text_item, wording};
use primitives::{Language, texts};
use world_view::{CallView, MemberView, Outcome};

/// The endpoint that etcdctl uses unless told otherwise.
const DEFAULT_ENDPOINT: &str = "127.0.0.1:2379";

pub(crate) fn draw(context: &Context) -> Option<Group> {
    let Context { frame, language, layout, view, .. } = context;
    let host = frame.hosts.first()?;
    let cell = layout.client.filter(|_| !view.is_plain)?;
    if view.replaying {
        let is_shown = view.highlights.client.is_some() || frame.hosts.len() > 1;
        return is_shown.then(|| draw_replayed(&host.name, cell, context));
    }

    let call = host.last_call.as_ref();
    let endpoint = call.map_or(DEFAULT_ENDPOINT, |call| &call.endpoint);
    let target = frame.members.iter().find(|member| serves_endpoint(member, endpoint));
    let mut items = Vec::new();
    if let Some(route) = target.and_then(|member| layout.route(None, Some(&member.name))) {
        items.push(path_item("connection", route.svg_path(1.0)));
    }
    // These are the calls of curl, ssh and scp.
    let is_other = |call: &CallView| ["http", "login", "copy"].contains(&&*call.method);
    let is_etcdctl = !view.kubernetes && !call.is_some_and(is_other);
    let name = if is_etcdctl { "etcdctl" } else { "client" };
    let title = draw_box(name, call, cell, language, &mut items)
        .unwrap_or_else(|| language.say("The client. Commands in the terminal run here").into());
    Some(group(Entity::Client { name: host.name.clone() }, title, items))
}

/// In a replay the client shows the step's request, because its last call may be a later one.
fn draw_replayed(name: &str, cell: Rect, context: &Context) -> Group {
    let usual =
        (if context.view.kubernetes { "client" } else { "etcdctl" }, String::new(), String::new());
    let (program, request, member) = context.view.highlights.client.as_ref().unwrap_or(&usual);
    let route = context.layout.route(None, Some(member));
    let mut items = Vec::from_iter(route.map(|it| path_item("connection", it.svg_path(1.0))));
    items.push(path_item("client-box", rounded_rect_path(cell, 8.0)));

    let centre = cell.centre();
    let y = centre.y + if request.is_empty() { 4.5 } else { -3.0 };
    items.push(text_item("client-name", centre.x, y, *program));
    let verb = request.split(' ').next().unwrap_or_default();
    let (class, variants) = if context.view.highlights.is_unanswered {
        ("call bad", texts(["{0} failed", "failed"]).map(|it| context.language.fill(it, &[&verb])))
    } else {
        ("payload request", [request, verb].map(String::from))
    };
    items.extend(
        fitted_text(class, centre.x, y + 15.0, cell.width - 2.0, &variants)
            .filter(|_| !request.is_empty()),
    );
    group(
        Entity::Client { name: name.into() },
        context.language.say("The client. Commands in the terminal run here").into(),
        items,
    )
}

/// Adds a client's box, with its name and the state of its last call. Returns that call in words.
pub(crate) fn draw_box(
    name: &str,
    call: Option<&CallView>,
    cell: Rect,
    language: &Language,
    items: &mut Vec<Item>,
) -> Option<String> {
    items.push(path_item("client-box", rounded_rect_path(cell, 8.0)));
    let centre = cell.centre();
    let width = cell.width - 6.0;
    items.extend(fitted_text("client-name", centre.x, centre.y - 3.0, width, &[name.into()]));
    let (class, variants): (_, &[&'static str]) = match call.map(|call| call.outcome) {
        None => ("call", &texts(["no request yet", "idle"])),
        Some(Outcome::Open) => ("call open", &texts(["sent a {0}", "waiting"])),
        // The call does not show whether a transaction's comparisons held, whether a key was
        // deleted, or what a plain connection carried.
        Some(Outcome::Ok)
            if call.is_some_and(|it| matches!(etcdctl_verb(it), "txn" | "del" | "request")) =>
        {
            ("call", &texts(["{0}: answered, {1}", "{0}: answered", "answered"]))
        }
        Some(Outcome::Ok) => ("call ok", &texts(["{0}: OK, {1}", "{0}: OK", "OK"])),
        // The command has not failed yet, because etcdctl keeps trying until its timeout.
        Some(Outcome::Failed) if call.is_some_and(|it| it.reason == world_view::REFUSED_REASON) => {
            ("call bad", &texts(["no connection", "refused"]))
        }
        Some(Outcome::Failed) => ("call bad", &texts(["{0} failed", "failed"])),
        Some(Outcome::Unknown) => ("call unknown", &texts(["{0}: no answer", "no answer", "?"])),
    };
    let method = call.map_or("", etcdctl_verb);
    let took = wording::format_duration(call.map_or(0, |call| call.took_us));
    let variants: Vec<String> =
        variants.iter().map(|v| language.fill(v, &[&method, &took])).collect();
    let state = Style::for_class(class).first_fitting(width, &variants);
    items.extend(state.map(|state| text_item(class, centre.x, centre.y + 12.0, state)));
    let CallView { method, endpoint, reason, .. } = call?;
    let result = if reason.is_empty() { &variants[0] } else { reason };
    Some(language.fill("The client's last call: {0} to {1} ({2})", &[method, endpoint, result]))
}

fn serves_endpoint(member: &MemberView, endpoint: &str) -> bool {
    let address = endpoint.rsplit('/').next().unwrap_or(endpoint).replace("localhost", "127.0.0.1");
    member.client_endpoint == address
}

/// etcdctl's word for a call.
pub(crate) fn etcdctl_verb(call: &CallView) -> &'static str {
    match call.method.as_str() {
        "Put" => "put",
        "Range" => "get",
        "DeleteRange" => "del",
        "Txn" => "txn",
        "Watch" => "watch",
        _ => "request",
    }
}
