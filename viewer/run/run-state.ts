import type { AppState } from '../app/app.ts';
import type { RunModel } from '../model/run-model.ts';
import type { RowChoices } from './rows.ts';

/** The tabs of the side panel. */
export type Tab = 'Story' | 'Event' | 'State' | 'Operations' | 'Run';

/** The state of a run's timeline. */
export interface RunState extends AppState, RowChoices {
  /** The run that is shown. */
  readonly model: RunModel;
  /** The index of the trace record at the cursor. The side panel shows the state after it. */
  readonly at: number;
  /** The time of the cursor, in µs. */
  readonly cursorUs: number;
  /** The ID of the selected operation, or -1 if none is selected. */
  readonly operation: number;
  /** True if the causal past and future of the selected event are highlighted. */
  readonly hasCone: boolean;
  readonly hasGraphs: boolean;
  readonly hiddenTypes: ReadonlySet<string>;
  readonly hiddenFates: ReadonlySet<string>;
  /** The kinds of event, such as commits, that the user has hidden in the run's summary. */
  readonly hiddenKinds: ReadonlySet<string>;
  /** The collapsed parts of the run's summary that the user has expanded. */
  readonly unfolded: ReadonlySet<string>;
  readonly hasTimers: boolean;
  /** True if the time axis compresses idle periods instead of drawing them to scale. */
  readonly isShort: boolean;
}
