// @ts-check
// Runs the solutions of previewed lessons in a hidden frame, as a learner would, and reports the first
// step of each lesson that does not pass. The rules are those of `etcd-lab lessons check --quick`.
import { create } from './course-check.js';
import { TRIAL } from './course-storage.js';

/** @typedef {import('./course-types').Step} Step */

const POLL_MS = 30;
// Real time, for a lesson's set-up or a lab that has stopped.
const STALL_MS = 120 * 1000;
// Real time, for the page to show the latest state of the goals.
const GOALS_MS = 3000;
// Virtual time.
const LINE_TIMEOUT_MS = 300 * 1000;
const BEFORE_KEY_MS = 1000;

/** A lesson that is open in a frame. */
class Trial {
  /** @param {string} lesson */
  constructor(lesson) {
    const src = `?course=${TRIAL}&lesson=${encodeURIComponent(lesson)}&language=en&workers=0`;
    this.frame = create('iframe', { src, className: 'course-trial', inert: true });
  }

  /** @returns {import('./course-types').PageApi} */
  get lab() {
    return Reflect.get(this.frame.contentWindow ?? {}, 'etcdlab');
  }

  /** @param {string} selector */
  find(selector) {
    return /** @type {HTMLElement | null | undefined} */ (this.frame.contentDocument?.querySelector(selector));
  }

  /**
   * Resolves to whether the condition came true in time.
   * @param {() => unknown} condition
   */
  async until(condition, { realMs = STALL_MS, virtualMs = Infinity } = {}) {
    const now = () => this.lab?.state().time_ms ?? 0;
    const end = now() + virtualMs;
    // Counting polls, and not time, is fair to a tab that the browser has put to sleep.
    for (let waited = 0; !condition(); waited += document.hidden ? 0 : POLL_MS) {
      if (waited > realMs || now() > end) return false;
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
      if (!this.frame.isConnected) throw new Error('the check was cancelled');
    }
    return true;
  }

  /** @param {string[]} lines */
  async enter(lines) {
    const isKey = (/** @type {string} */ line) => line === '^C' || line === '^D';
    let pending = 0;
    for (const [at, line] of lines.entries()) {
      if (line === '^C') await this.lab.interrupt();
      else if (line === '^D') this.find('[data-testid=console-input]')?.dispatchEvent(new KeyboardEvent('keydown', { key: 'd', ctrlKey: true, bubbles: true }));
      else {
        pending += 1;
        this.lab.exec(line).catch(() => {}).then(() => (pending -= 1));
      }
      await this.lab.act({ kind: 'play' });
      const isBeforeKey = isKey(lines[at + 1] ?? '');
      const wantsMore = () => this.lab.state().reading || this.find('label.prompt')?.textContent?.trim() === '>';
      const hasEnded = () => !pending || (at + 1 < lines.length && !isBeforeKey && wantsMore());
      const isInTime = await this.until(hasEnded, { virtualMs: isBeforeKey ? BEFORE_KEY_MS : LINE_TIMEOUT_MS });
      if (!isInTime && !isBeforeKey) throw new Error(`this line does not end: ${line}`);
    }
  }

  /** @param {Step} step */
  async solve({ id, solution, settleS }) {
    const hasBegun = () => this.find(`[data-step="${CSS.escape(id)}"]`) && this.find('[data-testid=lesson-goals] li');
    if (!(await this.until(hasBegun))) throw new Error('the step could not be set up');
    await this.enter(solution.split('\n'));
    const hasPassed = () => this.find('[data-lesson][data-passed=true]');
    await this.until(() => hasPassed() || this.lab.state().held, { virtualMs: settleS * 1000 });
    if (!(await this.until(hasPassed, { realMs: GOALS_MS }))) {
      throw new Error(`the solution does not pass: ${this.find('[data-testid=lesson-goals]')?.innerText.replace(/\s+/g, ' ')}`);
    }
    // The button first leads through the experiment and its walkthrough.
    await this.until(() => {
      const isOver = !this.find(`[data-step="${CSS.escape(id)}"]`);
      if (!isOver) this.find('[data-testid=lesson-next]')?.click();
      return isOver;
    });
  }
}

/**
 * @param {Step[]} steps
 * @param {HTMLProgressElement} progress Removing its parent from the document cancels the check.
 */
export async function runSolutions(steps, progress) {
  const problems = [];
  for (const lesson of new Set(steps.map((step) => step.lesson))) {
    if (!progress.isConnected) break;
    const trial = new Trial(lesson);
    progress.after(trial.frame);
    for (const step of steps.filter((step) => step.lesson === lesson)) {
      progress.value = steps.indexOf(step) / steps.length;
      const error = await trial.solve(step).catch((error) => error);
      if (!error) continue;
      problems.push({ file: step.file, line: step.line, text: `step ${step.id}: ${error.message}` });
      break;
    }
    trial.frame.remove();
  }
  return problems;
}

/**
 * Adds the problems that `etcd-lab puzzles check` finds by playing.
 * @param {import('./course-types').Report} report
 */
export async function provePuzzles(report) {
  /** @type {import('./course-types').PageApi} */
  const lab = Reflect.get(window, 'etcdlab');
  for (const { file, compiled } of report.puzzles) {
    await lab.provePuzzle(report.files.get(compiled)).catch(({ message }) => report.problems.push({ file, text: message }));
  }
  return report;
}
