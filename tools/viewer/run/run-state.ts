import type { AppState } from '../app/app.ts';
import type { Place } from '../model/recorded-code.ts';
import type { RunModel } from '../model/run-model.ts';
import type { Visit } from '../model/why.ts';
import type { RowChoices } from './row.ts';

/** The tabs of the side panel. */
export type Tab = 'Story' | 'Event' | 'State' | 'Operations' | 'Run' | 'Test';

/** The contents of the column next to the source code. */
export type Inspected = 'why' | 'steps' | 'line';

/** The state of a run's timeline. */
export interface RunState extends AppState, RowChoices {
  /** The run that is shown. */
  readonly model: RunModel;
  /** The index of the trace record at the cursor. The side panel shows the state after it. */
  readonly at: number;
  /** The time of the cursor, in µs. */
  readonly cursorUs: number;
  /** False until the cursor leaves the place at which the run has opened. */
  readonly hasCursorMoved: boolean;
  /** The ID of the selected operation, or -1 if none is selected. */
  readonly operation: number;
  /** True if the causal past and future of the selected event are highlighted. */
  readonly hasCone: boolean;
  readonly hasGraphs: boolean;
  /** True if the source pane is open. A run without recorded code never shows it. */
  readonly hasSource: boolean;
  /** The selected line of the user's code. */
  readonly place: Place | undefined;
  /** The steps that the user has followed by asking why. The last one is shown. */
  readonly trail: readonly Visit[];
  readonly inspected: Inspected;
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
