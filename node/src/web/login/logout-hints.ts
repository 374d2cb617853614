/**
 * Keeps the ID token of a login for the logout at its provider, which may require it (`id_token_hint`). It is in a sealed
 * cookie of its own, which every pod can read, and which browsers send only to the logout pages.
 */
import { deflateRawSync, inflateRawSync } from "node:zlib";
import { seal, unsealBytes } from "../../contract/cryptography/sealed-text.ts";
import { type Connection, deletionCookies, sealedCookie, sealedCookiesOf } from "./session-cookie.ts";

/**
 * Browsers drop a cookie above 4 KiB, and nginx by default fails a response whose whole header is larger. This leaves
 * room for the other fields, both of the login's response and of the redirect that carries the token.
 */
export const HEADER_BYTES = 3_400;

export class LogoutHints {
  readonly #key: () => Uint8Array | undefined;
  readonly #lifeSeconds: number;

  constructor(key: () => Uint8Array | undefined, lifeSeconds: number) {
    this.#key = key;
    this.#lifeSeconds = lifeSeconds;
  }

  /**
   * @param takenBytes - size of the session cookie, which is in the same response
   * @returns a value for `Set-Cookie`; `undefined` if the token is too large
   */
  save(connection: Connection, idToken: string, takenBytes: number): string | undefined {
    const key = this.#key();
    if (key === undefined || idToken.length > HEADER_BYTES) return undefined;
    const cookie = sealedCookie(connection, "logout", seal(key, deflateRawSync(idToken)), this.#lifeSeconds);
    return cookie.length + takenBytes <= HEADER_BYTES ? cookie : undefined;
  }

  idTokenOf(connection: Connection): string | undefined {
    const key = this.#key();
    if (key === undefined || isFromOtherWebsite(connection)) return undefined;
    const [packed] = sealedCookiesOf(connection, "logout").flatMap((cookie) => unsealBytes(key, cookie) ?? []);
    return packed && inflateRawSync(packed).toString("utf8");
  }

  /** @returns cookies that delete the token */
  clear(connection: Connection): string[] {
    return deletionCookies(connection, "logout");
  }
}

/** Providers ask for no confirmation if they get an ID token, so links of other websites do not get one. */
export function isFromOtherWebsite({ headers }: Connection): boolean {
  return headers["sec-fetch-site"] === "cross-site" || headers["sec-fetch-site"] === "same-site";
}
