import { type Checker, fail, inconclusive, isFaultEvent, isOperation, pass } from '@qflow/checkers';
import { diskEvents, type PowerLoss } from '@qflow/core';

/** No set holds an element that no client has tried to add. */
export function noAlteredElements(): Checker {
  return {
    name: 'no-altered-elements',
    meaning: 'No set holds an element that no client has tried to add.',
    category: 'safety',
    advice:
      'The system returned data that no client had written. Check that checksums are turned on for its log and its data files. Each record has to be verified when it is read.',
    check({ events }) {
      const calls = events.filter(isOperation);
      const adds = calls.filter(({ f }) => f === 'add');
      const [sets, added] = [new Set(adds.map(({ key }) => key)), new Set(adds.map(({ value }) => value))];
      for (const { type, f, key, value, node = 'a node', index } of calls) {
        if (type !== 'ok' || f !== 'read' || !sets.has(key) || !Array.isArray(value)) continue;
        // The history does not hold the probes that precede the load.
        const altered = value.find((one) => typeof one === 'string' && !added.has(one) && !one.startsWith('probe-'));
        if (altered !== undefined)
          return fail(`${node} returned "${altered}", which no client wrote`, [{ index, found: altered }]);
      }
      return pass();
    },
  };
}

/** A program that never syncs below `{data}`, and loses nothing, keeps its data where the power did not fail. */
export function syncsItsData(): Checker {
  return {
    name: 'syncs-its-data',
    meaning: 'The program syncs files below {data} under load, so the power failures have tested its storage.',
    check({ events }) {
      const losses = events.filter(isFaultEvent).filter(({ f }) => f === diskEvents.powerOff);
      const syncs = losses.reduce((sum, { value }) => sum + (value as PowerLoss).syncs, 0);
      return syncs > 0 || losses.length === 0
        ? pass([{ syncs }])
        : inconclusive('no file below {data} was synced under load, so any data that survived is kept elsewhere');
    },
  };
}
