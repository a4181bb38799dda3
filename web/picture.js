// @ts-check
// Turns the diagram that the page shows into a file. Views are a mix of HTML and SVG, so it redraws
// what the browser has laid out as plain SVG shapes and text, with the computed styles as attributes.
// Slide programs support those, but neither `foreignObject` nor style sheets.
import { fetchFile } from './files.js';

const { say } = Reflect.get(window, 'etcdlabBoot');

// The first of these that is visible holds the picture. Its parts are stacked without the gaps between them.
const STAGES = [
  ['.page[data-slide][data-board=false]', 'main'],
  ['.whiteboard-main', '.whiteboard-body > .headline-text, .logs-pane, .figure'],
  ['.board-logs', '.board-body'],
  ['.story', '.story-picture'],
  ['.explanation-picture', '.explanation-head, .figure'],
  ['.comparison', ':scope > *'],
  ['.registry[data-picture]', '.registry-title, .key-tree, .squares-pane, .treemap, :is(.is-following, .has-key) .registry-aside'],
  ['.pane.cluster', '.stage-head, .views, .tab-slot > .tab'],
];
// Controls, and hints about them. A table has buttons that are a part of the picture.
const OMITTED = `
  button:not(table *, .registry *, .inside-parts *, .figure, .answers *), .registry :is(.link-like, .borderless), .player, .menu,
  select, input, textarea, .unseen, .splitter, .diagram-menu, .has-menu:not(.flight), .sequence-controls,
  .history-controls, .inside-controls, .inside-space > div, [data-following=false] .inside-head p, .journey, .forecasts,
  .member-ghost, .member-preview:not(:has(ol)), .membership-slot:has(.membership) ~ *, .board-offers, .board-picker,
  [data-slide] :is(dialog, .tab-bar, .transport, .stage-actions), [data-slide]:not([data-slide~=terminal]) .console,
  .same-command b, .log-cell:has(> .add)`;

const SMALL_IMAGE_BYTES = 300_000;
const SLIDE_PX = 1920;

const FONTS = [
  { family: 'Lab Sans', file: './inter.woff2', weights: '400 700', fallback: 'Inter, Helvetica, Arial, sans-serif' },
  { family: 'Lab Mono', file: './jetbrains-mono.woff2', weights: '400', fallback: 'Menlo, Consolas, monospace' },
];
const SHAPES = ['path', 'rect', 'circle', 'ellipse', 'line', 'polyline', 'polygon', 'text', 'tspan'];
const GEOMETRY = 'd x y dx dy width height rx ry cx cy r x1 y1 x2 y2 points pathLength textLength'.split(' ');
// Properties with the values that need not be written.
const PAINT = {
  fill: '',
  'fill-opacity': '1',
  'fill-rule': 'nonzero',
  stroke: 'none',
  'stroke-opacity': '1',
  'stroke-width': '1',
  'stroke-dasharray': 'none',
  'stroke-dashoffset': '0',
  'stroke-linecap': 'butt',
  'stroke-linejoin': 'miter',
  'vector-effect': 'none',
  'paint-order': 'normal',
  'text-anchor': 'start',
  'dominant-baseline': 'auto',
};
const MARGIN_PX = 20;
const GAP_PX = 14;
const PNG_SCALE = 2;

/** @typedef {{ left: number, top: number, right: number, bottom: number }} Box */
/**
 * `ink` collects the boxes of everything drawn, as far as they are inside `clip`.
 * @typedef {{ ink: Box[], clip: Box, ids: { next: number } }} Canvas
 */

/** @type {Box} */
const EVERYWHERE = { left: -1e5, top: -1e5, right: 1e5, bottom: 1e5 };

