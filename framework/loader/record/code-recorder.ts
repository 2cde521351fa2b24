/** Records the TypeScript and JavaScript code that runs in one replay. */
import {
  setBundleRewriter,
  type BundleText,
  type RewrittenCode,
} from '../../nodejs/load/bundle-body.ts';
import { describeThrown, type TraceRecord } from '../../../sim/index.ts';
import { CallLog } from './internal/call-log.ts';
import { RECORDER } from './internal/error-messages.ts';
import { instrument } from './internal/instrument.ts';
import { Frame } from './internal/frame.ts';
import { StateRecorder } from './internal/state-recorder.ts';
import { StepRecorder } from './internal/step-recorder.ts';
import type {
  LowerLayer,
  Recording,
  RecordRequest,
  SendingStep,
  CodeSite,
  SourceFile,
} from '../../definitions/recording/recording.ts';
import { SiteTable } from './internal/site-table.ts';
import { StepLog } from '../../definitions/recording/step-log.ts';

/** Matches data, and the sources that a bundler's plugin made up. */
const GENERATED = /^[\w-]+:|^<|\.json$/;

/** Matches the source of a package, and captures the package's name. */
const PACKAGE = /^(?:.*\/)?node_modules\/(?!faultlab\/examples\/)((?:@[^/]+\/)?[^/]+)/;

const FINDINGS_MAX = 2;

/** The platform's access to the sources of a bundle. */
export interface SourceFiles {
  /** Returns the path that reports show for a source, whose name is relative to a folder. */
  pathOf(folder: string, name: string): string;
  /** Returns the text of such a path, or `''` if it cannot be read. */
  read(path: string): string;
}

export class CodeRecorder {
  readonly log: StepLog;
  /** Why some code could not be recorded. */
  readonly problems: string[] = [];
  /** One sentence for each kind of finding, with the event that it is about. */
  readonly findings: Map<string, { readonly text: string; readonly event: number }> = new Map();
  readonly files: SourceFile[] = [];
  readonly sites: CodeSite[] = [];
  /** The unchanged reference layer below the code, if any. Set it before the code is evaluated. */
  lowerLayer: LowerLayer | undefined = undefined;
  fieldNames: Recording['fieldNames'] = undefined;
  private readonly lowerFiles: number[] = [];
  private readonly sources: SourceFiles;
  private readonly indexes = new Map<string, number | undefined>();
  private readonly recorder: StepRecorder<Frame>;
  private readonly recordedPackages: readonly string[];
  private readonly saves: number[] = [];
  private readonly prints: number[] = [];
  private readonly sends: SendingStep[] = [];
  private failure: Pick<Recording, 'failedStep' | 'isInCall' | 'rejectedStep'> = {};
  private readonly skippedPackages = new Set<string>();

  constructor(job: RecordRequest, sources: SourceFiles) {
    this.sources = sources;
    this.log = new StepLog(undefined, job.recordsFrom);
    this.recorder = new StepRecorder(this.log, job.recordsSteps);
    this.recorder.original = job.original?.result;
    this.recordedPackages = job.recordsPackages ?? [];
    this.log.isBrief = job.isBrief === true;
    this.log.preferred = job.recordsEvents;
    this.log.writtenName = job.recordsState?.name;
    this.log.onRestart = () => {
      const request = job.recordsState;
      this.recorder.state = request && new StateRecorder(this.recorder, this.sites, request);
      this.recorder.calls = job.recordsCalls && new CallLog(job.recordsCalls, this.sites, this.log);
    };
    this.log.onRestart();
    this.log.onSave = () => {
      const call = this.runningCall();
      if (call !== undefined) this.saves.push(call.frame.stepOfCall(call));
    };
    // The diagnosis of a stall may be about a request.
    if (job.recordsSends === true || job.original?.result.class === 'liveness')
      this.log.onSend = (send) => this.noteSend(send);
    if (job.recordsSends === true)
      this.log.onPrint = () => this.prints.push(...[this.runningCall()?.step ?? []].flat());
    this.log.onFailure = () => {
      const call = this.runningCall();
      // A call that has run one of its own arguments is a check that the user has written.
      if (call?.callee !== undefined && call.args!.some((one) => typeof one === 'function')) return;
      // If the call has gone through the harness to more of the user's code, its result is wrong.
      const isInCall = call !== undefined && call.callee === undefined;
      const failedStep = isInCall ? call.frame.stepOfCall(call) : this.recorder.lastAdded;
      this.failure = { failedStep, isInCall };
      if (this.log.outputStep !== undefined) this.failure = { rejectedStep: this.log.outputStep };
    };
  }

  private noteSend({ event, to, label, n }: TraceRecord): void {
    const call = this.runningCall();
    const step = this.log.outputStep ?? call?.frame.stepOfCall(call);
    if (step !== undefined) this.sends.push({ event, to, label, n, step });
  }

