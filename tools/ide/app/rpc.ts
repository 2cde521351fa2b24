/** Calls between the page and its workers. */

type Method = (...args: never[]) => unknown;

type Message<Event> =
  | { readonly id: number; readonly value: unknown }
  | { readonly id: number; readonly error: Pick<Error, 'name' | 'message'> }
  | { readonly event: Event };

// Capture this global now, because the simulator replaces it during a run.
const post = postMessage.bind(globalThis) as (message: unknown) => void;

/** Sends an event from a worker to its {@link Remote}. */
export function emit(event: unknown): void {
  post({ event });
}

/** Makes a worker execute the calls of its {@link Remote}. */
export function serve(methods: Readonly<Record<string, Method>>): void {
  const execute = async (id: number, name: string, args: never[]): Promise<void> => {
    try {
      post({ id, value: await methods[name]!(...args) });
    } catch (error) {
      const { name: kind = 'Error', message = String(error) } = Object(error) as Partial<Error>;
      post({ id, error: { name: kind, message } });
    }
  };
  addEventListener('message', ({ data }: MessageEvent<[number, string, never[]]>) => {
    void execute(...data);
  });
}

/** A worker that has called {@link serve}. It starts on the first call, and after a failure. */
export class Remote<Methods extends Record<keyof Methods, Method>, Event = never> {
  private readonly url: string;
  private readonly onEvent: (event: Event) => void;
  private readonly pending = new Map<number, Record<'resolve' | 'reject', (one: never) => void>>();
  private worker: Worker | undefined;
  private calls = 0;

  constructor(url: string, onEvent: (event: Event) => void = () => {}) {
    this.url = url;
    this.onEvent = onEvent;
  }

  call<Name extends keyof Methods>(
    name: Name,
    ...args: Parameters<Methods[Name]>
  ): Promise<Awaited<ReturnType<Methods[Name]>>> {
    const id = ++this.calls;
    (this.worker ??= this.start()).postMessage([id, name, args]);
    return new Promise((resolve, reject) => this.pending.set(id, { resolve, reject }));
  }

  /** Ends the worker, and rejects its pending calls with `error`. */
  terminate(error: Error): void {
    this.worker?.terminate();
    this.worker = undefined;
    for (const { reject } of this.pending.values()) reject(error as never);
    this.pending.clear();
  }

  private start(): Worker {
    const worker = new Worker(this.url, { type: 'module' });
    worker.addEventListener('message', ({ data }: MessageEvent<Message<Event>>) => {
      if ('event' in data) return this.onEvent(data.event);
      const call = this.pending.get(data.id);
      this.pending.delete(data.id);
      if ('value' in data) call?.resolve(data.value as never);
      else call?.reject(Object.assign(new Error(), data.error) as never);
    });
    worker.addEventListener('error', (event) => {
      event.preventDefault();
      const why = event.message || 'its script could not be loaded. Check your connection';
      this.terminate(new Error(`A worker of this page has stopped: ${why}.`));
    });
    return worker;
  }
}
