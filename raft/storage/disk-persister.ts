import type { Env } from '../../sim/index.ts';
import type { Persister } from '../contract.ts';
import {
  additionContent,
  BASE,
  baseContent,
  fileOf,
  readBack,
  readStateFiles,
} from './state-files.ts';

/**
 * Implements the labs' persister on a node's disk. `save` writes a single file, so that the state
 * and snapshot change together. Each `append` writes its own file, so its cost depends only on its
 * size.
 *
 * @throws DamagedState if a file is corrupt
 */
export function diskPersister({ disk }: Env): Persister {
  const files = readStateFiles(disk);
  let { base } = files;
  let next = base.first + files.additions.length;
  /** The files that the next `save` replaces. */
  let names = Array.from({ length: next - files.oldest }, (_, i) => fileOf(files.oldest + i));
  let state = [base.state, ...files.additions];
  let size = state.reduce((sum, part) => sum + part.length, 0);

  return {
    save(text, snapshot) {
      base = { state: text, ...(snapshot === undefined ? {} : { snapshot }), first: next };
      const content = baseContent(base);
      disk.save(BASE, content);
      readBack(disk, BASE, content);
      state = [text];
      size = text.length;
      for (const name of names) if (disk.exists(name)) disk.remove(name);
      names = [];
    },
    append(text) {
      const name = fileOf(next);
      disk.save(name, additionContent(name, text));
      names.push(name);
      next++;
      state.push(text);
      size += text.length;
    },
    readState: () => state.join(''),
    readSnapshot: () => base.snapshot,
    stateSize: () => size,
  };
}
