//! What the page's surroundings have decided before it starts, as attributes of the root element.

use draw::library::Category;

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
    root_attribute("data-missing").is_none_or(|missing| !missing.contains(name))
}

/// `None` in native tests, which have no document.
fn root_attribute(name: &str) -> Option<String> {
    let window = cfg!(target_arch = "wasm32").then(web_sys::window)??;
    window.document()?.document_element()?.get_attribute(name)
}