/** @type {(text: string) => string} */
const escapeXml = (text) =>
  text.replace(/[&<>"]/g, (it) => `&#${it.charCodeAt(0)};`).replace(/[^\t\n -\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '\ufffd');

/** @type {(name: string, attributes: Record<string, string | number | null | undefined>, content?: string) => string} */
function tag(name, attributes, content = '') {
  const format = (/** @type {string | number} */ value) => (typeof value === 'number' ? +value.toFixed(2) : escapeXml(value));
  const list = Object.entries(attributes).map(([key, value]) => (value == null ? '' : ` ${key}="${format(value)}"`));
  return `<${name}${list.join('')}${content ? `>${content}</${name}>` : '/>'}`;
}

/** @type {(box: Box, inset?: number) => { x: number, y: number, width: number, height: number }} */
const rectangle = ({ left, top, right, bottom }, inset = 0) => ({
  x: left + inset,
  y: top + inset,
  width: Math.max(0, right - left - 2 * inset),
  height: Math.max(0, bottom - top - 2 * inset),
});

/** @type {(boxes: Box[], outer: typeof Math.min, inner: typeof Math.min) => Box} */
const combine = (boxes, outer, inner) =>
  boxes.reduce((a, b) => ({
    left: outer(a.left, b.left),
    top: outer(a.top, b.top),
    right: inner(a.right, b.right),
    bottom: inner(a.bottom, b.bottom),
  }));
const union = (/** @type {Box[]} */ boxes) => combine(boxes, Math.min, Math.max);
const intersection = (/** @type {Box[]} */ boxes) => combine(boxes, Math.max, Math.min);

/**
 * Records a box as drawn. Returns false if it is out of sight.
 * @type {(canvas: Canvas, box: Box) => boolean}
 */
function addInk(canvas, box) {
  const seen = intersection([box, canvas.clip]);
  return seen.left <= seen.right && seen.top <= seen.bottom && canvas.ink.push(seen) > 0;
}

/**
 * A colour as `fill` or `stroke` with its opacity, because other programs know only `rgb()`.
 * @type {(name: string, colour: string, opacity?: number) => Record<string, string | number | null>}
 */
function paint(name, colour, opacity = 1) {
  const [red, green, blue, alpha = 1] = (colour.match(/[\d.]+(e-\d+)?/g) ?? [0, 0, 0, 0]).map(Number);
  const channels = [red, green, blue].map((it) => Math.round(colour.startsWith('color(') ? it * 255 : it));
  if (alpha * opacity === 0) return { [name]: 'none' };
  return { [name]: `rgb(${channels})`, [`${name}-opacity`]: alpha * opacity < 1 ? alpha * opacity : null };
}

/** @type {(style: CSSStyleDeclaration) => Record<string, string | number | null>} */
function font(style) {
  const { family, fallback } = FONTS.find((it) => style.fontFamily.includes(it.family)) ?? FONTS[0];
  return {
    'font-family': `'${family}', ${fallback}`,
    'font-size': parseFloat(style.fontSize),
    'font-weight': style.fontWeight,
    'font-style': style.fontStyle === 'normal' ? null : style.fontStyle,
    'letter-spacing': parseFloat(style.letterSpacing) || null,
    'text-decoration': style.textDecorationLine === 'line-through' ? 'line-through' : null,
  };
}

/** @type {(shape: SVGGraphicsElement, isNested?: boolean) => string} */
function copyShape(shape, isNested = false) {
  const style = getComputedStyle(shape);
  const styles = Object.entries(PAINT).map(([name, usual]) => {
    const value = style.getPropertyValue(name).replaceAll('px', '');
    return [name, value === usual ? null : value];
  });
  const { a, b, c, d, e, f } = shape.getScreenCTM() ?? new DOMMatrix();
  const isText = shape instanceof SVGTextContentElement;
  const content = [...(isText ? shape.childNodes : [])].map((child) => {
    if (child instanceof SVGTSpanElement) return copyShape(child, true);
    return child instanceof Text ? escapeXml(child.data) : '';
  });
  const attributes = {
    ...Object.fromEntries([...GEOMETRY.map((name) => [name, shape.getAttribute(name)]), ...styles]),
    ...paint('fill', style.fill, +style.fillOpacity),
    ...paint('stroke', style.stroke, +style.strokeOpacity),
    ...(isText && font(style)),
    transform: isNested ? null : `matrix(${[a, b, c, d, e, f].map((it) => +it.toFixed(4))})`,
  };
  const isBlank = attributes.fill === 'none' && attributes.stroke === 'none';
  return isBlank ? '' : tag(shape.localName, attributes, content.join(''));
}

/**
 * One `text` element for each line, where the browser has put it.
 * @type {(canvas: Canvas, node: Text, parent: Element) => string}
 */
function drawText(canvas, node, parent) {
  const style = getComputedStyle(parent);
  const range = new Range();
  /** @type {{ text: string, box: Box }[]} */
  const lines = [];
  for (const { 0: letter, index = 0 } of node.data.matchAll(/[^\n]/gu)) {
    range.setStart(node, index);
    range.setEnd(node, index + letter.length);
    const box = [...range.getClientRects()].findLast(({ width }) => width > 0);
    const line = lines.at(-1);
    if (!box) continue;
    if (line && Math.abs(line.box.top - box.top) < box.height / 2) {
      Object.assign(line, { text: line.text + letter, box: union([line.box, box]) });
    } else {
      lines.push({ text: letter, box });
    }
  }

  const attributes = { ...font(style), ...paint('fill', style.color) };
  const drawLine = (/** @type {typeof lines[0]} */ { text, box }) => {
    // In both fonts, the baseline is about a fifth of the line above its bottom.
    const place = { x: box.left, y: box.bottom - (box.bottom - box.top) * 0.21 };
    const shown = style.textTransform === 'uppercase' ? text.toUpperCase() : text;
    return tag('text', { ...place, ...attributes, 'xml:space': 'preserve' }, escapeXml(shown));
  };
  // In a slide's output, a space between two words is a node of its own, and a copied command needs it.
  const keepsSpaces = Boolean(parent.closest('.slide-output'));
  return lines.filter(({ text, box }) => (text.trim() ? addInk(canvas, box) : keepsSpaces)).map(drawLine).join('');
}

/**
 * An element's background, borders, outline and ring.
 * @type {(element: Element, style: CSSStyleDeclaration, box: Box) => string}
 */
function drawBox(element, style, box) {
  const length = (/** @type {string} */ name) => parseFloat(style.getPropertyValue(name));
  const { width, height } = rectangle(box);
  const corner = style.borderTopLeftRadius.endsWith('%') ? Infinity : length('border-top-left-radius');
  const radius = Math.min(corner, width / 2, height / 2);
  const rounded = (/** @type {number} */ inset) => ({ ...rectangle(box, inset), rx: radius ? Math.max(0, radius - inset) : null });
  const stroke = (/** @type {string} */ name) => {
    const kind = style.getPropertyValue(`${name}-style`);
    const size = ['none', 'hidden'].includes(kind) ? 0 : length(`${name}-width`);
    const colour = style.getPropertyValue(`${name}-color`);
    const dashes = kind === 'solid' ? null : `${(kind === 'dashed' ? 3 : 1) * size + 1} ${size + 2}`;
    const attributes = { fill: 'none', ...paint('stroke', colour), 'stroke-width': size, 'stroke-dasharray': dashes };
    return { size, colour, attributes, isSeen: size > 0 && paint('stroke', colour).stroke !== 'none' };
  };
  const shapes = [];

  const background = paint('fill', style.backgroundColor);
  if (background.fill !== 'none') shapes.push(tag('rect', { ...rounded(0), ...background }));
  // The only background images are hatchings.
  if (style.backgroundImage.startsWith('repeating-')) shapes.push(tag('rect', { ...rounded(0), fill: 'url(#hatching)' }));
  if (element instanceof HTMLProgressElement) {
    const bar = (/** @type {number} */ part, /** @type {number} */ opacity) =>
      tag('rect', { ...rounded(0), width: width * part, fill: style.getPropertyValue('--bar') || 'gray', opacity });
    shapes.push(bar(1, 0.2), bar(Math.max(0, element.position), 1));
  }

  const sides = ['top', 'right', 'bottom', 'left'].map((side) => stroke(`border-${side}`));
  const [top, right, bottom, left] = sides.map(({ size }) => size);
  const outer = [[box.left, box.top], [box.right, box.top], [box.right, box.bottom], [box.left, box.bottom]];
  const inner = outer.map(([x, y], at) => [at % 3 ? x - right : x + left, at < 2 ? y + top : y - bottom]);
  if (sides.every(({ size, colour, isSeen }) => isSeen && size === top && colour === sides[0].colour)) {
    shapes.push(tag('rect', { ...rounded(top / 2), ...sides[0].attributes }));
  } else {
    sides.forEach(({ colour, attributes, isSeen }, at) => {
      const next = (at + 1) % 4;
      const points = (/** @type {number[][]} */ ...corners) => corners.flat().map((it) => +it.toFixed(2)).join(' ');
      if (!isSeen) return;
      // Solid sides meet at an angle, which is how style sheets draw an arrow's head.
      if (attributes['stroke-dasharray']) shapes.push(tag('polyline', { points: points(inner[at], inner[next]), ...attributes }));
      else shapes.push(tag('polygon', { points: points(outer[at], outer[next], inner[next], inner[at]), ...paint('fill', colour) }));
    });
  }

  const outline = stroke('outline');
  if (outline.isSeen && !element.matches(':focus')) {
    shapes.push(tag('rect', { ...rounded(-length('outline-offset') - outline.size / 2), ...outline.attributes }));
  }
  const [, colour, spread, inset] = style.boxShadow.match(/^(.*?\)) 0px 0px 0px ([\d.]+)px( inset)?/) ?? [];
  if (colour) {
    const size = +spread;
    shapes.push(tag('rect', { ...rounded((inset ? size : -size) / 2), fill: 'none', ...paint('stroke', colour), 'stroke-width': size }));
  }
  return shapes.join('');
}

/**
 * A script cannot measure `::before` or `::after`, so an element with the same style takes its place for a moment.
 * @type {(canvas: Canvas, element: Element, side: 'before' | 'after') => string}
 */
function drawGenerated(canvas, element, side) {
  const style = getComputedStyle(element, `::${side}`);
  if (['none', 'normal'].includes(style.content) || style.display === 'none') return '';
  const copy = document.createElement('picture-part');
  for (const name of style) copy.style.setProperty(name, style.getPropertyValue(name));
  const texts = style.content.replace(/" \/ ".*/, '"').matchAll(/"((?:[^"\\]|\\.)*)"|attr\(([\w-]+)\)/g);
  copy.textContent = [...texts].map(([, text, name]) => text ?? element.getAttribute(name)).join('');
  copy.style.content = 'normal';
  copy.style.rotate = 'none';
  const degrees = parseFloat(style.rotate);

  element.setAttribute('data-replaces', side);
  element[side === 'before' ? 'prepend' : 'append'](copy);
  const { x, y, width, height } = copy.getBoundingClientRect();
  const drawn = drawElement(canvas, copy);
  copy.remove();
  element.removeAttribute('data-replaces');
  return degrees ? tag('g', { transform: `rotate(${degrees} ${x + width / 2} ${y + height / 2})` }, drawn) : drawn;
}

