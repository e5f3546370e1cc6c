const { MongoMemoryReplSet } = require('mongodb-memory-server-core');
const mongoose = require('mongoose');

let replicaSet;

module.exports = {
  ...require('./mongoose.js'),
  async open() {
    replicaSet = await MongoMemoryReplSet.create();
    await mongoose.connect(replicaSet.getUri());
  },
  async close() {
    await mongoose.disconnect();
    await replicaSet.stop();
  },
};
