export const strategies = ['bandit', 'random'] as const;
export type Strategy = (typeof strategies)[number];
