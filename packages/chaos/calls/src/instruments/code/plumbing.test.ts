import { expect, test } from 'vitest';
import { isRelay, runsHandler, spellsSql } from './plumbing.ts';

test.each([
  ['return super().before_flush(session, context, instances)', true],
  ['return super.save<T>(options);', true],
  ['order.save()', false],
])('whether "%s" only passes a call on', (text, expected) => {
  expect(isRelay(text)).toBe(expected);
});

test.each([
  ['conn.execute(sa.text(query), values)', true],
  ['db.query("select cents from cards where id = $1")', true],
  ['session.execute(select(Card).where(text("cents > 0")))', false],
])('%s spells SQL: %s', (source, isSql) => {
  expect(spellsSql(source)).toBe(isSql);
});

test.each([
  ['return view(*args, project=project, **kwargs)', 'auth.py', true],
  ['response = self.get_response(request)', 'auth.py', true],
  ['return handler(user, ...args);', 'auth.js', true],
  ['super().save(*args, **kwargs)', 'models.py', false],
  ['card = next(cards)', 'views.py', false],
])('whether "%s" runs the handler', (text, file, runs) => {
  expect(runsHandler(text, file)).toBe(runs);
});
