//! The views of the stage. Each is a directory with its components and its style sheet, and a row in
//! a table here. A view sees only the session, and imports no other view.

pub(crate) mod board;
pub(crate) mod diagram;
pub(crate) mod events;
pub(crate) mod explanation;
pub(crate) mod inside;
pub(crate) mod keys;
pub(crate) mod kubernetes;
pub(crate) mod membership;
pub(crate) mod metrics;
pub(crate) mod raft_log;
pub(crate) mod registry;
pub(crate) mod requests;
pub(crate) mod sequence;
mod surveys;

use crate::browser::language::say;
use crate::session::handle::{Request, SessionHandle};
use crate::session::state::SessionState;
use crate::widgets::on_demand::split_point;
use draw::registry::KeyPicture;
use lesson_data::HighlightTarget;
use primitives::texts;
use std::cell::Cell;
use yew::platform::spawn_local;
use yew::prelude::*;

/// The input of a detail tab's `render` function.
pub(crate) struct ViewContext<'s> {
    pub(crate) session: SessionHandle,
    pub(crate) state: &'s SessionState,
    pub(crate) offers_explanations: bool,
    /// A lesson says what to do next, so the view does not.
    pub(crate) is_guided: bool,
    pub(crate) key_parts: KeyParts,
    pub(crate) tab: Tab,
}

/// The parts of the Keys view. A lesson shows only the one that its step is about.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum KeyParts {
    #[default]
    List,
    Revisions,
    Both,
}

/// A detail tab's share of the stage. The diagram has the rest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Share {
    Half,
    Most,
    All,
}

impl Share {
    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Share::Half => "half",
            Share::Most => "most",
            Share::All => "all",
        }
    }
}

/// Each row has a tab, its title, its test id, its share of the stage, the stage's height and its
/// module.
macro_rules! tabs {
    ($($tab:ident: $title:expr, $testid:literal, $share:ident, $height:ident, $module:ident;)*) => {
        /// A detail tab. It opens beside or below a smaller diagram, or in its place.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub(crate) enum Tab { $($tab),* }

        impl Tab {
            pub(crate) const ALL: &[Tab] = &[$(Tab::$tab),*];

            fn english_title(self) -> &'static str {
                match self { $(Tab::$tab => $title),* }
            }

            pub(crate) fn testid(self) -> &'static str {
                match self { $(Tab::$tab => $testid),* }
            }

            pub(crate) fn share(self) -> Share {
                match self { $(Tab::$tab => Share::$share),* }
            }

            /// Only the second module may call this, or the views move into the first.
            pub(crate) fn render(self, context: ViewContext<'_>) -> Html {
                match self { $(Tab::$tab => $module::render(context)),* }
            }

            pub(crate) fn height(self) -> Height {
                match self { $(Tab::$tab => Height::$height),* }
            }
        }
    };
}

tabs! {
    Sequence: texts("Sequence"), "side-sequence", Most, Tall,    sequence;
    Log:      texts("Raft log"), "side-log",      Half, Strip,   raft_log;
    Keys:     texts("Keys"),     "side-keys",     Half, Strip,   keys;
    Inside:   texts("Inside"),   "side-inside",   All,  Tallest, inside;
    Members:  texts("Members"),  "side-members",  Most, Tallest, membership;
    Connections: texts("Connections"), "side-connections", All, Tall, surveys;
    Data:     texts("Data"),     "side-data",     All,  Tall,    surveys;
    Metrics:  texts("Metrics"),  "side-metrics",  Most, Chart,   metrics;
    Events:   texts("Events"),   "side-events",   Half, Strip,   events;
    Requests: texts("Requests"), "side-requests", Half, Strip,   requests;
}

impl Tab {
    pub(crate) fn title(self) -> AttrValue {
        say(self.english_title())
    }

    /// A lesson without a translation names it in English.
    pub(crate) fn is_named(self, name: &str) -> bool {
        name == self.english_title() || name == self.title()
    }

    /// Whether it points at a fault, as an explanation does.
    pub(crate) fn is_diagnosis(self) -> bool {
        matches!(self, Tab::Connections | Tab::Data)
    }

    /// The tabs of a simulated cluster. Only `etcd-lab up` has real clients' requests.
    pub(crate) fn simulated() -> impl Iterator<Item = Tab> {
        Tab::ALL.iter().copied().filter(|tab| *tab != Tab::Requests)
    }
}

/// How much height a view asks for while the terminal is below it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Height {
    #[default]
    Strip,
    Chart,
    Tall,
    Tallest,
}

