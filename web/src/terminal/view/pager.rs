//! The pager, which covers the terminal while it shows the text of `less` or the scrollback.
//!
//! Only the rows in sight are in the document. An empty element gives the scroll bar its length.

use crate::browser::dom::field_value;
use crate::browser::language::{fill, say};
use crate::terminal::{TerminalHandle, TerminalRequest};
use crate::widgets::button::button;
use crate::widgets::cells::render_cells;
use crate::widgets::icons::{Icon, render_icon_button};
use crate::widgets::size::use_size;
use crate::widgets::{ByIdentity, capture, use_watch};
use editor::{Pager, PagerEffect, PagerOptions};
use host_query::PagedText;
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, HtmlInputElement};
use yew::prelude::*;

/// The characters of the element by which a cell is measured.
const RULER: &str = "0000000000";

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) terminal: TerminalHandle,
    pub(crate) paged: ByIdentity<PagedText>,
    /// The text is the terminal's own, so the pager opens at its end with a search.
    pub(crate) is_scrollback: bool,
}

#[component]
pub(crate) fn PagerView(props: &Props) -> Html {
    let Props { terminal, paged, is_scrollback } = props;
    let [screen, ruler, field] = [use_node_ref(), use_node_ref(), use_node_ref()];
    let redraw = use_force_update();
    let pager = use_mut_ref(|| {
        let PagedText { chops_lines, ignores_case, .. } = *paged.0;
        let options = PagerOptions { chops_lines, ignores_case, is_literal: *is_scrollback };
        let mut pager = Pager::new(&paged.0.text, options);
        if *is_scrollback {
            pager.scroll_to(usize::MAX);
            pager.begin_search(true);
        }
        pager
    });
    let close = terminal.callback(TerminalRequest::ClosePager);

    use_effect_with(if *is_scrollback { field.clone() } else { screen.clone() }, focus);
    let size = use_size(&screen);
    use_effect_with(size, {
        let pager = pager.clone();
        let ruler = ruler.clone();
        let redraw = redraw.clone();
        let close = paged.0.quits_if_one_screen.then(|| close.clone());
        move |&(width, height)| {
            let Some((cell, row)) = cell_size(&ruler).filter(|_| height > 0) else { return };
            // One cell on either side is the margin.
            let columns = (f64::from(width) / cell) as usize;
            pager
                .borrow_mut()
                .resize(columns.saturating_sub(2), (f64::from(height) / row) as usize);
            let fits = pager.borrow().fits();
            close.filter(|_| fits).inspect(|close| close.emit(()));
            redraw.force_update();
        }
    });
    use_effect({
        let pager = pager.clone();
        let screen = screen.clone();
        let ruler = ruler.clone();
        move || _ = move_scroll_bar(&pager.borrow(), &screen, &ruler)
    });

    let number = pager.borrow().match_count().ok();
    use_watch(number, screen.clone(), move |_, screen| _ = scroll_to_match(&screen));

    let go_to_match = |is_backward| {
        let pager = pager.clone();
        let redraw = redraw.clone();
        Callback::from(move |_: MouseEvent| {
            pager.borrow_mut().next_match(is_backward);
            redraw.force_update();
        })
    };
    let onscroll = capture!([pager, screen, ruler, redraw], move |_| {
        if let Some((screen, (_, row))) = screen.cast::<HtmlElement>().zip(cell_size(&ruler)) {
            pager.borrow_mut().scroll_to((f64::from(screen.scroll_top()) / row).round() as usize);
            redraw.force_update();
        }
    });
    let oninput = capture!([pager, redraw], move |event: InputEvent| {
        pager.borrow_mut().search(&field_value(&event));
        redraw.force_update();
    });
    let onkeydown = {
        let pager = pager.clone();
        let screen = screen.clone();
        let field = field.clone();
        let redraw = redraw.clone();
        let close = close.clone();
        let is_scrollback = *is_scrollback;
        move |event: KeyboardEvent| {
            let target = event.target_unchecked_into::<HtmlElement>().tag_name();
            let key = event.key();
            let effect = match (target.as_str(), key.as_str()) {
                _ if event.meta_key() || event.alt_key() || event.is_composing() => return,
                ("INPUT", "Enter") if is_scrollback => {
                    pager.borrow_mut().next_match(!event.shift_key());
                    PagerEffect::Moved
                }
                ("INPUT", "Enter" | "Escape") if !is_scrollback => {
                    focus(&screen);
                    PagerEffect::Moved
                }
                ("INPUT", name)
                    if !["Escape", "PageUp", "PageDown", "ArrowUp", "ArrowDown"]
                        .contains(&name) =>
                {
                    return;
                }
                ("BUTTON", "Enter" | " ") => return,
                _ => pager.borrow_mut().handle_key(&key, event.ctrl_key()),
            };
            match effect {
                // Other letters are neither the page's shortcuts nor the hidden input line's.
                PagerEffect::Unbound if event.ctrl_key() || key.chars().count() > 1 => return,
                PagerEffect::Unbound | PagerEffect::Moved => {}
                PagerEffect::Search => {
                    focus(&field);
                    field.cast::<HtmlInputElement>().inspect(|it| it.select());
                }
                PagerEffect::Close => close.emit(()),
            }
            event.prevent_default();
            redraw.force_update();
        }
    };

    let pager = pager.borrow();
    let has_pattern = field.cast::<HtmlInputElement>().is_some_and(|it| !it.value().is_empty());
    let search = say(if *is_scrollback { "Search the output" } else { "Search (/)" });
    html! {
        <div class="terminal-pager" data-testid="pager" {onkeydown}>
            <div
                class="pager-screen"
                ref={screen}
                tabindex="0"
                role="group"
                aria-label={say("Pager. q closes it.")}
                translate="no"
                {onscroll}
            >
                <pre data-testid="pager-text">{ for pager.screen().iter().map(|row| render_row(row)) }</pre>
                <span class="pager-ruler" ref={ruler} aria-hidden="true" data-text={RULER} />
            </div>
            <div class="pager-bar">
                <input
                    ref={field}
                    data-testid="pager-search"
                    placeholder={search.clone()}
                    aria-label={search}
                    autocapitalize="off"
                    autocomplete="off"
                    spellcheck="false"
                    {oninput}
                />
                { render_icon_button(Icon::Up, say("Previous match"), "pager-previous", go_to_match(true)) }
                { render_icon_button(Icon::Down, say("Next match"), "pager-next", go_to_match(false)) }
                <span role="status" data-testid="pager-status">{ status(&pager, &paged.0.title, has_pattern) }</span>
                { button("pager-close", say(if *is_scrollback { "Close" } else { "Close (q)" }))
                    .on_click(close.reform(drop)) }
            </div>
        </div>
    }
}

