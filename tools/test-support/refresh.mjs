// Starts `npm run refresh` from the TypeScript sources, so that it builds only when it must.

import './register-loader.mjs';

const { refresh } = await import('./refresh-command.ts');
process.exitCode = await refresh(process.argv.slice(2));
