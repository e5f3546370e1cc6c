const { MongoClient } = require('mongodb');

const counters = new MongoClient(process.env.STORE_URL).db().collection('counters');

exports.create = (_id) => counters.insertOne({ _id, total: 0 });
exports.read = async (_id) => (await counters.findOne({ _id })).total;
exports.add = async (_id) => {
  const total = await exports.read(_id);
  await counters.updateOne({ _id }, { $set: { total: total + 1 } }); // the line
};
