// The types that the `course*.js` scripts share.

/** Contents by path. */
export type Files = Map<string, Uint8Array>;

export interface CarriedCourse {
  fragment: string;
  /** The indexes of the built-in lessons, to which the link's are added. */
  indexes: Files;
}

export interface Job {
  /** A URL to download, the files themselves, or a link that carries them. */
  source: string | Files | CarriedCourse;
  module: WebAssembly.Module;
  builtIn: [path: string, text: string][];
  limits: { files: number; bytes: number };
}

export interface Report {
  sources: Files;
  /** The compiled lessons and their indexes. */
  files: Files;
  /** `kind` is the URL parameter that opens the item. */
  items: { kind: string; id: string; title: string }[];
  /** Their ids, if the course was compiled on top of the built-in one. */
  builtInDrills: string[];
  steps: Step[];
  problems: Problem[];
  /** The standards of the built-in course that are missed. They stop no lesson. */
  warnings: Problem[];
  /** The files that are not part of the course, each with the reason. */
  unread: Problem[];
  /** `compiled` is a key of `files`. */
  puzzles: { file: string; compiled: string }[];
  /** The kinds of content that the course lacks. */
  missing: string;
  /** The fragment of a link that carries the course, if it fits into one. */
  fragment?: string;
}

export interface Problem {
  file: string;
  line?: number;
  text: string;
}

export interface Step {
  lesson: string;
  id: string;
  /** The lesson's manifest, and the step's line in it. */
  file: string;
  line: number;
  solution: string;
  settleS: number;
}

/** The parts of `window.etcdlab` that run a solution. */
export interface PageApi {
  exec(line: string): Promise<unknown>;
  act(action: object): Promise<unknown>;
  interrupt(): unknown;
  provePuzzle(compiled?: Uint8Array): Promise<unknown>;
  state(): { time_ms: number; held: boolean; reading: boolean };
}

/** The imports of `course-compiler.wasm`. */
export interface CompilerOutput {
  file(name: string, bytes: Uint8Array): void;
  item(kind: string, id: string, title: string): void;
  built_in_drill(id: string): void;
  step(lesson: string, id: string, file: string, line: number, solution: string, settleS: number): void;
  warning(file: string, line: number, text: string): void;
  unread(file: string, reason: string): void;
  puzzle(file: string, compiled: string): void;
  problem(file: string, line: number, text: string): void;
}

/** The parts of `boot.js` that a course uses or replaces. */
export interface Boot {
  say(text: string, value?: string | number): string;
  explain(error: Error): string;
  loadModule(name: string): Promise<{ module: WebAssembly.Module }>;
  courseFragment?: string;
  draftLink?: string;
  previewLessons(): Promise<void>;
  fetchLessons(file?: string): Promise<Uint8Array>;
  fetchDrills(): Promise<Uint8Array>;
  fetchFaults(): Promise<Uint8Array>;
  fetchLibrary(): Promise<Uint8Array>;
  fetchPractice(): Promise<Uint8Array>;
  storeUpload(upload: [string, Uint8Array]): Promise<void>;
}
