import type { GraderMethods } from '../grader/grader.ts';
import type { GraderEvent } from '../reports.ts';
import type { Remote } from '../rpc.ts';
import type { TypesMethods } from '../types/types.ts';

/** The page's end of a worker. */
export type Connection<Methods extends Record<keyof Methods, (...args: never[]) => unknown>> = Pick<
  Remote<Methods>,
  'call' | 'terminate'
>;

/** The browser's services, which a test replaces. */
export interface Platform {
  readonly storage: () => Storage;
  connectGrader(onEvent: (event: GraderEvent) => void): Connection<GraderMethods>;
  connectTypes(): Connection<TypesMethods>;
  /** Returns true if the editor has the focus. */
  isTyping(): boolean;
  confirm(question: string): boolean;
}
