interface Waiting {
  isDurable: boolean;
  readonly release: () => void;
}

/**
 * Holds back a step's requests and replies until its changes, and those of all earlier steps, are
 * durable. A step without changes must wait too, because the reply to a duplicate request
 * acknowledges what the first copy wrote.
 */
export class Outbox {
  private readonly queue: Waiting[] = [];

  /** Queues the output of a step that changed nothing. */
  add(release: () => void): void {
    if (this.queue.length === 0) release();
    else this.queue.push({ isDurable: true, release });
  }

  /**
   * Queues the output of a step whose changes are being written. Call the result once they are
   * durable.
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
