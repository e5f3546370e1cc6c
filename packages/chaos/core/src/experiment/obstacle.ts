/** `name`: its question does not apply to the target, so it runs only by its full name. */
export const obstacleKinds = ['target', 'name', 'environment', 'blast-radius', 'rules', 'other'] as const;

/** Why an experiment cannot run. */
export class Obstacle {
  readonly kind: (typeof obstacleKinds)[number];
  readonly reason: string;
  /** The environments in which it would run. */
  readonly elsewhere: readonly string[];
  /** The key of the target's description that removes the obstacle. */
  key: string | undefined;

  constructor(kind: Obstacle['kind'], reason: string, elsewhere: readonly string[] = []) {
    this.kind = kind;
    this.reason = reason;
    this.elsewhere = elsewhere;
  }

  /** The target lacks something. Where a key of its description adds that, the reason names the key. */
  static ofTarget(reason: string, key?: string): Obstacle {
    const obstacle = new Obstacle('target', key === undefined ? reason : `${reason} Add "${key}" to its description.`);
    obstacle.key = key;
    return obstacle;
  }

  /** Null for a reason that is null. */
  static of(kind: Obstacle['kind'], reason: string | null): Obstacle | null {
    return reason === null ? null : new Obstacle(kind, reason);
  }
}
