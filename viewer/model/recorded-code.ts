/** Indexes the recording of the user's code by event, by line and by assigned field. */
import { sourceLines } from '../../harness/explain/code-lines.ts';
import type { Recording, Site, Step } from '../../harness/explain/recording.ts';
import { fieldOf } from '../../harness/explain/run-index.ts';
import { groupBy } from '../../harness/group-by.ts';
import type { RunData } from './run-data.ts';

/** A line of a source file. */
export interface Place {
  /** The index of the file in the recording. */
  readonly file: number;
  /** Starts at 1. */
  readonly line: number;
}

/** The steps that one node took in one event. */
export interface CodeEvent {
  readonly event: number;
  readonly node: string;
  readonly steps: readonly Step[];
  /** The number of steps that the recorder dropped from the middle of the event. */
  readonly omitted: number;
}

/** One execution of an assignment to a field. */
export interface Assignment extends Place {
  readonly event: number;
  /** The field as the code names it, such as `this.nextIndex[peer]`. */
  readonly target: string;
  readonly before: string;
  readonly after: string;
}

export function isSamePlace(a: Place | undefined, b: Place | undefined): boolean {
  return a !== undefined && a.file === b?.file && a.line === b.line;
}

export class RecordedCode {
  readonly recording: Recording;
  readonly events: readonly CodeEvent[];
  private readonly byEvent: ReadonlyMap<number, CodeEvent[]>;
  /** For each file, the events that ran each of its lines. */
  private readonly byLine: Map<number, CodeEvent[]>[];
  private readonly assignments = new Map<string, Assignment[]>();

  constructor(data: RunData) {
    this.recording = data.recording;
    this.events = data.recording.events.map(({ event, node, steps, omitted = 0 }) => {
      return { event, node: node ?? data.string(data.node[data.firstOf(event)]!), steps, omitted };
    });
    this.byEvent = groupBy(this.events, ({ event }) => event);
    this.byLine = data.recording.files.map(() => new Map());
    for (const one of this.events) {
      for (const step of one.steps) {
        const { file, line } = this.siteOf(step);
        const known = this.byLine[file]!.get(line);
        if (known === undefined) this.byLine[file]!.set(line, [one]);
        else if (known.at(-1) !== one) known.push(one);
      }
    }
  }

  get isEmpty(): boolean {
    return this.events.length === 0;
  }

  /** The indexes of the files in which some code ran. */
  get files(): number[] {
    return [...this.byLine.keys()].filter((file) => this.byLine[file]!.size > 0);
  }

  siteOf(step: Step): Site {
    return this.recording.sites[step[0]]!;
  }

  pathOf(file: number): string {
    return this.recording.files[file]!.path;
  }

  placeOf({ path, line }: { readonly path: string; readonly line: number }): Place {
    return { file: this.recording.files.findIndex((file) => file.path === path), line };
  }

  /** Returns a file's lines. If the page lacks its text, only the lines with a site are filled. */
  linesOf(file: number): readonly string[] {
    const source = this.recording.files[file]!;
    if (source.text !== '') return sourceLines(source);
    const lines: string[] = [];
    for (const site of this.recording.sites.filter((one) => one.file === file)) {
      if (site.text.length > (lines[site.line - 1]?.length ?? 0)) lines[site.line - 1] = site.text;
    }
    return Array.from(lines, (text: string | undefined) => text ?? '');
  }

  /** Returns what ran in an event. It has several parts if the code of several nodes ran. */
  at(event: number): readonly CodeEvent[] {
    return this.byEvent.get(event) ?? [];
  }

  stepsAt(event: number): Step[] {
    return this.at(event).flatMap(({ steps }) => steps);
  }

  /** Returns the events that ran a line, in order. */
  eventsOf({ file, line }: Place): readonly CodeEvent[] {
    return this.byLine[file]?.get(line) ?? [];
  }

  /** Returns all assignments that a node executed, in order. */
  assignmentsOf(node: string): readonly Assignment[] {
    const known = this.assignments.get(node);
    if (known !== undefined) return known;
    const found: Assignment[] = [];
    for (const { event, steps } of this.events.filter((one) => one.node === node)) {
      for (const step of steps) {
        const { kind, file, line, target } = this.siteOf(step);
        if (kind !== 'assignment' || target === undefined) continue;
        found.push({ event, file, line, target, before: step[1] ?? '', after: step[2] ?? '' });
      }
    }
    this.assignments.set(node, found);
    return found;
  }

  /** Returns the line that changed a field called `name` in an event, if there is one. */
  placeOfChange(event: number, name: string): Place | undefined {
    const step = this.stepsAt(event).findLast(
      (one) => fieldOf(this.siteOf(one)) === name && one[1] !== one[2],
    );
    return step && this.siteOf(step);
  }
}
