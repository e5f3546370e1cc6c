import {
  type Checker,
  fail,
  inconclusive,
  isNodeEvent,
  type NodeEvent,
  type Operation,
  operations,
  pass,
} from '@qflow/checkers';
import { field } from '../field.ts';

export interface CarriesLittleOptions {
  /** So often may the links carry what is published, for each node that is to have it. What comes with it counts, too. */
  readonly copies: number;
}

/** Reads operations `publish`, and node events `traffic` with `{sentBytes}`, as the environment counts them before harm and in the end. */
export function carriesLittle({ copies }: CarriesLittleOptions): Checker {
  return {
    name: 'carries-little',
    meaning: 'The links carry each published event a few times for each receiver, and no more.',
    category: 'performance',
    reads: ['traffic'],

    check(history) {
      const told = history.events.filter(isNodeEvent).filter(({ event }) => event === 'traffic');
      const nodes = [...new Set(told.map(({ node }) => node))];
      const [first, last] = [told[0], told.at(-1)];
      if (first === undefined || last === undefined || nodes.length < 2) return inconclusive('no links were counted');

      const published = operations(history)
        .filter(({ f, outcome, invocation }) => {
          return (
            f === 'publish' && outcome !== 'fail' && invocation.index > first.index && invocation.index < last.index
          );
        })
        .reduce((sum, { value }: Operation) => sum + String(value).length, 0);
      if (published === 0) return inconclusive('nothing was published between two counts of the links');

      const carried = nodes.reduce((sum, node) => {
        const own = told.filter((event) => event.node === node);
        return sum + sentBy(own.at(-1)!) - sentBy(own[0]!);
      }, 0);
      const made = carried / (published * (nodes.length - 1));
      const measured = { published, carried, copies: Math.round(made * 100) / 100 };
      return made <= copies
        ? pass([measured])
        : fail(
            `the links carried ${made.toFixed(1)} times what was published for each receiver, allowed are ${copies}`,
            [measured],
          );
    },
  };
}

const sentBy = (event: NodeEvent): number => Number(field(event, 'sentBytes'));
