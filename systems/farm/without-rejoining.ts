/**
 * The FaRM of the parameter `rejoins=false`, in which a machine that has restarted or was removed
 * stays away.
 */
import { Application } from './client.ts';
import { Manager } from './manager.ts';
import { Server, type Session } from './server.ts';

export class ClosedManager extends Manager {
  protected override mayAdmit(): boolean {
    return false;
  }
}

export class LeavingServer extends Server {
  protected override rejoin(): void {}
}

/** Every machine is a member of the first configuration, so there is no session to ask for. */
export class SessionlessApplication extends Application {
  protected override moveTo(position: number, session: Session = {}): void {
    super.moveTo(position, session);
  }
}