/// A view of the main pane. All but [`View::Members`] need Kubernetes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum View {
    /// The control plane and the workers.
    #[default]
    Kubernetes,
    /// The Raft diagram.
    Members,
    /// The keys under `/registry`.
    Registry,
    /// The API server's write log.
    Writes,
    /// The API server's clients.
    Clients,
}

impl View {
    pub(crate) const ALL: [View; 5] =
        [View::Kubernetes, View::Members, View::Registry, View::Writes, View::Clients];

    /// The views of a Kubernetes session that stand out.
    pub(crate) const MAIN: [View; 3] = [View::Kubernetes, View::Registry, View::Writes];

    pub(crate) fn testid(self) -> &'static str {
        match self {
            View::Kubernetes => "view-kubernetes",
            View::Members => "registry-cluster",
            View::Registry => "registry-map",
            View::Writes => "registry-ledger",
            View::Clients => "registry-callers",
        }
    }

    pub(crate) fn title(self) -> AttrValue {
        say(self.english_title())
    }

    pub(crate) fn is_named(self, name: &str) -> bool {
        name == self.english_title() || name == self.title()
    }

    fn english_title(self) -> &'static str {
        texts(match self {
            View::Kubernetes => "Kubernetes",
            View::Members => "etcd members",
            View::Registry => "/registry",
            View::Writes => "Writes",
            View::Clients => "API clients",
        })
    }

    /// Whether the view shows Kubernetes' data. Those views need more height than a diagram.
    pub(crate) fn shows_kubernetes_data(self) -> bool {
        matches!(self, View::Registry | View::Writes | View::Clients)
    }

    /// The view that shows what a lesson step or a scene highlights.
    pub(crate) fn for_highlights(spots: &[HighlightTarget]) -> View {
        match spots {
            _ if spots.iter().any(|it| key_picture_of(it).is_some()) => View::Registry,
            _ if spots.contains(&HighlightTarget::Membership) => View::Members,
            _ if spots.contains(&HighlightTarget::Registry) => View::Writes,
            _ if spots.iter().any(is_about_raft) => View::Members,
            _ => View::Kubernetes,
        }
    }
}

pub(crate) fn key_picture_of(spot: &HighlightTarget) -> Option<KeyPicture> {
    match spot {
        HighlightTarget::RegistryKeys => Some(KeyPicture::Paths),
        HighlightTarget::RegistrySquares => Some(KeyPicture::Squares),
        HighlightTarget::RegistrySizes => Some(KeyPicture::Sizes),
        _ => None,
    }
}

pub(crate) fn is_about_raft(spot: &HighlightTarget) -> bool {
    matches!(
        spot,
        HighlightTarget::Leader
            | HighlightTarget::Member(_)
            | HighlightTarget::Link(..)
            | HighlightTarget::Quorum
            | HighlightTarget::Timers
    )
}

/// The entry points of `inside.wasm`. It has the explanations, and the tabs Inside, Connections and Data.
#[derive(Clone, Copy)]
struct Module {
    render: fn(ViewContext<'_>) -> Html,
    render_survey: fn(ViewContext<'_>) -> Html,
    illustrate:
        fn(&[u8], &why_data::Explanation, &why_data::Exhibit, &SessionState) -> Option<Html>,
    explain: fn(&why::Facts, &why_data::Question) -> why_data::Explanation,
    judge_repair: fn(&mut why_data::Explanation, &[u8]),
}

thread_local! {
    static MODULE: Cell<Option<Module>> = const { Cell::new(None) };
}

split_point! {
    fn load() -> Module {
        Module {
            render: inside::view::render,
 render_survey: surveys::render_loaded,
 illustrate: surveys::illustrate,
            explain: diagnosis::explain,
            judge_repair: diagnosis::judge_repair,
        }
    }
}

pub(crate) async fn load_explainer() -> fn(&why::Facts, &why_data::Question) -> why_data::Explanation
{
    load().await.explain
}

#[derive(Properties, PartialEq)]
struct DownloadProps {
    session: SessionHandle,
}

/// Loads the module, and says so meanwhile.
#[component]
fn Download(props: &DownloadProps) -> Html {
    let session = props.session.clone();
    use_effect_with((), move |()| {
        spawn_local(async move {
            MODULE.set(Some(load().await));
            session.request(Request::Redraw);
        });
    });
    html! { <p class="inside-download" role="status">{ say("Loading the view…") }</p> }
}
