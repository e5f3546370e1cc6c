// A shop on Mongoose. BUG=half-done orders without a transaction, and BUG=lost-update restocks by an old read.
import express from 'express';
import mongoose from 'mongoose';

const { BUG, MONGODB_URL, PORT } = process.env;
const model = (name, fields) => mongoose.model(name, new mongoose.Schema(fields, { timestamps: true }));
const Product = model('Product', { name: String, stock: { count: Number }, tags: [String] });
const Order = model('Order', { buyer: String, lines: [{ product: mongoose.Types.ObjectId, count: Number }] });

const app = express().use(express.json());
app.get('/health', (_, response) => response.end());

app.post('/products', async ({ body }, response) => {
  response.status(201).json(await Product.create({ name: body.name, stock: { count: 10 } }));
});

app.get('/products/:id', async ({ params }, response) => {
  const product = await Product.findById(params.id);
  response.status(product ? 200 : 404).json(product);
});

app.post('/products/:id/orders', async ({ params: { id }, body }, response) => {
  async function order(session) {
    await Product.updateOne({ _id: id }, { $inc: { 'stock.count': -1 } }, { session });
    return new Order({ buyer: body.buyer, lines: [{ product: id, count: 1 }] }).save({ session });
  }
  response.status(201).json(await (BUG === 'half-done' ? order() : mongoose.connection.transaction(order)));
});

app.post('/products/:id/deliveries', async ({ params }, response) => {
  const product = await Product.findById(params.id);
  if (BUG === 'lost-update') product.stock.count += 5;
  else product.$inc('stock.count', 5);
  // Two requests at once both raise the version of the document, and two in turn do not.
  if (!product.tags.includes('restocked')) product.tags.addToSet('restocked');
  await product.save();
  response.status(204).end();
});

await mongoose.connect(MONGODB_URL);
await Promise.all([Product.init(), Order.init()]);
app.listen(PORT, process.env.HOST ?? '127.0.0.1');
