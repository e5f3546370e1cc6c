export const respondToError = () => [500];
