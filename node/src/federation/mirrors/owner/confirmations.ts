/** What each holder has last reported about a collection of this archive. Former holders stay, because their files do. */
import { isDeepStrictEqual } from "node:util";
import Type, { type Static } from "typebox";
import type { PeerCaller } from "../../../archive/caller.ts";
import { type EditService, internalEdit, type NewEdit } from "../../../archive/edits/edits.ts";
import { isAmong, type PresentId } from "../../../contract/identity/present-id.ts";
import { SHORTAGES, shortageIn } from "../../../contract/reports/federation-reports.ts";
import { CONSENT_KINDS, type ConsentKind } from "../../../contract/settings/mirrors.ts";
import { lazyValidator } from "../../../platform/lazy-validator.ts";
import type { RecordQuery } from "../../../protocol/collection-messages.ts";
import { type CollectionRecord, knownHolders, rulesVersionOf } from "../../../protocol/collection-record.ts";

const Kinds = Type.Array(Type.Enum(CONSENT_KINDS));
const ConfirmationSchema = Type.Object({
  /** Absent if its release reports nothing. */
  follows: Type.Optional(Type.String()),
  rulesVersion: Type.Optional(Type.Integer()),
  isClosed: Type.Boolean(),
  pending: Kinds,
  declined: Kinds,
  /** The two lists reflect the confirmed rules. Absent in the stored reports of earlier releases. */
  isCounted: Type.Optional(Type.Boolean()),
  shortage: Type.Optional(Type.Enum(SHORTAGES)),
});
export type Confirmation = Static<typeof ConfirmationSchema>;

/** The key is the collection and the holder's node id. */
const KIND = "holder-confirmation";
const isConfirmation = lazyValidator(ConfirmationSchema);

export class Confirmations {
  readonly #edits: Pick<EditService, "write">;
  /** By collection, and by the node id with which the holder reported. */
  readonly #stored = new Map<string, Map<string, Confirmation>>();
  readonly #current: PresentId;

  /** @param edits - of an archive that has not started @param current - follows changes of identity */
  constructor(edits: Pick<EditService, "write" | "cached">, current: PresentId) {
    this.#edits = edits;
    this.#current = current;
    edits.cached(KIND).onChange((changed) => {
      for (const { key, value } of changed) {
        const [collection = "", reporter = ""] = key.split("/");
        const reports = this.#stored.get(collection) ?? new Map<string, Confirmation>();
        if (isConfirmation(value)) reports.set(reporter, value);
        else reports.delete(reporter);
        this.#stored.set(collection, reports);
      }
    });
  }

  /** By present node id. */
  of(collection: string): ReadonlyMap<string, Confirmation> {
    const found = new Map<string, Confirmation>();
    for (const [reporter, value] of this.#stored.get(collection) ?? []) {
      const nodeId = this.#current(reporter);
      if (nodeId === reporter || !found.has(nodeId)) found.set(nodeId, value);
    }
    return found;
  }

  /** Writes only if the report changes what is shown. Anyone can become an untrusted peer, so only placed ones are listed. */
  async note({ nodeId, isTrusted }: PeerCaller, query: RecordQuery, record: CollectionRecord): Promise<void> {
    const { follows, local, applied = 0, closed } = query;
    const isHolder = query.id === record.id || isAmong(knownHolders(record), this.#current)(nodeId);
    const isListed = isTrusted || record.mirrors.some(({ node_id }) => this.#current(node_id) === nodeId);
    if (!isListed || !isHolder || (follows ?? local) === undefined) return;
    const before = this.of(record.collection).get(nodeId);
    // A holder that was restored from an older state takes its confirmation back.
    const rulesVersion = [rulesVersionOf(record), before?.rulesVersion].find(
      (version) => version !== undefined && version <= applied && applied <= record.version,
    );
    const shortage = shortageIn(query.shortage);
    const value: Confirmation = {
      ...(follows !== undefined && { follows }),
      ...(rulesVersion !== undefined && { rulesVersion }),
      isClosed: closed !== undefined,
      ...consentsIn(query, before?.rulesVersion === rulesVersion ? before : undefined),
      ...(shortage && { shortage }),
    };
    if (isDeepStrictEqual(value, before)) return;
    await this.#edits.write(editOf(record.collection, nodeId, value));
  }

  /** Keeps the mirrors of a record listed after it is replaced, even if they have never reported. */
  editsToKeep({ collection, mirrors }: CollectionRecord): readonly NewEdit[] {
    const known = this.of(collection);
    const silent = mirrors.filter(({ node_id }) => !known.has(this.#current(node_id)));
    return silent.map(({ node_id }) => editOf(collection, node_id, { isClosed: false, pending: [], declined: [] }));
  }
}

/** A holder that has just restarted knows less than before. @param earlier - its last report about the same rules */
function consentsIn(query: RecordQuery, earlier: Confirmation | undefined) {
  const reported = {
    pending: kindsIn(query.pending),
    declined: kindsIn(query.declined),
    isCounted: query.counting === false,
  };
  const { pending, declined, isCounted } = query.counting === true ? (earlier ?? reported) : reported;
  return { pending, declined, ...(isCounted === true && { isCounted }) };
}

const kindsIn = (list = ""): ConsentKind[] => CONSENT_KINDS.filter((kind) => list.split(",").includes(kind));

function editOf(collection: string, nodeId: string, value: Confirmation): NewEdit {
  return internalEdit(KIND, `${collection}/${nodeId}`, value);
}
