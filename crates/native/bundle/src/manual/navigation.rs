//! The manual's list of pages, in the order of the tables in `docs/README.md`.

use pulldown_cmark::{Event, Parser, Tag};

use super::page::{Page, resolve};
use super::{HOME, Pages, escape, page_name};

const CONTRIBUTORS: &str = "For contributors";
const UNLISTED: &str = "More";

pub(super) struct Group {
    title: String,
    entries: Vec<Entry>,
}

struct Entry {
    path: String,
    title: String,
}

/// Pages in `docs/` that the README does not list form the last group.
pub(super) fn read_groups(readme: &str, pages: &Pages) -> Vec<Group> {
    let mut unlisted: Vec<&String> = pages.keys().filter(|path| *path != HOME).collect();
    let entry = |path: &String| Entry { path: path.clone(), title: pages[path].title.clone() };
    let overview = Entry { path: HOME.into(), title: "Overview".into() };
    let mut groups = vec![Group { title: String::new(), entries: vec![overview] }];
    let section = readme.split("\n## ").find(|section| section.starts_with("Documentation"));
    for table in section.unwrap_or_default().split("\n### ").skip(1) {
        let mut entries = Vec::new();
        let first_cells = table.lines().filter_map(|line| line.split('|').nth(1));
        for event in first_cells.flat_map(Parser::new) {
            if let Event::Start(Tag::Link { dest_url, .. }) = event {
                let target = resolve(HOME, &dest_url);
                entries.extend(unlisted.extract_if(.., |path| **path == target).map(entry));
            }
        }
        groups.push(Group { title: table.lines().next().unwrap_or_default().into(), entries });
    }
    let others = unlisted
        .into_iter()
        .filter(|path| path.starts_with("docs/") && !path.starts_with("docs/examples/"));
    groups.push(Group { title: UNLISTED.into(), entries: others.map(entry).collect() });
    groups.retain(|group| !group.entries.is_empty());
    groups
}

pub(super) fn is_for_users(groups: &[Group], path: &str) -> bool {
    groups
        .iter()
        .filter(|group| group.title != CONTRIBUTORS && group.title != UNLISTED)
        .any(|group| group.entries.iter().any(|entry| entry.path == path))
}

impl Entry {
    fn render(&self, attributes: &str) -> String {
        format!("<a href=\"{}\"{attributes}>{}</a>", page_name(&self.path), escape(&self.title))
    }
}

/// All pages, and the sections of the current one.
pub(super) fn render(groups: &[Group], current: &str, page: &Page) -> String {
    let mut html = String::new();
    for group in groups {
        html += &format!("<p>{}</p><ul>", escape(&group.title));
        for entry in &group.entries {
            if entry.path != current {
                html += &format!("<li>{}</li>", entry.render(""));
                continue;
            }
            html += &format!("<li>{}<ul>", entry.render(" aria-current=\"page\""));
            for heading in page.headings.iter().filter(|heading| heading.level == 2) {
                html +=
                    &format!("<li><a href=\"#{}\">{}</a></li>", heading.id, escape(&heading.text));
            }
            html += "</ul></li>";
        }
        html += "</ul>\n";
    }
    html
}

/// Links to the previous and the next page.
pub(super) fn render_neighbours(groups: &[Group], current: &str) -> String {
    let entries: Vec<&Entry> = groups.iter().flat_map(|group| &group.entries).collect();
    let link = |pair: &[&Entry]| match pair {
        [previous, this] if this.path == current => Some(previous.render(" rel=\"prev\"")),
        [this, next] if this.path == current => Some(next.render(" rel=\"next\"")),
        _ => None,
    };
    entries.windows(2).filter_map(link).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_that_the_readme_does_not_list_is_still_reachable() {
        let page = |path: &str| (path.into(), Page::render(path, "# Title", &[]).unwrap());
        let pages = Pages::from([HOME, "docs/a.md", "docs/b.md"].map(page));
        let groups = read_groups("\n## Documentation\n### Users\n| [B](b.md) | x |", &pages);
        let found = groups.iter().map(|group| (&*group.title, &*group.entries[0].path));
        assert_eq!(
            Vec::from_iter(found),
            [("", HOME), ("Users", "docs/b.md"), ("More", "docs/a.md")]
        );
    }
}
