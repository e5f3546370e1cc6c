import { order } from '../../../../shop.js';

export async function POST(request, { params }) {
  const [{ id }, { count }] = await Promise.all([params, request.json()]);
  return new Response(null, { status: (await order(id, count)) ? 204 : 409 });
}
