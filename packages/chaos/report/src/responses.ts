import type { ExperimentResult } from '@qflow/core';

/** For each fault, the responses to the requests that met it: `read 200 ×12, 404 ×31; write timeout ×40`. */
export const responsesOf = ({ underFaults }: ExperimentResult): readonly { fault: string; text: string }[] =>
  (underFaults?.byFault ?? []).map(({ fault, responses }) => {
    const byOperation = [...new Set(responses.map(({ operation }) => operation))].map((name) => {
      const own = responses.filter(({ operation }) => operation === name);
      return `${name} ${own.map(({ response, count }) => `${response} ×${count}`).join(', ')}`;
    });
    return { fault, text: byOperation.join('; ') || 'no request met it' };
  });
