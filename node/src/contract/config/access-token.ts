/** Validates access tokens. The node and the operator both use this rule. */

/** What an `Authorization` header can carry (RFC 6750, 2.1). */
const BEARER_TOKEN = /^[A-Za-z0-9._~+/-]+=*$/;
/** Shorter tokens could be guessed over the network. */
const MIN_TOKEN_LENGTH = 16;

/** Returns why the token is invalid, or `undefined` if it is valid. */
export function tokenProblem(token: string): string | undefined {
  if (token.length < MIN_TOKEN_LENGTH) return `has fewer than ${MIN_TOKEN_LENGTH} characters`;
  if (BEARER_TOKEN.test(token)) return undefined;
  return "contains characters that are not allowed in an Authorization header: use letters, digits and . _ ~ + / -";
}
