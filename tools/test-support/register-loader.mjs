// Registers the hooks of native-loader.mjs in the current thread.

import { registerHooks } from 'node:module';
import { load, resolve } from './native-loader.mjs';

registerHooks({ load, resolve });
