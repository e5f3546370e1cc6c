// A comment at the end of a line names the function that the adapter has to tell there.
export function start() /* start */ {
  return 'größer 😀';
}

export function plain() /* plain */ {
  return 1;
}

export async function waiting() /* waiting */ {
  await null;
}

export const short = () => 1; /* short */

export function* generator() /* generator */ {
  yield 1;
}

export class Card {
  balance = 1;

  async method() /* method */ {
    return this.balance;
  }
}

export function hot(count) /* hot */ {
  return count + 1;
}

export function later() /* later */ {
  return 1;
}

export function unused() /* unused */ {
  return 1;
}
