/** Indexes the recording of the user's code by event and by line. */
import { sourceLines } from '../../../framework/explain/code/code-lines.ts';
import { DependencyGraph, type GraphStep } from '../../../framework/explain/code/graph.ts';
import { ObjectHistory } from '../../../framework/explain/state/object-history.ts';
import {
  fieldOf,
  isChange,
  type Recording,
} from '../../../framework/definitions/recording/recording.ts';
import type {
  CodeSite,
  CodeStep,
  Write,
} from '../../../framework/definitions/recording/recording.ts';
import type { RunData } from './run-data.ts';
import { colouredLines, type Piece } from './syntax.ts';
import { Why } from './why.ts';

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
  readonly steps: readonly CodeStep[];
  /** The number of steps that the recorder dropped from the middle of the event. */
  readonly omitted: number;
}

/** An event, and a line that it ran if one is known. */
export interface CodeTarget {
  readonly event: number;
  readonly place?: Place | undefined;
  /** The ID of a step. Default: the last step of the line in the event. */
  readonly step?: number | undefined;
}

export function isSamePlace(a: Place | undefined, b: Place | undefined): boolean {
  return a !== undefined && a.file === b?.file && a.line === b.line;
}

export class RecordedCode {
  readonly recording: Recording;
  readonly events: readonly CodeEvent[];
  /** The nodes' objects. Undefined if they were not recorded, as in Go. */
  readonly history: ObjectHistory | undefined;
  /** The nodes of which the recording may know some state. */
  readonly nodes: ReadonlySet<string>;
  private readonly coloured = new Map<number, Piece[][]>();
  private readonly byEvent: ReadonlyMap<number, CodeEvent[]>;
  /** For each file, the events that ran each of its lines. */
  private readonly byLine: Map<number, CodeEvent[]>[];
  private readonly data: RunData;
  private linked: Why | undefined;

  constructor(data: RunData) {
    this.data = data;
    this.recording = data.recording;
    this.events = data.recording.events.map(({ event, node, steps, omitted = 0 }) => {
      return { event, node: node ?? data.string(data.node[data.firstOf(event)]!), steps, omitted };
    });
    const { state } = data.recording;
    this.history = state && new ObjectHistory(state);
    this.nodes = new Set((state?.roots ?? this.events).map(({ node }) => node));
    this.byEvent = Map.groupBy(this.events, ({ event }) => event);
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

  /** The dependencies between the steps. They are linked on first use. */
  get why(): Why {
    const { data, recording, isEmpty } = this;
    return (this.linked ??= new Why(new DependencyGraph(isEmpty ? [] : data.bare(), recording)));
  }

  get isEmpty(): boolean {
    return this.events.length === 0;
  }

  /** The indexes of the files in which some code ran. */
  get files(): number[] {
    return [...this.byLine.keys()].filter((file) => this.byLine[file]!.size > 0);
  }

  siteOf(step: CodeStep): CodeSite {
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

  /** Returns a line's text in pieces of one colour. */
  piecesOf({ file, line }: Place): readonly Piece[] {
    if (!this.coloured.has(file))
      this.coloured.set(file, colouredLines(this.pathOf(file), this.linesOf(file)));
    return this.coloured.get(file)![line - 1]!;
  }

  /** Returns what ran in an event. It has several parts if the code of several nodes ran. */
  at(event: number): readonly CodeEvent[] {
    return this.byEvent.get(event) ?? [];
  }

  stepOf({ event, place, step }: CodeTarget): GraphStep | undefined {
    const steps = this.why.stepsAt(event);
    return (
      steps.find(({ id }) => id === step) ?? steps.findLast(({ site }) => isSamePlace(site, place))
    );
  }

  /** Returns the events that ran a line, in order. */
  eventsOf({ file, line }: Place): readonly CodeEvent[] {
    return this.byLine[file]?.get(line) ?? [];
  }

  /** Returns the line that changed a field called `name` in an event, if there is one. */
  placeOfChange(event: number, name: string): Place | undefined {
    const isOwn = (write: Write): boolean =>
      isChange(write) && fieldOf(write) === name.toLowerCase();
    return this.why.stepsAt(event).findLast(({ writes }) => writes.some(isOwn))?.site;
  }
}

/** Returns true if a page has any source code to show. */
export function hasSource({ recording, about }: RunData): boolean {
  return recording.events.length > 0 || about.checkCode !== undefined;
}
