import { containment } from './containment.ts';
import { doubleSpending } from './double-spending.ts';
import { eclipse } from './eclipse.ts';
import { equivocation } from './equivocation.ts';
import { historyRewriting } from './history-rewriting.ts';
import { stalling } from './stalling.ts';
import { sybil } from './sybil.ts';

export const byzantine = [doubleSpending, equivocation, stalling, containment, sybil, eclipse, historyRewriting];
