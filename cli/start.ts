import { endIdleThreads } from '../framework/harness/workers/node-idle-threads.ts';
import { main } from './main.ts';

void main().then(endIdleThreads);
