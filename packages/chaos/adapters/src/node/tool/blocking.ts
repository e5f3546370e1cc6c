/** Coverage hooks the messages to the tool here, so that neither module loads the other. */
export const blocking = {
  hasTold: false,
  around: <Result>(block: () => Result): Result => block(),
};
