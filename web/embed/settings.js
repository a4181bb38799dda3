// @ts-check
// The script tag's settings, the limits and the translations.

const script = /** @type {HTMLScriptElement} */ (document.currentScript);
export const settings = script.dataset;
export const labUrl = new URL('index.html', script.src);

export const VERSION = 1;
// The lab announces itself before its frame's load event, so a silent frame shows something else.
export const SILENT_FRAME_MS = 4000;
export const START_TIMEOUT_MS = 180000;
export const OUTPUT_CHARS_MAX = 100000;
export const OUTPUT_LINES_MAX = 2000;
// A command that takes longer gets an input line.
export const INPUT_DELAY_MS = 700;
export const DIAGRAM_WIDTH_PX = { min: 280, max: 380 };
export const CLUSTER_SETTINGS = ['profile', 'members', 'seed', 'v2', 'quota'];
export const SETTINGS = [...CLUSTER_SETTINGS, 'scene', 'machines', 'env', 'setup', 'selector', 'diagram', 'diagramTarget', 'language'];
// Site generators and proxies add their own attributes to script tags.
export const FOREIGN_SETTING = /^(astro|cf|cookie|hid|n[A-Z]|nscript|react|rh|rocket|turbo)/;

// The bundler fills in the rules of crate `runbook`.
/** @type {Record<string, RegExp>} */
export const PATTERNS = {/* patterns.txt */};

/** @type {Record<string, string>} */
const GERMAN = {
  Run: 'Ausführen',
  Stop: 'Stoppen',
  Edit: 'Bearbeiten',
  Revert: 'Verwerfen',
  Reset: 'Zurücksetzen',
  Open: 'Öffnen',
  Commands: 'Befehle',
  Output: 'Ausgabe',
  Diagram: 'Diagramm',
  'Input for the command': 'Eingabe für den Befehl',
  'Continue in the full lab': 'Im vollständigen Labor fortsetzen',
  'Starting the cluster…': 'Der Cluster startet…',
  'Waiting for another block…': 'Wartet auf einen anderen Block…',
  'Running…': 'Läuft…',
  Stopped: 'Gestoppt',
  'Done, with no output': 'Fertig, ohne Ausgabe',
  'Exit status {0}': 'Exit-Status {0}',
  'Used {0} in place of {1}.': '{0} wurde statt {1} verwendet.',
  'Typed the password “{0}”.': 'Das Passwort „{0}“ wurde eingegeben.',
  'Stopped, because a later block needed its terminal.': 'Gestoppt, weil ein späterer Block das Terminal brauchte.',
  'etcd-lab could not be loaded: {0}': 'etcd-lab konnte nicht geladen werden: {0}',
  'no answer from {0}': 'keine Antwort von {0}',
  'the set-up failed: {0}': 'die Vorbereitung ist fehlgeschlagen: {0}',
  'the session has ended': 'die Sitzung ist beendet',
  'Tip: {0}': 'Tipp: {0}',
  'Line {0}: {1}': 'Zeile {0}: {1}',
  'How the lines were read': 'So wurden die Zeilen gelesen',
  '{0} failed with status {1}, although the command as a whole succeeded.': '{0} ist mit Status {1} fehlgeschlagen, obwohl der Befehl insgesamt gelang.',
  'The shell exited here, so the later commands did not run.': 'Die Shell hat sich hier beendet, daher liefen die späteren Befehle nicht.',
  'The script tag’s {0} is not valid and was ignored.': '{0} im Script-Tag ist ungültig und wurde ignoriert.',
  'The script tag’s {0} has no effect together with {1}.': '{0} im Script-Tag ist zusammen mit {1} wirkungslos.',
  'This release has no such subcommand, and only printed its usage.': 'Diese Version kennt den Unterbefehl nicht und hat nur ihre Hilfe ausgegeben.',
  'command': 'Befehl',
  'input': 'Eingabe',
  'output': 'Ausgabe',
  'skipped': 'übersprungen',
  'it has no prompt': 'sie hat keinen Prompt',
  'it is not a shell command': 'sie ist kein Shell-Befehl',
  'the command above prints such lines': 'der Befehl darüber gibt solche Zeilen aus',
  'there is no such program': 'dieses Programm gibt es nicht',
  'it is empty': 'sie ist leer',
  'it is a comment': 'sie ist ein Kommentar',
  'the block has a syntax error': 'der Block hat einen Syntaxfehler',
  'Taken as sample output and not run. If it is a command, give it a prompt.': 'Als Beispielausgabe gelesen und nicht ausgeführt. Ein Befehl braucht hier einen Prompt.',
  'Taken as a comment and not run.': 'Als Kommentar gelesen und nicht ausgeführt.',
  'Skipped, because it is not a shell command.': 'Übersprungen, weil sie kein Shell-Befehl ist.',
  'An invisible or full-width character was repaired. A reader who copies it may get an error.': 'Ein unsichtbares oder vollbreites Zeichen wurde korrigiert. Kopiert kann es zu einem Fehler führen.',
  'A space after the backslash was removed. A reader who copies it will get an error.': 'Ein Leerzeichen nach dem Backslash wurde entfernt. Kopiert führt es zu einem Fehler.',
  'The shell reads typographic and full-width characters as ordinary text.': 'Die Shell liest typografische und vollbreite Zeichen als gewöhnlichen Text.',
};
export const language = /^de\b/i.test(settings.language ?? document.documentElement.lang) ? 'de' : 'en';

/** @type {(text: string, ...values: unknown[]) => string} */
export const say = (text, ...values) => ((language === 'de' && GERMAN[text]) || text).replace(/\{(\d)\}/g, (_, at) => String(values[at]));
