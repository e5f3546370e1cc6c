/** Where ip, nft and tc are, on systems that keep them from users. */
export const systemPath = (path = process.env.PATH ?? ''): string => `${path}:/usr/sbin:/sbin`;
