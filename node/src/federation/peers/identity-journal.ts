/**
 * Keeps what this archive knows about the identities of peers in the journal, so that neither a promoted replica nor a
 * restored archive trusts a revoked or retired key.
 */
import { isDeepStrictEqual } from "node:util";
import Value from "typebox/value";
import { editKey } from "../../archive/catalog/journal-state.ts";
import type { EditService, NewEdit } from "../../archive/edits/edits.ts";
import { IDENTITY_MOVE, IDENTITY_REVOCATION } from "../../archive/edits/identity-edits.ts";
import { endsOf, SignedMoveSchema } from "../../contract/identity/moves.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import { background } from "../../platform/scheduling/background.ts";
import { type SignedRevocation, SignedRevocationSchema } from "../../protocol/revocation.ts";
import type { SavedMoves } from "./moves.ts";

const RECOVERY_KEY = "recovery-key";
const KINDS = [IDENTITY_REVOCATION, IDENTITY_MOVE, RECOVERY_KEY] as const;
const RETRY_MS = 60_000;

export interface KnownIdentities extends SavedMoves {
  readonly revocations: readonly SignedRevocation[];
}

export interface IdentityJournalParts {
  /** Of an archive that has not started. */
  readonly edits: Pick<EditService, "write" | "cached">;
  readonly known: () => KnownIdentities;
  /** Called with what arrives in the journal from elsewhere: at the start, from a backup, or from another member. */
  readonly learn: (found: KnownIdentities) => void;
  readonly failed: (error: unknown) => void;
}

/** It writes only once it has started, which must be after the primary has recovered its lines from the read replicas. */
export class IdentityJournal implements Component {
  readonly name = "identities of peers";
  readonly #parts: IdentityJournalParts;
  readonly #lifetime = new AbortController();
  #isStarted = false;
  #isDue = false;
  #saving: Promise<void> = Promise.resolve();

  constructor(parts: IdentityJournalParts) {
    this.#parts = parts;
    for (const kind of KINDS) {
      parts.edits.cached(kind).onChange((changed) => {
        const found = differing(changed, editsOf(parts.known())).filter(({ value }) => value !== null);
        if (found.length > 0) parts.learn(identitiesIn(found));
      });
    }
  }

  async start(): Promise<void> {
    this.#isStarted = true;
    await this.save();
  }

  async stop(): Promise<void> {
    this.#lifetime.abort();
    await this.#saving;
  }

  /** Schedules a write, which includes all changes made before it starts. A failed one is reported and repeated. */
  save(): Promise<void> {
    if (!this.#isStarted || this.#isDue || this.#lifetime.signal.aborted) return this.#saving;
    this.#isDue = true;
    this.#saving = this.#saving.then(() => this.#write()).catch((error: unknown) => void this.#retry(error));
    return this.#saving;
  }

  async #retry(error: unknown): Promise<void> {
    this.#parts.failed(error);
    await background.pause(RETRY_MS, { signal: this.#lifetime.signal }).catch(() => undefined);
    await this.save();
  }

  async #write(): Promise<void> {
    this.#isDue = false;
    const { edits, known } = this.#parts;
    // Without the values that only a newer release can read, which must stay.
    const stored = editsOf(identitiesIn(KINDS.flatMap((kind) => edits.cached(kind).all())));
    const current = editsOf(known());
    const names = new Set(current.map(editKey));
    const evicted = stored.filter((edit) => !names.has(editKey(edit))).map((edit) => ({ ...edit, value: null }));
    const changes = [...differing(current, stored), ...evicted];
    if (changes.length > 0) await edits.write(...changes);
  }
}

function differing(edits: readonly NewEdit[], others: readonly NewEdit[]): readonly NewEdit[] {
  const values = new Map(others.map((edit) => [editKey(edit), edit.value]));
  return edits.filter((edit) => !isDeepStrictEqual(edit.value, values.get(editKey(edit))));
}

function editsOf({ revocations, moves, recoveryKeys }: KnownIdentities): readonly NewEdit[] {
  const edit = (kind: string, key: string, value: unknown): NewEdit => ({ kind, key, value, author: "" });
  return [
    ...revocations.map((signed) => edit(IDENTITY_REVOCATION, signed.revocation.node_id, signed)),
    ...moves.map((move) => edit(IDENTITY_MOVE, endsOf(move).old, move)),
    ...Object.entries(recoveryKeys).map(([nodeId, hash]) => edit(RECOVERY_KEY, nodeId, hash)),
  ];
}

function identitiesIn(edits: readonly NewEdit[]): KnownIdentities {
  const ofKind = (kind: string) => edits.filter((edit) => edit.kind === kind);
  const hashes = ofKind(RECOVERY_KEY).flatMap(({ key, value }) =>
    typeof value === "string" ? [[key, value] as const] : [],
  );
  return {
    revocations: ofKind(IDENTITY_REVOCATION).flatMap(({ value }) =>
      Value.Check(SignedRevocationSchema, value) ? [value] : [],
    ),
    moves: ofKind(IDENTITY_MOVE).flatMap(({ value }) => (Value.Check(SignedMoveSchema, value) ? [value] : [])),
    recoveryKeys: Object.fromEntries(hashes),
  };
}
