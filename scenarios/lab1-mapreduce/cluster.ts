import {
  fileServer,
  makeCoordinator,
  makeWorker,
  outputName,
  RecordError,
  remoteFiles,
  sequential,
  sharedFiles,
  type Application,
  type Coordinator,
  type Files,
  type Intermediate,
  type MakeApplication,
  type MapReduceLayers,
  type Split,
  type WorkerHost,
} from '../../mapreduce/index.ts';
import type { Env, World } from '../../sim/index.ts';
import type { Tester } from '../../harness/define/tester.ts';
import { Timeline } from './timeline.ts';
import { recordedFiles } from './recorded-files.ts';

/** Our implementation of lab 1. */
export const mapReduceLayers: MapReduceLayers = { makeCoordinator, makeWorker };

export const COORDINATOR = 'coordinator';
/** The machine with all files, if each worker has a disk of its own. */
export const FILES = 'files';
/** The one disk of all workers, if they share one. */
const SHARED = 'shared';

export function workerIds(workers: number): string[] {
  return Array.from({ length: workers }, (_, i) => `w${i}`);
}

export interface Setting {
  readonly workers: number;
  readonly splits: readonly Split[];
  readonly read: (split: Split) => string;
  readonly reduces: number;
  readonly makeApplication: MakeApplication;
  readonly intermediate: Intermediate;
  readonly expiryMs: number;
  readonly backups: boolean;
  /** Leave out records on which the application throws twice. */
  readonly skipBadRecords?: boolean;
  /** Called when the application throws, before the run ends. */
  readonly onBadRecord?: (error: RecordError) => void;
  /** How often the coordinator looks whether the job is done, in ms. */
  readonly pollMs: number;
  /** How long it stays afterwards, in ms. */
  readonly lingerMs: number;
  /** Hardware of {@link FILES}. Default: that of the plan. */
  readonly filesHardware?: string;
  /** Changes the host of a worker. */
  readonly hostOf?: (env: Env, host: WorkerHost) => WorkerHost;
}

type Run = Tester<unknown, MapReduceLayers>;

/** A coordinator and its workers, with their job. */
export class Cluster {
  readonly t: Run;
  readonly setting: Setting;
  /** The outputs when the first node exited; undefined = none has. */
  atFirstExit: readonly (string | undefined)[] | undefined = undefined;
  /** When the job was done, in ms; undefined = not yet. */
  doneMs: number | undefined = undefined;
  private coordinator: Coordinator | undefined = undefined;
  /** The nodes that have exited. */
  private readonly gone = new Set<string>();
  /** Calls of the application under way, by worker. */
  private readonly calls = new Map<string, number>();
  private readonly reading = new Set<string>();
  private readonly seen = new Set<string>();
  private readonly timeline: Timeline;
  private readonly outputNames: readonly string[];
  private readonly names: ReadonlySet<string>;

  constructor(t: Run, setting: Setting) {
    this.t = t;
    this.setting = setting;
    this.timeline = new Timeline(t);
    this.outputNames = Array.from({ length: setting.reduces }, (_, i) => outputName(i));
    this.names = new Set(this.outputNames);
    const { intermediate, filesHardware: hardware } = setting;
    if (intermediate === 'local') {
      const options = hardware === undefined ? {} : { hardware };
      t.addNode(FILES, (env) => env.serve(fileServer(env)), options);
    }
    this.add(COORDINATOR, (env) => this.coordinate(env));
    for (const id of workerIds(setting.workers)) this.add(id, (env) => this.work(env));
  }

  /** Add a client that reads files. */
  addReader(id: string, program: (env: Env, files: Files) => Promise<void>): void {
    this.reading.add(id);
    this.add(id, async (env) => {
      await program(env, this.filesOf(env));
      this.reading.delete(id);
    });
  }

  /**
   * Resolves when the job is done, all readers are, and all workers have exited but those whose
   * application is running: on a slow machine that may take long, and nothing depends on it.
   * @param workers those who matter. Default: all
   */
  async over(workers: readonly string[] = workerIds(this.setting.workers)): Promise<void> {
    const { t, gone, calls, reading, setting } = this;
    const isFree = (id: string): boolean => gone.has(id) || (calls.get(id) ?? 0) > 0;
    while (!gone.has(COORDINATOR) || reading.size > 0 || !workers.every(isFree)) {
      await t.sleep(setting.pollMs);
    }
  }

  /** The outputs; undefined = there is no such file. */
  outputs(): readonly (string | undefined)[] {
    const { files } = this.outputDisk();
    return this.outputNames.map((name) => {
      const content = files.get(name)?.content;
      return content === undefined ? undefined : String(content);
    });
  }

  private outputDisk(): ReturnType<World['disk']> {
    return this.t.world.disk(this.setting.intermediate === 'local' ? FILES : 'w0');
  }

