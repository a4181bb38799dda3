// @ts-check
// The manual's search field, code blocks, links on headings, menu on small screens, and registration for offline use.

const create = (/** @type {string} */ tag, textContent = '', className = '') => Object.assign(document.createElement(tag), { textContent, className });
const find = (/** @type {string} */ selector) => /** @type {HTMLElement} */ (document.querySelector(selector));
const field = /** @type {HTMLTextAreaElement} */ (find('[role=search] textarea'));

// The lab's page answers. The text stays out of the address, which the server would see.
field.onkeydown = (/** @type {KeyboardEvent} */ event) => {
  if (event.key !== 'Enter' || event.isComposing) return;
  event.preventDefault();
  sessionStorage.setItem('etcd-lab.look-up', field.value);
  location.assign('../?look-up');
};
addEventListener('keydown', (event) => {
  if (event.key !== '/' || event.target !== document.body) return;
  event.preventDefault();
  field.select();
});

const menu = find('header > button');
/** @param {boolean} [isOpen] */
function toggleMenu(isOpen) {
  menu.setAttribute('aria-expanded', String(document.body.classList.toggle('has-menu', isOpen)));
}
const scrollMenu = () => (find('nav').scrollTop = (find('nav [aria-current]')?.offsetTop ?? 0) - innerHeight / 3);
menu.onclick = () => {
  toggleMenu();
  scrollMenu();
};
find('nav').onclick = () => toggleMenu(false);
scrollMenu();

for (const heading of document.querySelectorAll('article > [id]:not(h1)')) {
  heading.append(Object.assign(create('a', '', 'anchor'), { href: `#${heading.id}`, ariaLabel: 'Link to this section' }));
}

// Code blocks

const STRING = /"(?:\\.|[^"\\\n])*"|(?<![\w&<])'[^'\n]*'/;
const LONG_STRING = RegExp(`"""[^]*?"""|'''[^]*?'''|\`[^\`]*\`|${STRING.source}`);
const HASH_COMMENT = /(?<!\S)#.*/;
const KEYWORD = /(?<![\w.])(?:as|assert|async|await|break|case|catch|class|const|def|defer|else|except|fn|for|from|func|function|if|import|in|let|mut|new|package|range|return|static|struct|throws?|try|use|var|void|while|with)\b/;
/**
 * The languages, and their tokens by CSS class. A shell's "keyword" is the name of a command.
 * @type {[string[], Record<string, RegExp>][]}
 */
const GRAMMARS = [
  [['sh', 'bash', 'console'], { comment: HASH_COMMENT, string: STRING, variable: /\$\w+|\$\{.*?\}/, keyword: /(?<=(?<!\\\n)^ *|[|;&] +|\$\()[a-z.][\w./-]*(?=[\s;)]|$)/ }],
  [['go', 'java', 'js', 'json', 'mjs', 'rs', 'rust'], { comment: /(?<!\S)\/\/.*|\/\*[^]*?\*\//, string: LONG_STRING, keyword: KEYWORD }],
  [['py', 'python'], { comment: HASH_COMMENT, string: LONG_STRING, keyword: KEYWORD }],
  [['ini', 'toml', 'yaml'], { comment: HASH_COMMENT, string: LONG_STRING, keyword: /^\[.*\]|(?<=^[ -]*)\w[\w.-]*(?= *=|:\s)/ }],
  [['html', 'xml'], { comment: /<!--[^]*?-->/, string: STRING, keyword: /(?<=<\/?)[\w-]+/ }],
  [['markdown'], { keyword: /^#+ .*/, string: /`[^`\n]+`/ }],
];
// A command after its prompt, with its continued lines and its here-document.
const PROMPTED_COMMAND = /^\$ ((?:.*(?:\\|\||&&)\n)*(?:.*<<-? *['"]?(\w+)[^]*?^\2$|.*))/gm;
const ICONS = { copy: 'M9 9h12v12H9zM5 15H3V3h12v2', copied: 'M4 13l5 5L20 6' };

/**
 * @param {string} text
 * @param {string} language
 */
function highlight(text, language) {
  const tokens = Object.entries(GRAMMARS.find(([names]) => names.includes(language))?.[1] ?? {});
  if (!tokens.length) return [text];
  // Each piece of plain text is followed by one entry for each kind of token.
  return text.split(RegExp(tokens.map(([, { source }]) => `(${source})`).join('|'), 'm')).flatMap((part, at) => {
    const token = tokens[(at % (tokens.length + 1)) - 1];
    return part ? [token ? create('span', part, token[0]) : part] : [];
  });
}

/**
 * @param {Element} code
 * @param {string} text
 */
function createCopyButton(code, text) {
  const button = create('button', '', 'copy borderless');
  const show = (/** @type {string} */ label, icon = ICONS.copy) => {
    button.title = button.ariaLabel = label;
    button.innerHTML = `<svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d="${icon}"/></svg>`;
  };
  button.onclick = async () => {
    try {
      await navigator.clipboard.writeText(text);
      show('Copied', ICONS.copied);
      setTimeout(() => show('Copy'), 2000);
    } catch {
      // A page that is served over plain HTTP has no clipboard, so the reader must copy the text.
      getSelection()?.selectAllChildren(code);
    }
  };
  show('Copy');
  return button;
}

for (const code of document.querySelectorAll('pre > code')) {
  const text = code.textContent ?? '';
  const language = code.className.replace('language-', '');
  const commands = language === 'console' ? [...text.matchAll(PROMPTED_COMMAND)] : [];
  let end = 0;
  code.replaceChildren();
  for (const { 0: line, 1: command, index } of commands) {
    code.append(create('span', text.slice(end, index), 'output'), create('span', '$ ', 'prompt'), ...highlight(command, language));
    end = index + line.length;
  }
  code.append(...(end ? [create('span', text.slice(end), 'output')] : highlight(text, language)));
  code.after(createCopyButton(code, commands.map(([, command]) => command).join('\n') || text.trimEnd()));
}

addEventListener('load', async () => {
  try {
    await navigator.serviceWorker.register('../service-worker.js', { updateViaCache: 'none' });
  } catch {
    // Over plain HTTP or with blocked storage, the manual works only online.
  }
});
