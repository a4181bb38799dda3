//! Components and hooks that several features share.
//!
//! In all views, to work around yew#4092, every conditional child is wrapped in an element, lists are keyed, and
//! no component renders zero nodes.

pub(crate) mod auto_scroll;
pub(crate) mod button;
pub(crate) mod cells;
pub(crate) mod extras;
pub(crate) mod figure;
pub(crate) mod goals;
pub(crate) mod heading;
pub(crate) mod icons;
pub(crate) mod link_field;
pub(crate) mod log_grid;
pub(crate) mod menu;
pub(crate) mod modal;
pub(crate) mod on_demand;
pub(crate) mod player;
pub(crate) mod reveal;
pub(crate) mod save_picture;
pub(crate) mod shapes;
pub(crate) mod size;
pub(crate) mod text;

use crate::browser::language::current_language;
use primitives::Language;
use std::rc::Rc;

/// A shared object as a prop. Handles are equal if object and language match, so a component that
/// holds one renders again when the language changes.
pub(crate) struct Handle<T: ?Sized>(Rc<T>, Language);

impl<T: ?Sized> Handle<T> {
    pub(crate) fn new(shared: &Rc<T>) -> Handle<T> {
        Handle(Rc::clone(shared), current_language())
    }
}

impl<T: ?Sized> Clone for Handle<T> {
    fn clone(&self) -> Self {
        Handle(Rc::clone(&self.0), self.1)
    }
}

impl<T: ?Sized> PartialEq for Handle<T> {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0) && self.1 == other.1
    }
}

impl<T: ?Sized> std::ops::Deref for Handle<T> {
    type Target = Rc<T>;

    fn deref(&self) -> &Rc<T> {
        &self.0
    }
}

/// A prop that is compared by identity, because comparing its content for every frame costs too much.
#[derive(Debug)]
pub(crate) struct ByIdentity<T>(pub Rc<T>);

impl<T> PartialEq for ByIdentity<T> {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl<T> Clone for ByIdentity<T> {
    fn clone(&self) -> Self {
        ByIdentity(Rc::clone(&self.0))
    }
}

impl<T> std::ops::Deref for ByIdentity<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

/// `content` if `is_shown`, and otherwise an element that keeps its place. Yew 0.23 can crash when
/// siblings have no node (yew#4092).
pub(crate) fn render_if(is_shown: bool, content: impl FnOnce() -> yew::Html) -> yew::Html {
    if is_shown {
        content()
    } else {
        yew::html! { <span hidden=true /> }
    }
}

/// A `move` closure with clones of its own: `capture!([field, page = props.page], move |_| …)`.
macro_rules! capture {
    (@source $name:ident) => { $name };
    (@source $name:ident $value:expr) => { $value };
    ([$($name:ident $(= $value:expr)?),* $(,)?], $closure:expr $(,)?) => {{
        $(let $name = $crate::widgets::capture!(@source $name $($value)?).clone();)*
        $closure
    }};
}
pub(crate) use capture;

/// The same as a `Callback`.
macro_rules! callback {
    ($captures:tt, $closure:expr $(,)?) => {
        yew::Callback::from($crate::widgets::capture!($captures, $closure))
    };
}
pub(crate) use callback;

/// An effect that runs when `watched` changes. It also gets `own`, whose changes it ignores.
#[yew::hook]
pub(crate) fn use_watch<W, O, F, D>(watched: W, own: O, effect: F)
where
    W: PartialEq + 'static,
    O: 'static,
    F: FnOnce(&W, O) -> D + 'static,
    D: yew::functional::TearDown,
{
    yew::use_effect_with(watched, move |watched| effect(watched, own));
}

/// The clean-up of an effect, until which a listener or a timer lives.
pub(crate) fn keep<T>(guard: T) -> impl FnOnce() {
    move || drop(guard)
}
