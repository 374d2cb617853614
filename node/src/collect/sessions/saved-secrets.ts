/** Secrets of one kind, such as mail passwords. Entries refer to them by a random id, so none gets an outdated one. */
import { randomBytes } from "node:crypto";
import type { SecretKind } from "../../archive/secrets/secret-states.ts";
import type { SecretStore } from "../../archive/secrets/secret-store.ts";

interface Secret {
  /** What it may be used for, such as the URL of a mail server. */
  readonly purpose: string;
  readonly text: string;
}

/** The caller must not overlap changes. */
export class SavedSecrets {
  readonly #store: SecretStore;
  readonly #kind: SecretKind;

  constructor(store: SecretStore, kind: SecretKind) {
    this.#store = store;
    this.#kind = kind;
  }

  /** @throws if the file cannot be read; its secrets then count as missing */
  load(): Promise<void> {
    return this.#store.load();
  }

  /** @returns `undefined` if it is missing, was encrypted with another key, or is for another purpose */
  get(id: string, purpose: string): string | undefined {
    const stored = this.#store.get(this.#kind, id);
    const opened = stored && this.#store.open(stored);
    const secret = opened === undefined ? undefined : (JSON.parse(opened) as Secret);
    return secret?.purpose === purpose ? secret.text : undefined;
  }

  /** @returns its id; `undefined` if there is no key to encrypt it with */
  async add(secret: Secret): Promise<string | undefined> {
    const sealed = this.#store.seal(JSON.stringify(secret));
    if (sealed === undefined) return undefined;
    const id = randomBytes(16).toString("hex");
    await this.#store.put(this.#kind, id, { sealed });
    return id;
  }

  async keepOnly(ids: ReadonlySet<string | undefined>): Promise<void> {
    const unused = this.#store.list(this.#kind).flatMap(({ id }) => (ids.has(id) ? [] : id));
    if (unused.length > 0) await this.#store.remove(this.#kind, unused);
  }
}
