require('./alone.js')('one');
