/** The web worker that runs simulations. The build pairs it with the code of one system. */
import './no-eval.ts';
import type { Pack } from '../../../framework/pack/pack.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import type { Platform } from '../../../framework/harness/job/job.ts';
import { handleRequest } from '../../../framework/report/live/handle-request.ts';
import type { WorkerRequest } from '../../../framework/report/live/protocol.ts';
import { browserHost } from './browser-host.ts';

// Capture these globals now, because the simulator replaces them while a simulation runs.
const post = postMessage.bind(globalThis);
const host = browserHost();
const clockMs = performance.now.bind(performance);

/** Starts to handle the page's requests to simulate the system that `pack` defines. */
export function serve(pack: Pack): void {
  const platform: Platform = { host, clockMs };
  const registry = new Registry([pack]);
  addEventListener('message', ({ data }: MessageEvent<WorkerRequest>) => {
    handleRequest(registry, data, platform).then(
      (reply) => post(reply, { transfer: reply.kind === 'run' ? [reply.page.buffer] : [] }),
      (error: unknown) => {
        post({ kind: 'error', message: error instanceof Error ? error.message : String(error) });
      },
    );
  });
}
