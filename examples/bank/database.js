// Serves the folder data/ with PGlite, which is Postgres compiled to WebAssembly.
import { PGlite } from '@electric-sql/pglite';
import { PGLiteSocketServer } from '@electric-sql/pglite-socket';

const db = await PGlite.create('data');
const { HOSTNAME: host = 'localhost' } = process.env;
await new PGLiteSocketServer({ db, host, port: 5432, maxConnections: 50 }).start();
