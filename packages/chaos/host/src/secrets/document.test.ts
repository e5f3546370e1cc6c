import { expect, test } from 'vitest';
import { maskedDocument } from './document.ts';

test.each([
  ...['pwd', 'Pwd', 'user[pwd]', 'signing_key', 'signingKey', 'SIGNING-KEY', 'signingkey', 'stripeKey'],
  ...['access_token', 'client_secret', 'APIKey', 'password2', 'recovery_codes', 'sessionId', 'dsn'],
])('hides the field %s in JSON and in a form', (name) => {
  expect(maskedDocument(`{"${name}": "MadeUp01", "n": 1}`)).toBe(`{"${name}": "***", "n": 1}`);
  expect(maskedDocument(`n=1&${encodeURIComponent(name)}=MadeUp01`)).toBe(`n=1&${encodeURIComponent(name)}=***`);
});

test.each([
  ['{"password":"a \\"b\\" c","otp":123456}', '{"password":"***","otp":"***"}'],
  ['{"tokens":["a",{"v":"b"},"c"],"id":"d"}', '{"tokens":["***",{"v":"***"},"***"],"id":"d"}'],
  ['{"id":1,"secret":"cut sho', '{"id":1,"secret":"***'],
  ['{"key":"9944b09199c62bcf9418ad846dd0e4bb"}', '{"key":"***"}'],
  ['{"data":"{\\"pwd\\":\\"word\\"}"}', '{"data":"{\\"pwd\\":\\"***\\"}"}'],
  ['{"next":"/reset?token=word&n=1"}', '{"next":"/reset?token=***&n=1"}'],
  ['{ login(name: "ada", password: "word") }', '{ login(name: "ada", password: "***") }'],
  ['<user><Password>word</Password></user>', '<user><Password>***</Password></user>'],
])('%s becomes %s', (body, masked) => {
  expect(maskedDocument(body)).toBe(masked);
});

test('keys of pairs, counts and properties stay', () => {
  const body = `{"key": "item-12345", "idempotency_key": "a1b2c3d4", "tokens": 12, "token_type": "Bearer", "password": null,
    "token_expires_at": "2026-01-01T00:00:00Z", "session": "morning", "id": 12345678901234567890}`;

  expect(maskedDocument(body)).toBe(body);
});

test('a refusal keeps its complaints, and no secret', () => {
  expect(maskedDocument('{"password":["is too short"],"token":"word"}', true)).toBe(
    '{"password":["is too short"],"token":"***"}',
  );
});

test('a huge value is cut, and stays hidden', () => {
  expect(maskedDocument(`{"token":"${'x'.repeat(2e7)}"}`)).toBe('{"token":"***');
});
