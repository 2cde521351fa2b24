import { Guide } from '../play/guide.tsx';
import type { Session } from '../play/session.ts';
import { aimingPage, type AimingPage } from './aiming-page.ts';
import { gripAt } from './drag-fault.ts';
import { Menu } from './menu.tsx';
import { TryPanel } from './try-panel.tsx';

/** Returns the components of the timeline page, extended with controls for injecting faults. */
export function livePage(session: Session): AimingPage {
  const page = aimingPage((aim, isMenuFocused) => {
    // The menu belongs to one moment, so playback stops when it opens.
    if (aim !== undefined) session.player.app.play(false);
    session.store.set({ aim, isMenuFocused });
  });
  return {
    ...page,
    drawing: { ...page.drawing, grabAt: (frame, x, y) => gripAt(session, frame, x, y) },
    tabs: {
      ...page.tabs,
      Try: () => <TryPanel session={session} />,
      Learn: () => <Guide session={session} />,
    },
    Overlay: () => <Menu session={session} />,
  };
}
