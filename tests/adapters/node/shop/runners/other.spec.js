require('./alone.js')('other');
