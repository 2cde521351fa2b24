import { IdealHash } from '../parts/ideal-hash.ts';
import type { Crypto } from './contract.ts';

/** Simulates hashing and encryption with lookup tables. All nodes of a run share one instance. */
export class IdealCrypto implements Crypto {
  private readonly hashes = new IdealHash();
  private readonly ciphertexts = new IdealHash();
  private readonly plaintexts = new Map<string, { key: string; text: string }>();

  hash(content: unknown): string {
    return this.hashes.of(content);
  }

  seal(key: string, text: string): string {
    const sealed = `sealed${this.ciphertexts.of([key, text])}`.padEnd(16, '.');
    this.plaintexts.set(sealed, { key, text });
    return sealed;
  }

  /**
   * Returns true if `text` contains a ciphertext that was encrypted with `key`. Only the checks
   * call this method.
   */
  hasCiphertext(key: string, text: string): boolean {
    return [...this.plaintexts].some(([sealed, one]) => one.key === key && text.includes(sealed));
  }

  open(key: string, sealed: string): string {
    const plaintext = this.plaintexts.get(sealed);
    return plaintext?.key === key ? plaintext.text : 'garbage';
  }
}
