/** Finds and flips the switches that turn a solution's logging on, without moving any line. */
import { maskCommentsAndLiterals } from './source-text.ts';

/** A constant, variable or environment variable, and the value that turns the logging on. */
export interface LogSwitch {
  readonly name: string;
  readonly value: string;
  /** The file that declares or reads the switch, relative to the root of the labs. */
  readonly file: string;
  readonly isEnvironment: boolean;
}

/** Matches the usual names, such as `Debug`, `RAFT_DEBUG`, `VERBOSE` and `enableLog`. */
const USUAL_NAMES: readonly RegExp[] = [
  /debug|verbos|^dbg$/i,
  /^(enable|is|use|do)_?(log(s|ging)?|trace|tracing|print)$/i,
  /^(log(s|ging)?|trace|print)_?(on|enabled?)$/i,
];

/** Matches the names of switches that turn the logging off, such as `noDebug`. */
const NEGATED_NAME = /^(no|disable)|(off|disabled?)$/i;

/** Matches a declaration with its keyword, or an entry of a block of declarations. */
const DECLARATION =
  /^([ \t]*(?:(const|var)[ \t]+)?(\w+)(?:[ \t]+\w+)?[ \t]*=[ \t]*)([\w.-]+)[ \t\r]*$/gm;

const ENVIRONMENT_READ = /\b(?:Getenv|LookupEnv)\("(\w+)"\)/g;

/**
 * Returns the switches of one file that are off.
 * @param wanted `NAME` or `NAME=VALUE`. Default: every switch with a usual name
 */
export function logSwitchesIn(file: string, source: string, wanted?: string): LogSwitch[] {
  const [only, given] = /^([^=]*)(?:=(.*))?$/.exec(wanted ?? '')?.slice(1) ?? [];
  const isSwitch = (name: string): boolean =>
    wanted === undefined
      ? USUAL_NAMES.some((usual) => usual.test(name)) && !NEGATED_NAME.test(name)
      : name === only;
  const declared = declarationsIn(source).flatMap(([, , keyword, name, now]): LogSwitch[] => {
    // A block with numbers usually lists the levels of logging, of which one is called Debug.
    const isOff = now === 'false' || (now === '0' && (keyword ?? wanted) !== undefined);
    const value = given ?? (now === 'false' ? 'true' : '1');
    return isSwitch(name!) && (isOff || given !== undefined)
      ? [{ name: name!, value, file, isEnvironment: false }]
      : [];
  });
  const read = new Set([...source.matchAll(ENVIRONMENT_READ)].map(([, name]) => name!));
  const variables = [...read].filter(isSwitch);
  return [
    ...declared,
    ...variables.map((name) => ({ name, value: given ?? '1', file, isEnvironment: true })),
  ];
}

/** Returns the source of a file with its switches on. */
export function withSwitchesOn(
  source: string,
  file: string,
  switches: readonly LogSwitch[] = [],
): string {
  const own = switches.filter((one) => one.file === file && !one.isEnvironment);
  if (own.length === 0) return source;
  return declarationsIn(source).reduceRight((text, { 1: start, 3: name, 4: now, index }) => {
    const { value = now! } = own.find((one) => one.name === name) ?? {};
    const at = index + start!.length;
    return text.slice(0, at) + value + text.slice(at + now!.length);
  }, source);
}

/** Returns the environment variables among the switches. */
export function switchVariables(switches: readonly LogSwitch[] = []): Record<string, string> {
  const variables = switches.filter(({ isEnvironment }) => isEnvironment);
  return Object.fromEntries(variables.map(({ name, value }) => [name, value]));
}

/** Lists the declarations with a plain value outside of all functions. */
function declarationsIn(source: string): RegExpExecArray[] {
  const code = maskCommentsAndLiterals(source);
  const isTopLevel = ({ index }: RegExpExecArray): boolean => {
    const before = code.slice(0, index);
    return before.split('{').length === before.split('}').length;
  };
  return [...code.matchAll(DECLARATION)].filter(isTopLevel);
}
