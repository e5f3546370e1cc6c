import type { CodePlace, Finding, Frame } from '@qflow/core';
import { frameText } from './wording.ts';

const MOST_CALLERS = 2;
const installed = /^.*\b(?:node_modules|site-packages|dist-packages)\//;
const layers =
  /(?:\b|_)(?:db|database|storage|adapter|repo|repositor(?:y|ie)|dao|crud|orm|model|base|util|helper|patche?)s?(?:\b|_)/i;

/** Many requests share a line of a generic layer, so its callers follow it. @param all the places of its finding */
export function placeWithCallers(place: CodePlace, all: readonly CodePlace[]): string {
  const isShared = all.some(
    (other) => frameText(other) === frameText(place) && callersOf(other)[0] !== callersOf(place)[0],
  );
  return [frameText(place), ...(isInLayer(place) || isShared ? callersOf(place) : [])].join(', from ');
}

/** The distinct places of a finding. */
export const placesWithCallers = ({ places }: Pick<Finding, 'places'>): readonly string[] => [
  ...new Set(places.map((place) => placeWithCallers(place, places))),
];

const isInLayer = ({ file = '' }: Frame): boolean =>
  installed.test(file) ||
  layers.test(
    file
      .split('/')
      .slice(-3)
      .join('/')
      .replace(/(?<=[a-z])(?=[A-Z])/g, '-'),
  );

/** A layer passes a call through several of its functions, so the callers in other files tell more. */
function callersOf({ file, callers = [] }: CodePlace): readonly string[] {
  const entering = callers.filter((caller, depth) => caller.file !== (callers[depth - 1]?.file ?? file));
  return (entering.length > 0 ? entering : callers)
    .slice(0, MOST_CALLERS)
    .map((caller) => frameText({ ...caller, file: caller.file?.replace(installed, '') }));
}
