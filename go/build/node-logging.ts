/** Turns a solution's own logging on for one build, without changing its files. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { UsageError } from '../../harness/judge/usage-error.ts';
import { roleOf } from '../course/course-packages.ts';
import { logSwitchesIn, type LogSwitch } from './log-switches.ts';
import { sourcesOf, type LabModule } from './node-module.ts';

/**
 * Returns the switches of a solution's logging.
 * @param wanted `NAME` or `NAME=VALUE`. Default: every switch with a usual name
 */
export function findLogSwitches(module: LabModule, wanted?: string): LogSwitch[] {
  return sourcesOf(module)
    .filter((file) => roleOf(file) === 'solution')
    .flatMap((file) =>
      logSwitchesIn(file, readFileSync(path.join(module.root, file), 'utf8'), wanted),
    )
    .filter(
      ({ name, isEnvironment }) => !isEnvironment || wanted !== undefined || !process.env[name],
    );
}

/**
 * Returns a module whose builds have the logging on.
 * @param log the value of `--log`
 * @throws UsageError if `log` names a switch that the solution lacks
 */
export function withLogging(module: LabModule, log: string | true): LabModule {
  const logSwitches = findLogSwitches(module, log === true ? undefined : log);
  if (log === true || logSwitches.length > 0) return { ...module, logSwitches };
  const [value, advice] = log.includes('=')
    ? ['a number, a name, true or false as its value', 'Turn the logging on in your code.']
    : ['the value false or 0', 'To replace another value, use --log NAME=VALUE.'];
  throw new UsageError(
    `--log ${log}: no file of your solution declares this name with ${value}, or reads it with ` +
      `os.Getenv. ${advice}`,
  );
}

/** Says which switches a build has turned on, or how to name one. */
export function describeLogging(logSwitches: readonly LogSwitch[]): string {
  if (logSwitches.length === 0) {
    return (
      'No switch such as "const Debug = false" was found. If your logging is off, name its ' +
      'constant or environment variable with --log NAME or --log NAME=VALUE.'
    );
  }
  const settings = logSwitches.map(({ name, value, file, isEnvironment }) =>
    isEnvironment ? `${name}=${value}` : `${name}=${value} (${file})`,
  );
  // The skeleton declares Debug in several labs, so these switches may not control the user's log.
  return (
    `This run has ${[...new Set(settings)].join(', ')}. ` +
    'To set another switch, use --log NAME or --log NAME=VALUE.'
  );
}
