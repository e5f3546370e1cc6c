import { openEngine } from '@qflow/host/programs';
import { sweep } from './sweep.ts';

// The undo of one deployment, as a command for the run, its watchdog and `recover`.
try {
  await sweep(await openEngine(), process.argv[2] ?? '');
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 1;
}
