// A register that goes into a loop when a node restarts. The seed picks the loop.
const loops = {
  1: function synchronousLoop() {
    for (;;);
  },
  2: async function endlessMicrotasks() {
    for (;;) await null;
  },
  3: function endlessNodeEvents(timers) {
    timers.ofNode(0, () => endlessNodeEvents(timers));
  },
  4: function endlessClientEvents(timers) {
    timers.ofClient(0, () => endlessClientEvents(timers));
  },
  // As on a busy machine, real time passes and the thread does not run.
  5: () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, Number(process.env.BLOCKED_MS ?? 0)),
  6: function allocatingLoop() {
    for (const held = []; ;) held.push(new Array(100).fill(0));
  },
};

export default {
  name: 'looping',
  version: '1',
  workloads: ['register'],
  tolerance: (nodes) => Math.floor((nodes - 1) / 3),
  labels: async () => ({}),
  async prepare({ seed, size }) {
    const values = new Map();
    const timers = {};
    let starts = 0;

    async function apply({ f, key, value }) {
      const held = values.get(key) ?? null;
      if (f === 'read') return { type: 'ok', value: held };
      if (f === 'cas' && held !== value[0]) return { type: 'fail', error: 'mismatch' };
      values.set(key, f === 'cas' ? value[1] : value);
      return { type: 'ok', value };
    }

    return {
      inProcess(_, { clock }) {
        if (++starts === size + 1) clock.after(1, () => loops[seed]?.({ ...timers, ofNode: clock.after }));
        return { ask() {}, observe: (node) => ({ node, answered: true }), stop() {} };
      },
      inProcessClient({ after }) {
        timers.ofClient = after;
        return { apply, close() {} };
      },
    };
  },
};
