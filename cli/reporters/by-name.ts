import { UsageError } from '../terminal/errors.ts';
import { defaultReporter } from './default.ts';
import { dotReporter } from './dot.ts';
import { githubReporter } from './github.ts';
import { htmlReporter } from './html.ts';
import { junitReporter } from './junit.ts';
import { together, type Reporter } from './reporter.ts';
import { printJson } from '../terminal/output.ts';

/** The reporters that print to stdout. Only one can be active. */
const PRINTING: Readonly<Record<string, () => Reporter>> = {
  default: defaultReporter,
  dot: dotReporter,
  json: jsonReporter,
  github: githubReporter,
};

/** The reporters that write a file. */
const WRITING: Readonly<Record<string, (file: string) => Reporter>> = {
  junit: junitReporter,
  html: htmlReporter,
};

export interface ReporterOptions {
  readonly reporter?: readonly string[] | undefined;
  readonly json?: boolean | undefined;
}

/**
 * Combines the requested reporters: one that prints, and any number that write files.
 * @throws UsageError
 */
export function reporterOf({ reporter: words = [], json = false }: ReporterOptions): Reporter {
  const all = json ? [...words, 'json'] : words;
  const printing = all.filter((word) => !word.includes('=')).map(printer);
  const writing = all.filter((word) => word.includes('=')).map(writer);
  if (printing.length > 1) {
    const names = all.filter((word) => !word.includes('=')).join(' and ');
    throw new UsageError(`--reporter: only one reporter can print, but got ${names}`);
  }
  return together([...(printing.length === 0 ? [defaultReporter()] : printing), ...writing]);
}

function printer(name: string): Reporter {
  const make = Object.hasOwn(PRINTING, name) ? PRINTING[name] : undefined;
  if (make !== undefined) return make();
  if (Object.hasOwn(WRITING, name)) {
    throw new UsageError(`--reporter ${name} needs a file: ${name}=FILE`);
  }
  throw unknown(name);
}

function writer(word: string): Reporter {
  const at = word.indexOf('=');
  const [name, file] = [word.slice(0, at), word.slice(at + 1)];
  const make = Object.hasOwn(WRITING, name) ? WRITING[name] : undefined;
  if (make === undefined && Object.hasOwn(PRINTING, name)) {
    throw new UsageError(`--reporter ${name} prints to standard output and takes no file`);
  }
  if (make === undefined) throw unknown(name);
  if (file === '') throw new UsageError(`--reporter ${name} needs a file: ${name}=FILE`);
  return make(file);
}

function unknown(name: string): UsageError {
  const known = [...Object.keys(PRINTING), ...Object.keys(WRITING).map((one) => `${one}=FILE`)];
  return new UsageError(
    `--reporter: unknown reporter "${name}"; choose one of ${known.join(', ')}`,
  );
}

/** Prints one line of JSON per seed, and one for the summary. */
function jsonReporter(): Reporter {
  return {
    result: (result) => printJson(result),
    end: ({ summary }) => printJson({ summary }),
  };
}
