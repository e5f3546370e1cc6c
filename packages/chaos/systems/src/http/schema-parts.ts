import * as z from 'zod';

/** Text that `read` makes something of; what it throws is told at the place of the text. */
export const readBy = <Value>(read: (text: string) => Value, wanted = 'must be text') =>
  z.string(wanted).transform((text, context) => {
    try {
      return read(text);
    } catch (thrown) {
      context.addIssue({ code: 'custom', message: (thrown as Error).message });
      return z.NEVER;
    }
  });

/** The schema that fits the kind of what was said, so that its words are told and not those of all others. */
export function either<One, Other, InOne, InOther>(
  isOne: (said: unknown) => boolean,
  one: z.ZodType<One, InOne>,
  other: z.ZodType<Other, InOther>,
): z.ZodType<One | Other, InOne | InOther> {
  const forEditors = {
    get anyOf() {
      return z.toJSONSchema(z.union([one, other]), { target: 'draft-7', io: 'input', unrepresentable: 'any' }).anyOf;
    },
  };
  const read = z
    .unknown()
    .meta(forEditors)
    .transform((said, context): One | Other => {
      const found = (isOne(said) ? one : other).safeParse(said);
      if (found.success) return found.data;
      context.issues.push(...found.error.issues.map((issue) => ({ ...issue, input: said }) as never));
      return z.NEVER;
    });
  return read as z.ZodType<One | Other> as z.ZodType<One | Other, InOne | InOther>;
}
