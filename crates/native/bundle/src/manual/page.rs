//! Renders one Markdown file as the content of a page of the manual.
//!
//! The second word after a code fence gives the block a role: `run`, `reproduce` or `fix`. Settings
//! such as `scene=kubeadm` may follow; CONTRIBUTING.md lists them.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use lesson::Scene;
use pulldown_cmark::{CodeBlockKind, Event, LinkType, Options, Parser, Tag, TagEnd, html};

use super::{EXAMPLES, escape, page_name, reproduction};

#[derive(Default)]
pub(super) struct Page {
    pub(super) title: String,
    pub(super) html: String,
    pub(super) headings: Vec<Heading>,
    /// The linked files of the repository, each with the fragments of its links.
    pub(super) links: BTreeMap<String, Vec<String>>,
    /// Paths in the repository.
    pub(super) images: Vec<String>,
    /// The settings of `embed.js`, if the page has runnable examples.
    examples: Option<BTreeMap<String, String>>,
}

pub(super) struct Heading {
    pub(super) level: usize,
    pub(super) id: String,
    pub(super) text: String,
    /// The words from the heading up to the next one.
    pub(super) section_text: String,
}

impl Page {
    pub(super) fn render(path: &str, markdown: &str, scenes: &[Scene]) -> Result<Page> {
        let mut page = Page::default();
        let options = Options::ENABLE_TABLES | Options::ENABLE_STRIKETHROUGH;
        let events: Vec<Event<'_>> = Parser::new_ext(markdown, options).collect();
        let mut output = Vec::new();
        let mut after_block = String::new();
        let mut is_in_source_link = false;
        for (at, event) in events.iter().enumerate() {
            if let (Event::Text(text) | Event::Code(text), Some(heading)) =
                (event, page.headings.last_mut())
            {
                heading.section_text.extend([text, " "]);
            }
            if is_in_source_link {
                is_in_source_link = *event != Event::End(TagEnd::Link);
                continue;
            }
            let markup = match event {
                Event::Start(tag @ Tag::Heading { level, .. }) => {
                    let id =
                        page.add_heading(*level as usize, text_until(&events[at..], tag.to_end()));
                    format!("<{level} id=\"{id}\">")
                }
                Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(info))) => {
                    let mut words = info.split_whitespace();
                    let language = escape(words.next().unwrap_or("text"));
                    let role = escape(words.next().unwrap_or_default());
                    let settings = words.filter_map(|word| word.split_once('='));
                    if role == "run" {
                        page.add_example(settings)?;
                    } else if role == "reproduce" {
                        let script = text_until(&events[at..], TagEnd::CodeBlock);
                        let url = escape(&reproduction::link(&script, settings, scenes)?);
                        after_block = format!(
                            "<p><a class=\"button\" data-testid=\"reproduce\" target=\"_blank\" href=\"../{url}\">Reproduce in the lab</a></p>"
                        );
                    }
                    format!(
                        "<pre class=\"{role}\"><code class=\"language-{language}\" tabindex=\"0\">"
                    )
                }
                Event::End(TagEnd::CodeBlock) => {
                    format!("</code></pre>{}\n", std::mem::take(&mut after_block))
                }
                Event::Start(Tag::Link { dest_url, link_type, .. })
                    if !dest_url.contains(':') && *link_type != LinkType::Email =>
                {
                    if let Some(url) = page.add_link(path, dest_url) {
                        format!("<a href=\"{}\">", escape(&url))
                    } else {
                        // The path follows the link's text, or replaces a text that is a part of it.
                        let source = resolve(path, dest_url);
                        let text = text_until(&events[at..], TagEnd::Link);
                        let code = format!("<code>{}</code>", escape(&source));
                        is_in_source_link = true;
                        if text.contains(['.', '/']) && source.contains(text.trim_end_matches('/'))
                        {
                            code
                        } else {
                            format!("{} ({code})", escape(&text))
                        }
                    }
                }
                Event::Html(text) | Event::InlineHtml(text) if text.starts_with("<!--") => continue,
                Event::Html(text) | Event::InlineHtml(text) => escape(text),
                _ => {
                    output.push(page.link_image(path, event.clone()));
                    continue;
                }
            };
            output.push(Event::Html(markup.into()));
        }
        html::push_html(&mut page.html, output.into_iter());
        // The security policy forbids inline styles.
        for cell in ["<td", "<th"] {
            page.html = page
                .html
                .replace(&format!("{cell} style=\"text-align: "), &format!("{cell} class=\""));
        }
        page.html = page.html.replace("<table>", "<div class=\"table\" tabindex=\"0\"><table>");
        page.html = page.html.replace("</table>", "</table></div>");
        page.title = page.headings.first().map_or(path, |heading| &heading.text).into();
        Ok(page)
    }

    /// Returns the heading's id, which is the same as on GitHub.
    fn add_heading(&mut self, level: usize, text: String) -> String {
        let slug = slugify(&text);
        let mut id = slug.clone();
        let mut number = 0;
        while self.headings.iter().any(|heading| heading.id == id) {
            number += 1;
            id = format!("{slug}-{number}");
        }
        self.headings.push(Heading { level, id: id.clone(), text, section_text: String::new() });
        id
    }

    fn add_example<'s>(
        &mut self,
        settings: impl Iterator<Item = (&'s str, &'s str)>,
    ) -> Result<()> {
        let examples = self.examples.get_or_insert_default();
        for (name, value) in settings {
            let earlier = examples.insert(name.into(), value.into());
            ensure!(
                earlier.is_none_or(|it| it == value),
                "a page has one cluster, but its examples differ in {name}"
            );
        }
        Ok(())
    }

    /// Returns the address on the site, or `None` for a source file, which is not published.
    fn add_link(&mut self, from: &str, url: &str) -> Option<String> {
        let (file, anchor) = url.split_at(url.find('#').unwrap_or(url.len()));
        let path = if file.is_empty() { from.into() } else { resolve(from, file) };
        let address = if let Some(id) = lesson_id(&path) {
            Some(format!("../?lesson={id}"))
        } else if path.ends_with(".md") {
            Some(page_name(&path) + anchor)
        } else if let Some(name) = path.strip_prefix(EXAMPLES) {
            // A directory has no section of its own.
            let id = name.contains('.').then(|| slugify(name));
            self.links.entry(EXAMPLES.into()).or_default().extend(id.clone());
            Some(format!("{}#{}", page_name(EXAMPLES), id.unwrap_or_default()))
        } else {
            None
        };
        self.links.entry(path).or_default().extend(anchor.strip_prefix('#').map(String::from));
        address
    }

    fn link_image<'e>(&mut self, from: &str, mut event: Event<'e>) -> Event<'e> {
        if let Event::Start(Tag::Image { dest_url, .. }) = &mut event
            && !dest_url.contains(':')
        {
            let path = resolve(from, dest_url);
            *dest_url = format!("./{path}").into();
            self.images.push(path);
        }
        event
    }

    /// The script element that makes the examples runnable. Empty if there are none.
    pub(super) fn embed_tag(&self) -> String {
        let Some(settings) = &self.examples else { return String::new() };
        let mut tag = String::from("<script src=\"../embed.js\" defer data-selector=\"pre.run\"");
        for (name, value) in settings {
            tag += &format!(" data-{}=\"{}\"", escape(name), escape(value));
        }
        tag + "></script>"
    }
}

