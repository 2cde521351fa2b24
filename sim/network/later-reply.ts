/**
 * Returned by an RPC handler that will reply in a later event. Synchronous nodes use it where an
 * `async` handler would return a promise.
 */
export class LaterReply<Reply = unknown> {
  private readonly listeners: ((reply: Reply) => void)[] = [];
  private given: { readonly reply: Reply } | undefined;

  /**
   * Sends the reply.
   * @throws Error if the request was already answered
   */
  answer(reply: Reply): void {
    if (this.given !== undefined) throw new Error('cannot reply to a request twice');
    this.given = { reply };
    for (const listener of this.listeners) listener(reply);
  }

  /**
   * Registers a listener for the reply. It is called immediately if the reply was already given.
   */
  whenAnswered(listener: (reply: Reply) => void): void {
    if (this.given !== undefined) listener(this.given.reply);
    else this.listeners.push(listener);
  }
}
