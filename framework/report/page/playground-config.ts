/** The list of the systems that a page can run, with the location of their code. */
import type { Pack } from '../../pack/pack.ts';
import type { RunSpec } from '../../pack/run-spec.ts';
import type { Repeatable } from '../../loader/live/spec-of-plan.ts';

/** The facts about a system that a page needs before it has loaded the system's code. */
export interface SystemEntry {
  readonly name: string;
  readonly title: string;
  /** The heading under which lists show the system. See {@link byTopic}. */
  readonly topic?: string | undefined;
  /** One sentence that says what problem the system solves, and how. */
  readonly summary?: string | undefined;
  /** The prefixes of the system's scenario names, such as `kv` for `kv/chaos`. */
  readonly prefixes: readonly string[];
  /** The letters that the IDs of the system's known bugs start with, such as `KV` and `LK`. */
  readonly bugPrefixes: readonly string[];
  /** The names of the system's lessons. */
  readonly lessons: readonly string[];
}

/** The user's code that a local process runs for a page. */
export interface LocalCode {
  /** The name of the main file or folder. */
  readonly name: string;
  /** The number of edits that the process had seen when it served the page. */
  readonly version: number;
  /** True if the page is in a frame of the course page, which then stands for the process. */
  readonly isFramed?: boolean;
}

export interface PlaygroundConfig {
  readonly systems: readonly SystemEntry[];
  /** The run whose recording the page contains, if any. */
  readonly recorded?: Repeatable | undefined;
  /** The system that opens if the URL names nothing. Ignored if the page has a recorded run. */
  readonly system?: string | undefined;
  /** The run that opens if the URL names nothing. Default: the free play of `system`. */
  readonly start?: RunSpec | undefined;
  /** Set if the process that serves the page runs a user's code for it. */
  readonly local?: LocalCode | undefined;
  /**
   * For a page of the site, the URL of each script by name. Other pages embed their scripts. The
   * names are {@link CORE_SCRIPT}, {@link TIMELINE_SCRIPT} and the names of the systems.
   */
  readonly scripts?: Readonly<Record<string, string>> | undefined;
}

/** The topics of the built-in systems, in the order in which lists show them. */
export const TOPICS: readonly string[] = [
  'The labs',
  'Replication and consensus',
  'Transactions',
  'Weak consistency',
  'Storage',
  'Distributed computing',
  'Untrusted nodes',
];

/**
 * Groups systems by topic. The groups follow {@link TOPICS}, and other topics come last. Systems
 * without a topic are under "Other systems". Each group keeps the order of `systems`.
 */
export function byTopic<S extends Pick<SystemEntry, 'topic'>>(
  systems: readonly S[],
): { readonly topic: string; readonly systems: readonly S[] }[] {
  const topicOf = ({ topic = 'Other systems' }: S): string => topic;
  return [...new Set([...TOPICS, ...systems.map(topicOf)])]
    .map((topic) => ({ topic, systems: systems.filter((system) => topicOf(system) === topic) }))
    .filter((group) => group.systems.length > 0);
}

/** The name of the script with the simulator and the checker, which all systems share. */
export const CORE_SCRIPT = 'core';

/** The name of the script that draws the timeline. It runs in the page, not in the worker. */
export const TIMELINE_SCRIPT = 'timeline';

/** The ID of the element that holds the {@link PlaygroundConfig}. */
export const CONFIG_ID = 'faultlab-start';

/** The global function through which a script file of the site passes its code to the page. */
export const SCRIPT_CALLBACK = 'faultlabScript';

/** Returns the ID of the element that holds an embedded script. */
export function scriptId(name: string): string {
  return `faultlab-script-${name}`;
}

export function prefixOfScenario(name: string): string {
  return name.split('/')[0]!;
}

export function prefixOfBug(id: string): string {
  return id.toUpperCase().replace(/\d+$/, '');
}

/** Describes a pack for a page. */
export function systemEntry({
  name,
  title,
  topic,
  summary,
  scenarios,
  bugs,
  lessons = [],
}: Pack): SystemEntry {
  return {
    name,
    title,
    topic,
    summary,
    prefixes: [...new Set(scenarios.map((scenario) => prefixOfScenario(scenario.name)))],
    bugPrefixes: [...new Set(bugs.map(({ id }) => prefixOfBug(id)))],
    lessons: lessons.map((lesson) => lesson.name),
  };
}
