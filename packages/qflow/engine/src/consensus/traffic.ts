import type { TrafficClass } from '@qflow/ports';
import type { Message } from './messages.ts';

/** A block or two that a node lacks are waited for; more of them only bring it on. */
const fewBlocksBytes = 16 * 1024;

/** More than most requests have. Larger ones could keep the next votes waiting. */
export const smallRequestBytes = 4 * 1024;

/**
 * How urgent a message is that has so many bytes.
 * @param isAwaited whether the receiver has nothing to do before it comes
 */
export function trafficOf({ type }: Message, bytes: number, isAwaited = false): TrafficClass {
  switch (type) {
    case 'propose':
    case 'ahead':
    case 'outline':
    case 'vote':
    case 'heard':
    case 'certificates':
    case 'status':
    case 'want':
      return 'consensus';
    case 'submit':
      return isAwaited && bytes <= smallRequestBytes ? 'consensus' : 'requests';
    case 'want-manifest':
    case 'want-chunk':
    case 'snapshot-offer':
    case 'no-snapshot':
      return 'requests';
    case 'blocks':
      return bytes <= fewBlocksBytes ? 'requests' : 'bulk';
    case 'manifest':
    case 'chunk':
      return 'bulk';
  }
}
