/**
 * Lets the host of an archived site show a collection that is not public. Archived scripts are untrusted, so that host never sees the session.
 * The archive gives the browser a one-time code, which the host exchanges for a cookie that is valid there only, for reading its collection.
 */
import { randomBytes } from "node:crypto";
import { seal, unseal } from "../../contract/cryptography/sealed-text.ts";
import type { Login } from "./person.ts";
import { type Connection, sealedCookie, sealedCookiesOf } from "./session-cookie.ts";

/** Why a browser may read the collection: it is logged in, or it is in a reading room. The host checks this again with each request. */
export type SiteReader = { readonly login: Login } | { readonly readingRoom: true };

export interface SiteAccessParts {
  /** Absent while the archive accepts no access token. */
  readonly key: (purpose: string) => Uint8Array | undefined;
  readonly isValid: (login: Login) => boolean;
  readonly now: () => number;
}

interface Grant {
  /** First label of the host, which also encodes the collection. */
  readonly label: string;
  readonly reader: SiteReader;
  readonly endsAtMs: number;
}

interface Code extends Grant {
  readonly id: string;
}

/** The browser uses a code as soon as it has it. */
const CODE_MS = 60_000;
const COOKIE_MS = 24 * 3_600_000;

export class SiteAccess {
  readonly #parts: SiteAccessParts;
  /** Used codes, oldest first, and when they can be deleted. */
  readonly #usedCodes = new Map<string, number>();

  constructor(parts: SiteAccessParts) {
    this.#parts = parts;
  }

  /** The caller has checked that the reader may read the collection of this host. */
  newCode(label: string, reader: SiteReader): string | undefined {
    const id = randomBytes(12).toString("base64url");
    const code: Code = { id, label, reader, endsAtMs: this.#parts.now() + CODE_MS };
    const key = this.#parts.key("site codes");
    return key && seal(key, JSON.stringify(code));
  }

  /** @returns a value for `Set-Cookie`; `undefined` when the code is for another host, has expired or was used */
  exchange(connection: Connection, label: string, offered: string): string | undefined {
    const code = this.#open<Code>("site codes", offered, label);
    const key = this.#parts.key("site cookies");
    if (code === undefined || key === undefined || !this.#useOnce(code.id)) return undefined;
    const grant: Grant = { label, reader: code.reader, endsAtMs: this.#parts.now() + COOKIE_MS };
    return sealedCookie(connection, "site", seal(key, JSON.stringify(grant)), COOKIE_MS / 1000);
  }

  /** @returns `undefined` without a valid cookie of this host, also after a logout */
  readerOf(connection: Connection, label: string): SiteReader | undefined {
    for (const cookie of sealedCookiesOf(connection, "site")) {
      const grant = this.#open<Grant>("site cookies", cookie, label);
      if (grant !== undefined) return grant.reader;
    }
    return undefined;
  }

  #open<T extends Grant>(purpose: string, sealed: string, label: string): T | undefined {
    const key = this.#parts.key(purpose);
    const text = key && unseal(key, sealed);
    if (text === undefined) return undefined;
    const grant = JSON.parse(text) as T;
    if (grant.label !== label || grant.endsAtMs <= this.#parts.now()) return undefined;
    return "login" in grant.reader && !this.#parts.isValid(grant.reader.login) ? undefined : grant;
  }

  #useOnce(id: string): boolean {
    const nowMs = this.#parts.now();
    for (const [used, untilMs] of this.#usedCodes) {
      if (untilMs > nowMs) break;
      this.#usedCodes.delete(used);
    }
    if (this.#usedCodes.has(id)) return false;
    this.#usedCodes.set(id, nowMs + CODE_MS);
    return true;
  }
}
