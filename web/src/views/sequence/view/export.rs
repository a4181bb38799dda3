//! Exports the diagram as a standalone SVG file.
//!
//! The computed styles become presentation attributes, which slide programs support better than
//! style sheets. The file therefore has the page's current colour scheme.

use draw::sequence::escape_xml;
use web_sys::Element;

const SHAPE_PROPERTIES: [&str; 8] = [
    "fill",
    "fill-opacity",
    "stroke",
    "stroke-opacity",
    "stroke-width",
    "stroke-dasharray",
    "stroke-linecap",
    "stroke-linejoin",
];
const TEXT_PROPERTIES: [&str; 4] = ["fill", "font-size", "font-weight", "text-anchor"];
/// The page's font is Inter. The others are narrower, so labels do not overlap without it.
const FONTS: &str = "Inter, Helvetica, Arial, sans-serif";

pub(super) fn download(svg: &Element) {
    let size = format_attributes(svg, &["width", "height", "viewBox"]);
    let title = escape_xml(&svg.get_attribute("aria-label").unwrap_or_default());
    let background = computed_style(svg, "color");
    let mut file = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\"{size} font-family=\"{FONTS}\">\n\
         <title>{title}</title>\n<rect width=\"100%\" height=\"100%\" fill=\"{background}\"/>\n"
    );
    write_children(svg, &mut file);
    file += "</svg>\n";
    crate::browser::files::download("etcd-lab-sequence.svg", file.as_bytes());
}

fn write_children(parent: &Element, file: &mut String) {
    for element in
        std::iter::successors(parent.first_element_child(), Element::next_element_sibling)
    {
        let styles = |properties: &[&str]| -> String {
            let attribute = |name: &&str| format!(" {name}=\"{}\"", computed_style(&element, name));
            properties.iter().map(attribute).collect()
        };
        let geometry = format_attributes(&element, &["d", "x", "y"]);
        match element.tag_name().as_str() {
            "text" => {
                let text = escape_xml(&element.text_content().unwrap_or_default());
                *file += &format!("<text{geometry}{}>{text}</text>\n", styles(&TEXT_PROPERTIES));
            }
            // These only widen an arrow for the pointer.
            "path" if element.get_attribute("class").as_deref() == Some("target") => {}
            "path" => *file += &format!("<path{geometry}{}/>\n", styles(&SHAPE_PROPERTIES)),
            _ => write_children(&element, file),
        }
    }
}

fn format_attributes(element: &Element, names: &[&str]) -> String {
    let attribute =
        |name: &&str| Some(format!(" {name}=\"{}\"", escape_xml(&element.get_attribute(name)?)));
    names.iter().filter_map(attribute).collect()
}

fn computed_style(element: &Element, property: &str) -> String {
    let style = web_sys::window().and_then(|window| window.get_computed_style(element).ok()?);
    escape_xml(&style.and_then(|it| it.get_property_value(property).ok()).unwrap_or_default())
}
