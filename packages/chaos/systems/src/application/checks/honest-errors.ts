import {
  type Checker,
  FINAL_READS,
  fail,
  isFaultEvent,
  linesOf,
  type Operation,
  operations,
  pass,
} from '@qflow/checkers';
import { counted, isServed } from '@qflow/core';
import type { Requests } from '../../http/requests.ts';
import { isWrite, readsOf } from '../application.ts';
import { byItem } from '../expectations.ts';

const cures = {
  absence: 'Respond with 503 when the store fails. Keep 404 and empty results for a query that has succeeded.',
  denial:
    'Respond with 503 when the credentials cannot be checked. Keep 401 and 403 for credentials that were checked.',
  lack: 'Check the error of every query that builds the response. Respond with 5xx, or with the whole record.',
};

/** One kind of wrong answer. */
interface Kind {
  readonly name: keyof typeof cures;
  readonly wrong: readonly Operation[];
  /** Goes on from "3 reads". */
  sentence(responses: string): string;
}

/** A wrong answer is one that other requests of the run refute. Without the promise it is a warning. */
export const honestErrors = ({ promises }: Pick<Requests, 'promises'>): Checker => ({
  name: 'honest-errors',
  meaning: 'During a fault an error looks like an error, and not like a missing item, a wrong password or a success.',
  category: 'safety',
  severity: 'major',
  ...(promises?.honestErrors !== true && { onlyWarns: true }),
  advice: (evidence) =>
    evidence.flatMap(({ wrongAnswer }) => cures[wrongAnswer as keyof typeof cures] ?? []).join(' ') || undefined,
  check(history) {
    const all = operations(history).filter((one) => one.f === 'read' || isWrite(one));
    const faultAt = history.events.find(isFaultEvent)?.index ?? Number.POSITIVE_INFINITY;
    const metFault = (one: Operation): boolean => endOf(one) > faultAt && one.phase !== FINAL_READS;
    const kinds = [absences(all, promises?.consistency === 'eventual'), denials(all), lacks(all, metFault)]
      .map((kind) => ({ ...kind, wrong: kind.wrong.filter(metFault) }))
      .filter(({ wrong }) => wrong.length > 0);
    if (kinds.length === 0) return pass();
    return fail(
      kinds.map(reasonOf).join('; '),
      kinds.flatMap(({ name, wrong }) => [...linesOf(wrong[0]!), { wrongAnswer: name, requests: wrong.length }]),
    );
  },
});

/** `completedAt` is infinite for a write with an unknown outcome. */
const endOf = ({ completion, completedAt }: Operation): number => completion?.index ?? completedAt;

const statusOf = ({ completion }: Operation): number =>
  Number(completion?.exchange?.status ?? completion?.exchange?.loginStatus);

function reasonOf({ wrong, sentence }: Kind): string {
  const nouns = new Set(wrong.map((one) => (isWrite(one) ? 'write' : 'read')));
  const noun = nouns.size === 1 ? [...nouns][0]! : 'request';
  const statuses = [...new Set(wrong.map(statusOf))].sort().join(' or ');
  return `${counted(wrong.length, noun)} ${sentence(statuses)}`;
}

/** The requests that lie after the first of the right ones, and before the last. */
function between(right: readonly Operation[], suspects: readonly Operation[]): readonly Operation[] {
  const firstAt = right.reduce((at, { completedAt }) => Math.min(at, completedAt), Number.POSITIVE_INFINITY);
  const lastAt = right.reduce((at, { invokedAt }) => Math.max(at, invokedAt), -1);
  return suspects.filter((one) => one.invokedAt > firstAt && endOf(one) < lastAt);
}

/** An item that never comes back is lost, and `kept` tells of it. A replica that may lag is compared with itself. */
function absences(all: readonly Operation[], mayLag: boolean): Kind {
  const reads = all.filter(({ f, completion }) => f === 'read' && completion?.exchange?.foreign === undefined);
  const isShown = ({ outcome, result }: Operation): boolean => outcome === 'ok' && result !== null;
  const ofItems = byItem(reads).flatMap((ofKey) => {
    const shown = ofKey.filter(isShown);
    const seenBy = ({ value, completion }: Operation) =>
      shown.filter(
        (one) => readsOf(one.value) === readsOf(value) && (!mayLag || one.completion?.node === completion?.node),
      );
    return ofKey.filter((one) => one.outcome === 'ok' && !isShown(one) && between(seenBy(one), [one]).length > 0);
  });
  // An application that is only read has one page, and its 404 is a failed read.
  const ofPage = between(
    reads.filter(({ outcome }) => outcome === 'ok'),
    reads.filter(
      (one) => one.outcome !== 'ok' && one.completion?.exchange?.isSent !== false && [404, 410].includes(statusOf(one)),
    ),
  );
  const wrong = [...ofItems, ...ofPage].sort((one, other) => one.invokedAt - other.invokedAt);
  const without = wrong.some((one) => statusOf(one) < 300) ? ' without the value' : '';
  return {
    name: 'absence',
    wrong,
    sentence: (statuses) => `got ${statuses}${without} for items that were read before and after`,
  };
}

/** A session may rightly end with its server, so each login's credentials count alone. The password is the same for all. */
function denials(all: readonly Operation[]): Kind {
  const isDenial = (status: unknown): boolean => status === 401 || status === 403;
  const served = all.filter(({ completion }) => completion !== undefined && isServed(completion));
  const loginOf = ({ completion }: Operation) => completion?.exchange?.login;
  const denied = all.filter(({ completion }) => completion !== undefined && !isServed(completion));
  const ofRequests = [...new Set(denied.map(loginOf))].flatMap((login) =>
    between(
      served.filter((one) => loginOf(one) === login),
      denied.filter((one) => loginOf(one) === login && isDenial(one.completion?.exchange?.status)),
    ),
  );
  const ofLogins = between(
    served,
    denied.filter(({ completion }) => isDenial(completion?.exchange?.loginStatus)),
  );
  const wrong = [...new Set([...ofRequests, ...ofLogins])].sort((one, other) => one.invokedAt - other.invokedAt);
  return {
    name: 'denial',
    wrong,
    sentence: (statuses) => `got ${statuses} for credentials that worked before and after`,
  };
}

/** A field that is also missing without a fault is an optional one. */
function lacks(all: readonly Operation[], metFault: (operation: Operation) => boolean): Kind {
  const lackOf = ({ f, completion }: Operation) =>
    completion?.exchange?.lacks?.toString().replace(new RegExp(`^${f}\\.`), '');
  const lacking = all.filter((one) => lackOf(one) !== undefined);
  const optional = new Set(lacking.filter((one) => !metFault(one)).map(lackOf));
  const wrong = lacking.filter((one) => !optional.has(lackOf(one)));
  return {
    name: 'lack',
    wrong,
    sentence: (statuses) => `got ${statuses} without the field "${lackOf(wrong[0]!)}", which others have`,
  };
}
