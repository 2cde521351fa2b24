import type { RayConfig, TaskSpec } from './contract.ts';
import { type Address, DRIVER, type Session } from './session.ts';
import { Worker } from './worker.ts';

/**
 * A worker for the design that ownership replaces, in which one central table on the driver owns
 * every future. It is only a baseline for measurements, and needs in-order message delivery.
 */
export class CentralTableWorker extends Worker {
  constructor(session: Session, config: RayConfig) {
    super(session, config);
    session.serve({
      create: ({ id, spec }: { id: string; spec: TaskSpec }, reply, from) => {
        this.owner.create(id, spec, from);
        reply({});
      },
    });
  }

  protected override submit(id: string, spec: TaskSpec): Address {
    this.session.request(DRIVER, 'create', { id, spec });
    return DRIVER;
  }
}
