/** The pure functions of the host's `node:util`, and those that read or print through a process. */
import host from 'node:util';
import { getCallSites } from '../runtime/stack-traces.ts';
import { currentProcess } from '../runtime/current.ts';
import { simulateModule } from '../runtime/unsupported.ts';
import { debounce, throttle } from './rate-limits.ts';

const PURE = (
  'callbackify promisify inherits format formatWithOptions inspect types diff parseEnv aborted ' +
  'getSystemErrorMap getSystemErrorName getSystemErrorMessage convertProcessSignalToExitCode ' +
  'transferableAbortSignal transferableAbortController ' +
  'stripVTControlCharacters toUSVString TextDecoder TextEncoder MIMEType MIMEParams ' +
  'markPromiseAsHandled isDeepStrictEqual isPartialDeepStrictEqual isArray'
).split(' ');

const debuglog = (): unknown => Object.assign(() => {}, { enabled: false });

export const util: object = simulateModule(
  'util',
  host,
  {
    ...Object.fromEntries(Object.entries(host).filter(([name]) => name.startsWith('_'))),
    deprecate: (deprecated: unknown) => deprecated,
    debug: debuglog,
    debuglog,
    parseArgs: (config?: host.ParseArgsConfig) =>
      host.parseArgs({ args: currentProcess().launch?.argv.slice(1) ?? [], ...config }),
    // No simulated stream is a terminal, whatever the host's output is.
    styleText(format: host.InspectColor, text: string, options?: { validateStream?: boolean }) {
      const styled = host.styleText(format, text, { validateStream: false });
      return options?.validateStream === false ? styled : text;
    },
    getCallSites,
    // Early releases of Node.js 26 lack these.
    ...('throttle' in host && { debounce, throttle }),
  },
  PURE,
);
