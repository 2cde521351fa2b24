/** Makes Vitest's assertions work in a run, both in a test and under the `faultlab` command. */
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isGuarded } from '../../../sim/guard/guard.ts';
import { libraryAssertions, RunnerFeatureError } from '../../harness/run/library-assertions.ts';
import { UserCodeError } from '../../common/user-code-error.ts';

interface AssertionContext {
  readonly soft?: boolean;
  readonly poll?: boolean;
}

/** The parts of the module `vitest` that are used here. */
export interface VitestModule {
  readonly vi: object;
  readonly expect: { setState(state: object): void };
  readonly chai: {
    readonly util: { flag(assertion: object, name: string, value?: unknown): unknown };
    readonly Assertion: {
      readonly prototype: { withContext?(context: AssertionContext): unknown };
    };
  };
}

/** The exports that work without a test. */
const STANDALONE = ['assert', 'assertType', 'chai', 'expect', 'expectTypeOf'];

/** The members of `vi` that act on Vitest's modules, or on the host's clock and globals. */
const NEEDS_RUNNER = /^(mock$|unmock|do|import|stub|wait|useFakeTimers|setSystemTime)/;

/** Returns the copy of Vitest that a folder's files would import, if there is one. */
export function installedVitest(folder: string): { version: string; entry: string } | undefined {
  try {
    const require = createRequire(join(folder, 'index.js'));
    const file = require.resolve('vitest/package.json');
    const { version, module } = require(file) as { version: string; module: string };
    return { version, entry: join(dirname(file), module) };
  } catch {
    return undefined;
  }
}

/** Returns the module of the Vitest that runs this thread, if any. */
export function runningVitest(): VitestModule | undefined {
  if (!('__vitest_worker__' in globalThis)) return undefined;
  return Reflect.get(globalThis, '__vitest_index__') as VitestModule | undefined;
}

/**
 * Returns the module `vitest` for a bundle. Functions that need the runner throw if called.
 * @throws UserCodeError if Vitest is not installed
 */
export async function vitestForBundle(folder: string): Promise<object> {
  const vitest = runningVitest() ?? (await importVitest(folder));
  adaptAssertions(vitest);
  const vi = withRefusals(vitest.vi, 'vi.', (name) => NEEDS_RUNNER.test(name));
  return { ...withRefusals(vitest, '', (name) => !STANDALONE.includes(name)), vi, vitest: vi };
}

async function importVitest(folder: string): Promise<VitestModule> {
  const { entry } = installedVitest(folder) ?? {};
  if (entry === undefined) throw new UserCodeError(`"vitest" is not installed in ${folder}`);
  const vitest = (await import(pathToFileURL(entry).href)) as VitestModule;
  // Custom matchers copy this state, whose getter throws outside a test.
  vitest.expect.setState({ testPath: undefined });
  return vitest;
}

function withRefusals(
  exported: object,
  prefix: string,
  isRefused: (name: string) => boolean,
): object {
  const refusals = Object.keys(exported)
    .filter(isRefused)
    .map((name) => {
      const refuse = (): never => {
        throw new RunnerFeatureError(
          `Vitest's ${prefix}${name}() does not work in a file that Faultlab loads; ` +
            'keep tests and mocks in one file, and the scenario in another',
        );
      };
      // The proxy also rejects the variants of a function, such as `test.each`.
      return [name, new Proxy(refuse, { get: refuse })] as const;
    });
  return { ...exported, ...Object.fromEntries(refusals) };
}

const adapted = new WeakSet<object>();

/** Makes the soft assertions of a run end it like any other. */
export function adaptAssertions({ chai }: VitestModule): void {
  const { prototype } = chai.Assertion;
  const { withContext } = prototype;
  if (adapted.has(prototype) || withContext === undefined) return;
  adapted.add(prototype);
  prototype.withContext = function (context) {
    if (!isGuarded()) return withContext.call(this, context);
    if (context.poll === true)
      throw new RunnerFeatureError(
        'expect.poll waits in real time; poll in a loop that sleeps in virtual time',
      );
    return withContext.call(this, { ...context, soft: false });
  };
  // A test waits for each of its asynchronous assertions, but the promises of a node never settle
  // once it has crashed or its run has ended. These two members therefore must not see the test.
  for (const name of ['resolves', 'rejects']) {
    interceptGetter(prototype, name, (read, assertion) => {
      if (!isGuarded()) return read();
      const test = chai.util.flag(assertion, 'vitest-test');
      chai.util.flag(assertion, 'vitest-test', undefined);
      const matchers = read();
      chai.util.flag(assertion, 'vitest-test', test);
      // Vitest takes a failure's stack from this error, which must start at the caller.
      const { get } = Object.getOwnPropertyDescriptor(prototype, name)!;
      Error.captureStackTrace(Object(chai.util.flag(assertion, 'error')) as object, get);
      return reportingPromises(matchers as object);
    });
  }
}

/** Wraps the matchers of `resolves` or `rejects`, so that `onAsync` gets each one's promise. */
function reportingPromises(matchers: object): object {
  return new Proxy(matchers, {
    get(_, name, wrapper): unknown {
      const member: unknown = Reflect.get(matchers, name);
      // A modifier, such as `not`, returns the same matchers.
      if (typeof member !== 'function') return member === matchers ? wrapper : member;
      return (...args: unknown[]): unknown => {
        const promise = Reflect.apply(member, matchers, args) as Promise<unknown>;
        return libraryAssertions.onAsync?.(promise) ?? promise;
      };
    },
  });
}

/** Lets `intercept` handle each read of a property. */
function interceptGetter(
  prototype: object,
  name: string,
  intercept: (read: () => unknown, owner: object) => unknown,
): void {
  const original = Object.create(null, {
    [name]: Object.getOwnPropertyDescriptor(prototype, name) ?? {},
  }) as object;
  Object.defineProperty(prototype, name, {
    get(this: object): unknown {
      const read = (): unknown => Reflect.get(original, name, this);
      return intercept(read, this);
    },
  });
}
