import { JsonMachine } from '../parts/json-machine.ts';
import type { AppendRequest } from './contract.ts';

interface StoreState {
  readonly values: Map<string, string>;
  /** The sequence number of each client's last append, which is used to ignore duplicates. */
  readonly lastNumbers: Record<string, number>;
}

/** The state machine of one group: strings by key, to which clients append. */
export class Store extends JsonMachine<StoreState> {
  constructor() {
    super({ values: new Map(), lastNumbers: {} });
  }

  read(key: string): string {
    return this.state.values.get(key) ?? '';
  }

  doOp({ client, number, key, text }: AppendRequest): void {
    const { values, lastNumbers } = this.state;
    if (number <= (lastNumbers[client] ?? 0)) return;
    lastNumbers[client] = number;
    values.set(key, this.read(key) + text);
  }
}
