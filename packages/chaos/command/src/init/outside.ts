import type { Variable } from './variables.ts';

/** The hosts that an SDK has built in, by its name in any language. The run names every other host that is dialled. */
const hostsOfClients: readonly (readonly [RegExp, string])[] = [
  [/^(dj-)?stripe(-java)?$|\/stripe-go/, 'api.stripe.com'],
  [/sendgrid/, 'api.sendgrid.com'],
  [/mailgun/, '*.mailgun.net'],
  [/postmark/, 'api.postmarkapp.com'],
  [/^resend$|resend-go/, 'api.resend.com'],
  [/twilio/, '*.twilio.com'],
  [/^@slack\/webhook$|^slack[_-](sdk|notifier)$/, 'hooks.slack.com'],
  [/(^|[/-])openai(-go)?$/, 'api.openai.com'],
];
const MOST_HOSTS = 20;

/** Only stubs, since `record` sends real calls. @param variables those that keep the value of the project's example */
export function outsideOf(libraries: readonly string[], variables: readonly Variable[]): Record<string, 'stub'> {
  const hosts = [
    ...hostsOfClients.flatMap(([client, host]) => (libraries.some((one) => client.test(one)) ? host : [])),
    ...variables.flatMap(({ webHost }) => webHost ?? []),
  ];
  return Object.fromEntries(hosts.slice(0, MOST_HOSTS).map((host) => [host, 'stub']));
}

const ofMail = /(?:^|_)(?:SMTP|E?MAIL(?:ER)?)_(?:SMTP_|SERVER_)?(\w+)$/;

/** The variables that lead to the service `mail`. Empty unless they can name its host and its port. */
export function mailVariablesOf(variables: readonly Variable[], no: string): Record<string, string> {
  const valueFor = ({ name, scheme }: Variable): string | undefined => {
    const [, part = ''] = ofMail.exec(name) ?? [];
    if (scheme.startsWith('smtp') || /(^|_)SMTP_UR[LI]$/.test(name)) return '{mail}';
    if (/^(HOST(NAME)?|SERVER)$/.test(part)) return '{mail.host}';
    if (part === 'PORT') return '{mail.port}';
    return /^((USE|REQUIRE|ENABLE)_)?((START_?)?TLS|SSL|SECURE)$/.test(part) ? no : undefined;
  };
  const found = variables.map((one) => [one.name, valueFor(one)]).filter(([, value]) => value !== undefined);
  const has = (wanted: string): boolean => found.some(([, value]) => value === wanted);
  return has('{mail}') || (has('{mail.host}') && has('{mail.port}')) ? Object.fromEntries(found) : {};
}
