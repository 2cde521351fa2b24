import type { Scenario } from '../../../definitions/define/scenario.ts';
import type { Revealed } from '../../../definitions/define/revealed.ts';
import type { CheckedHistory } from '../../../definitions/define/check.ts';
import { workRecordOf } from './measure-run.ts';
import type { WorkRecord } from '../../../definitions/measure/work-record.ts';
import { finished, type ScenarioTester } from '../scenario-tester.ts';
import type { RecordedWindow } from '../trace-window.ts';

/** The data that the viewer needs in addition to the trace and the history. */
export interface Picture {
  /** The node state that the scenario reported with {@link Tester.reveal}. */
  readonly revealed: readonly Revealed[];
  /** The linearizations that the checks found. */
  readonly checked: readonly CheckedHistory[];
  /** The servers, if the scenario declares its cluster. */
  readonly servers?: readonly string[] | undefined;
  /** The finished tasks, if the run is a job. */
  readonly tasks?: WorkRecord | undefined;
  /** Set if the trace covers only a part of the run. */
  readonly window?: RecordedWindow | undefined;
}

/**
 * Collects the data that the viewer draws. If a check's `picture` method throws, that check is left
 * out, because the run's verdict already reports the error.
 */
export function pictureOf(scenario: Scenario, tester: ScenarioTester): Picture {
  const tasks = scenario.job && workRecordOf(scenario, tester);
  const servers = scenario.cluster && tester.topology.servers;
  const recorded = tester.windowedTrace?.window;
  if (recorded !== undefined) {
    const window = { ...recorded, untilUs: Math.min(recorded.untilUs, tester.world.kernel.now) };
    return {
      revealed: window.lacksRevealed ? [] : tester.revealed,
      checked: [],
      servers,
      tasks,
      window,
    };
  }
  const run = finished(tester);
  const checked = scenario.checks.flatMap((check): CheckedHistory[] => {
    if (check.picture === undefined) return [];
    try {
      return [{ check: check.name, ...check.picture(run, tester.cluster) }];
    } catch {
      return [];
    }
  });
  return { revealed: tester.revealed, checked, servers, tasks };
}
