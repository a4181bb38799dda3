//! What the page's surroundings have decided before it starts, as attributes of the root element.

use gloo::utils::{document_element, window};
use js_sys::{Function, Reflect};
use lesson_data::library::Category;

/// The value of `?embed=`, which `embedded.js` has checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Embed {
    Full,
    /// One activity, without the buttons that lead to others.
    Activity,
    Diagram,
    Terminal,
    /// The small diagram of `embed.js`.
    Blocks,
}

impl Embed {
    pub(crate) fn get() -> Option<Embed> {
        Some(match root_attribute("data-embed")?.as_str() {
            "full" => Embed::Full,
            "diagram" => Embed::Diagram,
            "terminal" => Embed::Terminal,
            "blocks" => Embed::Blocks,
            _ => Embed::Activity,
        })
    }

    pub(crate) fn is_single_pane() -> bool {
        matches!(Embed::get(), Some(Embed::Diagram | Embed::Terminal | Embed::Blocks))
    }

    pub(crate) fn is_activity() -> bool {
        Embed::get() == Some(Embed::Activity)
    }
}

/// Whether the site has such content. `etcd-lab export` and `serve` list what an author's own lessons
/// lack, so this is known before any index has loaded.
pub(crate) fn has_content(category: Category) -> bool {
    let name = match category {
        Category::Incidents => "incidents",
        Category::Exams => "exams",
        Category::Puzzles => "puzzles",
        Category::Lessons | Category::Drills | Category::Scenes => return true,
    };
    !lacks(name)
}

pub(crate) fn has_faults() -> bool {
    !lacks("faults")
}

fn lacks(name: &str) -> bool {
    root_attribute("data-missing").is_some_and(|missing| missing.contains(name))
}

/// Where `etcd-lab export --report-to` wants problems to be reported.
pub(crate) fn report_address() -> Option<String> {
    root_attribute("data-report")
}

/// `None` in native tests, which have no document.
fn root_attribute(name: &str) -> Option<String> {
    cfg!(target_arch = "wasm32").then(document_element)?.get_attribute(name)
}

/// How this page was reached, as `PerformanceNavigationTiming` names it.
pub(crate) fn navigation_type() -> Option<String> {
    let performance = window().performance()?;
    let entries: Function = Reflect::get(&performance, &"getEntriesByType".into()).ok()?.into();
    let entries: js_sys::Array = entries.call1(&performance, &"navigation".into()).ok()?.into();
    Reflect::get(&entries.get(0), &"type".into()).ok()?.as_string()
}

pub(crate) fn is_reload() -> bool {
    navigation_type().is_some_and(|kind| kind == "reload")
}

/// The page's URL, without its query and its fragment.
pub(crate) fn page_address() -> String {
    let address = window().location().href().unwrap_or_default();
    address.split(['?', '#']).next().unwrap_or_default().into()
}

/// The address's query, and its fragment if that carries a class.
pub(crate) fn query_with_class() -> String {
    let location = gloo::utils::window().location();
    let is_class = |hash: &String| {
        hash[hash.len().min(1)..].starts_with(session_format::demonstration::LINK_PREFIX)
    };
    location.search().unwrap_or_default()
        + &location.hash().ok().filter(is_class).unwrap_or_default()
}
