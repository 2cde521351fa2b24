/** Loads the host's classes of the Fetch API, before any run can replace the globals they use. */
import { promiseHooks } from 'node:v8';

// Node 20 also starts to load the HTTP parser of its own `fetch`, and does not handle a failure.
// That parser is WebAssembly, which fails under `ulimit -v`. No simulated request needs it.
const started: Promise<unknown>[] = [];
const stopCollecting = promiseHooks.onInit((promise) => started.push(promise)) as () => void;
const { Request, Response, Headers, FormData } = globalThis;
stopCollecting();
for (const promise of started) promise.catch(() => {});

export const fetchClasses: Pick<
  typeof globalThis,
  'Request' | 'Response' | 'Headers' | 'FormData'
> = { Request, Response, Headers, FormData };
