/**
 * Holds the secrets that users entered, encrypted, in a file beside the journal. They are not in the journal, from which
 * nothing can be erased.
 */
import { existsSync } from "node:fs";
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { seal, unseal } from "../../contract/cryptography/sealed-text.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import {
  areSecretsIntact,
  laterSecrets,
  parseFormerSecrets,
  parseSecrets,
  type SealedSecret,
  secretKey,
} from "./sealed-secrets.ts";
import { SECRET_STATES, type SecretKind } from "./secret-states.ts";

type SecretValue = Omit<SealedSecret, "kind" | "id" | "changedMs">;

const DAMAGED = ".damaged";

export class SecretStore {
  readonly #dataDir: string;
  readonly #keys: () => readonly Uint8Array[];
  readonly #writing = new Semaphore();
  #secrets: ReadonlyMap<string, SealedSecret> = new Map();
  #isLoaded = false;
  #changed: (() => Promise<void>) | undefined;

  /** @param keys - the first encrypts, and each of them decrypts */
  constructor(dataDir: string, keys: () => readonly Uint8Array[]) {
    this.#dataDir = dataDir;
    this.#keys = keys;
  }

  /** Reads the files once. Until then, `get` and `list` find nothing. */
  async load(): Promise<void> {
    using _permit = await this.#writing.acquire();
    if (this.#isLoaded) return;
    const found = [await readSecrets(dataFiles(this.#dataDir).secrets)];
    for (const { secret, formerFile } of SECRET_STATES) {
      const text = formerFile && (await readIfExists(join(this.#dataDir, formerFile)));
      found.push(parseFormerSecrets(secret, text ?? ""));
    }
    this.#secrets = byKey(laterSecrets([], found.flat()));
    this.#isLoaded = true;
  }

  /** Says that secrets may be missing, until a user deletes the copy of the damaged file. */
  get damage(): string | undefined {
    const copy = `${dataFiles(this.#dataDir).secrets}${DAMAGED}`;
    if (!existsSync(copy)) return undefined;
    return `the file of secrets was damaged: restore a backup into this archive or enter missing secrets again, then delete ${copy}; until then no backup expires`;
  }

  /** Keeps the damaged file of a backup, so that `damage` reports it. */
  keepDamaged(text: string): Promise<void> {
    return keepCopy(dataFiles(this.#dataDir).secrets, Buffer.from(text));
  }

  /** Sets the one listener. Each change waits for it. */
  onChange(listener: (() => Promise<void>) | undefined): void {
    this.#changed = listener;
  }

  get(kind: SecretKind, id: string): SealedSecret | undefined {
    const secret = this.#secrets.get(secretKey({ kind, id }));
    return secret?.sealed === undefined ? undefined : secret;
  }

  list(kind: string): readonly SealedSecret[] {
    return [...this.#secrets.values()].filter((secret) => secret.kind === kind && secret.sealed !== undefined);
  }

  /** With the removals. */
  async all(): Promise<readonly SealedSecret[]> {
    await this.load();
    return [...this.#secrets.values()];
  }

  /** @returns `undefined` if there is no key */
  seal(text: string): string | undefined {
    const [key] = this.#keys();
    return key && seal(key, text);
  }

  /** @returns `undefined` if none of the keys opens it */
  open({ sealed = "" }: SealedSecret): string | undefined {
    for (const key of this.#keys()) {
      const text = unseal(key, sealed);
      if (text !== undefined) return text;
    }
    return undefined;
  }

  put(kind: SecretKind, id: string, value: SecretValue): Promise<void> {
    return this.#change(() => [this.#next(kind, id, value)]);
  }

  /** Changes a secret, unless it was replaced or removed since it was read. */
  amend(secret: SealedSecret, value: SecretValue): Promise<void> {
    return this.#change(() => (this.#secrets.get(secretKey(secret)) === secret ? [amended(secret, value)] : []));
  }

  remove(kind: SecretKind, ids: readonly string[]): Promise<void> {
    return this.#change(() => ids.map((id) => this.#next(kind, id, {})));
  }

  /** Adds the secrets of another member or of a backup. The later version of each applies. */
  merge(offered: readonly SealedSecret[]): Promise<void> {
    return this.#change((held) => laterSecrets(held, offered));
  }

  /** Encrypts with the current key what an earlier one has encrypted. */
  reseal(): Promise<void> {
    return this.#change((held) => {
      const [key] = this.#keys();
      if (key === undefined) return [];
      return held.flatMap((secret) => {
        const text = unseal(key, secret.sealed ?? "") === undefined ? this.open(secret) : undefined;
        return text === undefined ? [] : amended(secret, { sealed: seal(key, text) });
      });
    });
  }

  #next(kind: SecretKind, id: string, value: SecretValue): SealedSecret {
    const beforeMs = this.#secrets.get(secretKey({ kind, id }))?.changedMs ?? 0;
    return { ...value, kind, id, changedMs: Math.max(Date.now(), beforeMs + 1) };
  }

  async #change(changesOf: (held: readonly SealedSecret[]) => readonly SealedSecret[]): Promise<void> {
    await this.load();
    {
      using _permit = await this.#writing.acquire();
      const held = [...this.#secrets.values()];
      const changes = changesOf(held);
      if (changes.length === 0) return;
      const secrets = byKey([...held, ...changes]);
      await writeDurably(dataFiles(this.#dataDir).secrets, JSON.stringify([...secrets.values()]));
      this.#secrets = secrets;
      // The new file has their secrets, and they must not keep one that was removed.
      for (const { formerFile } of SECRET_STATES)
        if (formerFile !== undefined) await rm(join(this.#dataDir, formerFile), { force: true });
    }
    await this.#changed?.();
  }
}

/** A damaged file is copied before its readable secrets replace it. */
async function readSecrets(file: string): Promise<readonly SealedSecret[]> {
  const text = await readIfExists(file);
  if (text === undefined) return [];
  const secrets = parseSecrets(text);
  if (areSecretsIntact(text)) return secrets;
  await keepCopy(file, await readFile(file));
  await writeDurably(file, JSON.stringify(secrets));
  return secrets;
}

async function keepCopy(file: string, content: Buffer): Promise<void> {
  let copy = `${file}${DAMAGED}`;
  while (existsSync(copy)) copy += DAMAGED;
  await writeDurably(copy, content);
}

/** Only just later than the secret, so that it does not overrule what a user has done at another member. */
function amended(secret: SealedSecret, value: SecretValue): SealedSecret {
  return { ...secret, ...value, changedMs: secret.changedMs + 1 };
}

function byKey(secrets: readonly SealedSecret[]): ReadonlyMap<string, SealedSecret> {
  return new Map(secrets.map((secret) => [secretKey(secret), secret]));
}
