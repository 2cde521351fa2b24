// Creates the folder data/ with the schema. Every simulated run starts from a copy of it.
import { rmSync } from 'node:fs';
import { PGlite } from '@electric-sql/pglite';

rmSync('data', { recursive: true, force: true });
const db = await PGlite.create('data', { initDbStartParams: ['--wal-segsize=1'] });
await db.exec(`
  CREATE TABLE account (id int PRIMARY KEY, balance int NOT NULL);
  INSERT INTO account VALUES (1, 0);`);
await db.close();
