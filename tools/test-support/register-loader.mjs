// Registers the hooks of native-loader.mjs in the current thread.

import module from 'node:module';

// Node.js 26 deprecates `register`. Earlier versions lack `registerHooks`, or have an immature one.
if (Number.parseInt(process.versions.node, 10) >= 26) {
  const { load, resolve } = await import('./native-loader.mjs');
  module.registerHooks({ load, resolve });
} else module.register('./native-loader.mjs', import.meta.url);
