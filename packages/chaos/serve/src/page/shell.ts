import { createHash } from 'node:crypto';
import { style } from '@qflow/report';
import { script } from './script.ts';
import { pageStyle } from './style.ts';

/** A report that the page opens inherits this policy, and brings a style of its own. */
export const contentSecurityPolicy = [
  "default-src 'none'",
  `script-src 'sha256-${createHash('sha256').update(script).digest('base64')}'`,
  "style-src 'unsafe-inline'",
  "connect-src 'self'",
  'img-src data:',
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join('; ');

/** The page without any data. The buttons that stop runs stand here, so that no update replaces them during a click. */
export const shell = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Qflow Chaos</title>
<link rel="icon" href="data:,">
<style>${style}${pageStyle}</style>
</head>
<body>
<header class="masthead">
<b>Qflow Chaos <span id="target" class="quiet"></span></b>
<div id="controls" hidden>
<span id="state" role="status"></span>
<button id="halt" data-post="halt" data-reason="halted on the page" title="Stops all runs with the state directory of this server, and blocks new ones">Halt all</button>
<button id="stop" data-post="abort" class="danger" title="Stops the run, removes its faults and empties the queue">Stop</button>
</div>
<p id="problem" class="notice fail" role="alert" hidden></p>
</header>
<noscript>This page needs JavaScript.</noscript>
<form id="login" class="card" hidden>
<h2>Sign in</h2>
<p class="quiet">The token is the value of QFLOW_CHAOS_TOKEN, or the one that the server printed at its start.</p>
<label>Token <input name="token" type="password" autocomplete="current-password" required></label>
<label>Your name, for the audit log <input name="actor" autocomplete="username" maxlength="64"></label>
<button class="primary">Sign in</button>
</form>
<main id="main" hidden>
<div id="notices"></div>
<div id="live"></div>
<div id="dashboard"></div>
<div class="pair">
<form id="start" class="card"></form>
<section id="schedules" class="card"></section>
</div>
<section id="runs" class="card"></section>
<details class="card"><summary><b>Audit log</b></summary><div id="log"></div></details>
</main>
<script type="module">${script}</script>
</body>
</html>
`;
