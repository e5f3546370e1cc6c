/** What a Redis server said, as RESP2 has it. An error is a value: the server answered. */
export type Reply = string | number | null | RefusedByRedis | readonly Reply[];

export class RefusedByRedis {
  /** Such as `READONLY You can't write against a read only replica.` */
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** The replies that a text holds from its start, or undefined while some of `count` are not whole yet. @throws SyntaxError */
export function repliesIn(said: Buffer, count: number): readonly Reply[] | undefined {
  const replies: Reply[] = [];
  let at = 0;
  while (replies.length < count) {
    const found = replyAt(said, at);
    if (found === undefined) return undefined;
    replies.push(found.reply);
    at = found.end;
  }
  return replies;
}

interface Found {
  readonly reply: Reply;
  readonly end: number;
}

function replyAt(said: Buffer, start: number): Found | undefined {
  const lineEnd = said.indexOf('\r\n', start);
  if (lineEnd < 0) return undefined;
  const head = said.toString('utf8', start + 1, lineEnd);
  const end = lineEnd + 2;
  switch (said.toString('latin1', start, start + 1)) {
    case '+':
      return { reply: head, end };
    case '-':
      return { reply: new RefusedByRedis(head), end };
    case ':':
      return { reply: Number(head), end };
    case '$': {
      const length = Number(head);
      if (length < 0) return { reply: null, end };
      if (said.length < end + length + 2) return undefined;
      return { reply: said.toString('utf8', end, end + length), end: end + length + 2 };
    }
    case '*':
      return listAt(said, end, Number(head));
    default:
      throw new SyntaxError(`no reply of Redis begins with "${said.toString('utf8', start, lineEnd).slice(0, 40)}"`);
  }
}

function listAt(said: Buffer, start: number, length: number): Found | undefined {
  const replies: Reply[] = [];
  let end = start;
  for (let place = 0; place < length; place++) {
    const found = replyAt(said, end);
    if (found === undefined) return undefined;
    replies.push(found.reply);
    end = found.end;
  }
  return { reply: length < 0 ? null : replies, end };
}