fn render_row(runs: &[(&str, Option<bool>)]) -> Html {
    let run = |(text, is_current): &(&str, Option<bool>)| match is_current {
        Some(is_current) => {
            html! { <mark class={is_current.then_some("current")}>{ render_cells(text) }</mark> }
        }
        None => render_cells(text),
    };
    html! { <span>{ for runs.iter().map(run) }{ "\n" }</span> }
}

fn status(pager: &Pager, title: &str, has_pattern: bool) -> String {
    let (first, last, count) = pager.position();
    match pager.match_count() {
        _ if !has_pattern => {
            format!("{} {title}", fill("lines {0}-{1} of {2}", &[&first, &last, &count]))
        }
        Ok((_, 0)) => fill("No match", &[]),
        Ok((number, count)) => fill("Match {0} of {1}", &[&number, &count]),
        Err(_) => fill("The pattern is invalid or too complex", &[]),
    }
}

fn focus(node: &NodeRef) {
    node.cast::<HtmlElement>().map(|it| it.focus());
}

/// The width and the height of a character.
fn cell_size(ruler: &NodeRef) -> Option<(f64, f64)> {
    let ruler = ruler.cast::<HtmlElement>()?;
    let size = ruler.get_bounding_client_rect();

    (size.height() > 0.0).then(|| (size.width() / RULER.len() as f64, size.height()))
}

/// The match may be far to the right, in a line that is not wrapped.
fn scroll_to_match(screen: &NodeRef) -> Option<()> {
    let text = screen.cast::<HtmlElement>()?.first_element_child()?;
    let mark: HtmlElement = text.query_selector("mark.current").ok()??.unchecked_into();
    let is_hidden = mark.offset_left() + mark.offset_width() > text.client_width();
    text.set_scroll_left(if is_hidden { mark.offset_left() - text.client_width() / 2 } else { 0 });
    Some(())
}

fn move_scroll_bar(pager: &Pager, screen: &NodeRef, ruler: &NodeRef) -> Option<()> {
    let (screen, (_, row)) = screen.cast::<HtmlElement>().zip(cell_size(ruler))?;
    let hidden_rows = pager.row_count() - pager.screen().len();
    screen.style().set_property("--hidden-rows", &hidden_rows.to_string()).ok()?;
    // Setting it during a swipe would end the swipe.
    if (f64::from(screen.scroll_top()) / row).round() as usize != pager.top() {
        screen.set_scroll_top((pager.top() as f64 * row).round() as i32);
    }
    Some(())
}
