// @ts-check
// Keeps a page up to date after the browser has translated it.
//
// A browser's translator replaces text nodes with <font> elements, and Yew would go on updating the
// detached nodes. So an element gets its own children back as soon as Yew changes any of them. The
// translator then translates it again.

const CHILD_METHODS = /** @type {const} */ (['insertBefore', 'appendChild', 'removeChild']);

/** @type {WeakSet<Node>} */
const translatedParents = new WeakSet();
const pageObserver = new MutationObserver(noteTranslations);

/** @type {(root: Node) => void} */
export function followTranslator(root) {
  pageObserver.observe(root, { childList: true, subtree: true });
}

/** @type {(records: MutationRecord[]) => void} */
function noteTranslations(records) {
  for (const { target, addedNodes } of records) {
    const isTranslation = [...addedNodes].some((node) => node.nodeName === 'FONT');
    if (isTranslation && !translatedParents.has(target)) {
      restoreOnChange(target, childrenBefore(target, records));
    }
  }
}

// Undoes the records on a copy of the list. A translator may also merge and reorder children.
/** @type {(parent: Node, records: MutationRecord[]) => Node[]} */
function childrenBefore(parent, records) {
  /** @type {Node[]} */
  const children = [...parent.childNodes];
  for (const record of records.filter(({ target }) => target === parent).reverse()) {
    const at = record.previousSibling ? children.indexOf(record.previousSibling) + 1 : 0;
    children.splice(at, record.addedNodes.length, ...record.removedNodes);
  }
  return children;
}

/** @type {(parent: Node, children: Node[]) => void} */
function restoreOnChange(parent, children) {
  const textObserver = new MutationObserver(restore);
  function restore() {
    textObserver.disconnect();
    translatedParents.delete(parent);
    for (const method of CHILD_METHODS) Reflect.deleteProperty(parent, method);

    // A child that is in its place is not moved, because it would lose the focus.
    for (const child of [...parent.childNodes]) {
      if (!children.includes(child)) child.remove();
    }
    children.forEach((child, at) => {
      if (parent.childNodes[at] !== child) parent.insertBefore(child, parent.childNodes[at] ?? null);
    });
  }

  translatedParents.add(parent);
  for (const child of children) textObserver.observe(child, { characterData: true });
  for (const method of CHILD_METHODS) {
    Reflect.set(parent, method, (/** @type {Node[]} */ ...nodes) => {
      restore();
      return Reflect.apply(parent[method], parent, nodes);
    });
  }
}
