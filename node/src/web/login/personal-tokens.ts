/**
 * Personal access tokens, with a role and an expiry date. Only their hashes are stored, so a token is shown once. They
 * are valid on all pods of the archive, which share the journal. A token that was created with another token never
 * outlives it. One that was created with an account works only while the rules give its role to that account.
 */

import { createHash, randomBytes, timingSafeEqual } from "node:crypto";
import { type Grants, includesGrants } from "../../archive/caller.ts";
import type { CachedEdits, Edit, EditService } from "../../archive/edits/edits.ts";
import { DAY_MS } from "../../contract/time-units.ts";

export interface PersonalToken {
  readonly id: string;
  /** What it is for. */
  readonly name: string;
  readonly grants: Grants;
  /** Who created it; empty for the holder of the node's access token. */
  readonly author: string;
  /** Identity of the author, who may see and revoke it. Absent: only administrators may. */
  readonly owner?: string | undefined;
  /** Id of the token with which the author had logged in. */
  readonly issuer?: string | undefined;
  /** Of the account with which the author had logged in: see `Person`. */
  readonly groupIds?: readonly string[] | undefined;
  /** RFC 3339, like `expiresAt`. */
  readonly createdAt: string;
  readonly expiresAt: string;
}

export type NewToken = Pick<PersonalToken, "name" | "grants" | "author" | "owner" | "issuer" | "groupIds"> & {
  readonly days: number;
};

interface StoredToken extends Pick<PersonalToken, "name" | "grants" | "owner" | "issuer" | "groupIds" | "expiresAt"> {
  /** Hex SHA-256 of the secret part. The secret has 256 random bits, so a slow password hash is not needed. */
  readonly hash: string;
}

/** What the rules grant now to an account. */
type AccountGrants = (groupIds: readonly string[]) => Grants | undefined;

export const TOKEN_KIND = "token";
/** Each request checks all issuers of its token, and the names in the audit log include theirs. */
const MAX_ISSUERS = 3;
/** The prefix lets secret scanners recognize tokens in published code. */
const TOKEN = /^archivenode_([0-9a-f]{16})_([0-9a-f]{64})$/;

export class PersonalTokens {
  readonly #edits: Pick<EditService, "write">;
  readonly #kept: CachedEdits;
  readonly #now: () => number;
  readonly #grantsOf: AccountGrants;

  constructor(
    edits: Pick<EditService, "write" | "cached">,
    now: () => number,
    grantsOf: AccountGrants = () => undefined,
  ) {
    this.#grantsOf = grantsOf;
    this.#edits = edits;
    this.#kept = edits.cached(TOKEN_KIND);
    this.#now = now;
  }

  /** @returns the token, which cannot be retrieved later. It expires with its issuer at the latest */
  async create({ name, grants, author, owner, issuer, groupIds, days }: NewToken): Promise<string> {
    const id = randomBytes(8).toString("hex");
    const secret = randomBytes(32).toString("hex");
    const ends = this.#chain(issuer).map((token) => Date.parse(token.expiresAt));
    const expiresAt = new Date(Math.min(this.#now() + days * DAY_MS, ...ends)).toISOString();
    const value: StoredToken = { name, grants, owner, issuer, groupIds, expiresAt, hash: hashOf(secret) };
    await this.#edits.write({ kind: TOKEN_KIND, key: id, value, author });
    return `archivenode_${id}_${secret}`;
  }

  /** Whether a token that names this one as its issuer would be valid. */
  canIssue(id: string): boolean {
    return this.valid(id) !== undefined && this.#chain(id).length <= MAX_ISSUERS;
  }

  /**
   * Also revokes the tokens that were created with it, and ends the logins that used any of them.
   *
   * @returns false if there is no such token
   */
  async revoke(id: string, author: string): Promise<boolean> {
    if (this.#kept.get(id) === undefined) return false;
    // Each is deleted, because earlier releases do not check issuers.
    const revoked = [id, ...this.createdWith(id).map((token) => token.id)];
    await this.#edits.write(...revoked.map((key) => ({ kind: TOKEN_KIND, key, value: null, author })));
    return true;
  }

  /** The tokens that were created with this one, directly or through others. */
  createdWith(id: string): readonly PersonalToken[] {
    return this.all().filter(({ issuer }) => this.#chain(issuer).some((token) => token.id === id));
  }

  /** All tokens, including expired ones, newest first. */
  all(): readonly PersonalToken[] {
    return this.#kept
      .all()
      .map(tokenOf)
      .toSorted((a, b) => (a.createdAt < b.createdAt ? 1 : -1));
  }

  /** @returns `undefined` when it or one of its issuers was revoked or has expired, or its author has lost the role */
  valid(id: string): PersonalToken | undefined {
    const chain = this.#chain(id);
    const [token] = chain;
    const { issuer, groupIds } = chain.at(-1) ?? {};
    if (token === undefined || issuer !== undefined) return undefined;
    if (groupIds !== undefined && !includesGrants(this.#grantsOf(groupIds) ?? {}, token.grants)) return undefined;
    return chain.every(({ expiresAt }) => Date.parse(expiresAt) > this.#now()) ? token : undefined;
  }

  /** The token, its issuer, and so on, as far as they exist. */
  #chain(id: string | undefined): readonly PersonalToken[] {
    const chain: PersonalToken[] = [];
    for (let next = id; next !== undefined && chain.length <= MAX_ISSUERS; next = chain.at(-1)?.issuer) {
      const edit = this.#kept.get(next);
      if (edit === undefined) break;
      chain.push(tokenOf(edit));
    }
    return chain;
  }

  /** @returns `undefined` if the token is not valid */
  find(offered: string): PersonalToken | undefined {
    const [, id = "", secret = ""] = TOKEN.exec(offered) ?? [];
    const stored = this.#kept.get(id)?.value as StoredToken | undefined;
    if (stored === undefined) return undefined;
    const matches = timingSafeEqual(Buffer.from(hashOf(secret)), Buffer.from(stored.hash));
    return matches ? this.valid(id) : undefined;
  }
}

function hashOf(secret: string): string {
  return createHash("sha256").update(secret).digest("hex");
}

function tokenOf({ key, value, author, editedAt }: Edit): PersonalToken {
  const { name, grants, owner, issuer, groupIds, expiresAt } = value as StoredToken;
  return { id: key, name, grants, author, owner, issuer, groupIds, createdAt: editedAt, expiresAt };
}
