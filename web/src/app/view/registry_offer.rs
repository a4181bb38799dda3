//! The `/registry` tab of a cluster without Kubernetes.

use crate::app::controller::handle::ControllerHandle;
use crate::app::controller::other_cluster::open_other_cluster;
use crate::browser::language::say;
use crate::terminal::view::tip::prefetch_kubernetes;
use host_query::OtherCluster;
use yew::prelude::*;

const SCENE: &str = "kubeadm";
const EXAMPLE_KEYS: &str = "\
/registry/minions/node01
/registry/namespaces/default
/registry/pods/kube-system/etcd-controlplane
/registry/services/specs/default/kubernetes";

pub(crate) fn render_registry_offer(controller: &ControllerHandle) -> Html {
    let open = controller.on_click(|controller| {
        open_other_cluster(controller, OtherCluster::Kubernetes(SCENE.into()), None);
    });
    html! {
        <div class="registry-offer" data-testid="registry-offer">
            <h3>{ say("This cluster has no Kubernetes.") }</h3>
            <p>
                { say("Kubernetes stores every object as a key under /registry. This view draws those keys, and \
                       shows which ones each kubectl command writes.") }
            </p>
            <pre translate="no">{ EXAMPLE_KEYS }</pre>
            <button
                class="primary"
                data-testid="registry-open"
                onclick={open}
                onpointerenter={prefetch_kubernetes()}
                onfocus={prefetch_kubernetes()}
            >
                { say("Open Kubernetes") }
            </button>
            <p>{ say("Your work here is kept.") }</p>
        </div>
    }
}
