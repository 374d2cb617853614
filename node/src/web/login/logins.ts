/**
 * Browser logins. A session is an encrypted cookie and is stored nowhere else. Every pod of an archive can read it,
 * because its key is derived from secrets that all of them have. Changing the access token ends all sessions.
 */
import { createHash, hkdfSync, randomBytes } from "node:crypto";
import { type Grants, hasRole, type Role, type TokenCaller } from "../../archive/caller.ts";
import type { EditService } from "../../archive/edits/edits.ts";
import { seal, unseal } from "../../contract/cryptography/sealed-text.ts";
import type { RoleRule } from "../../contract/settings/roles.ts";
import { EndedLogins } from "./ended-logins.ts";
import { currentGrants } from "./group-roles.ts";
import { LogoutHints } from "./logout-hints.ts";
import type { Login, PendingLogin, Person } from "./person.ts";
import { type PersonalToken, PersonalTokens } from "./personal-tokens.ts";
import { type Connection, deletionCookies, sealedCookie, sealedCookiesOf } from "./session-cookie.ts";
import { SiteAccess, type SiteReader } from "./site-access.ts";

export interface LoginParts {
  /** A secret shared by the pods of the archive. Absent while no access token is accepted. */
  readonly secret: () => Uint8Array | undefined;
  readonly isAccessToken: (offered: string) => boolean;
  readonly edits: Pick<EditService, "write" | "cached">;
  /** The current rules for accounts. Absent without an OpenID provider. */
  readonly roleRules?: (() => readonly RoleRule[]) | undefined;
  /** Of that provider. */
  readonly issuer?: string | undefined;
  readonly now: () => number;
}

export interface Session extends Person {
  /** CSRF token, which the archive's pages send with every change. */
  readonly formToken: string;
}

interface StoredSession extends Session {
  readonly endsAtMs: number;
}

/** Whose ticket it is. Without `tokenId`, the access token was sent, and the key of tickets changes with that. */
export type TicketHolder = SiteReader | { readonly tokenId?: string | undefined };

type StoredTicket = readonly [collection: string, endsAtMs: number, holder: TicketHolder];

/** Each has its own key, so that a visit to the provider for a logout can never begin a session. */
type PendingKind = "logins" | "logouts";

const SESSION_MS = 24 * 3_600_000;
/** Long enough to copy the link out of a terminal. */
const CODE_MS = 10 * 60_000;
/** An open archived page keeps loading images and scripts. */
const TICKET_MS = 3_600_000;
const TICKET = /^~?([a-z0-9][-_a-z0-9]*)\.([\w-]+)$/;

export class Logins {
  readonly tokens: PersonalTokens;
  readonly ended: EndedLogins;
  readonly sites: SiteAccess;
  readonly logoutHints: LogoutHints;
  readonly #parts: LoginParts;
  /** Added to the groups of each account, so that they mean nothing under another provider. */
  readonly #providerId: string;
  /** Codes of login links, and when they expire. */
  readonly #codes = new Map<string, number>();

