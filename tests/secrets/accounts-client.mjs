// Stands for a team's tests: node accounts-client.mjs URL
const post = (path, body) => fetch(process.argv[2] + path, { method: 'POST', body: JSON.stringify(body) });

await post('/forgot-password', { password: 'duplicate' });
await post('/invitations/madeupqWzrT/accept', {});
await post('/reset-password/madeupXvbQ', {
  password: 'password',
  card: { number: '4242 4242 4242 4242', cvc: 987 },
  settings: [{ value: 'madeup1', name: 'api_token' }],
});
