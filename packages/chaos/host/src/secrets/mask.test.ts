import { describe, expect, test } from 'vitest';
import { maskedDocument } from './document.ts';
import { growingMask } from './growing-mask.ts';
import { maskOf } from './mask.ts';
import { quotedIfWord } from './words.ts';

const UUID = '7d444840-9dc0-11d1-b245-5ffdce74fad2';

/** Each secret stands between « and ». */
function expectMasked(mask: (text: string) => string, marked: string): void {
  expect(mask(marked.replace(/[«»]/g, ''))).toBe(marked.replace(/«.*?»/g, '***'));
}

describe.each([
  ['a body', maskedDocument],
  ['a log', maskOf([]).log],
])('in %s', (_, mask) => {
  test.each([
    '«4242424242424242», «5555 5555 5555 4444», «3782-822463-10005»',
    'n=«4242+4242+4242+4242»&card%5Bcvc%5D=«987»&m=«4242%204242%204242%204242»',
    '{"cardNumber":"«1234567890123456789»","cvv2":"«987»","code":"987"}',
    '4242424242424241 0.4242424242424242 {"order_id":4242424242424242}',
    '42424242-4242-4242-4242-424242424242',
  ])('cards: %s', (marked) => expectMasked(mask, marked));

  test('timestamps and snowflake ids stay, whatever their check digit', () => {
    const starts = ['179878412700', '179878412700000', '2027010106152', '42424242424242424', '154181560360603648'];
    expectMasked(mask, starts.flatMap((start) => [...'0123456789'].map((digit) => start + digit)).join(' '));
  });

  test('masked numbers leave valid JSON', () => {
    expect(mask('{"n":4242424242424242,"cvc":987,"name":"otp","value":123456}')).toBe(
      '{"n":"***","cvc":"***","name":"otp","value":"***"}',
    );
  });

  const pairs = JSON.stringify([
    { value: '«a"} b\\»', meta: { name: 'n' }, key: 'smtp_password' },
    { name: 'theme', value: 'dark' },
  ]);
  test.each([
    pairs,
    JSON.stringify({ name: 'mail', value: pairs }),
    JSON.stringify([JSON.stringify([pairs])]),
    "{\n  Name: 'API key',\n  Value: '«word»'\n}",
    's[0][name]=api_token&s[0][value]=«word»&s[1][name]=theme&s[1][value]=dark',
    '{"name":"secret","value":"«cut sho»',
    '[{"name":"password"},{"key":"key-1","value":"v1"},{"name":"max_tokens","value":100},{"name":"Secret Santa","value":"Ada"}]',
  ])('pairs: %s', (marked) => expectMasked(mask, marked));

  test.each([
    'POST /invitations/«madeupqWzrT»/accept',
    `302 http://127.0.0.1:80/password-reset/MQ/«${UUID}»?a=1`,
    '{"next":"\\/verify\\/email\\/«9f86d081884c7d65».json"}',
    'GET /f/«Zq81mmTr7kLwZq81mmTr7kLw»',
    '/hooks/onPullRequestV2 /share/convertHtmlToPdf /login/oauth2Callback /api/getPeerX509Certificate /verify/enable2FA',
    '/share/top-10-tips-for-2024 /confirm/ORD-2024-0001 /hooks/1541815603606036480 /join/b2bCustomers',
    `/orders/${UUID}/confirm /hooks/7/deliveries/${UUID} /pay/pi_3MtwBwLkdIwHu7ix28a3tqPa /notes/V1StGXR8_Z5jdHi6B-myT`,
    'at /app/hooks/chunk-Zq81mmTr.js:1:2',
  ])('paths: %s', (marked) => expectMasked(mask, marked));
});

test('the name of an endpoint loses its token, and a command keeps its folder', () => {
  expectMasked(maskOf([]).ownText, 'POST /hooks/*/«madeupqWzrT»: run --config /hooks/Zq81mmTr7kLw/chaos.yaml');
});

describe.each(['password', 'Password', 'secret', 'database', 'endpoint', 'postgres'])(
  'the password "%s" of a test',
  (word) => {
    const learned = new Set([quotedIfWord(word)]);
    const { text, log } = growingMask(learned, []);

    test.each([
      'POST /§/forgot-§ {"§":null,"echo":"«§»"}',
      'the § was held after "select §, id from §_resets where § = ?"',
      'db: §',
      'name it under "§", or skip it',
      'new row: note = «§»; id = 1',
      "a=«§»&b=1 [ '«§»' ] <a>«§»</a> wrong pwd: «§»",
    ])('is masked only as a value: %s', (marked) => expectMasked(text, marked.replaceAll('§', word)));

    test('is masked in the prose of a log', () => {
      expectMasked(log, `POST /${word}/forgot-${word} { ${word}: 1 } ada tried «${word}».`);
    });

    test('stays masked elsewhere if the user has configured it too', () => {
      expectMasked(growingMask(learned, [word]).text, `no «${word}» at /a-«${word}»`);
      expectMasked(growingMask(learned, [], [word]).ownText, `no «${word}» at /a-«${word}»`);
    });
  },
);

test('a configured password that is a plain word leaves a route whole, unless "secrets" names it', () => {
  expectMasked(maskOf(['password']).text, 'POST /password/forgot-password?a=«password» got «password»');
  expectMasked(maskOf([], ['password']).text, 'POST /forgot-«password»');
});

test('a log loses a short password behind its name, and keeps a complaint', () => {
  expectMasked(
    maskOf([]).log,
    `{"password":"«abc»"} { password: '«x»' } password=«abc»&n=1 {"password":"is too short"}`,
  );
});

test.each(['/a', '4242 ', '{', 'value:"[', 'value:{ ', '\\', 'a'])('a long line of %s is read to its end', (part) => {
  expect(
    maskOf([])
      .log(`${part.repeat(200_000 / part.length)} cvc=987`)
      .slice(-7),
  ).toBe('cvc=***');
});

test('a tried fix is masked as a place is, and the fix of an endpoint as any text', () => {
  const { data } = maskOf(['s3cr3t-Value']);
  const changes = [{ call: 'select id from users where token = ? and password = ?', code: 'token: true s3cr3t-Value' }];

  expect(data({ fix: { changes } }).fix.changes).toEqual(data({ places: changes }).places);
  expect(data({ fix: { changes } }).fix.changes[0]!.code).toBe('token: true ***');
  expect(data({ fix: 'password=hunter22' })).toEqual({ fix: 'password=***' });
});
