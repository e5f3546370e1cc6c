import { type Rules, soundRules, toleratedFaults } from '@qflow/engine';
import type { BrokenNode } from './broken-node.ts';

/** The engine as it ships, but for these rules. */
function broken(
  name: string,
  breaks: string,
  changed: { readonly [Part in keyof Rules]?: Partial<Rules[Part]> },
): BrokenNode {
  const parts = Object.entries(soundRules).map(([part, rules]) => [
    part,
    { ...rules, ...changed[part as keyof Rules] },
  ]);
  return { name, breaks, rules: Object.fromEntries(parts) as unknown as Rules };
}

/** So few changes apart, replicas are only behind each other. */
const fewChanges = 8;

/** More than there may be validators, so that whoever comes after the last one is the first. */
const around = 128;

/** Every broken node that there is. */
export const brokenNodes: readonly BrokenNode[] = [
  broken(
    'double-vote',
    'Votes to notarize every proposal of a view that it sees, also a second one; as the leader it makes one when the first takes long.',
    {
      consensus: {
        mayNotarize: () => true,
      },
    },
  ),
  broken('votes-not-durable', 'Keeps its votes in memory only: a restart makes it forget what it signed.', {
    consensus: {
      votesAreDurable: false,
    },
  }),
  broken('quorum-too-small', 'Takes 2f shares for a quorum, so that two quorums may share no honest node.', {
    consensus: {
      quorum: (validators) => Math.max(1, 2 * toleratedFaults(validators)),
    },
  }),
  broken(
    'parent-certificate-ignored',
    'A leader builds on the last final block and ignores the certificate of the view before; voters let it.',
    {
      consensus: {
        isJustified: () => true,
        extendsNotarized: () => false,
      },
    },
  ),
  broken('finalize-after-timeout', 'Votes to finalize a view that it has given up.', {
    consensus: {
      mayFinalize: () => true,
    },
  }),
  broken(
    'acknowledges-before-quorum',
    'Answers a client from its own execution, before a quorum has stored the request.',
    {
      consensus: {
        answersWhen: 'submitted',
      },
    },
  ),
  broken(
    'acknowledges-without-quorum',
    'Answers a client from its own execution while too few peers are linked to make anything final.',
    {
      consensus: {
        answersWhen: 'quorum-lost',
      },
    },
  ),
  broken(
    'stores-after-sending',
    'Stores its votes, blocks and certificates only after the messages that depend on them have left.',
    {
      consensus: {
        storesBeforeSending: false,
      },
    },
  ),
  broken(
    'trusts-late-heartbeats',
    'Takes a leader whose link is up for a live one, however long it has said nothing.',
    {
      consensus: {
        givesUp: ({ connected }) => !connected,
      },
    },
  ),
  broken(
    'waits-for-time-out',
    'Takes no notice of lost links: it waits for the fixed time-out of a leader that is gone.',
    {
      consensus: {
        suspectsLostLeaders: false,
      },
    },
  ),
  broken('replays-after-restart', 'Submits anew, after a restart, requests that were answered before it.', {
    consensus: {
      resubmits: 'answered',
    },
  }),
  broken(
    'carries-out-twice',
    'Carries out a request again that comes again, over a link that was made anew or from another node.',
    {
      ledger: {
        carriesOutOnce: false,
      },
    },
  ),
  broken('timeout-never-grows', 'Gives every leader the same fixed time, however slow the network is.', {
    consensus: {
      timeoutGrows: false,
    },
  }),
  broken('believes-the-name', 'Counts a vote for the validator that it names, whoever sent it.', {
    consensus: {
      votesAreTheirSenders: false,
    },
  }),
  broken('clients-unverified', 'Carries out what anybody asks for in the name of a client.', {
    ledger: {
      checksClients: false,
    },
  }),
  broken('evidence-without-effect', 'Writes into the ledger who was shown to lie, and goes on with them as before.', {
    ledger: {
      actsOnEvidence: false,
    },
  }),
  broken('counts-every-key', 'Counts an approval for the seat that it names, whichever key has signed it.', {
    ledger: {
      onlySeatsApprove: false,
    },
  }),
  broken('certificates-checked-late', 'Acts on a certificate of a peer before it checks the signature.', {
    consensus: {
      verifiesCertificates: 'after-use',
    },
  }),
  broken(
    'shares-unverified',
    'Takes whatever shares combine to for a signature of the group, and names nobody who spoiled it.',
    {
      consensus: {
        verifiesCombined: false,
      },
    },
  ),
  broken('waits-for-all', 'Waits for the votes of all validators where those of a quorum are enough.', {
    consensus: {
      certifiesAtQuorum: false,
    },
  }),
  broken(
    'one-queue-for-all',
    'Keeps all that it has to send to a peer in one queue without a bound, so that consensus waits behind bulk.',
    {
      network: { separatesTraffic: false },
    },
  ),
  broken(
    'never-asks-for-life',
    'Takes a peer for alive as long as its connection is open, however long it is silent.',
    {
      network: { asksForLife: false },
    },
  ),
  broken('half-snapshot-taken', 'Takes the pieces of a snapshot that are on its disk for a whole one.', {
    consensus: {
      takesSnapshot: () => true,
    },
  }),
  broken('forged-piece-taken', 'Takes whatever a peer gives it for a piece of the state.', {
    consensus: {
      takesPiece: () => true,
      takesSnapshot: ({ complete }) => complete,
    },
  }),
  broken('votes-lost-by-compaction', 'Forgets its votes of the views in progress when it makes its log shorter.', {
    consensus: {
      votesSurviveCompaction: false,
    },
  }),
  broken(
    'results-in-memory-only',
    'One executor keeps what was attested in its memory and hands it in late; the others take it for done.',
    {
      flows: { ...soundRules.flows, handsIn: 'by-one-some-day' },
    },
  ),
  broken(
    'effects-committed-twice',
    'The ledger carries out the effects of a step again when its results are handed in a second time.',
    {
      flows: { ...soundRules.flows, commitsOnce: false },
    },
  ),
  broken('legs-unverified', 'The ledger takes results of steps without the signature of f + 1 executors.', {
    flows: { ...soundRules.flows, verifiesLegs: false },
  }),
  broken('executors-not-replaced', 'No other executor takes over a step whose executors are gone.', {
    flows: { ...soundRules.flows, takesOver: () => false },
  }),
  broken(
    'smaller-side-dropped',
    'Takes the replica of a document with fewer changes for an old copy, and puts the one with more in its place.',
    {
      documents: {
        keeps({ own, theirs }) {
          if (Math.abs(own - theirs) <= fewChanges) {
            return 'both';
          }
          return own > theirs ? 'own' : 'theirs';
        },
      },
    },
  ),
  broken(
    'reads-not-validated',
    'The ledger carries out a transaction also when what its client has read has changed since.',
    {
      ledger: {
        validatesReads: false,
      },
    },
  ),
  broken(
    'tokens-not-checked',
    'The ledger carries out a guarded write for whoever once held the lock: a lease is judged by its holder alone.',
    {
      ledger: {
        checksTokens: false,
      },
    },
  ),
  broken(
    'steps-without-bulkhead',
    'Lets the steps of all owners wait in one queue without a bound, so that whoever hands in the most has all workers.',
    {
      flows: { ...soundRules.flows, separatesOwners: false },
    },
  ),
  broken(
    'limits-between-steps',
    'Looks at what steps have used between them alone: one that runs has no limit of its own.',
    {
      flows: { ...soundRules.flows, limitsRunningSteps: false },
    },
  ),
  broken('reads-own-state', 'Answers reads from what it has itself, without asking whether others are further.', {
    ledger: {
      ordersReads: false,
    },
  }),
  broken(
    'latest-by-wall-clock',
    'Drops a change of a document, and acknowledges it, where what it replaces has a later time on it.',
    {
      documents: {
        laterBy: 'wall-clock',
      },
    },
  ),
  broken('ignores-full-disk', 'Takes what its disk refused for stored, and votes and answers all the same.', {
    consensus: {
      whenDiskRefuses: 'goes-on',
    },
  }),
  broken('falls-without-files', 'Ends with an error that nobody expects when the system opens no more files for it.', {
    consensus: {
      whenDiskRefuses: 'ends',
    },
  }),
  broken(
    'mempool-without-bound',
    'Takes every request, whatever those that wait take in memory, and however little of it is left.',
    {
      host: {
        boundsWork: false,
      },
    },
  ),
  broken('steps-on-the-event-loop', 'Computes steps in the thread that votes and answers.', {
    host: {
      runsSteps: 'where-it-serves',
    },
  }),
  broken('strangers-keep-peers-out', 'Keeps the places of those who came first, though they never said who they are.', {
    network: {
      prefersWhoSpeaks: false,
    },
  }),
  broken('health-is-constant', 'Says that it is well until it refuses work.', {
    host: {
      warns: false,
    },
  }),
  broken('keeps-a-handle', 'Keeps a file open for each client who left without a word.', {
    host: {
      forgetsClients: false,
    },
  }),
  broken('any-epoch-will-do', 'Begins with the first epoch and its keys, whatever later one it was told to trust.', {
    epochs: {
      keepsToCheckpoint: false,
    },
  }),
  broken('dials-what-peers-say', 'Looks for its peers wherever one of them says that they are.', {
    epochs: {
      seatsNeedQuorum: false,
    },
  }),
  broken(
    'delivers-on-arrival',
    'Delivers an event of a peer as it arrives, also before those of other nodes that it follows from.',
    {
      broadcast: {
        waitsForCauses: false,
      },
    },
  ),
  broken('tells-the-same-two', 'Tells what is new to the same two peers, and compares with these alone.', {
    broadcast: {
      tells: (peers, self) =>
        peers
          .toSorted((one, other) => ((one - self + around) % around) - ((other - self + around) % around))
          .slice(0, 2),
    },
  }),
  broken('serves-unhashed', 'Takes whatever its disk and its peers have under the name of a block for that block.', {
    blocks: {
      checksContent: false,
    },
  }),
  broken('clock-not-persisted', 'Begins with an empty vector clock after a restart.', {
    broadcast: {
      clockSurvives: false,
    },
  }),
];
