import { ConnectionLost } from '@qflow/core';
import type { Random } from '@qflow/ports';
import type { World } from '@qflow/simulation';

/** How much later a request may come again, in milliseconds: half of them within 0.6 s. */
const latestMs = 8_000;

type Ask = (index: number, question: unknown) => Promise<unknown>;

interface Repeating {
  readonly share: number;
  readonly random: Random;
  readonly world: Pick<World, 'clock' | 'size'>;
}

/**
 * Has some of the questions come again at any node, whose answer then nobody hears. Whoever asks knows that, as an impatient client does:
 * once a question is on its way again, no refusal says any more that it has no effect.
 */
export function repeated(
  ask: Ask,
  { share, random, world }: Repeating,
): (index: number, question: unknown, isRefusal?: (answer: unknown) => boolean) => Promise<unknown> {
  return async (index, question, isRefusal) => {
    if (isRefusal === undefined || share === 0 || random.unit() >= share) return ask(index, question);

    const other = random.between(0, world.size - 1);
    let isAgain = false;
    const again = world.clock.after(latestMs ** Math.sqrt(random.unit()), () => {
      isAgain = true;
      void ask(other, question).catch(() => undefined);
    });
    const refused = (): void => {
      if (isAgain) throw new ConnectionLost(`n${index + 1}`, true);
      again.cancel();
    };
    try {
      const answer = await ask(index, question);
      if (isRefusal(answer)) refused();
      return answer;
    } catch (thrown) {
      if (thrown instanceof ConnectionLost && !thrown.delivered) refused();
      throw thrown;
    }
  };
}
