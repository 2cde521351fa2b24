import type { Binding } from '../app/keys.ts';
import type { PageParts } from '../app/page.tsx';
import type { Drawing } from '../app/timeline.ts';
import { DIAGRAM } from '../run/diagram.ts';
import type { Hit } from '../run/hit.ts';
import type { DiagramFrame } from '../run/diagram-frame.ts';
import type { Row } from '../run/row.ts';
import type { RunApp } from '../run/run-app.ts';
import { RUN_PAGE } from '../run/run-page.tsx';
import { aimAt, spotAt, type Aim, type Spot } from './aim.ts';

export type AimingPage = PageParts<RunApp, Row, DiagramFrame, Hit | Spot>;

/** Receives the target of a click or key. `aim` is undefined if no move applies to the target. */
type OnAim = (aim: Aim | undefined, byKey: boolean) => void;

/** Returns a timeline in which the user can point at a node, a message or a fault. */
export function aimingPage(onAim: OnAim): AimingPage {
  const { linesOf, keys } = RUN_PAGE;
  const menuKey: Binding<RunApp> = {
    keys: ['x'],
    does: 'inject a fault at the selected event',
    run: (app) => onAim(selectionAim(app), true),
  };
  return {
    ...RUN_PAGE,
    drawing: drawingOf((aim) => onAim(aim, false)),
    linesOf: (app, hit) => (hit.kind === 'spot' ? [] : linesOf(app, hit)),
    keys: [...keys, menuKey],
  };
}

function drawingOf(
  openMenu: (aim: Aim | undefined) => void,
): Drawing<RunApp, DiagramFrame, Hit | Spot> {
  return {
    ...DIAGRAM,
    hitAt: (frame, x, y) => DIAGRAM.hitAt(frame, x, y) ?? spotAt(frame, x, y),
    click(app, hit) {
      if (hit.kind === 'spot') {
        app.clearSelection();
        app.moveCursor(hit.us);
        return openMenu(hit);
      }
      DIAGRAM.click(app, hit);
      if (hit.kind === 'fault') openMenu({ us: hit.fault.fromUs, fault: hit.fault.id });
      else openMenu(hit.kind === 'record' || hit.kind === 'flight' ? selectionAim(app) : undefined);
    },
  };
}

/**
 * Returns the target of the fault menu when it is opened by keyboard. That is the selected event,
 * or the first node at the cursor's time if no event is selected.
 */
function selectionAim({ model, state: { selected }, cursorUs }: RunApp): Aim {
  return {
    us: cursorUs,
    ...(selected >= 0 ? aimAt(model, selected) : { node: model.lanes[0]?.id }),
  };
}
