/** Every kind of event that nodes of Qflow write. */
export const reports: readonly string[] = [
  // Of the node and its machine.
  ...[
    'started',
    'halted',
    'armed-stop',
    'lied',
    'log-set-aside',
    'log-compacted',
    'storage-failed',
    'storage-recovered',
    'pressure',
    // Told by the environment: at rest it is level.
    'resources',
    // Told by the environment, too.
    'traffic',
    // What the framework is told of them.
    'links',
  ],
  ...['peer-connected', 'peer-disconnected', 'circuit-opened', 'circuit-closed', 'connections-shed', 'queue-depth'],
  // Of the consensus.
  ...['view-entered', 'view-change', 'proposed', 'proposal-half-sent', 'vote', 'certificate', 'finalized', 'applied'],
  ...['quorum-lost', 'quorum-reached', 'leader-skipped', 'leader-returned', 'observing', 'voting', 'catch-up'],
  ...[
    'bad-message',
    'bad-chunk',
    'evidence',
    'seat-quarantined',
    'seat-released',
    'change-approved',
    'requests-forged',
    'strangers-refused',
    'epoch-closed',
    'epoch-begun',
    'seat-lost',
  ],
  // Of snapshots, and those who fetch them.
  ...['snapshot-begun', 'snapshot-taken', 'snapshot-failed', 'sync-started', 'sync-planned', 'chunk'],
  ...['sync-resumed', 'sync-abandoned', 'sync-finished'],
  // Of flows and their steps.
  ...[
    'flow-created',
    'execution-started',
    'execution-paused',
    'execution-resumed',
    'execution-ended',
    'effect-refused',
  ],
  ...['step-started', 'step-finished', 'step-ended', 'step-shed', 'step-reassigned', 'step-worker-lost'],
  ...['steps-busy', 'steps-waiting', 'retry-waiting', 'attested', 'leg-sent', 'leg-committed'],
  // Of blocks.
  ...['block-damaged', 'block-lost', 'bad-block', 'blocks-collected'],
  // Of documents and broadcast events.
  ...['replica', 'document-updated', 'document-received', 'document-refused', 'documents-merged'],
  ...['events-delivered', 'events-missed', 'events-caught-up', 'event-refused'],
];
