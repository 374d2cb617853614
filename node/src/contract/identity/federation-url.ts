/** Normalizes user-entered base URLs of federation APIs: https, with the protocol's path, without a trailing slash. */

export const FEDERATION_PATH = "/api/v1/federation";
const MAX_URL_CHARS = 2048;

/**
 * The base URL of a node without an address, and of every node on connections that it opened itself or that are
 * relayed. The name never resolves (RFC 6761), and released nodes accept it in a record.
 */
export const NO_ADDRESS = `https://asfp.invalid${FEDERATION_PATH}`;

/** What people read and type for `NO_ADDRESS`. */
const NONE = "none";

/** An address as people see it. `typedAddress` accepts the result. */
export function shownAddress(endpoint: string): string {
  return endpoint === NO_ADDRESS ? NONE : endpoint;
}

/** Like `federationUrl`, but also accepts "none". */
export function typedAddress(text: string): string | undefined {
  return text === NONE ? NO_ADDRESS : federationUrl(text);
}

/** Whether only the same machine can reach the address. */
export function isLoopbackUrl(address: string): boolean {
  return /^(?:127\.[\d.]+|\[::1\]|localhost)$/.test(URL.parse(address)?.hostname ?? "");
}

/** The address of a node to show and to save: that of its tunnel, if no other machine can use its endpoint. */
export function preferredAddress(endpoint: string, tunnelEndpoint: string | undefined): string {
  return endpoint === NO_ADDRESS || isLoopbackUrl(endpoint) ? (tunnelEndpoint ?? endpoint) : endpoint;
}

/**
 * Returns the base URL for `address`, adding the protocol's path if it has no path, or `undefined` if it is invalid.
 */
export function federationUrl(address: string): string | undefined {
  if (address.length > MAX_URL_CHARS || !URL.canParse(address)) return undefined;
  const url = new URL(address);
  const isPlain = url.username === "" && url.password === "" && url.search === "" && url.hash === "";
  if (url.protocol !== "https:" || !isPlain) return undefined;
  const path = url.pathname.replace(/\/+$/, "");
  return `${url.origin}${path === "" ? FEDERATION_PATH : path}`;
}
