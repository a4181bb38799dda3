//! A button. All share one expansion of `html!`, which keeps the page's modules small.

use yew::html::{IntoEventCallback, IntoPropValue};
use yew::prelude::*;
use yew::virtual_dom::{Key, VNode};

#[derive(Default)]
pub(crate) struct Button {
    testid: Option<AttrValue>,
    content: Html,
    class: Classes,
    title: Option<AttrValue>,
    label: Option<AttrValue>,
    key: Option<Key>,
    is_hidden: bool,
    is_disabled: bool,
    is_pressed: Option<bool>,
    others: Vec<(&'static str, AttrValue)>,
}

/// The value of an attribute, which is left out for `None`.
pub(crate) trait Value: IntoPropValue<Option<AttrValue>> {}

impl<T: IntoPropValue<Option<AttrValue>>> Value for T {}

pub(crate) fn button(testid: impl Value, content: impl Into<Html>) -> Button {
    Button { testid: testid.into_prop_value(), ..plain_button(content) }
}

/// A button without a test id.
pub(crate) fn plain_button(content: impl Into<Html>) -> Button {
    Button { content: content.into(), ..Button::default() }
}

impl Button {
    pub(crate) fn class(self, class: impl Into<Classes>) -> Button {
        Button { class: class.into(), ..self }
    }

    pub(crate) fn title(self, title: impl Value) -> Button {
        Button { title: title.into_prop_value(), ..self }
    }

    /// What a screen reader says in place of the content.
    pub(crate) fn label(self, label: impl Value) -> Button {
        Button { label: label.into_prop_value(), ..self }
    }

    pub(crate) fn key(self, key: impl Into<Key>) -> Button {
        Button { key: Some(key.into()), ..self }
    }

    pub(crate) fn hidden(self, is_hidden: bool) -> Button {
        Button { is_hidden, ..self }
    }

    pub(crate) fn disabled(self, is_disabled: bool) -> Button {
        Button { is_disabled, ..self }
    }

    /// Makes it a switch. In a menu, that has a tick while it is on.
    pub(crate) fn pressed(self, is_pressed: bool) -> Button {
        Button { is_pressed: Some(is_pressed), ..self }
    }

    /// Any other attribute.
    pub(crate) fn with(mut self, name: &'static str, value: impl Value) -> Button {
        self.others.extend(value.into_prop_value().map(|value| (name, value)));
        self
    }

    pub(crate) fn on_click(self, onclick: impl IntoEventCallback<MouseEvent>) -> Html {
        self.render(onclick.into_event_callback())
    }

    fn render(self, onclick: Option<Callback<MouseEvent>>) -> Html {
        let mut node = html! {
            <button
                class={self.class}
                title={self.title}
                aria-label={self.label}
                aria-pressed={self.is_pressed.map(|it| if it { "true" } else { "false" })}
                hidden={self.is_hidden}
                disabled={self.is_disabled}
                data-testid={self.testid}
                {onclick}
            >
                { self.content }
            </button>
        };
        if let VNode::VTag(tag) = &mut node {
            let tag = std::rc::Rc::make_mut(tag);
            tag.key = self.key;
            for (name, value) in self.others {
                tag.add_attribute(name, value);
            }
        }
        node
    }
}
