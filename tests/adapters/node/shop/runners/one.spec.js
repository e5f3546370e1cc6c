require('./alone.js')();
