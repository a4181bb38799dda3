//! The machine table: addresses, services and listening ports.

use crate::browser::language::say;
use std::rc::Rc;
use world_view::{Frame, HostView};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) frame: Rc<Frame>,
    /// The selected member. If set, only its machine is shown.
    pub(crate) selected: Option<String>,
}

#[component]
pub(crate) fn Machines(props: &Props) -> Html {
    let Props { frame, selected } = props;
    let member = frame.members.iter().find(|member| Some(&member.name) == selected.as_ref());
    let is_shown = |host: &&HostView| {
        let is_machine = !host.address.is_empty() && !host.name.contains(':');
        is_machine && member.is_none_or(|member| member.machine == host.name)
    };
    let machines: Vec<&HostView> = frame.hosts.iter().filter(is_shown).collect();
    let row = |host: &&HostView| {
        let services = host.services.iter().map(|(name, state)| format!("{name} {state}"));
        html! {
            <tr key={host.name.clone()} translate="no">
                <th scope="row">{ &host.name }<div class="machine">{ &host.address }</div></th>
                <td>{ for services.map(|text| html! { <div>{ text }</div> }) }</td>
                <td class="machine">{ host.listens.join(" ") }</td>
            </tr>
        }
    };
    html! {
        <table class="facts machines" data-testid="machine-table" hidden={machines.is_empty()}>
            <thead>
                <tr>
                    <th scope="col">{ say("Machine") }</th>
                    <th scope="col">{ say("Services") }</th>
                    <th scope="col">{ say("Listening on") }</th>
                </tr>
            </thead>
            <tbody>{ for machines.iter().map(row) }</tbody>
        </table>
    }
}