/**
 * The bullet or the number of a list's item.
 * @type {(element: Element, style: CSSStyleDeclaration, box: Box) => string}
 */
function drawMarker(element, style, box) {
  if (!element.matches('.prose li') || style.listStyleType === 'none') return '';
  const number = [...(element.parentElement?.children ?? [])].indexOf(element) + 1;
  const size = parseFloat(style.fontSize);
  const place = { x: box.left - size * 0.3, y: box.top + parseFloat(style.lineHeight) / 2 + size * 0.36, 'text-anchor': 'end' };
  return tag('text', { ...place, ...font(style), ...paint('fill', style.color) }, element.matches('ol > *') ? `${number}.` : '•');
}

/**
 * A part of the picture is drawn whole, also where it is scrolled out of sight.
 * @type {(canvas: Canvas, element: Element, isPart?: boolean) => string}
 */
function drawElement(canvas, element, isPart = false) {
  const style = getComputedStyle(element);
  const isHidden = style.display === 'none' || style.opacity === '0' || style.clipPath.startsWith('inset(50%');
  if (isHidden || element.matches(OMITTED)) return '';
  const box = element.getBoundingClientRect();
  const isVisible = style.visibility === 'visible';
  let drawn = '';

  if (element instanceof SVGGraphicsElement && SHAPES.includes(element.localName)) {
    const shape = isVisible ? copyShape(element) : '';
    if (shape && addInk(canvas, box)) drawn = shape;
  } else if (element instanceof HTMLImageElement) {
    if (element.src.startsWith('data:') && addInk(canvas, box)) drawn = tag('image', { ...rectangle(box), href: element.src });
  } else {
    const isHtml = element instanceof HTMLElement;
    // A needless clip would cut the text in a program that takes a wider font.
    const overflows = isHtml ? element.scrollWidth > element.clientWidth || element.scrollHeight > element.clientHeight : element.localName === 'svg';
    const clips = !isPart && overflows && style.overflow !== 'visible';
    const inside = clips ? { ...canvas, clip: intersection([canvas.clip, box]) } : canvas;
    if (inside.clip.top > inside.clip.bottom) return '';
    for (const fragment of isHtml && isVisible && !isPart ? element.getClientRects() : []) {
      const shapes = drawBox(element, style, fragment);
      if (shapes && addInk(canvas, fragment)) drawn += shapes;
    }

    const children = [...element.childNodes].map((child) => {
      if (child instanceof Element) return drawElement(inside, child);
      return child instanceof Text && isHtml && isVisible ? drawText(inside, child, element) : '';
    });
    const [before, after] = isHtml ? [drawGenerated(inside, element, 'before'), drawGenerated(inside, element, 'after')] : ['', ''];
    const content = drawMarker(element, style, box) + before + children.join('') + after;
    if (clips && content) {
      const id = `clip${canvas.ids.next++}`;
      drawn += tag('clipPath', { id }, tag('rect', rectangle(box))) + tag('g', { 'clip-path': `url(#${id})` }, content);
    } else {
      drawn += content;
    }
  }
  return drawn && style.opacity !== '1' ? tag('g', { opacity: style.opacity }, drawn) : drawn;
}

