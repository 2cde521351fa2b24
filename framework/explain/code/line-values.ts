/** Collects the named values that one execution of a line read and wrote. */
import type { NamedValue } from '../../definitions/recording/explanation.ts';
import type { DependencyGraph, GraphStep } from './graph.ts';
import { fieldOf, type Write } from '../../definitions/recording/recording.ts';

/** Matches the name of a constant, such as `LEADER` or `Role.Leader`. */
const CONSTANT = /^[A-Z]\w*(\.[A-Z]\w*)?$/;

/** Returns a write as a report shows it. */
function shownWrite({ reads, site }: GraphStep, write: Write): Write {
  // The field in `{ n: n + 1 }` is named by its expression, because `n` would mean the variable.
  const key = `${write.name}: `;
  if (site.text.startsWith(key)) return { ...write, name: site.text.slice(key.length) };
  // A step such as `i--` has read the old value of the local variable that it writes.
  const read = reads.find(({ name, value }) => name === write.name && value !== write.value);
  return read === undefined || write.old !== undefined ? write : { ...write, old: read.value };
}

export class LineValues {
  private readonly graph: DependencyGraph;
  /** The names of the numeric constants that were assigned to fields, by field and value. */
  private readonly constants = new Map<string, string>();

  constructor(graph: DependencyGraph) {
    this.graph = graph;
    // Go's recorder names constants itself, and a capital letter says nothing about a Go variable.
    const isGo = graph.recording.files.map(({ path }) => path.endsWith('.go'));
    for (const { reads, writes, site } of graph.steps) {
      if (reads.length !== 1 || writes.length !== 1 || isGo[site.file]!) continue;
      const { name, value, from } = reads[0]!;
      if (value !== writes[0]!.value || !CONSTANT.test(name) || !/^-?\d+$/.test(value)) continue;
      // A local variable can be capitalized too, as `N` is in the Raft paper.
      if ((graph.step(from)?.site.within ?? '') !== '') continue;
      this.constants.set(`${fieldOf(writes[0]!)} ${value}`, name);
    }
  }

  /** Returns the values of a step's line: its writes, its reads, and its last condition. */
  of(step: GraphStep): NamedValue[] {
    if (step.site.kind === 'function') return step.writes.filter(({ kind }) => kind !== 'opaque');
    const steps = this.executionOf(step);
    const ids = new Set<number | undefined>(
      steps.filter(({ site }) => site.kind !== 'resume').map(({ id }) => id),
    );
    // The line itself shows a literal value, and a property that is copied has its source's name.
    const isNew = (one: GraphStep, { value, old }: Write): boolean =>
      old !== undefined ||
      (one.reads.length > 0 &&
        (one === steps.at(-1) || one.reads.length > 1 || one.reads[0]!.value !== value));
    const writes = steps
      .toReversed()
      .flatMap((one) =>
        one.writes.filter((write) => isNew(one, write)).map((write) => shownWrite(one, write)),
      )
      .filter(({ name, keys }) => keys !== undefined || !name.includes('{'));
    const reads = steps
      .flatMap((one) => one.reads)
      .filter(({ from }) => !ids.has(from) && this.graph.step(from)?.site.kind !== 'condition')
      // A call's result needs no second mention if the line stores it.
      .filter(
        ({ name, value }) =>
          !(
            name.endsWith(')') &&
            ((value === 'undefined' && name.startsWith('await ')) ||
              writes.some((write) => write.value === value))
          ),
      )
      .filter(({ name }) => !writes.some((write) => write.name.startsWith(`${name}[`)))
      .filter(
        ({ name, value }) =>
          !(CONSTANT.test(name) && writes.some((write) => write.value === value)),
      );
    const named = new Map<string, NamedValue>();
    for (const one of [...writes, ...reads]) {
      if (named.has(one.name) || one.kind === 'opaque') continue;
      // A line such as `q.pop() - q.pop()` uses one name several times. `writes` is latest first.
      const first = writes.findLast(({ name }) => name === one.name);
      if (
        first === undefined &&
        reads.some(({ name, value }) => name === one.name && value !== one.value)
      )
        continue;
      named.set(one.name, this.withConstants({ ...one, old: first?.old }));
    }
    const condition = steps.findLast(
      ({ site, value }) => site.kind === 'condition' && site.text !== value,
    );
    // A condition that has panicked has no result.
    if (condition?.value !== undefined && !named.has(condition.site.text.replace(/^!/, ''))) {
      named.set('', { name: condition.site.text, value: condition.value, isCondition: true });
    }
    return [...named.values()];
  }

  /** Returns the adjacent steps of the same line and call, each site at most once. */
  executionOf(step: GraphStep): GraphStep[] {
    const siblings = this.graph.siblingsOf(step);
    const steps = [step];
    const belongs = (one: GraphStep | undefined, direction: number): one is GraphStep =>
      one?.site.line === step.site.line &&
      one.site.kind !== 'function' &&
      (one.event === step.event || direction < 0) &&
      steps.every(({ site }) => site !== one.site);
    for (const direction of [-1, 1]) {
      for (
        let i = siblings.indexOf(step) + direction;
        belongs(siblings[i], direction);
        i += direction
      ) {
        steps.push(siblings[i]!);
      }
    }
    return steps.toSorted((a, b) => a.order - b.order);
  }

  private withConstants(write: Write): NamedValue {
    const { name, keys, value, kind, old, isReplaced } = write;
    const named = (text: string): string => this.constants.get(`${fieldOf(write)} ${text}`) ?? text;
    return { name, keys, value: named(value), kind, old: old && named(old), isReplaced };
  }
}
