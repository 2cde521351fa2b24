import { isSameJson, plainJson } from '../../sim/network/canonical-json.ts';

/** A message with its author's signature, which lets the receiver prove its origin to others. */
export interface Signed<Content> {
  readonly by: string;
  readonly content: Content;
  readonly signature: number;
}

/** Signs a message in one node's name. Give this function only to that node. */
export type Sign = <Content>(type: string, content: Content) => Signed<Content>;

/**
 * Simulates unforgeable signatures. All nodes of a run share one instance, which records everything
 * that has been signed. Each node gets its own {@link Sign} function.
 */
export class Signatures {
  private readonly signed: string[] = [];
  private listener: ((type: string, message: Signed<unknown>) => void) | undefined;

  /** Passes every new signature to `listener`, so that a check can observe who has signed what. */
  watch(listener: (type: string, message: Signed<unknown>) => void): void {
    this.listener = listener;
  }

  /** Returns the function that signs in the name of `by`. */
  signer(by: string): Sign {
    return (type, content) => {
      const signature = this.signed.push(plainJson([type, by, content])) - 1;
      const message = { by, content, signature };
      this.listener?.(type, message);
      return message;
    };
  }

  /**
   * Returns the function with which an adversary signs a message again after changing its content.
   * It signs only in the names of `holders`, and returns all other objects unchanged.
   */
  resigner(holders: readonly string[]): (changed: object, original: object) => object {
    return (changed, original) => {
      const { by, content } = changed as Partial<Signed<unknown>>;
      const signed = this.signed[(original as Partial<Signed<unknown>>).signature ?? -1];
      if (signed === undefined || by === undefined || !holders.includes(by)) return changed;
      const [type, ...before] = JSON.parse(signed) as [string, string, unknown];
      // If only the signature was changed, the lie is an invalid signature, so leave it.
      if (JSON.stringify(before) === JSON.stringify([by, content])) return changed;
      return { ...changed, ...this.signer(by)(type, content) };
    };
  }

  /**
   * Returns true if `message.by` signed this content. Returns false for a malformed message.
   * @param type the type under which it must have been signed, so that a signature on one kind of
   *   message cannot be reused for another
   */
  verify(type: string, message: Signed<unknown>): boolean {
    if (typeof message?.signature !== 'number') return false;
    return isSameJson(
      this.signed[message.signature],
      plainJson([type, message.by, message.content]),
    );
  }
}
