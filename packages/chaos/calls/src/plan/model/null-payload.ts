function hasOnly(value: unknown, isSuch: (field: unknown) => boolean): boolean {
  const fields = typeof value === 'object' && value !== null && !Array.isArray(value) ? Object.values(value) : [];
  return fields.length > 0 && fields.every(isSuch);
}

/** Whether a body is like `{"data": {"createMenu": {"menu": null}}}`. Such a payload has its errors in a field of its own. */
export const hasNullPayload = (body: unknown): boolean =>
  hasOnly(Object(body).data, (payload) => hasOnly(payload, (field) => field === null));
