/** The two places where a page's simulations run: a web worker, or the process that serves it. */
import {
  REQUEST_PATH,
  type FrameRequest,
  type LocalRequest,
  type RunReply,
  type WorkerReply,
  type WorkerRequest,
} from '../../../framework/report/live/protocol.ts';

/** Carries one request at a time to a simulator. */
export interface Channel {
  /** Never rejects. A failure is an error reply. */
  send(request: WorkerRequest): Promise<WorkerReply>;
  /** Ends the current request, whose reply is then ignored. The channel can be used again. */
  terminate(): void;
}

/** The wall-clock time limit for one simulation in a web worker, in ms. */
const TIMEOUT_MS = 30_000;

/** Runs simulations in a web worker. */
export class WorkerChannel implements Channel {
  private readonly load: () => Promise<readonly string[]>;
  private source: Blob | undefined = undefined;
  private worker: Worker | undefined = undefined;
  private url = '';
  private timer = 0;
  private terminations = 0;
  private settle: (reply: WorkerReply) => void = () => {};

  /** @param load returns the parts of the worker's source code; called on the first request */
  constructor(load: () => Promise<readonly string[]>) {
    this.load = load;
  }

  async send(request: WorkerRequest): Promise<WorkerReply> {
    const { terminations } = this;
    try {
      this.source ??= new Blob([...(await this.load())], { type: 'text/javascript' });
    } catch (error) {
      return failure(`The simulator could not be loaded: ${(error as Error).message}.`);
    }
    // The request may have been cancelled while the code was loading.
    if (terminations !== this.terminations) return failure('');
    this.worker ??= this.start(this.source);
    this.timer = window.setTimeout(() => {
      this.fail(`This run took more than ${TIMEOUT_MS / 1000} s and was stopped.`);
    }, TIMEOUT_MS);
    this.worker.postMessage(request);
    return await new Promise((resolve) => (this.settle = resolve));
  }

  terminate(): void {
    this.terminations++;
    clearTimeout(this.timer);
    this.worker?.terminate();
    this.worker = undefined;
    URL.revokeObjectURL(this.url);
  }

  private fail(message: string): void {
    this.terminate();
    this.settle(failure(message));
  }

  private start(source: Blob): Worker {
    this.url = URL.createObjectURL(source);
    const worker = new Worker(this.url);
    worker.addEventListener('message', ({ data }: MessageEvent<WorkerReply>) => {
      clearTimeout(this.timer);
      this.settle(data);
    });
    worker.addEventListener('error', (event) => {
      event.preventDefault();
      this.fail(`The simulator crashed: ${event.message || 'no reason was given'}.`);
    });
    return worker;
  }
}

export const DISCONNECTED =
  'The command that runs your code has stopped. Start it again to change this run.';

/** Runs a user's code in the process that serves the page. That process enforces the limits. */
export class LocalChannel implements Channel {
  private readonly system: string;
  private current = new AbortController();

  constructor(system: string) {
    this.system = system;
  }

  async send(request: WorkerRequest): Promise<WorkerReply> {
    this.current = new AbortController();
    const body: LocalRequest = { system: this.system, request };
    try {
      const reply = (await post(REQUEST_PATH, body, this.current.signal)) as
        | Exclude<WorkerReply, RunReply>
        | (Omit<RunReply, 'page'> & { readonly page: string | Uint8Array });
      if (reply.kind !== 'run') return reply;
      const { page } = reply;
      return { ...reply, page: typeof page === 'string' ? Uint8Array.fromBase64(page) : page };
    } catch {
      return failure(DISCONNECTED);
    }
  }

  terminate(): void {
    this.current.abort();
  }
}

let isFramed = false;

/** Makes {@link post} send its requests to the page around this one. */
export function postToParent(): void {
  isFramed = true;
}

function askParent(request: FrameRequest): Promise<unknown> {
  if (window.parent === window) return Promise.reject(new Error('the page is not in a frame'));
  const { port1, port2 } = new MessageChannel();
  window.parent.postMessage(request, location.origin, [port2]);
  return new Promise((resolve) => {
    port1.addEventListener('message', ({ data }) => resolve(data));
    port1.start();
  });
}

/** Sends JSON to the process that serves the page, and returns the JSON of its reply. */
export async function post(
  path: string,
  body: unknown,
  signal: AbortSignal | null = null,
): Promise<unknown> {
  if (isFramed) return await askParent({ path, body });
  // With the page's own referrer policy, a browser may hide the origin, which the process checks.
  const init = { method: 'POST', referrerPolicy: 'same-origin', signal } as const;
  return await (await fetch(path, { ...init, body: JSON.stringify(body) })).json();
}

function failure(message: string): WorkerReply {
  return { kind: 'error', message };
}
