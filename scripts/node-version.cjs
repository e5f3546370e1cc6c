// Ends a program that this Node.js is too old for, with one line. It comes before all else, so that versions which could
// not read the rest can read this: no syntax here that Node.js 6 lacks.
'use strict';

/** Node.js 24.15 passes for the sake of the wheel: PyPI has no newer one for its extra. */
function isSupported(version) {
  const parts = version.split('.').map(Number);
  return parts[0] > 24 || (parts[0] === 24 && parts[1] >= 15);
}

function requireNode(program) {
  if (isSupported(process.versions.node)) return;
  console.error(`${program} needs Node.js 26 or newer; this is ${process.versions.node}.`);
  process.exit(2);
}

module.exports = { isSupported, requireNode };
if (require.main === module) requireNode('Qflow Chaos');
