# Known findings of Qflow Chaos. "--update-baseline" rewrites this list, and keeps each "why" and "until".

findings: []
tested: []
