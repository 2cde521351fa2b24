import { config } from 'zod';

// Stop Zod from compiling its validators with `eval`, which the page's content security policy
// forbids. Import this module before any schema is created.
config({ jitless: true });