  /**
   * Compare all outputs with those of a sequential run.
   * @param read reads the input, perhaps with a pause before each piece. Default: as the job does
   */
  async judgeOutput(
    app: Application,
    read: (split: Split) => string | Promise<string> = this.setting.read,
  ): Promise<void> {
    const { splits, skipBadRecords } = this.setting;
    const expected = (await sequential(app, splits, read, skipBadRecords)).toSorted();
    const lines = this.outputs()
      .flatMap((text) => (text ?? '').split(/(?<=\n)/))
      .toSorted();
    const found = lines.filter((line) => line !== '');
    const at = expected.findIndex((line, i) => line !== found[i]);
    const isEqual = at === -1 && found.length === expected.length;
    this.t.expect('the output is that of the sequential run', isEqual, () => {
      const shown = (line: string | undefined): string =>
        line === undefined ? 'nothing' : JSON.stringify(line.slice(0, 60));
      const place = at === -1 ? expected.length : at;
      return (
        `${found.length} lines instead of ${expected.length}; ` +
        `line ${place + 1} is ${shown(found[place])} instead of ${shown(expected[place])}`
      );
    });
  }

  private add(id: string, program: (env: Env) => Promise<void>): void {
    if (this.setting.intermediate === 'local') this.t.addClient(id, program);
    else this.t.addClient(id, program, { disk: SHARED });
  }

  private filesOf(env: Env): Files {
    return this.setting.intermediate === 'local'
      ? remoteFiles(env, env.peer(FILES))
      : sharedFiles(env);
  }

  private recorded(env: Env): Files {
    return recordedFiles(this.t, env, this.filesOf(env), this.names);
  }

  private async coordinate(env: Env): Promise<void> {
    const { pollMs, lingerMs, read } = this.setting;
    const { splits, reduces, intermediate, expiryMs, backups, skipBadRecords } = this.setting;
    const job = { splits, reduces, intermediate, expiryMs, backups, skipBadRecords };
    const input = (split: Split): Promise<string> => Promise.resolve(read(split));
    const coordinator = this.t.layers(env).makeCoordinator(env, job, this.recorded(env), input);
    this.coordinator = coordinator;
    env.serve(coordinator.handlers);
    while (!coordinator.done()) await env.sleep(pollMs);
    this.doneMs = this.t.world.now();
    this.left(env.id);
    await env.sleep(lingerMs);
    coordinator.leave?.();
  }

  private async work(env: Env): Promise<void> {
    const { makeApplication, intermediate, splits, read, hostOf } = this.setting;
    const { t, timeline } = this;
    timeline.begins(env);
    const files = this.recorded(env);
    const host: WorkerHost = {
      coordinator: env.peer(COORDINATOR),
      peer: (holder) => (holder === env.id || holder === SHARED ? undefined : env.peer(holder)),
      splits,
      input: (split: Split) => {
        this.sees(split);
        timeline.maps(env.id, split);
        return Promise.resolve(read(split));
      },
      files: {
        ...files,
        async commit(from: string, to: string) {
          const isFirst = await files.commit(from, to);
          timeline.commits(env.id, to, isFirst);
          return isFirst;
        },
      },
      holder: intermediate === 'local' ? env.id : SHARED,
    };
    const app = this.counted(env, timeline.watched(env, makeApplication(env)));
    try {
      await t.layers(env).makeWorker(env, hostOf?.(env, host) ?? host, app);
    } catch (error) {
      if (error instanceof RecordError) this.setting.onBadRecord?.(error);
      throw error;
    }
    this.left(env.id);
  }

  /** The same application, with its calls under way counted. */
  private counted({ id }: Env, app: Application): Application {
    const { calls } = this;
    // Calls from before a crash never end.
    calls.set(id, 0);
    const during = async <T>(work: () => T | Promise<T>): Promise<T> => {
      calls.set(id, calls.get(id)! + 1);
      try {
        return await work();
      } finally {
        calls.set(id, calls.get(id)! - 1);
      }
    };
    return {
      ...app,
      map: (file, content) => during(() => app.map(file, content)),
      reduce: (key, values) => during(() => app.reduce(key, values)),
    };
  }

  /** A map task begins: for the first time, or again. */
  private sees({ file, from = 0 }: Split): void {
    const { t, seen } = this;
    const split = `${file} ${from}`;
    t.count('map attempts');
    if (seen.has(split)) {
      t.count('maps done again');
      t.probe('a map task was done again');
    }
    seen.add(split);
  }

  /** A node exits because the job seems to be done. */
  private left(id: string): void {
    this.gone.add(id);
    this.atFirstExit ??= this.outputs();
    const { files } = this.outputDisk();
    const missing = this.outputNames.filter((name) => !files.has(name)).length;
    this.t.expect('nobody leaves before the job is done', missing === 0, () => {
      return `${id} leaves while ${missing} of ${this.outputNames.length} outputs are missing`;
    });
  }

  /** Count what the coordinator has done; to be called once, in the end. */
  tally(): void {
    const { t, setting } = this;
    const counts = this.coordinator?.counts?.();
    if (counts === undefined) return;
    t.count('attempts', counts.attempts);
    t.count('done again', counts.reexecutions);
    t.count('backups', counts.backups);
    t.count('late completions', counts.refused);
    if (setting.intermediate === 'local') t.count('map outputs lost', counts.lost);
    if (setting.skipBadRecords === true) t.count('records skipped', counts.skipped);
  }
}
