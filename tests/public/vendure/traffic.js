import assert from 'node:assert/strict';

function client(api) {
  let token;
  return async (query) => {
    const response = await fetch(`${process.env.BASE_URL}/${api}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...(token && { authorization: `Bearer ${token}` }) },
      body: JSON.stringify({ query }),
    });
    token = response.headers.get('vendure-auth-token') ?? token;
    const { data, errors } = await response.json();
    assert.ifError(errors);
    return Object.values(data)[0];
  };
}

const error = '... on ErrorResult { errorCode message }';
const fields = 'id state totalWithTax totalQuantity lines { id quantity }';
const change = (shopper, call) => shopper(`mutation { ${call} { ... on Order { ${fields} } ${error} } }`);

async function fillCart(name) {
  const shopper = client('shop-api');
  await change(shopper, 'addItemToOrder(productVariantId: 1, quantity: 2)');
  await change(shopper, 'addItemToOrder(productVariantId: 2, quantity: 1)');
  await shopper(`query { activeOrder { ${fields} } }`);
  const customer = `{ emailAddress: "${name}@example.com", firstName: "${name}", lastName: "Test" }`;
  await change(shopper, `setCustomerForOrder(input: ${customer})`);
  await change(shopper, 'setOrderShippingMethod(shippingMethodId: [1])');
  return shopper;
}

const admin = client('admin-api');
await admin('mutation { login(username: "admin", password: "test-password") { __typename } }');
const ann = await fillCart('ann');
const bob = await fillCart('bob');
const checkOut = 'transitionOrderToState(state: "ArrangingPayment")';
await change(ann, checkOut);
const order = await change(ann, 'addPaymentToOrder(input: { method: "card", metadata: {} })');
assert.equal(order.state, 'PaymentSettled');
assert.ok((await change(bob, checkOut)).errorCode, 'only one lamp is left');

async function showOrder() {
  await admin('query { productVariant(id: 1) { stockLevels { stockOnHand stockAllocated } } }');
  return admin(`query { order(id: ${order.id}) {
    ${fields} payments { id amount state refunds { total state } } fulfillments { id state }
  } }`);
}

const [payment] = (await showOrder()).payments;
const fulfillment = await admin(`mutation { addFulfillmentToOrder(input: {
  lines: [{ orderLineId: ${order.lines[0].id}, quantity: 2 }],
  handler: {
    code: "manual-fulfillment",
    arguments: [{ name: "method", value: "post" }, { name: "trackingCode", value: "T1" }]
  }
}) { ... on Fulfillment { id state } ${error} } }`);
assert.ok(fulfillment.id, fulfillment.message);
await showOrder();

const refund = await admin(`mutation { refundOrder(input: {
  paymentId: ${payment.id}, amount: ${payment.amount}, shipping: 0, adjustment: 0, reason: "broken"
}) { ... on Refund { id total } ${error} } }`);
assert.ok(refund.id, refund.message);
await showOrder();
