import type { Digest } from '../kernel/digest.ts';
import { hashContent, type Content } from './content.ts';
import type { Operation } from './operation.ts';

/** Shorter content is cheap to hash, so it enters the digest as soon as it is saved. */
const MIN_LENGTH = 256;

/**
 * Holds the saved content of one disk that has not entered the digest yet. A node may save its
 * whole state after every change, and read it only after a crash. Content that the next save
 * replaces unread cannot affect the run, so the digest gets only its length.
 */
export class UnreadSaves {
  private readonly contents = new Map<string, Content>();

  /**
   * Returns the hash with which a change enters the digest.
   * @param isDurable true if no crash can bring back the content that the change replaces
   */
  hashOf(op: Operation, isDurable: boolean, digest: Digest): number {
    const { kind, file, content } = op;
    if (kind === 'write' && isDurable) {
      if (content.length >= MIN_LENGTH) {
        this.contents.set(file, content);
        return op.hash(content.length);
      }
      this.contents.delete(file);
    } else if (kind !== 'append') {
      // After a rename, for example, the content can be read under another name.
      this.addToDigest(file, digest);
    }
    return op.hash();
  }

  /** Adds the last saved content of a file to the digest, unless the digest has it already. */
  addToDigest(file: string, digest: Digest): void {
    const content = this.contents.get(file);
    if (content === undefined) return;
    this.contents.delete(file);
    digest.mix(hashContent(content));
  }
}
