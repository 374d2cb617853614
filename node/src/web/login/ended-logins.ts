/**
 * The list of logins that were ended before they expired. Sessions are stored only in browsers, so each pod checks them
 * against this list. It is kept in the journal, which all pods of an archive share.
 */
import type { CachedEdits, EditService } from "../../archive/edits/edits.ts";

export interface LoginToCheck {
  readonly id: string;
  /** Name of the person. */
  readonly name: string;
  readonly identity: string | undefined;
  readonly beganAtMs: number;
}

export const ENDED_LOGIN_KIND = "ended-login";

export class EndedLogins {
  readonly #edits: Pick<EditService, "write">;
  readonly #kept: CachedEdits;
  readonly #parts: { readonly now: () => number; readonly longestMs: number };

  /** @param longestMs - maximum lifetime of a login; older entries are deleted */
  constructor(
    edits: Pick<EditService, "write" | "cached">,
    parts: { readonly now: () => number; readonly longestMs: number },
  ) {
    this.#edits = edits;
    this.#kept = edits.cached(ENDED_LOGIN_KIND);
    this.#parts = parts;
  }

  has({ id, name, identity, beganAtMs }: LoginToCheck): boolean {
    if (this.#kept.get(sessionKey(id)) !== undefined) return true;
    const keys = [personKey(name), ...(identity === undefined ? [] : [identityKey(identity)])];
    return keys.some((key) => {
      const ended = this.#kept.get(key);
      return ended !== undefined && Date.parse(ended.editedAt) >= beganAtMs;
    });
  }

  async end(id: string, author: string): Promise<void> {
    await this.#write(sessionKey(id), author);
  }

  /** Ends all current logins with this name, in all browsers. Several people can have the same name. */
  async endAllNamed(name: string, author: string): Promise<void> {
    await this.#write(personKey(name), author);
  }

  /** Ends all current logins of one person, in all browsers. */
  async endAllOf(identity: string, author: string): Promise<void> {
    await this.#write(identityKey(identity), author);
  }

  async #write(key: string, author: string): Promise<void> {
    const { now, longestMs } = this.#parts;
    const nowMs = now();
    const outdated = this.#kept.all().filter(({ editedAt }) => Date.parse(editedAt) + longestMs < nowMs);
    await this.#edits.write(
      ...outdated.map((edit) => ({ kind: ENDED_LOGIN_KIND, key: edit.key, value: null, author })),
      { kind: ENDED_LOGIN_KIND, key, value: true, author, editedAt: new Date(nowMs).toISOString() },
    );
  }
}

function sessionKey(id: string): string {
  return `session ${id}`;
}

function personKey(name: string): string {
  return `person ${name}`;
}

function identityKey(identity: string): string {
  return `identity ${identity}`;
}
