import { existsSync } from 'node:fs';
import type { ProcessTable } from '../process-table.ts';
import { procFiles } from './proc-files.ts';
import { psCommand } from './ps-command.ts';

export const processTable: ProcessTable = existsSync('/proc/self/stat') ? procFiles : psCommand();
