import type { StateMachine } from '../rsm/contract.ts';

/**
 * A state machine that appends every request to a list, so that its state shows its whole history.
 */
export class ListMachine implements StateMachine {
  items: unknown[] = [];

  doOp(request: unknown, index?: number): unknown {
    this.items.push(request);
    return `${index}: ${this.items.join(' ')}`;
  }

  snapshot(): string {
    return JSON.stringify(this.items);
  }

  restore(snapshot: string): void {
    this.items = JSON.parse(snapshot) as unknown[];
  }

  read(): unknown {
    return this.items.length;
  }
}
