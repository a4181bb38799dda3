// Types for driving an embedded etcd-lab from another origin. See docs/embedding.md.

declare namespace EtcdLab {
  interface Member {
    name: string;
    id: string;
    cluster_id: string;
    role: 'leader' | 'follower' | 'pre-candidate' | 'candidate' | 'learner';
    status: 'running' | 'stopped' | 'crashed' | 'paused';
    reason: string;
    term: number;
    commit: number;
    applied: number;
    endpoint: string;
    version: string;
    machine: string;
  }

  interface State {
    time_ms: number;
    seed: number | string;
    profile: string;
    branch: string;
    branches: string[];
    end_ms: number;
    held: boolean;
    events: number;
    busy: boolean;
    reading: boolean;
    violations: string[];
    losses: string[];
    members: Member[];
  }

  type Action =
    | { kind: 'stop' | 'kill' | 'start' | 'pause' | 'resume' | 'wipe' | 'trap'; member: string }
    | { kind: 'heal' | 'play' | 'hold' | 'settle' | 'status' }
    | { kind: 'cut'; groups: string[][] }
    | { kind: 'cut-one-way'; from: string[]; to: string[] }
    | { kind: 'upgrade'; member: string; release: string }
    | { kind: 'clock'; machine: string; by_s: number }
    | { kind: 'lose'; machine: string }
    | { kind: 'run'; until_ms: number }
    | { kind: 'speed'; value: number | 'max' | 'auto' }
    | { kind: 'step'; what?: 'event' | 'message' | 'commit' | 'role' | 'election'; back?: boolean }
    | { kind: 'seek'; time_ms: number; branch?: string }
    | { kind: 'wait'; target: string }
    | { kind: 'load'; text: string };

  interface Output {
    /** The terminal: a machine's name, or `NAME:1` for its second terminal. */
    host: string;
    text: string;
  }

  /** Every call waits for the cluster, and rejects if the frame fails or reloads first. */
  interface Calls {
    exec(line: string, options?: { host?: string; console?: number }): Promise<{ code: number; output: string }>;
    interrupt(host?: string): Promise<void>;
    state(): Promise<State>;
    act(action: Action): Promise<string>;
    link(options?: { moment?: boolean }): Promise<string>;
    traceHash(): Promise<string>;
  }

  interface Client extends Calls {
    readonly ready: Promise<void>;
    /** Receives output as it is printed, such as a watch's. */
    onoutput: ((output: Output) => void) | null;
    /** Stops listening to the frame and rejects the pending calls. */
    close(): void;
  }

  /** A message to the frame. `etcdlab` is the protocol's version. */
  interface Request {
    etcdlab: 1;
    id: number | string;
    method: keyof Calls | 'hello' | 'ready';
    args?: unknown[];
  }

  /** A message from the frame. */
  type Message = { etcdlab: 1 } & (
    | { id: number | string; result: unknown }
    | { id: number | string; error: string }
    | { event: 'loading' | 'listening' }
    | { event: 'failed'; error: string }
    | ({ event: 'output' } & Output)
  );
}

/** Defined by embed.js. */
declare var etcdlabEmbed: {
  /** The frame's URL must have the parameter `embed`. */
  connect(frame: HTMLIFrameElement): EtcdLab.Client;
};
