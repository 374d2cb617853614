/** The id of a request. A caller may choose it, so it helps to find log lines and proves nothing. */

export const REQUEST_ID_HEADER = "asfp-request-id";
const REQUEST_ID = /^[A-Za-z0-9._-]{1,64}$/;

export function isRequestId(offered: unknown): offered is string {
  return typeof offered === "string" && REQUEST_ID.test(offered);
}
