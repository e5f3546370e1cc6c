import mongoose from 'mongoose';
import { refuseIf } from './rules.js';

await mongoose.connect(process.env.MONGODB_URL);
const schema = new mongoose.Schema({ card: { id: Number } });
// index of likes
const Like = mongoose.model('Like', schema);
export const close = () => mongoose.disconnect();
export const migrate = () => Like.init().then(() => Like.deleteMany());

export const routes = {
  async like(id) {
    refuseIf(await Like.findOne({ 'card.id': id }));
    await Like.create({ card: { id } });
  },
};
