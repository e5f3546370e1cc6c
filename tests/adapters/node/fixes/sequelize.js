import { DataTypes, Sequelize } from 'sequelize';
import { refuseIf, restOf } from './rules.js';

const sequelize = new Sequelize(process.env.DATABASE_URL, { logging: false, define: { timestamps: false } });
// A fix hides this one behind the parameter of its transaction.
const transaction = undefined;
const Owner = sequelize.define('owner', {});
const Seat = sequelize.define('seat', {});
const Like = sequelize.define(
  'like',
  { cardId: { type: DataTypes.INTEGER, field: 'card_id' } },
  {
    // index of likes
  },
);
const Card = sequelize.define('Card', { cents: DataTypes.INTEGER });
Card.belongsTo(Owner, { foreignKey: 'owner_id' });
export const close = () => sequelize.close();
export const migrate = () => Like.sync();

export async function cardOf(id, options) {
  return await Card.findOne({ where: { id }, ...options });
}
export const show = (id) => cardOf(id);

export const routes = {
  async spend(id) {
    const card = await Card.findByPk(id, { paranoid: false }); // lock after: paranoid: false
    await card.update({ cents: restOf(card) }, { transaction });
  },
  async join(id) {
    const card = await Card.findByPk(id, { include: Owner }); // lock after: include: Owner
    await card.update({ cents: restOf(card) }, { transaction });
  },
  async getter(id) {
    const card = await cardOf(id, { transaction }); // lock where: { id }
    await card.update({ cents: restOf(card) }, { transaction });
  },
  async like(cardId) {
    refuseIf(await Like.findOne({ where: { cardId } }));
    await Like.create({ cardId });
  },
  async seat() {
    refuseIf((await Seat.count({ transaction })) > 0);
    await Seat.create({}, { transaction });
  },
};
