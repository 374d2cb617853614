/** Completes an address that a list gives without a scheme. */

export const withScheme = (url: string): string => (/^https?:\/\//.test(url) ? url : `https://${url}`);
