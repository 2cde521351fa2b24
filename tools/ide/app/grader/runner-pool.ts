/** Shares the workers that run the student's code, and stops those that hang. */
import { UserCodeError } from '../../../../framework/common/user-code-error.ts';
import type { LiveEvent } from '../reports.ts';
import { Remote } from '../rpc.ts';
import type { RunnerMethods } from '../runner/runner.ts';

/** A worker that is silent for this long is ended, in ms. Loops are stopped much sooner. */
const MAX_SILENCE_MS = 60_000;

/** A worker that has not reacted to a cancellation after this long is ended, in ms. */
const MAX_CANCEL_MS = 1000;

export type Runner = Remote<RunnerMethods, 'alive' | LiveEvent>;

interface Slot {
  readonly runner: Runner;
  isBusy: boolean;
  /** The timer that ends the worker. */
  timer: number;
  onEvent?: ((event: LiveEvent) => void) | undefined;
}

export class RunnerPool {
  readonly size: number;
  private readonly slots: readonly Slot[];
  private readonly waiting: { readonly only: Slot | undefined; start(slot: Slot): void }[] = [];

  constructor(url: string, size: number) {
    this.size = size;
    this.slots = Array.from({ length: size }, () => {
      const onMessage = (event: 'alive' | LiveEvent): void => {
        // Printing is no progress, because code that hangs may print too.
        if (event !== 'alive') slot.onEvent?.(event);
        else if (slot.isBusy) watchSilence(slot);
      };
      const slot: Slot = { runner: new Remote(url, onMessage), isBusy: false, timer: 0 };
      return slot;
    });
  }

  get idle(): number {
    return this.slots.filter(({ isBusy }) => !isBusy).length;
  }

  /** Starts the workers, so that the first test need not wait for their code. */
  async warmUp(): Promise<void> {
    await Promise.all(this.slots.map(({ runner }) => runner.call('setCancelled', false)));
  }

  /**
   * Lends a worker to `work`, which is cancelled if `signal` aborts.
   * @param options.isPinned true for the first worker, ahead of other work. It keeps the last
   * recording
   * @param options.onEvent receives the output and the position of a run
   */
  async use<T>(
    signal: AbortSignal,
    work: (runner: Runner) => Promise<T>,
    { isPinned, onEvent }: { readonly isPinned?: boolean } & Pick<Slot, 'onEvent'> = {},
  ): Promise<T> {
    const slot = await this.acquire(isPinned === true ? this.slots[0] : undefined);
    slot.onEvent = onEvent;
    const { runner } = slot;
    let deadline = 0;
    const setCancelled = (value: boolean): void =>
      void runner.call('setCancelled', value).catch(() => {});
    const cancel = (): void => {
      setCancelled(true);
      deadline = setTimeout(() => runner.terminate(signal.reason as Error), MAX_CANCEL_MS);
    };
    signal.addEventListener('abort', cancel);
    watchSilence(slot);
    try {
      signal.throwIfAborted();
      return await work(runner).finally(() => signal.throwIfAborted());
    } finally {
      signal.removeEventListener('abort', cancel);
      clearTimeout(deadline);
      if (deadline !== 0) setCancelled(false);
      this.release(slot);
    }
  }

  private acquire(only: Slot | undefined): Promise<Slot> {
    const free = (only ? [only] : this.slots).find(({ isBusy }) => !isBusy);
    if (free !== undefined) return Promise.resolve(Object.assign(free, { isBusy: true }));
    return new Promise((start) => this.waiting[only ? 'unshift' : 'push']({ only, start }));
  }

  private release(slot: Slot): void {
    clearTimeout(slot.timer);
    const index = this.waiting.findIndex(({ only = slot }) => only === slot);
    if (index < 0) slot.isBusy = false;
    else this.waiting.splice(index, 1)[0]!.start(slot);
  }
}

function watchSilence(slot: Slot): void {
  clearTimeout(slot.timer);
  const message = `A run was stopped, because it made no progress for ${MAX_SILENCE_MS / 1000} s.`;
  slot.timer = setTimeout(() => slot.runner.terminate(new UserCodeError(message)), MAX_SILENCE_MS);
}