  constructor(parts: LoginParts) {
    this.#parts = parts;
    this.#providerId = `@${createHash("sha256")
      .update(parts.issuer ?? "")
      .digest("base64url")
      .slice(0, 8)}`;
    this.tokens = new PersonalTokens(parts.edits, parts.now, (groupIds) => this.#grantsOf(groupIds));
    this.ended = new EndedLogins(parts.edits, { now: parts.now, longestMs: SESSION_MS });
    this.logoutHints = new LogoutHints(() => this.#key("logout hints"), SESSION_MS / 1000);
    this.sites = new SiteAccess({
      key: (purpose) => this.#key(purpose),
      isValid: (login) => this.#isValid(login),
      now: parts.now,
    });
  }

  /** Nobody can log in while the archive accepts no access token. */
  get isAvailable(): boolean {
    return this.#parts.secret() !== undefined;
  }

  /** Creates the code for a single-use login link. */
  newCode(): string {
    const code = randomBytes(24).toString("base64url");
    this.#codes.set(code, this.#parts.now() + CODE_MS);
    return code;
  }

  /** Consumes the code. @returns whether it was valid */
  useCode(code: string): boolean {
    const endsAtMs = this.#codes.get(code) ?? 0;
    this.#codes.delete(code);
    return endsAtMs > this.#parts.now();
  }

  /** Identifies the holder of a token: the node's access token, or a personal one. */
  holderOf(offered: string): TokenCaller | undefined {
    if (this.#parts.isAccessToken(offered)) return { kind: "token" };
    const token = this.tokens.find(offered);
    return token && { kind: "token", ...personOf(token) };
  }

  /** @param name - as entered by the user; used only with the access token, which several people may share */
  personWith(offered: string, name: string): Person | undefined {
    if (this.#parts.isAccessToken(offered)) return { name };
    const token = this.tokens.find(offered);
    return token && personOf(token);
  }

  /** @returns the cookie that begins a session; `undefined` while the archive accepts no access token */
  begin(connection: Connection, person: Person): string | undefined {
    const key = this.#key("sessions");
    if (key === undefined) return undefined;
    const formToken = randomBytes(16).toString("base64url");
    const groupIds = person.groupIds && [this.#providerId, ...person.groupIds];
    const session: StoredSession = { ...person, groupIds, formToken, endsAtMs: this.#parts.now() + SESSION_MS };
    return sealedCookie(connection, "session", seal(key, JSON.stringify(session)), SESSION_MS / 1000);
  }

  /** Ends the session, including copies of the cookie. @returns the cookies that delete it in the browser */
  async end(connection: Connection): Promise<string[]> {
    const session = this.sessionOf(connection);
    if (session !== undefined) await this.ended.end(idOf(session), session.name);
    return deletionCookies(connection, "session");
  }

  sessionOf(connection: Connection): Session | undefined {
    return this.#storedSession(connection);
  }

  /** For read access to a collection, which ends with the session or with its role there. */
  loginOf(connection: Connection, collection: string, role?: Role): Login | undefined {
    const session = this.#storedSession(connection);
    return (
      session && {
        ...loginOf(session),
        account: session.groupIds && { groupIds: session.groupIds, collection, ...(role && { role }) },
      }
    );
  }

  #storedSession(connection: Connection): StoredSession | undefined {
    const cookies = sealedCookiesOf(connection, "session");
    const key = cookies.length === 0 ? undefined : this.#key("sessions");
    if (key === undefined) return undefined;
    for (const cookie of cookies) {
      const text = unseal(key, cookie);
      const session = text === undefined ? undefined : this.#withCurrentGrants(JSON.parse(text) as StoredSession);
      if (session !== undefined && this.#isValid(loginOf(session))) return session;
    }
    return undefined;
  }

  /** @returns `undefined` for an account without a role, or whose session an earlier release began without groups */
  #withCurrentGrants(session: StoredSession): StoredSession | undefined {
    if (session.hasAccount !== true) return session;
    const grants = session.groupIds && this.#grantsOf(session.groupIds);
    return grants && { ...session, grants };
  }

  #grantsOf(groupIds: readonly string[]): Grants | undefined {
    return groupIds.includes(this.#providerId) ? currentGrants(groupIds, this.#parts.roleRules?.() ?? []) : undefined;
  }

  #isValid({ id, name, identity, tokenId, endsAtMs, account }: Login): boolean {
    if (endsAtMs <= this.#parts.now()) return false;
    if (account !== undefined) {
      const grants = this.#grantsOf(account.groupIds) ?? {};
      if (!hasRole({ kind: "token", grants }, account.role ?? "reader", account.collection)) return false;
    }
    if (tokenId !== undefined && this.tokens.valid(tokenId) === undefined) return false;
    return !this.ended.has({ id, name, identity, beganAtMs: endsAtMs - SESSION_MS });
  }

  /**
   * @returns a cookie for a login that continues at another site; `undefined` while the archive accepts no access token
   */
  savePending(connection: Connection, pending: PendingLogin, kind: PendingKind = "logins"): string | undefined {
    const key = this.#key(`begun ${kind}`);
    const text = JSON.stringify({ ...pending, endsAtMs: this.#parts.now() + CODE_MS });
    return key && sealedCookie(connection, "login", seal(key, text), CODE_MS / 1000);
  }

  /**
   * @param state - as returned by the other site. @returns `undefined` if this browser began no such login, or it
   * expired
   */
  pendingLogin(connection: Connection, state: string, kind: PendingKind = "logins"): PendingLogin | undefined {
    const key = this.#key(`begun ${kind}`);
    if (key === undefined) return undefined;
    for (const cookie of sealedCookiesOf(connection, "login")) {
      const text = unseal(key, cookie);
      const pending =
        text === undefined ? undefined : (JSON.parse(text) as PendingLogin & { readonly endsAtMs: number });
      if (pending?.state === state && pending.endsAtMs > this.#parts.now()) return pending;
    }
    return undefined;
  }

  /** @returns cookies that delete the state of a login at another site */
  clearPending(connection: Connection): string[] {
    return deletionCookies(connection, "login");
  }

  /**
   * A ticket replaces the collection name in a path, and lets its holder read archived pages of this collection. Archived pages are
   * untrusted and never get the session; their images and scripts load with the ticket.
   *
   * @param collection - a single collection of this archive: the page's scripts can read all that the ticket allows
   */
  ticketFor(collection: string, holder: TicketHolder): string | undefined {
    const key = this.#key("archived pages");
    const ticket: StoredTicket = [collection, this.#parts.now() + TICKET_MS, holder];
    return key && `~${collection}.${seal(key, JSON.stringify(ticket))}`;
  }

  /** @returns `undefined` if it is invalid, has expired, or its login or token has ended. The caller checks a reading room */
  readTicket(ticket: string): { readonly collection: string; readonly isOfReadingRoom: boolean } | undefined {
    const [, named, sealed = ""] = TICKET.exec(ticket) ?? [];
    const key = this.#key("archived pages");
    const text = key && unseal(key, sealed);
    if (text === undefined) return undefined;
    const [collection, endsAtMs, holder] = JSON.parse(text) as StoredTicket;
    if (collection !== named || endsAtMs <= this.#parts.now()) return undefined;
    if ("login" in holder && !this.#isValid(holder.login)) return undefined;
    if ("tokenId" in holder && this.tokens.valid(holder.tokenId ?? "") === undefined) return undefined;
    return { collection, isOfReadingRoom: "readingRoom" in holder };
  }

  #key(purpose: string): Uint8Array | undefined {
    const secret = this.#parts.secret();
    return secret && new Uint8Array(hkdfSync("sha256", secret, "", `archive-node ${purpose}`, 32));
  }
}

/** The name includes the author, so that a token's name cannot be used to impersonate another person. */
export function personOf({ id, author, name, grants }: PersonalToken): Person {
  return { name: `${author === "" ? "token" : author} (${name})`, identity: `token ${id}`, grants, tokenId: id };
}

function loginOf(session: StoredSession): Login {
  const { name, identity, tokenId, endsAtMs } = session;
  return { id: idOf(session), name, identity, tokenId, endsAtMs };
}

/** Safe to store: the form token cannot be derived from it. */
function idOf({ formToken }: Session): string {
  return createHash("sha256").update(formToken).digest("hex").slice(0, 32);
}
