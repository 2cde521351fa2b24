import { config } from 'zod';

// Zod compiles its validators with `eval`, which the page's policy forbids. Import this module
// before any schema is created.
config({ jitless: true });
