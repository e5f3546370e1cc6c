/** Lets work in by its size, in the order in which it asks. What is larger than the room has it alone. */
export function roomFor(capacity: number): <Result>(size: number, work: () => Promise<Result>) => Promise<Result> {
  const waiting: { readonly size: number; readonly enter: () => void }[] = [];
  let taken = 0;

  function letIn(): void {
    while (waiting[0] !== undefined && (taken === 0 || taken + waiting[0].size <= capacity)) {
      const { size, enter } = waiting.shift()!;
      taken += size;
      enter();
    }
  }

  return async (size, work) => {
    await new Promise<void>((enter) => {
      waiting.push({ size, enter });
      letIn();
    });
    try {
      return await work();
    } finally {
      taken -= size;
      letIn();
    }
  };
}
