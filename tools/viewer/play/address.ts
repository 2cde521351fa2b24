/** Reads and writes the fragment of the playground's URL, such as `#lesson=figure-8&step=3`. */
import * as z from 'zod/mini';
import { withOrigin } from '../../../framework/definitions/define/stored-plan.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { VERSION } from '../../../framework/common/version.ts';
import { withCurrentNames, type RunSpec } from '../../../framework/pack/run-spec.ts';
import { oldPlanWarnings } from '../../../framework/report/old-plan.ts';
import { gunzipped, gzipped } from '../load/gzip.ts';

/**
 * A run as it is encoded in a shared link. The field names must not change, because links from
 * version 0.2.0 must still open.
 */
export interface SharedRun {
  /** The version of Faultlab that created the URL. */
  readonly faultlab: string;
  /**
   * The inputs of the run. The page checks only the scenario's name, and the worker validates the
   * rest.
   */
  readonly wish: RunSpec;
  /** The digest that the run had for the user who shared the link. */
  readonly digest: string;
}

const NAMED_SCENARIO = z.object({ scenario: z.string() });

const SHARED_RUN = z.object({
  faultlab: z.string(),
  wish: z.custom<RunSpec>((spec) => NAMED_SCENARIO.safeParse(spec).success),
  digest: z.string(),
});

/** The parameters of a URL. Any of them may be missing or invalid. */
export interface Address {
  readonly system?: string | undefined;
  readonly scenario?: string | undefined;
  readonly bug?: string | undefined;
  readonly lesson?: string | undefined;
  /** The name of the lesson's step, or the number that it had in earlier versions. */
  readonly step?: string | undefined;
  /** The selected stop of the step's slider, from 1. */
  readonly stop?: string | undefined;
  /** The name of the lesson whose challenge is open. */
  readonly challenge?: string | undefined;
  /** The playback position, in ms of virtual time. */
  readonly t?: string | undefined;
  /** If present, playback continues from `t` instead of pausing there. */
  readonly play?: string | undefined;
  readonly view?: string | undefined;
  /** The number of the event that is selected in the timeline. */
  readonly event?: string | undefined;
  /** The ID of the recorded step of that event whose line is selected. */
  readonly code?: string | undefined;
  /**
   * An encoded {@link SharedRun}. It is last in the URL, so a truncated link loses only the run.
   */
  readonly run?: string | undefined;
}

const KEYS: readonly (keyof Address)[] = [
  ...(['system', 'scenario', 'bug', 'lesson', 'step', 'stop', 'challenge'] as const),
  ...(['t', 'play', 'view', 'event', 'code', 'run'] as const),
];

/** Maps the names of URL parameters in version 0.2.0 to their current names. */
const OLD_KEYS: Readonly<Record<string, keyof Address>> = {
  mistake: 'bug',
  experiment: 'scenario',
};

/** Parses a URL fragment. `unknown` lists the parameters that this version does not have. */
export function parseAddress(hash: string): { address: Address; unknown: string[] } {
  const address: Record<string, string> = {};
  const unknown: string[] = [];
  for (const [name, value] of new URLSearchParams(hash.slice(1))) {
    const key = Object.hasOwn(OLD_KEYS, name) ? OLD_KEYS[name] : KEYS.find((one) => one === name);
    if (key === undefined) unknown.push(name);
    else address[key] = value;
  }
  return { address, unknown };
}

export function formatAddress(address: Address): string {
  const given = KEYS.filter((key) => address[key] !== undefined);
  return `#${given.map((key) => `${key}=${encodeURIComponent(address[key]!)}`).join('&')}`;
}

/** Encodes a run for the `run` parameter, as gzipped JSON in URL-safe base64. */
export async function encodeRun(spec: unknown, digest: string): Promise<string> {
  const run = { faultlab: VERSION, wish: spec, digest };
  const bytes = await gzipped(new TextEncoder().encode(JSON.stringify(run)));
  return bytes.toBase64({ alphabet: 'base64url', omitPadding: true });
}

/** Decodes the URL's `run` parameter. Throws an error for the user to read if it is damaged. */
export async function decodeRun(encoded: string): Promise<SharedRun> {
  let run: unknown;
  try {
    const bytes = Uint8Array.fromBase64(encoded, { alphabet: 'base64url' });
    run = JSON.parse(new TextDecoder().decode(await gunzipped(bytes)));
  } catch {
    throw new Error('The run in this link is truncated or damaged. Ask for the whole link.');
  }
  const { data } = SHARED_RUN.safeParse(run);
  if (data === undefined) throw new Error('This link does not describe a run. Ask for a new link.');
  const { faultlab, wish, digest } = data;
  return { faultlab, wish: withCurrentNames(withOrigin(wish, faultlab)), digest };
}

/** Returns the warnings about a shared link's run, if its digest differs from the link's. */
export function linkWarnings({ faultlab, wish, digest }: SharedRun, result: RunResult): string[] {
  if (digest === result.digest) return [];
  const cause =
    faultlab === VERSION
      ? 'The code may have changed since the link was made'
      : `The link was made by Faultlab ${faultlab}, and this is ${VERSION}`;
  const code = { ...wish.world, scenario: wish.scenario, bug: wish.bug };
  return [
    `This run differs from the one that was shared. ${cause}.`,
    ...oldPlanWarnings({ plan: wish.plan ?? wish, result }, code, 'link').map(
      (text) => text.charAt(0).toUpperCase() + text.slice(1),
    ),
  ];
}
