import type { MessageRule } from '@qflow/core';
import type { NodeIndex } from '@qflow/ports';
import { sha256 } from './sha256.ts';

/** What a rule has done since it came. */
export interface MessageRuleCount {
  readonly id: string;
  readonly to: NodeIndex;
  readonly messages: number;
  readonly bytes: number;
  readonly effects: number;
  readonly heldBytes: number;
}

/** What becomes of one message under all rules of its link. */
export interface Treatment {
  message: Uint8Array;
  copies: number;
  laterMs: number;
}

/** A rule at work. Rules that come and go shift no draw of another. */
export class MessageRuleAtWork {
  readonly rule: MessageRule;
  heldBytes = 0;
  #messages = 0;
  #bytes = 0;
  #effects = 0;

  constructor(rule: MessageRule) {
    this.rule = rule;
  }

  treat(treatment: Treatment): void {
    const { kind, share, byMs } = this.rule;
    this.#messages += 1;
    this.#bytes += treatment.message.length;
    const drawn = this.#draws();
    if (drawn.readUInt32BE(0) / 2 ** 32 >= share) {
      return;
    }
    this.#effects += 1;
    switch (kind) {
      case 'loss':
        treatment.copies = 0;
        break;
      case 'duplication':
        treatment.copies *= 2;
        break;
      case 'reordering':
        treatment.laterMs += (drawn.readUInt32BE(4) / 2 ** 32) * byMs;
        break;
      case 'corruption':
        treatment.message = withFlippedBit(treatment.message, drawn.readUInt32BE(4));
        break;
    }
  }

  count(): MessageRuleCount {
    const { id, to } = this.rule;
    return { id, to, messages: this.#messages, bytes: this.#bytes, effects: this.#effects, heldBytes: this.heldBytes };
  }

  /** 32 bytes for each message that came. */
  #draws(): Buffer {
    const { id, to, seed } = this.rule;
    return sha256(`${seed} ${id} ${to} ${this.#messages}`);
  }
}

function withFlippedBit(message: Uint8Array, drawn: number): Uint8Array {
  const flipped = Uint8Array.from(message);
  const bit = drawn % Math.max(1, flipped.length * 8);
  flipped[bit >> 3]! ^= 1 << (bit & 7);
  return flipped;
}