/// A link to a lesson's text, such as `lessons/v1-first-key/en.md`, opens that lesson in the lab.
pub(super) fn lesson_id(path: &str) -> Option<&str> {
    path.strip_prefix("lessons/")?.strip_suffix(".md")?.split_once('/')?.0.split('-').next()
}

fn slugify(text: &str) -> String {
    let mut slug = text.to_lowercase().replace(' ', "-");
    slug.retain(|c| c.is_alphanumeric() || "-_".contains(c));
    slug
}

fn text_until(events: &[Event<'_>], end: TagEnd) -> String {
    let inside = events.iter().take_while(|event| **event != Event::End(end));
    let texts = inside.filter_map(|event| match event {
        Event::Text(text) | Event::Code(text) => Some(&**text),
        _ => None,
    });
    texts.collect()
}

/// The path of a file that the file `from` refers to.
pub(super) fn resolve(from: &str, relative: &str) -> String {
    let mut parts: Vec<&str> = from.split('/').collect();
    parts.pop();
    for part in relative.split('/').filter(|part| !["", "."].contains(part)) {
        if part == ".." {
            parts.pop();
        } else {
            parts.push(part);
        }
    }
    parts.join("/")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_and_headings_match_the_repository_and_html_stays_text() {
        let text = "# `a()` b\n## A b\n[x](../lessons/README.md#y) <b>\n\n| n |\n|--:|\n| 1 |";
        let page = Page::render("docs/a.md", text, &[]).unwrap();
        for part in [
            "id=\"a-b\"",
            "id=\"a-b-1\"",
            "href=\"lessons.html#y\"",
            "&lt;b>",
            "<td class=\"right\">",
        ] {
            assert!(page.html.contains(part), "{part}: {}", page.html);
        }
        assert_eq!(page.embed_tag(), "");
    }

    #[test]
    fn examples_are_linked_and_other_source_files_are_named() {
        let text = "[`a.rs`](../src/a.rs), [tests](../b.rs), [Go](examples/go/main.go)";
        assert_eq!(
            Page::render("docs/a.md", text, &[]).unwrap().html,
            "<p><code>src/a.rs</code>, tests (<code>b.rs</code>), \
             <a href=\"examples.html#gomaingo\">Go</a></p>\n"
        );
    }
}