/** @type {(blob: Blob) => Promise<string>} */
const toDataUrl = (blob) =>
  new Promise((resolve, reject) => {
    const reader = Object.assign(new FileReader(), { onload: () => resolve(String(reader.result)), onerror: reject });
    reader.readAsDataURL(blob);
  });

/**
 * The rules that embed the fonts which the shapes use.
 * @type {(shapes: string) => Promise<string>}
 */
async function embedFonts(shapes) {
  const rules = FONTS.filter(({ family }) => shapes.includes(family)).map(async ({ family, file, weights }) => {
    const url = await toDataUrl(await (await fetchFile(file)).blob());
    return `@font-face { font-family: '${family}'; font-weight: ${weights}; src: url(${url}); unicode-range: U+0-2FF, U+2000-FEFF }`;
  });
  return (await Promise.all(rules)).join('\n');
}

/**
 * Draws the shown diagram. With `prefersTab`, an open tab is drawn without the cluster beside it.
 * @type {(prefersTab: boolean) => Promise<{ svg: string, name: string }>}
 */
async function drawPicture(prefersTab) {
  const isShown = (/** @type {Element} */ element) => element.getClientRects().length > 0;
  const find = (/** @type {string} */ css, /** @type {ParentNode} */ root = document) => [...root.querySelectorAll(css)].filter(isShown);
  const [stageCss, partsCss] = STAGES.find(([css]) => find(css).length) ?? STAGES[0];
  const [stage] = find(stageCss);
  const tabs = prefersTab && !stage?.matches('[data-slide]') ? find('.tab-slot > .tab') : [];
  const parts = tabs.length || !stage ? tabs : find(partsCss, stage);

  const ids = { next: 1 };
  const drawn = parts.flatMap((part) => {
    /** @type {Canvas} */
    const canvas = { ink: [], clip: EVERYWHERE, ids };
    // Slides keep their margins, so that their titles have one size and place.
    if (stage.matches('[data-slide]')) addInk(canvas, part.getBoundingClientRect());
    const shapes = drawElement(canvas, part, true);
    return shapes ? [{ shapes, box: union(canvas.ink) }] : [];
  });
  if (!drawn.length) throw new Error(say('No diagram is shown.'));

  // Parts that are side by side stay so.
  const { left, right } = union(drawn.map(({ box }) => box));
  let [bottom, shift] = [MARGIN_PX - GAP_PX, 0];
  const groups = drawn.map(({ shapes, box }, at) => {
    const previous = drawn[at - 1]?.box;
    if (!previous || previous.right > box.left || previous.bottom < box.top) shift = bottom + GAP_PX - box.top;
    shift = Math.max(shift, MARGIN_PX - box.top);
    bottom = Math.max(bottom, box.bottom + shift);
    return tag('g', { transform: `translate(${(MARGIN_PX - left).toFixed(2)} ${shift.toFixed(2)})` }, shapes);
  });

  const [width, height] = [Math.ceil(right - left) + 2 * MARGIN_PX, Math.ceil(bottom) + MARGIN_PX];
  const colours = getComputedStyle(stage);
  const background = colours.getPropertyValue('--panel');
  const stripe = tag('rect', { width: 4, height: 9, fill: colours.getPropertyValue('--line'), opacity: 0.5 });
  const tab = [...(stage.closest('.cluster')?.querySelectorAll('.tab-list :is(b, [aria-pressed=true])') ?? [])].at(-1);
  const title = tab?.textContent ?? stage.getAttribute('aria-label') ?? stage.classList[0];
  const content = [
    tag('title', {}, escapeXml(title)),
    tag('style', {}, await embedFonts(groups.join(''))),
    tag('pattern', { id: 'hatching', width: 9, height: 9, patternUnits: 'userSpaceOnUse', patternTransform: 'rotate(45)' }, stripe),
    tag('rect', { width, height, fill: background }),
    ...groups,
  ];
  const root = { xmlns: 'http://www.w3.org/2000/svg', width, height, viewBox: `0 0 ${width} ${height}` };
  const words = title.toLowerCase().match(/[\p{L}\d]+/gu)?.slice(0, 8) ?? [];
  return { svg: tag('svg', root, content.join('\n')), name: ['etcd-lab', ...words].join('-') };
}

