/**
 * Holds the newest version of a sequenced document. It may come from a mounted file, a PUT, or the copy on
 * the volume, which keeps a restarted node from using an older version.
 */

import type { TSchema } from "typebox";
import Value from "typebox/value";
import { documentDigest } from "../../contract/documents/sequenced-documents.ts";
import { compressedFile, fromStoredText } from "../../contract/documents/stored-documents.ts";
import { wholeSeconds } from "../../model/whole-seconds.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import { IdentityError } from "./errors.ts";

export interface Sequenced {
  readonly sequence: number;
  readonly issuedAt: string;
  readonly digest: string;
}

/** Returns `changed` with the next sequence number, or `held` if the content is the same. */
function reissued<T extends Sequenced>(held: T, changed: T, now: Date): T {
  const digest = documentDigest(changed);
  if (digest === held.digest) return held;
  return { ...changed, sequence: held.sequence + 1, issuedAt: wholeSeconds(now), digest };
}

export class DocumentHolder<T extends Sequenced> {
  readonly #schema: TSchema;
  readonly #keptFile: string;
  #current: T | undefined;
  readonly #listeners = new Set<() => void>();
  /** Updates are serialised, so that file and memory stay consistent. */
  #last: Promise<unknown> = Promise.resolve();

  /** @param schema - of `T` */
  constructor(schema: TSchema, keptFile: string) {
    this.#schema = schema;
    this.#keptFile = keptFile;
  }

  /** Calls back whenever a new version of the document takes effect. */
  onChange(listener: () => void): void {
    this.#listeners.add(listener);
  }

  get current(): T | undefined {
    return this.#current;
  }

  /** Sequence 0 when there is none yet. */
  get observed(): Pick<Sequenced, "sequence" | "digest"> {
    return { sequence: this.#current?.sequence ?? 0, digest: this.#current?.digest ?? "" };
  }

  /** Reads the copy kept on the volume, if there is one. @throws {IdentityError} */
  async load(): Promise<void> {
    const document = await readDocument(this.#keptFile);
    if (document !== undefined) this.#current = this.#check(document);
  }

  /**
   * Accepts a document if it is valid and newer, and saves it before using it.
   *
   * @throws {IdentityError} `BAD_DOCUMENT`, `DOCUMENT_DIGEST_MISMATCH`, `DOCUMENT_SEQUENCE_OLD`
   */
  offer(value: unknown): Promise<void> {
    const turn = this.#last.then(() => this.#accept(value));
    this.#last = turn.catch(() => undefined);
    return turn;
  }

  /**
   * Saves the changed content as the next version; writes nothing if the content is unchanged.
   *
   * @throws {IdentityError} as `offer`, and `BAD_DOCUMENT` while there is no document
   */
  edit(change: (current: T) => T, now: Date): Promise<void> {
    const turn = this.#last.then(() => this.#applyEdit(change, now));
    this.#last = turn.catch(() => undefined);
    return turn;
  }

  /** Offers a mounted file; one that is absent or not newer is not an error. @throws {IdentityError} as `offer` */
  async offerFile(file: string): Promise<void> {
    const value = await readDocument(file);
    if (value === undefined) return;
    await this.offer(value).catch((error: unknown) => {
      if (!(error instanceof IdentityError && error.code === "DOCUMENT_SEQUENCE_OLD")) throw error;
    });
  }

  async #applyEdit(change: (current: T) => T, now: Date): Promise<void> {
    const held = this.#current;
    if (held === undefined) throw new IdentityError("BAD_DOCUMENT", { reason: "there is no document to edit yet" });
    const next = reissued(held, change(held), now);
    if (next !== held) await this.#accept(next);
  }

  async #accept(value: unknown): Promise<void> {
    const document = this.#check(value);
    const held = this.observed.sequence;
    if (document.sequence <= held) {
      throw new IdentityError("DOCUMENT_SEQUENCE_OLD", { held, offered: document.sequence });
    }
    await writeDurably(this.#keptFile, `${JSON.stringify(document)}\n`);
    this.#current = document;
    for (const listener of this.#listeners) listener();
  }

  #check(value: unknown): T {
    if (!Value.Check(this.#schema, value)) {
      const [first] = Value.Errors(this.#schema, value);
      const reason = `${first?.instancePath || "/"}: ${first?.message ?? "does not match the schema"}`;
      throw new IdentityError("BAD_DOCUMENT", { reason });
    }
    const document = value as T;
    const actual = digestOf(document);
    if (document.digest !== actual) {
      throw new IdentityError("DOCUMENT_DIGEST_MISMATCH", { expected: document.digest, actual });
    }
    return document;
  }
}

/**
 * Unknown fields may hold values without a canonical form: a lone surrogate, a number out of range, excessive nesting.
 */
function digestOf(document: object): string {
  try {
    return documentDigest(document);
  } catch (error) {
    throw new IdentityError("BAD_DOCUMENT", { reason: "/: has no canonical form" }, { cause: error });
  }
}

async function readDocument(file: string): Promise<unknown> {
  const text = (await readIfExists(file)) ?? (await readIfExists(compressedFile(file)));
  if (text === undefined) return undefined;
  try {
    return JSON.parse(fromStoredText(text));
  } catch (error) {
    throw new IdentityError("BAD_DOCUMENT", { reason: `${file} is not JSON` }, { cause: error });
  }
}
