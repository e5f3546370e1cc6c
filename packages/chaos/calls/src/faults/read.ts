import { canSend, type Reply } from '@qflow/systems';
import { type Alarm, compared } from '../cases/alarm.ts';
import type { Attempt } from '../cases/case.ts';
import { compare, linesIn } from '../effects/compare.ts';
import { factOfRead, STATUS } from '../effects/facts.ts';
import { labelsIn } from '../effects/fields.ts';
import type { Line } from '../effects/masks.ts';
import { isServerError, NotServed } from '../harness/requester.ts';
import { commonTo, hasData, type Point } from '../trace/point.ts';
import { describeFault, inject, LANES, stepsOfRequest } from './inject.ts';
import type { FaultContext } from './model.ts';

const SUBJECT = 'the read';

/** The first read of an item after the write. */
export class ReadModel {
  readonly #context: FaultContext;
  readonly #samples: { readonly fact: Line['fact']; readonly trace: readonly Point[] }[] = [];

  constructor(context: FaultContext) {
    this.#context = context;
  }

  /** Takes two more samples, and resolves with the calls of the read. There are none where the write leaves no item. */
  async learn(): Promise<readonly Point[]> {
    const { harness, model } = this.#context;
    const { use } = model.plain.samples[0]!.replies[0]!;
    if (!canSend(use, 'read') || use.operation.effect === 'gone') return [];
    for (let time = 0; time < 2; time++) {
      const { send, words } = await this.written();
      await harness.recorder.begin();
      const reply = await send();
      await harness.recorder.rest(0);
      if (isServerError(reply)) continue;
      this.#samples.push({ fact: factOfRead(SUBJECT, reply, words), trace: [...harness.recorder.trace] });
    }
    harness.masks.learn(this.#samples.map(({ fact }) => [fact]));
    return commonTo(this.#samples.map(({ trace }) => trace)).filter((call) => hasData(call) && !call.isOfJob);
  }

  /** Writes a fresh item, and gives the function that reads it. */
  async written() {
    const { harness, model } = this.#context;
    const { isCached, ...scenario } = model.plain.scenario;
    const execution = await harness.begin(scenario);
    const reply = await execution.send(0);
    if (reply.outcome.type !== 'ok') throw new NotServed(reply);
    await execution.rest();
    await harness.deferral.finish();
    if (reply.use.operation.becomes !== undefined) await harness.requester.untilPromised(reply.use);
    return { words: execution.words, send: () => harness.requester.send(reply.use, 'read') };
  }

  /** A read may fail with its dependency. It may not succeed with other content, then or afterwards. */
  async fault(point: Point, fault: 'cut' | 'error'): Promise<Attempt | null> {
    const { harness, verifier } = this.#context;
    const { send, words } = await this.written();
    const reply = await inject(harness, point, fault, send);
    if (reply === null) return null;
    await harness.recorder.rest(0);
    const { event, mark } = describeFault(harness, point, fault);
    const steps = stepsOfRequest(harness, reply, words, mark);
    const judge = (one: Reply) => this.#judge(one, factOfRead(SUBJECT, one, words), point);
    const during = judge(reply);
    const alarms =
      during.length > 0
        ? during
        : await verifier.untilRight(async () => {
            const again = await send();
            if (isServerError(again))
              return [{ rule: 'no-recovery', subject: SUBJECT, sender: 'read', status: again.status }];
            return judge(again).map((alarm) => ({ ...alarm, when: 'afterwards' }));
          });
    return { event, alarms, steps, lanes: LANES };
  }

  #judge(reply: Reply, fact: Line['fact'], { dependency }: Point): readonly Alarm[] {
    const { harness } = this.#context;
    const { without, honestErrors } = harness.application.requests.promises ?? {};
    if (reply.kind === 'silent') return [{ rule: 'hang', subject: dependency, sender: 'read' }];
    if (reply.kind !== 'accepted' && reply.status !== 401 && reply.status !== 403) return [];
    const mismatch = compare(harness.linesOf([this.#samples[0]!.fact]), harness.linesOf([fact]));
    const [expected, found] = linesIn(mismatch);
    if (expected === undefined || found === undefined) return [];
    const labelsOf = (line: Line) => labelsIn([...line.fields.values()].join());
    const isEmpty = [...found.fields].every(([path, value]) => path === STATUS || value === 'null');
    const lacksData =
      reply.kind === 'accepted' && (isEmpty || labelsOf(expected).some((label) => !labelsOf(found).includes(label)));
    const evidence = { sender: 'read', status: reply.status, ...compared(mismatch) } as const;
    if (lacksData) return [{ rule: 'wrong-read', content: 'lacking', ...evidence }];
    if (without?.[dependency]?.includes('read')) return [];
    const content = reply.kind === 'accepted' ? 'other' : undefined;
    return [{ rule: honestErrors ? 'wrong-read' : 'misleading-response', content, ...evidence }];
  }
}
