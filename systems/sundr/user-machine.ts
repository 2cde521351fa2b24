/** A user's machine. It passes the applications' requests to the SUNDR client, one at a time. */
import type { Env } from '../../sim/index.ts';
import { ServerMisbehaved, type SundrClient } from './contract.ts';
import type { SundrEvent } from './server.ts';

/**
 * An application's request to fetch or modify a file. It has no file name, because each user has
 * only one file. `number` is a sequence number, which stays the same if the request is retried.
 */
export type FileRequest = { readonly number: number } & (
  | { readonly op: 'fetch'; readonly owner: string }
  | { readonly op: 'modify'; readonly content: string }
);

/**
 * The result of a request. The status `unknown` means that the machine crashed during the
 * operation, which may have taken effect. `alarm` means that the server was caught lying.
 */
export type FileResult =
  { readonly status: 'ok'; readonly content: string } | { readonly status: 'unknown' | 'alarm' };

interface MachineState {
  /** The last request of each application, and its result. */
  readonly last: Record<string, { readonly number: number; readonly result: FileResult }>;
  isAlarmed: boolean;
}

const FILE_NAME = 'notes';

/** Serves the RPC `run`, which executes each request at most once. */
export function serveUser(
  env: Env,
  client: SundrClient,
  report: (event: SundrEvent) => void,
): void {
  const state = env.disk.load<MachineState>('machine', { last: {}, isAlarmed: false });
  const mutex = env.mutex();
  const record = (application: string, number: number, result: FileResult): void => {
    state.last[application] = { number, result };
    env.disk.save('machine', JSON.stringify(state));
  };
  const execute = async (request: FileRequest): Promise<FileResult> => {
    report({ type: 'started' });
    if (request.op === 'modify') {
      await client.modify(FILE_NAME, request.content);
      report({ type: 'modified' });
      return { status: 'ok', content: '' };
    }
    const content = await client.fetch(request.owner, FILE_NAME);
    report({ type: 'fetched', owner: request.owner, name: FILE_NAME, content });
    return { status: 'ok', content };
  };
  const raiseAlarm = (error: unknown): FileResult => {
    if (!(error instanceof ServerMisbehaved)) throw error;
    state.isAlarmed = true;
    env.show({ alarm: error.message });
    report({ type: 'alarm', reason: error.message });
    return { status: 'alarm' };
  };
  env.serve({
    async run(request: FileRequest, application): Promise<FileResult> {
      await mutex.lock();
      if (request.number > (state.last[application]?.number ?? 0)) {
        record(application, request.number, { status: 'unknown' });
        const result: FileResult = state.isAlarmed
          ? { status: 'alarm' }
          : await execute(request).catch(raiseAlarm);
        record(application, request.number, result);
      }
      mutex.unlock();
      return state.last[application]!.result;
    },
  });
}
