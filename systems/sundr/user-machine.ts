/** A user's machine. It passes the applications' requests to the SUNDR client, one at a time. */
import type { Env } from '../../sim/index.ts';
import type { SundrClient } from './contract.ts';
import type { SundrEvent } from './server.ts';

/**
 * An application's request to fetch or modify a file. `number` is a sequence number, which stays
 * the same if the request is retried.
 */
export type FileRequest = { readonly number: number; readonly name: string } & (
  | { readonly op: 'fetch'; readonly owner: string }
  | { readonly op: 'modify'; readonly content: string }
);

/**
 * The result of a request. The status `unknown` means that the machine crashed during the
 * operation, which may have taken effect. `alarm` means that the server was caught lying.
 */
export type FileResult =
  | { readonly status: 'ok'; readonly content: string }
  | { readonly status: 'unknown' | 'alarm' };

interface MachineState {
  /** The last request of each application, and its result. */
  readonly last: Record<string, { readonly number: number; readonly result: FileResult }>;
  isAlarmed: boolean;
}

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
    const { name } = request;
    if (request.op === 'modify') {
      report({ type: 'started', write: { name, content: request.content } });
      await client.modify(name, request.content);
      report({ type: 'modified' });
      return { status: 'ok', content: '' };
    }
    report({ type: 'started' });
    const content = await client.fetch(request.owner, name);
    report({ type: 'fetched', owner: request.owner, name, content });
    return { status: 'ok', content };
  };
  const raiseAlarm = (error: unknown): FileResult => {
    // Compare the name, because the client may have been bundled with its own copy of the class.
    if (!(error instanceof Error) || error.name !== 'ServerMisbehaved') throw error;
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
