/** Turns a solution's own logging on for one build, without changing its files. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { roleOf, TEST_PACKAGES } from './course-packages.ts';
import { logSwitchesIn, switchVariables, type LogSwitch } from './log-switches.ts';
import { sourcesOf, type LabModule } from './node-module.ts';

/**
 * Returns the switches of a solution's logging.
 * @param wanted `NAME` or `NAME=VALUE`. Default: every switch with a usual name
 */
function findLogSwitches(module: LabModule, wanted?: string): LogSwitch[] {
  return sourcesOf(module)
    .filter((file) => roleOf(file) === 'solution')
    .flatMap((file) =>
      logSwitchesIn(file, readFileSync(path.join(module.root, file), 'utf8'), wanted),
    )
    .filter(
      ({ name, isEnvironment }) => !isEnvironment || wanted !== undefined || !process.env[name],
    );
}

/** The switches that a value of `--log` selects. */
export class LogChoice {
  /** The candidates in all packages. */
  readonly switches: readonly LogSwitch[];
  private readonly module: LabModule;
  private readonly packages: string[] = [];
  private readonly named: readonly LogSwitch[];

  /**
   * @param log true, or a list with commas: any packages, and then at most one `NAME[=VALUE]`
   * @throws UsageError if `log` names a package or a switch that the solution lacks
   */
  constructor(module: LabModule, log: string | true) {
    this.module = module;
    const items = log === true ? [] : log.split(',');
    const known = new Set(sourcesOf(module).flatMap(packageNamesOf));
    while (known.has(items[0] ?? '')) this.packages.push(items.shift()!);
    const wanted = items.length === 0 ? undefined : items.join(',');
    this.named = wanted === undefined ? [] : findLogSwitches(module, wanted);
    if (wanted !== undefined && this.named.length === 0) throw unknownSwitch(wanted);
    const usual = findLogSwitches(module).filter(
      (one) =>
        wanted === undefined ||
        (this.isAdded(one) && !this.named.some(({ name }) => name === one.name)),
    );
    this.switches = [...this.named, ...usual];
  }

  /**
   * Returns a module whose builds log in one lab, in the added packages, and in the packages that
   * belong to no lab. A named switch that none of these has is set wherever it is.
   */
  moduleFor(lab: number): LabModule {
    const own = this.switches.filter(
      (one) => (labOf(one.file) ?? lab) === lab || this.isAdded(one),
    );
    const others = this.named.some((one) => own.includes(one)) ? [] : this.named;
    return { ...this.module, logSwitches: [...own, ...others] };
  }

  private isAdded({ file }: LogSwitch): boolean {
    return packageNamesOf(file).some((name) => this.packages.includes(name));
  }
}

function labOf(file: string): number | undefined {
  return TEST_PACKAGES.find(({ folder }) => file.startsWith(`${folder}/`))?.lab;
}

/** Returns the names that select a lab's file, such as `kvraft1/rsm`, `kvraft` and `rsm`. */
function packageNamesOf(file: string): string[] {
  if (labOf(file) === undefined) return [];
  const folder = path.posix.dirname(file);
  return [folder, ...folder.split('/').flatMap((name) => [name, name.replace(/1$/, '')])];
}

function unknownSwitch(wanted: string): UsageError {
  const [value, advice] = wanted.includes('=')
    ? ['a number, a name, true or false as its value', 'Turn the logging on in your code.']
    : ['the value false or 0', 'To replace another value, use --log NAME=VALUE.'];
  return new UsageError(
    `--log ${wanted}: no lab has such a package, and no file of your solution declares this ` +
      `name with ${value}, or reads it with os.Getenv. ${advice}`,
  );
}

/** Says which of some switches a module has turned on, and how to turn on others. */
export function describeLogging(
  switches: readonly LogSwitch[],
  { logSwitches = [] }: LabModule,
): string {
  const variables = switchVariables(logSwitches);
  const isOn = (one: LogSwitch): boolean =>
    one.isEnvironment ? one.name in variables : logSwitches.includes(one);
  const settings = switches
    .filter(isOn)
    .map(({ name, value, file, isEnvironment }) =>
      isEnvironment ? `${name}=${value}` : `${name}=${value} (${file})`,
    );
  const off = switches.filter((one) => !isOn(one)).map(({ file }) => path.posix.dirname(file));
  return [
    settings.length === 0
      ? 'No switch such as "const Debug = false" was found in this lab.'
      : `This run has ${[...new Set(settings)].join(', ')}.`,
    // The skeleton declares Debug in several labs, so that switch may not control the user's log.
    'To set another switch, use --log NAME or --log NAME=VALUE.',
    ...(off.length === 0 ? [] : [`To add lower labs, use --log ${[...new Set(off)].join(',')}.`]),
  ].join(' ');
}
