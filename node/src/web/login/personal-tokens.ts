/**
 * Personal access tokens, with a role and an expiry date. Only their hashes are stored, so a token is shown once. They
 * are valid on all pods of the archive, which share the journal.
 */
import { createHash, randomBytes, timingSafeEqual } from "node:crypto";
import type { Grants } from "../../archive/caller.ts";
import type { CachedEdits, Edit, EditService } from "../../archive/edits/edits.ts";

export interface PersonalToken {
  readonly id: string;
  /** What it is for. */
  readonly name: string;
  readonly grants: Grants;
  /** Who created it; empty for the holder of the node's access token. */
  readonly author: string;
  /** Identity of the author, who may see and revoke it. Absent: only administrators may. */
  readonly owner?: string | undefined;
  /** RFC 3339, like `expiresAt`. */
  readonly createdAt: string;
  readonly expiresAt: string;
}

export type NewToken = Pick<PersonalToken, "name" | "grants" | "author" | "owner"> & { readonly days: number };

interface StoredToken extends Pick<PersonalToken, "name" | "grants" | "owner" | "expiresAt"> {
  /** Hex SHA-256 of the secret part. The secret has 256 random bits, so a slow password hash is not needed. */
  readonly hash: string;
}

export const TOKEN_KIND = "token";
const DAY_MS = 24 * 3_600_000;
/** The prefix lets secret scanners recognize tokens in published code. */
const TOKEN = /^archivenode_([0-9a-f]{16})_([0-9a-f]{64})$/;

export class PersonalTokens {
  readonly #edits: Pick<EditService, "write">;
  readonly #kept: CachedEdits;
  readonly #now: () => number;

  constructor(edits: Pick<EditService, "write" | "cached">, now: () => number) {
    this.#edits = edits;
    this.#kept = edits.cached(TOKEN_KIND);
    this.#now = now;
  }

  /** @returns the token, which cannot be retrieved later */
  async create({ name, grants, author, owner, days }: NewToken): Promise<string> {
    const id = randomBytes(8).toString("hex");
    const secret = randomBytes(32).toString("hex");
    const expiresAt = new Date(this.#now() + days * DAY_MS).toISOString();
    const value: StoredToken = { name, grants, owner, expiresAt, hash: hashOf(secret) };
    await this.#edits.write({ kind: TOKEN_KIND, key: id, value, author });
    return `archivenode_${id}_${secret}`;
  }

  /** Also ends the logins that used the token. @returns false if there is no such token */
  async revoke(id: string, author: string): Promise<boolean> {
    if (this.#kept.get(id) === undefined) return false;
    await this.#edits.write({ kind: TOKEN_KIND, key: id, value: null, author });
    return true;
  }

  /** All tokens, including expired ones, newest first. */
  all(): readonly PersonalToken[] {
    return this.#kept
      .all()
      .map(tokenOf)
      .toSorted((a, b) => (a.createdAt < b.createdAt ? 1 : -1));
  }

  /** @returns `undefined` when it was revoked or has expired */
  valid(id: string): PersonalToken | undefined {
    const edit = this.#kept.get(id);
    const token = edit && tokenOf(edit);
    return token !== undefined && Date.parse(token.expiresAt) > this.#now() ? token : undefined;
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
  const { name, grants, owner, expiresAt } = value as StoredToken;
  return { id: key, name, grants, author, owner, createdAt: editedAt, expiresAt };
}
