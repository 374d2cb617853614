/** Separates user names and passwords from seed URLs, so that nothing that shows or stores a URL has them. Pure. */

/** `user:password` by origin, percent-encoded as in a URL. */
export type SeedCredentials = Readonly<Record<string, string>>;

export interface SplitUrl {
  readonly url: string;
  readonly origin: string;
  readonly userInfo: string;
}

/** @returns `undefined` unless it is an http or https URL with a user name or a password */
export function splitCredentials(text: string): SplitUrl | undefined {
  const url = text.includes("@") ? URL.parse(text) : null;
  if (url === null || !/^https?:$/.test(url.protocol) || `${url.username}${url.password}` === "") return undefined;
  const userInfo = `${url.username}:${url.password}`;
  url.username = "";
  url.password = "";
  return { url: url.href, origin: url.origin, userInfo };
}
