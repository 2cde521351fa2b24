/** Sets breakpoints in the user's files, through V8's inspector on the current thread. */
import { Session, type Debugger } from 'node:inspector';
import { fileURLToPath } from 'node:url';
import { eachMapping, isIgnored, originalPositionFor, TraceMap } from '@jridgewell/trace-mapping';
import { isInBundle } from '../user-code/user-code.ts';

export { locateAllBundles } from '../../nodejs/load/editor-breakpoints.ts';

/** A 0-based position in a bundle. It is the same in every process that loads the same code. */
export interface BundlePosition {
  /** V8's hash of the script. A bundle may consist of two scripts with the same URL. */
  readonly scriptHash: string;
  readonly lineNumber: number;
  readonly columnNumber: number;
}

/** A statement in one of the user's files. */
export interface Statement {
  readonly position: BundlePosition;
  /** The absolute path of the source file. */
  readonly file: string;
  /** The 1-based line in the source file. */
  readonly line: number;
}

/** A pause of the current thread. */
export interface Pause {
  /** True if the thread paused because an exception was thrown. */
  readonly isException: boolean;
  /** The innermost frame that is in one of the user's files. Undefined if there is none. */
  readonly statement: Statement | undefined;
  /** True if `statement` is the running one, and not a caller of it. */
  readonly isInnermost: boolean;
}

interface Bundle {
  readonly scriptHash: string;
  readonly map: TraceMap;
}

/** Returns true if a source is a file of the user, and not of a package or a built-in scenario. */
function isOwn(map: TraceMap, source: string | null): source is string {
  return source !== null && !/\/node_modules\/|%3C/.test(source) && !isIgnored(map, source);
}

/**
 * An inspector session that knows the bundles of user code. A session on its own thread gets every
 * reply and notification synchronously. It cannot hold a pause: the code continues when the
 * listener returns, unless a debugger in another process is attached too.
 */
export class UserScripts {
  private readonly session = new Session();
  /** The bundles by script ID. */
  private readonly bundles = new Map<string, Bundle>();
  private breaksOnEveryLine = false;
  private pausesOnExceptions = false;

  constructor(onPause: (pause: Pause) => void) {
    this.session.connect();
    this.session.on('Debugger.scriptParsed', ({ params }) => this.addScript(params));
    this.session.on('Debugger.paused', ({ params: { reason, callFrames } }) => {
      const statements = callFrames.map(({ location }) => this.statementAt(location));
      onPause({
        isException: reason === 'exception' || reason === 'promiseRejection',
        statement: statements.find((statement) => statement !== undefined),
        isInnermost: statements[0] !== undefined,
      });
    });
    this.session.post('Debugger.enable');
  }

  /** Sets a breakpoint on every line of the user's files, including those that are loaded later. */
  breakOnEveryLine(): void {
    if (this.breaksOnEveryLine) return;
    this.breaksOnEveryLine = true;
    for (const [scriptId, { map }] of this.bundles) this.breakOnLinesOf(scriptId, map);
  }

  /** Sets one breakpoint. Its bundle need not be loaded yet. */
  breakAt(position: BundlePosition): void {
    this.session.post('Debugger.setBreakpointByUrl', position);
  }

  /** Turns the breakpoints on or off. This has no effect while another session has its own on. */
  setBreakpointsActive(active: boolean): void {
    this.session.post('Debugger.setBreakpointsActive', { active });
  }

  setPauseOnExceptions(isOn: boolean): void {
    this.pausesOnExceptions = isOn;
    this.session.post('Debugger.setPauseOnExceptions', { state: isOn ? 'all' : 'none' });
  }

  /** Continues from the current pause, even if another debugger is attached. */
  resume(): void {
    this.session.post('Debugger.resume');
  }

  /** Removes this session's breakpoints. It may be called during a pause, which then continues. */
  disable(): void {
    // V8 shares this setting between sessions, and keeps it while another debugger is attached.
    if (this.pausesOnExceptions) this.setPauseOnExceptions(false);
    this.session.post('Debugger.disable');
  }

  disconnect(): void {
    this.session.disconnect();
  }

  private addScript(script: Debugger.ScriptParsedEventDataType): void {
    const { scriptId, url, hash, sourceMapURL = '' } = script;
    if (!isInBundle(`${url}:1`) || sourceMapURL === '') return;
    const json = Buffer.from(sourceMapURL.slice(sourceMapURL.indexOf(',') + 1), 'base64');
    const map = new TraceMap(json.toString());
    this.bundles.set(scriptId, { scriptHash: hash, map });
    if (this.breaksOnEveryLine) this.breakOnLinesOf(scriptId, map);
  }

  private breakOnLinesOf(scriptId: string, map: TraceMap): void {
    const lines = new Set<number>();
    eachMapping(map, ({ source, generatedLine }) => {
      if (isOwn(map, source)) lines.add(generatedLine - 1);
    });
    // V8 moves each breakpoint to the next statement.
    for (const lineNumber of lines) {
      this.session.post('Debugger.setBreakpoint', { location: { scriptId, lineNumber } });
    }
  }

  private statementAt(location: Debugger.Location): Statement | undefined {
    const { scriptId, lineNumber, columnNumber = 0 } = location;
    const bundle = this.bundles.get(scriptId);
    if (bundle === undefined) return undefined;
    const at = originalPositionFor(bundle.map, { line: lineNumber + 1, column: columnNumber });
    if (at.line === null || !isOwn(bundle.map, at.source)) return undefined;
    const position = { scriptHash: bundle.scriptHash, lineNumber, columnNumber };
    return { position, file: fileURLToPath(at.source), line: at.line };
  }
}
