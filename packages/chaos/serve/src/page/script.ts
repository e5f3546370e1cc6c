/** Runs in the browser. The server draws every part; this sends the token, and fetches the parts again after each event. */
export const script = `
const element = (id) => document.getElementById(id);
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const shown = new Map();
let offset = 0;
let updates = Promise.resolve();

function tell(problem) {
  element('problem').textContent = problem;
  element('problem').hidden = problem === '';
}
const fail = (error) => tell(error.message);

function showLogin() {
  sessionStorage.removeItem('token');
  element('login').hidden = false;
  element('main').hidden = element('controls').hidden = true;
}

const asHeader = (text) => String.fromCharCode(...new TextEncoder().encode(text));

async function request(path, { headers, ...options } = {}) {
  const own = { authorization: 'Bearer ' + asHeader(sessionStorage.token), 'x-actor': asHeader(sessionStorage.actor || 'page') };
  const response = await fetch(path, { ...options, headers: { ...own, ...headers } });
  if (response.status === 401) showLogin();
  if (!response.ok) throw new Error('Refused: ' + (await response.json()).error);
  return response;
}

async function post(path, body) {
  await request('api/v1/' + path, { method: 'POST', body: JSON.stringify(body) });
  tell('');
}

async function draw(path) {
  const { parts, disabled = {} } = await (await request(path)).json();
  for (const [id, html] of Object.entries(parts)) {
    if (shown.get(id) !== html) element(id).innerHTML = html;
    shown.set(id, html);
  }
  for (const [id, value] of Object.entries(disabled)) element(id).disabled = value;
  for (const time of document.querySelectorAll('time:empty')) {
    time.textContent = new Date(time.dateTime).toLocaleString([], { dateStyle: 'short', timeStyle: 'medium', hourCycle: 'h23' });
  }
}

// One update at a time, so that an older response never replaces a newer one.
function update(withHistory) {
  const paths = withHistory ? ['page/now', 'page/history?offset=' + offset] : ['page/now'];
  updates = updates.catch(() => {}).then(() => Promise.all(paths.map(draw)));
  return updates;
}

// EventSource cannot send a token.
async function follow(signal) {
  const { body } = await request('api/v1/events', { signal, headers: { accept: 'text/event-stream' } });
  await update(true);
  element('main').hidden = element('controls').hidden = false;
  tell('');
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    await update(chunk.value.trim().split('\\n\\n').some((event) => !event.includes('"event":"progress"')));
    await sleep(100);
  }
}

async function stayConnected() {
  while (sessionStorage.token) {
    // Browsers allow six connections to a server. Streams of hidden tabs would block the stop button.
    const connection = new AbortController();
    document.onvisibilitychange = () => connection.abort();
    if (!document.hidden) await follow(connection.signal).catch((error) => {
      if (connection.signal.aborted) return;
      tell(sessionStorage.token ? 'No connection to the server. This page may be out of date.' : error.message);
      element('stop').disabled = element('halt').disabled = false;
    });
    connection.abort();
    await sleep(1000);
  }
  showLogin();
}

async function openReport(hash, target) {
  const [id, anchor = ''] = hash.slice('#run='.length).split('#');
  const report = await request('api/v1/runs/' + encodeURIComponent(id) + '/report');
  open(URL.createObjectURL(await report.blob()) + '#' + anchor, target);
}

document.addEventListener('click', (event) => {
  const data = event.target.closest('button')?.dataset ?? {};
  const link = event.target.closest('a[href^="#run="]');
  if (data.post) post(data.post, { reason: data.reason }).catch(fail);
  if (data.offset) {
    offset = data.offset;
    update(true).catch(fail);
  }
  if ('selectAll' in data) {
    const boxes = [...element('start').querySelectorAll('input')];
    const checked = boxes.some((box) => !box.checked);
    for (const box of boxes) box.checked = checked;
  }
  if (link) {
    event.preventDefault();
    openReport(link.getAttribute('href'), '_blank').catch(fail);
  }
});

element('start').addEventListener('submit', (event) => {
  event.preventDefault();
  const experiments = new FormData(event.target).getAll('experiment');
  if (experiments.length === 0) tell('Choose at least one experiment.');
  else post('runs', { experiments }).then(() => scrollTo(0, 0), fail);
});

element('login').addEventListener('submit', (event) => {
  event.preventDefault();
  Object.assign(sessionStorage, Object.fromEntries(new FormData(event.target)));
  location.reload();
});

addEventListener('hashchange', () => location.reload());
const { hash } = location;
if (hash.startsWith('#token=')) sessionStorage.token = hash.slice('#token='.length);
if (sessionStorage.token) history.replaceState(null, '', location.pathname);
if (sessionStorage.token && hash.startsWith('#run=')) openReport(hash, '_self').catch(fail);
stayConnected();
`;
