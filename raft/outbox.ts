interface Waiting {
  isDurable: boolean;
  readonly release: () => void;
}

/**
 * Holds back the requests and replies of each Raft step until the state changes of that step, and
 * of all earlier steps, are durable. Even a step that changes nothing must wait. For example, the
 * reply to a duplicate AppendEntries acknowledges entries that may still be being written.
 */
export class Outbox {
  private readonly queue: Waiting[] = [];

  /**
   * Queues the output of a step that changed no persistent state. `release` sends the output, and
   * is called once the changes of all earlier steps are durable.
   */
  add(release: () => void): void {
    if (this.queue.length === 0) release();
    else this.queue.push({ isDurable: true, release });
  }

  /**
   * Queues the output of a step whose state changes are still being written. `release` sends the
   * output. Returns a function that the caller must call once the changes are durable.
   */
  addUnwritten(release: () => void): () => void {
    const waiting = { isDurable: false, release };
    this.queue.push(waiting);
    return () => {
      waiting.isDurable = true;
      while (this.queue[0]?.isDurable === true) this.queue.shift()!.release();
    };
  }
}