  private runningCall(): StepRecorder<Frame>['call'] {
    const { call } = this.recorder;
    return call?.event === this.log.event ? call : undefined;
  }

  /** Instruments every bundle that is evaluated until `work` has finished. */
  async during<T>(work: () => Promise<T>): Promise<T> {
    setBundleRewriter((bundle) => this.rewrite(bundle));
    try {
      return await work();
    } finally {
      setBundleRewriter(undefined);
    }
  }

  finish(): Recording {
    const { files, sites, problems } = this;
    const kept = [...this.findings.values()].slice(0, FINDINGS_MAX);
    const steps = this.log.finish();
    const isBundled = (name: string): boolean =>
      files.some(({ path }) => PACKAGE.exec(path.replaceAll('\\', '/'))?.[1] === name);
    for (const name of this.recordedPackages.filter((one) => !isBundled(one))) {
      problems.push(`the code imports no package named ${name}`);
    }
    const isGo = files.some(({ path }) => path.endsWith('.go'));
    const packages = [...this.skippedPackages];
    return {
      files,
      ...this.failure,
      ...(this.fieldNames && { fieldNames: this.fieldNames }),
      ...(this.lowerLayer && { lowerFiles: this.lowerFiles }),
      ...(this.lowerLayer?.isFolded === true && { foldedLayer: this.lowerLayer.name }),
      ...(this.recorder.calls && { calls: this.recorder.calls.finish() }),
      saves: this.saves,
      ...(this.prints.length > 0 && { prints: this.prints }),
      ...(this.sends.length > 0 && { sends: this.sends }),
      unsettled: this.recorder.unsettled(),
      sites: sites.map((site, i) => ({ ...site, ...this.recorder.waits.get(i) })),
      problems,
      packages,
      findings: kept.map(({ text }) => text),
      related: kept.map(({ event }) => event),
      ...steps,
      ...(!isGo && { state: this.recorder.state?.finish() }),
    };
  }

  private rewrite(whole: BundleText): RewrittenCode | undefined {
    const folded = this.lowerLayer?.isFolded === true ? this.lowerLayer.files : [];
    const recordedFiles = whole.recordedFiles?.filter((name) => !folded.includes(name));
    const bundle = { ...whole, recordedFiles };
    const { code, map } = bundle;
    try {
      const texts = bundledTexts(map);
      const fileOf = (source: string): number | undefined => this.fileOf(bundle, texts, source);
      const table = new SiteTable(code, map, this.sites, fileOf);
      const rewritten = instrument(code, table, onlyRecordedModules(bundle));
      return { code: rewritten, variable: RECORDER, value: new Frame(this.recorder) };
    } catch (error) {
      this.problems.push(`the code cannot be instrumented: ${describeThrown(error).message}`);
      return undefined;
    }
  }

  private isSkippedPackage(source: string): boolean {
    const name = PACKAGE.exec(source)?.[1];
    if (name === undefined || this.recordedPackages.includes(name)) return false;
    if (name !== 'faultlab') this.skippedPackages.add(name);
    return true;
  }

  private fileOf(
    { folder, recordedFiles }: BundleText,
    texts: ReadonlyMap<string, string | undefined>,
    source: string,
  ): number | undefined {
    const key = `${folder}\n${source}`;
    if (this.indexes.has(key)) return this.indexes.get(key);
    // Source maps store their sources as URLs.
    const name = decodeURIComponent(source);
    const path = this.sources.pathOf(folder, name);
    let index: number | undefined = this.files.findIndex((known) => known.path === path);
    const isLeftOut = GENERATED.test(name) || recordedFiles?.includes(name) === false;
    if (isLeftOut || this.isSkippedPackage(name)) index = undefined;
    else if (index === -1) {
      index = this.files.push({ path, text: texts.get(name) ?? this.sources.read(path) }) - 1;
      if (this.lowerLayer?.files.includes(name) === true) this.lowerFiles.push(index);
    }
    this.indexes.set(key, index);
    return index;
  }
}

/** Returns the bundled text of each file, which a known bug may have edited. */
function bundledTexts(map: string): Map<string, string | undefined> {
  const { sources, sourcesContent } = JSON.parse(map) as Record<string, (string | null)[]>;
  return new Map(
    sources!.map((source, i) => [
      decodeURIComponent(source ?? ''),
      sourcesContent?.[i] ?? undefined,
    ]),
  );
}

/**
 * Blanks out the modules that are not recorded, which are most of a built-in pack, so that they
 * need not be parsed. The bundler starts each module with a comment that names its file.
 */
function onlyRecordedModules({ code, recordedFiles }: BundleText): string {
  if (recordedFiles === undefined) return code;
  const modules = code.split(/^(?=\/\/ \S+\.ts$)/m).map((text, i) => {
    const isKept = i === 0 || recordedFiles.includes(text.slice(3, text.indexOf('\n')));
    return isKept ? text : text.replaceAll(/.+/g, ({ length }) => ' '.repeat(length));
  });
  return modules.join('');
}
