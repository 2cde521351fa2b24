import type { FaultAction } from '../../sim/index.ts';
import type { Lesson } from '../../harness/live/lesson.ts';
import type { RunSpec } from '../../harness/live/run-spec.ts';

/** What the page asks of its worker. */
export type Order =
  | { readonly kind: 'catalogue' }
  /** A run with all that its picture shows. */
  | { readonly kind: 'picture'; readonly wish: unknown }
  /** Its verdict alone. */
  | { readonly kind: 'verdict'; readonly wish: unknown };

/** A run that can be shown. */
export interface Pictured {
  readonly kind: 'picture';
  readonly wish: RunSpec;
  /** A page file: what a page of this run holds. */
  readonly page: Uint8Array;
  readonly faults: readonly FaultAction[];
  readonly remarks: readonly string[];
  readonly digest: string;
}

export interface Judged {
  readonly kind: 'verdict';
  readonly seed: string;
  readonly verdict: string;
  readonly check: string;
  readonly digest: string;
}

/** All that can be run here, for lists to choose from. */
export interface CatalogueInfo {
  readonly kind: 'catalogue';
  readonly version: string;
  readonly systems: readonly SystemInfo[];
}

export interface SystemInfo {
  readonly title: string;
  readonly scenarios: readonly { readonly name: string; readonly description: string }[];
  readonly mistakes: readonly MistakeInfo[];
  readonly lessons: readonly Lesson[];
}

export interface MistakeInfo {
  readonly id: string;
  readonly title: string;
  /** What one learns from it. */
  readonly lesson: string;
  /** Where it shows, the best one first. */
  readonly scenarios: readonly string[];
}

export type Answer =
  | CatalogueInfo
  | Pictured
  | Judged
  /** What was asked cannot be done, and why. */
  | { readonly kind: 'refused'; readonly why: string };
