/** Journals of 0.1.0 have a kind of undo for each fault. This table gives the fault that each kind removes. */
const faultsByKind: ReadonlyMap<unknown, string> = new Map([
  ['processes.hasten', 'processes.slow'],
  ['trace.disarm', 'trace.arm'],
  ['disks.wipe', 'disks.flip'],
  ['disks.hasten', 'disks.slow'],
  ['clocks.correct', 'clocks.skew'],
  ['disks.free', 'disks.fill'],
  ['resources.restore', 'resources.descriptors'],
  ['links.remove', 'links.cut'],
  ['byzantine.relent', 'byzantine.lie'],
  ['steps.abort', 'steps.run-away'],
]);

/** Translates the undo of a journal's line into today's form. Uses no schema, since the watchdog loads no library. */
export function migrateUndo(stored: object): object {
  const { undo, node, rule, owner, file, ...rest } = stored as Readonly<Record<string, unknown>>;
  // Journals of later releases may hold this undo without `endsWithCluster`.
  if (undo === 'lift' && rest.harm === 'steps.run-away') return { ...stored, endsWithCluster: true };
  const harm = faultsByKind.get(undo);
  if (harm === undefined) return stored;
  // A file of 0.1.0 holds one fault and no JSON. An undo without `harm` removes the whole file.
  const removed = typeof file === 'string' ? { file } : { harm };
  return { ...rest, ...removed, undo: 'lift', on: node ?? rule ?? owner, endsWithCluster: true };
}
