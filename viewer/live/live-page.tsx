import type { Binding } from '../app/keys.ts';
import type { PageParts } from '../app/page.tsx';
import type { Drawing } from '../app/timeline.ts';
import { Guide } from '../play/guide.tsx';
import type { Session } from '../play/session.ts';
import { DIAGRAM } from '../run/diagram.ts';
import type { Hit } from '../run/hit.ts';
import type { DiagramFrame } from '../run/diagram-frame.ts';
import type { Row } from '../run/rows.ts';
import type { RunApp } from '../run/run-app.ts';
import { RUN_PAGE } from '../run/run-page.tsx';
import { aimAt, spotAt, type Aim, type Spot } from './aim.ts';
import { gripAt } from './drag-fault.ts';
import { Menu } from './menu.tsx';
import { TryPanel } from './try-panel.tsx';

/** Returns the components of the timeline page, extended with controls for injecting faults. */
export function livePage(session: Session): PageParts<RunApp, Row, DiagramFrame, Hit | Spot> {
  const { tabs, linesOf, keys } = RUN_PAGE;
  const menuKey: Binding<RunApp> = {
    keys: ['x'],
    does: 'inject a fault at the selected event',
    run: (app) => session.store.set({ aim: selectionAim(app), isMenuFocused: true }),
  };
  return {
    ...RUN_PAGE,
    drawing: drawingOf(session),
    linesOf: (app, hit) => (hit.kind === 'spot' ? [] : linesOf(app, hit)),
    keys: [...keys, menuKey],
    tabs: {
      ...tabs,
      Try: () => <TryPanel session={session} />,
      Learn: () => <Guide session={session} />,
    },
    Overlay: () => <Menu session={session} />,
  };
}

/**
 * Extends the timeline's diagram, so that a click opens the fault menu and faults can be dragged.
 */
function drawingOf(session: Session): Drawing<RunApp, DiagramFrame, Hit | Spot> {
  const openMenu = (aim: Aim | undefined): void => session.store.set({ aim, isMenuFocused: false });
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
    grabAt: (frame, x, y) => gripAt(session, frame, x, y),
  };
}

/**
 * Returns the target of the fault menu when it is opened by keyboard. That is the selected event,
 * or the first node at the cursor's time if no event is selected.
 */
function selectionAim({ model, state: { selected }, cursorUs }: RunApp): Aim {
  return selected >= 0 ? aimAt(model, selected) : { us: cursorUs, node: model.lanes[0]?.id };
}
