/** Simulates `fs.Utf8Stream` with the host's class, which can be given other file functions. */
import host from 'node:fs';
import { validInteger } from '../runtime/errors.ts';
import { streamFunctions } from '../disk/file-handle.ts';
import { Timeout } from './timers.ts';

export class Utf8Stream extends host.Utf8Stream {
  constructor({ periodicFlush = 0, ...options }: host.Utf8StreamOptions = {}) {
    validInteger(periodicFlush, 'options.periodicFlush', 0);
    super({ ...options, fs: { ...streamFunctions().fs, ...options.fs } });
    Object.defineProperty(this, 'periodicFlush', { value: periodicFlush });
    if (periodicFlush === 0) return;
    // The host's class would use a real timer.
    const timer = new Timeout(() => this.flush(() => {}), periodicFlush, [], true).unref();
    this.once('close', () => timer.close());
  }
}
