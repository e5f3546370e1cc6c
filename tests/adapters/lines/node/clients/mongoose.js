const mongoose = require('mongoose');

const schema = new mongoose.Schema({ _id: Number, total: Number });
schema.pre('save', async (next) => {
  await new Promise(setImmediate);
  next();
});
const Counter = mongoose.model('Counter', schema);

exports.ready = mongoose.connect(process.env.STORE_URL);
exports.create = (_id) => Counter.create({ _id, total: 0 });
exports.read = async (id) => (await Counter.findById(id)).total;
exports.add = async (id) => {
  const counter = await Counter.findById(id);
  counter.total += 1;
  await counter.save(); // the line
};
