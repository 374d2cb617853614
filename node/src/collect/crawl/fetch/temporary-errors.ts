/** The statuses after which a `GET` request is sent again. Pure. */

/** Timeouts, and gateways that have not reached the site. Cloudflare uses 520 to 524 for these. */
export const isGatewayError = (status: number): boolean =>
  status === 408 || status === 502 || status === 504 || (status >= 520 && status <= 524);

/** Status 500 usually comes from a page that is broken for good. */
export const isTemporaryError = (status: number): boolean => status === 429 || status === 503 || isGatewayError(status);
