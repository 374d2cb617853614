/**
 * Identities that their owners revoked. They are refused regardless of the documents, persisted, and relayed to other
 * nodes.
 */
import Type from "typebox";
import Value from "typebox/value";
import type { TrustDocument } from "../../contract/documents/documents.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import { isRevocationSigned, type SignedRevocation, SignedRevocationSchema } from "../../protocol/revocation.ts";

/** Anyone can create and revoke identities, so only revocations of known nodes are kept, up to this limit. */
const MAX_REVOCATIONS = 1_000;
const SavedSchema = Type.Array(SignedRevocationSchema);

export interface RevocationsParts {
  /** Whether a node is in the peer table or a document. */
  readonly isKnown: (nodeId: string) => boolean;
  /** Whether a document lists it, under this id or a former one. */
  readonly isNamed: (nodeId: string) => boolean;
  readonly changed: () => void;
}

export class Revocations {
  readonly #parts: RevocationsParts;
  readonly #max: number;
  readonly #held = new Map<string, SignedRevocation>();
  #followed = new WeakMap<TrustDocument, TrustDocument>();

  constructor(parts: RevocationsParts, max = MAX_REVOCATIONS) {
    this.#parts = parts;
    this.#max = max;
  }

  /** Restores the saved revocations. */
  restore(kept: readonly SignedRevocation[]): void {
    for (const signed of kept) this.#held.set(signed.revocation.node_id, signed);
    this.#followed = new WeakMap();
  }

  get toRelay(): readonly SignedRevocation[] {
    return [...this.#held.values()];
  }

  /** Adds a revocation. @returns whether it is valid and new */
  take(signed: SignedRevocation): boolean {
    const { node_id } = signed.revocation;
    if (this.#held.has(node_id) || !this.#parts.isKnown(node_id) || !isRevocationSigned(signed)) return false;
    if (!this.#hasRoomFor(node_id)) return false;
    this.#held.set(node_id, signed);
    this.#followed = new WeakMap();
    this.#parts.changed();
    return true;
  }

  isRevoked(nodeId: string): boolean {
    return this.#held.has(nodeId);
  }

  /**
   * Evicts an entry if necessary. Mass revocations of unlisted identities cannot displace those of nodes that a
   * document lists.
   */
  #hasRoomFor(nodeId: string): boolean {
    if (this.#held.size < this.#max) return true;
    const { isNamed } = this.#parts;
    const unlisted = isNamed(nodeId) ? [...this.#held.keys()].find((held) => !isNamed(held)) : undefined;
    return unlisted !== undefined && this.#held.delete(unlisted);
  }

  /** Returns the trust document extended by the known revocations. */
  readonly trust = (document: TrustDocument | undefined): TrustDocument | undefined => {
    if (document === undefined || this.#held.size === 0) return document;
    const before = this.#followed.get(document);
    if (before !== undefined) return before;
    const followed = { ...document, revoked: [...new Set([...document.revoked, ...this.#held.keys()])] };
    this.#followed.set(document, followed);
    return followed;
  };
}

/** Reads the file of `identity revoke` and of earlier releases. A damaged file is treated as missing, because peers keep relaying them. */
export async function readRevocations(file: string): Promise<readonly SignedRevocation[]> {
  const text = await readIfExists(file);
  try {
    const kept: unknown = JSON.parse(text ?? "[]");
    return Value.Check(SavedSchema, kept) ? kept.filter(isRevocationSigned) : [];
  } catch {
    return [];
  }
}

export async function writeRevocations(file: string, revocations: readonly SignedRevocation[]): Promise<void> {
  await writeDurably(file, `${JSON.stringify(revocations)}\n`);
}
