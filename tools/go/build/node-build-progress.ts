/** Tells the command's progress line how far a long build has got, from any thread. */
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { BroadcastChannel } from 'node:worker_threads';

const CHANNEL = 'faultlab-go-build';

/** The time between two reports, in ms. A shorter build reports nothing. */
const REPORT_MS = 3000;

/** One invocation of Go's compiler. */
export interface WatchedBuild {
  /** The words after "compiling" in the progress line, for example `for the race detector`. */
  readonly purpose: string;
  /** The value of GOTMPDIR. */
  readonly workFolder: string;
  /** Returns the output of `go list -deps`. It is called only during a long build. */
  listPackages(): Promise<string>;
}

/** Calls `listener` with the state of each long build, and with undefined once it has ended. */
export function onBuildProgress(listener: (text: string | undefined) => void): () => void {
  const channel = new BroadcastChannel(CHANNEL);
  // oxlint-disable-next-line unicorn/prefer-add-event-listener -- Node's types lack that method.
  channel.onmessage = (event) => listener((event as { data: { text?: string } }).data.text);
  channel.unref();
  return () => channel.close();
}

/** Reports the progress of a build until `running` settles, and returns its result. */
export async function withProgress<T>(build: WatchedBuild, running: Promise<T>): Promise<T> {
  let channel: BroadcastChannel | undefined;
  let total = 0;
  let elapsedMs = 0;
  const count = (list: string): void => void (total = list.trim().split('\n').length);
  const timer = setInterval(() => {
    elapsedMs += REPORT_MS;
    if (channel === undefined) build.listPackages().then(count, () => {});
    channel ??= new BroadcastChannel(CHANNEL);
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- This is no window.
    channel.postMessage({ text: describe(build, total, elapsedMs) });
  }, REPORT_MS);
  try {
    return await running;
  } finally {
    clearInterval(timer);
    // oxlint-disable-next-line unicorn/require-post-message-target-origin
    channel?.postMessage({});
    channel?.close();
  }
}

function describe({ purpose, workFolder }: WatchedBuild, total: number, elapsedMs: number): string {
  const started = startedPackages(workFolder);
  if (started === 0 || started >= total) return `compiling ${purpose}`;
  const text = `compiling ${purpose}: package ${started} of at most ${total}`;
  // Go skips the packages that an earlier build has compiled, so the first few give no rate.
  if (started < total / 4) return text;
  const leftS = Math.ceil(((total - started) / started) * (elapsedMs / 1000));
  return `${text}, about ${leftS} s left`;
}

/** Go creates a folder for each package that it starts to compile, and keeps it until the end. */
function startedPackages(workFolder: string): number {
  try {
    const own = readdirSync(workFolder).find((name) => name.startsWith('go-build'));
    return own === undefined ? 0 : readdirSync(path.join(workFolder, own)).length;
  } catch {
    return 0;
  }
}