const svgBlob = (/** @type {string} */ svg) => new Blob([svg], { type: 'image/svg+xml' });

/** @type {(svg: string) => Promise<Blob>} */
async function toPng(svg) {
  const image = Object.assign(new Image(), { src: await toDataUrl(svgBlob(svg)) });
  await image.decode();
  const canvas = Object.assign(document.createElement('canvas'), { width: image.width * PNG_SCALE, height: image.height * PNG_SCALE });
  canvas.getContext('2d')?.drawImage(image, 0, 0, canvas.width, canvas.height);
  return new Promise((resolve, reject) => canvas.toBlob((blob) => (blob ? resolve(blob) : reject(new Error('PNG')))));
}

/**
 * Downloads the shown diagram.
 * @type {(format: 'svg' | 'png') => Promise<void>}
 */
export async function save(format) {
  const { svg, name } = await drawPicture(true);
  const href = URL.createObjectURL(format === 'png' ? await toPng(svg) : svgBlob(svg));
  Object.assign(document.createElement('a'), { href, download: `${name}.${format}` }).click();
  // The browser is still reading it.
  setTimeout(() => URL.revokeObjectURL(href), 10_000);
}

/**
 * A teacher's image as a `data:` URL. A large one is reduced to the size of a slide.
 * @type {(file: File) => Promise<string>}
 */
