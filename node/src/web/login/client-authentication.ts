/** How the archive proves its identity at the token endpoint of an OpenID provider. Pure. */
import * as client from "openid-client";

/**
 * A provider lists the methods of all its clients, and may accept only one of them for this client.
 *
 * @param supported - `token_endpoint_auth_methods_supported`
 * @returns the method to try first, and the one to try if the provider rejects the client
 */
export function clientAuthentications(
  secret: string | undefined,
  supported: readonly string[] | undefined,
): readonly [first: client.ClientAuth, second?: client.ClientAuth] {
  if (secret === undefined) return [client.None()];
  const post = client.ClientSecretPost(secret);
  if (supported?.includes("client_secret_post") !== true) return [basic(secret)];
  return supported.includes("client_secret_basic") ? [basic(secret), post] : [post];
}

/** RFC 6749, 5.2. After such a response, the authorization code is still unused. */
export function isClientRejection(error: unknown): boolean {
  if (error instanceof client.WWWAuthenticateChallengeError) return true;
  return error instanceof client.ResponseBodyError && (error.error === "invalid_client" || error.status === 401);
}

/**
 * RFC 6749, 2.3.1. The library's own method also percent-encodes `-`, `.` and `_`, which Google does not decode.
 * Providers that do decode get the same values either way.
 */
function basic(secret: string): client.ClientAuth {
  return (_provider, { client_id: id }, _body, headers) => {
    headers.set("authorization", `Basic ${btoa(`${encodeURIComponent(id)}:${encodeURIComponent(secret)}`)}`);
  };
}
