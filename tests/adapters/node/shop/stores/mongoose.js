const mongoose = require('mongoose');

const Card = mongoose.model('Card', new mongoose.Schema({ balance: Number }));
const options = mongoose.version.startsWith('5.') ? { useNewUrlParser: true, useUnifiedTopology: true } : {};

module.exports = {
  open: () =>
    mongoose.connect(`mongodb://shop:secret@127.0.0.1:${process.env.OUTSIDE_PORT}/shop_test?replicaSet=shop`, options),
  close: () => mongoose.disconnect(),
  create: async () => (await Card.create({ balance: 10 })).id,
  balance: async (id) => (await Card.findById(id)).balance,
  async set(_id, balance) {
    await Card.updateOne({ _id }, { balance }); // the unguarded write
  },
  take: async (_id, price) =>
    (await Card.findOneAndUpdate({ _id, balance: { $gte: price } }, { $inc: { balance: -price } })) !== null,
};