export async function readImage(file) {
  const image = Object.assign(new Image(), { src: await toDataUrl(file) });
  await image.decode();
  if (file.size <= SMALL_IMAGE_BYTES) return image.src;

  const scale = Math.min(1, SLIDE_PX / Math.max(image.width, image.height));
  const canvas = Object.assign(document.createElement('canvas'), { width: image.width * scale, height: image.height * scale });
  canvas.getContext('2d')?.drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas.toDataURL('image/webp');
}

/** The whole stage, as the source of an image. */
export const capture = async () => toDataUrl(svgBlob((await drawPicture(false)).svg));

/** @type {[MediaList, string][]} */
let darkRules = [];

/**
 * Switches the dark colours off, since paper is white, or on again.
 * @type {(isForPaper: boolean) => void}
 */
export function usePaperColours(isForPaper) {
  darkRules.forEach(([media, text]) => (media.mediaText = text));
  const rules = [...document.styleSheets].flatMap((sheet) => (isForPaper ? [...sheet.cssRules] : []));
  const media = rules.flatMap((rule) => (rule instanceof CSSMediaRule ? [rule.media] : []));
  darkRules = media.filter(({ mediaText }) => mediaText.includes('dark')).map((it) => [it, it.mediaText]);
  darkRules.forEach(([list]) => (list.mediaText = 'not all'));
}
