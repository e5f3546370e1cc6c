import type { Extension, Harm } from '@qflow/core';
import { blocksDamaged } from './capabilities/blocks-damaged.ts';
import { lying } from './capabilities/lying.ts';
import { seatsReplaced } from './capabilities/seats-replaced.ts';
import { stepsRunAway } from './capabilities/steps-run-away.ts';
import { storeFilled } from './capabilities/store-filled.ts';
import { strangersKnocking } from './capabilities/strangers-knocking.ts';
import { startControls } from './controls/start.ts';
import { diagnose } from './diagnosis/diagnose.ts';
import { watchBareEnd } from './hooks/bare-end.ts';
import { tellBlocks, tellCopies } from './hooks/blocks-on-disk.ts';
import { holdOut } from './hooks/permanent-fault.ts';
import { readmitByzantineNodes } from './hooks/readmit.ts';
import { markCatalogue } from './marks/catalogue.ts';

export const qflowCapabilities: readonly Harm[] = [
  blocksDamaged,
  seatsReplaced,
  lying,
  stepsRunAway,
  strangersKnocking,
  storeFilled,
];

/** The parts that every Qflow target adds to a run. */
export const qflowExtension: Extension = {
  capabilities: qflowCapabilities,
  start: startControls,
  hooks: {
    afterLoad: watchBareEnd,
    beforeHealing: holdOut,
    whileRecovering: readmitByzantineNodes,
    afterIdle: tellBlocks,
    afterResponse: tellCopies,
  },
  diagnose,
  marks: markCatalogue,
  mechanisms: {
    'step-shed': 'refused steps beyond its bulkhead',
    'steps-busy': 'held steps back until the sandbox had room',
    'step-ended': 'ended a step that overran its time',
    'retry-waiting': 'tried a failed step again, after a pause',
    'step-reassigned': 'gave a step to another executor',
    'documents-merged': 'took in what its peers had written meanwhile',
    'events-caught-up': 'delivered what its peers had published meanwhile',
  },
};
