import { endIdleThreads } from '../framework/loader/workers/node-idle-threads.ts';
import { main } from './main.ts';

void main().then(endIdleThreads);
