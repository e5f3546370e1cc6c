import { hasData } from '../../trace/point.ts';
import type { Step } from '../steps.ts';
import { deadlockIn, faultedLane, isRace, type Sighting } from './sighting.ts';
import { writesAny, wrongRowsIn } from './wrong-rows.ts';

/** The few calls that explain a finding. The first is the likeliest place for its fix. */
export function decisiveCalls(sighting: Sighting): readonly Step[] {
  const { steps } = sighting;
  const damage = wrongRowsIn(sighting);
  const faultAt = Math.max(
    0,
    steps.findIndex(({ kind }) => kind === 'fault'),
  );
  const [before, after] = [steps.slice(0, faultAt), steps.slice(faultAt)];
  const lane = faultedLane(sighting);
  const faulted = before.findLast((step) => step.call !== undefined && step.lane === lane);
  const writeIn = (part: readonly Step[]): Step | undefined => {
    const writes = part.filter(({ call }) => call?.kind === 'write' && !call.isEmpty);
    return (
      writes.find(({ call }) => writesAny(call!, damage)) ??
      // The row of a call to another service is named by its shape.
      writes.find(({ call }) => damage.some(({ table }) => table === call!.shape)) ??
      writes.findLast(({ call }) => call!.writes.some((table) => faulted?.call?.touches.includes(table))) ??
      writes[0]
    );
  };
  // Some applications begin each request with CREATE TABLE IF NOT EXISTS.
  const hasLeft = ({ call }: Step) =>
    call?.isDurable && (sighting.requests === undefined || !/^create /.test(call.shape));
  const found = isRace(sighting)
    ? [
        ...deadlockIn(sighting),
        after.find(({ call }) => call?.outcome === 'error' && hasData(call)),
        writeIn(after.filter((step) => step.lane === lane)),
        faulted,
        // A conditional write that has come too late.
        after.find(
          ({ call, lane: own }) => own === lane && call?.kind === 'write' && call.isEmpty && writesAny(call, damage),
        ),
        writeIn(after.filter((step) => step.lane !== lane)),
      ]
    : [faulted, before.findLast((step) => step !== faulted && hasLeft(step)), writeIn(after)];
  return [...new Set(found.filter((step) => step !== undefined))];
}
