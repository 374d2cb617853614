/**
 * Keeps the operator from acting on an outdated primary record: the annotation of an ArchiveNode that says which pod is the
 * primary. It could then let a primary keep writing that is being replaced, or tell the pods to return to an earlier primary.
 *
 * The cache of a new leader may lack the last changes of the previous one. And a command such as `kubectl replace` drops the
 * annotation, or puts an earlier one back. So this process remembers the newest record, and the claims carry a copy for the next.
 */
import { ANNOTATIONS, type ArchiveNode, promotablePods } from "@archivestream/crds";
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { isLater, type PrimaryRecord, primaryRecord, recordAnnotations } from "../../../model/primary-record.ts";

type Annotated = { readonly metadata: Pick<ArchiveNode["metadata"], "annotations"> };

interface Sources {
  /** Reads an ArchiveNode from the API server. */
  readonly readNode: (key: ObjectKey, signal: AbortSignal) => Promise<Annotated | undefined>;
  /** Reads its claims from the API server. */
  readonly readClaims: (key: ObjectKey, signal: AbortSignal) => Promise<readonly (Annotated | undefined)[]>;
  readonly cachedClaims: (key: ObjectKey) => readonly Annotated[];
}

const textOf = (object: Annotated | undefined) => object?.metadata.annotations?.[ANNOTATIONS.primary];
const recordOf = (object: Annotated | undefined) => primaryRecord(object?.metadata.annotations);
const later = (one: PrimaryRecord, other: PrimaryRecord) => (isLater(other, one) ? other : one);

export class CurrentRecords {
  readonly #sources: Sources;
  /** By `namespace/name`. */
  readonly #newest = new Map<string, { readonly uid: string | undefined; readonly record: PrimaryRecord }>();

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /**
   * Learns the newest record of an archive. The API server is asked until the cache matches it once, because from then on only
   * this process makes new records. It is never asked for an archive with one pod and no record.
   *
   * @returns false if the cache is behind the API server
   */
  async learn(key: ObjectKey, cached: ArchiveNode | undefined, signal: AbortSignal): Promise<boolean> {
    if (cached === undefined) {
      this.#newest.delete(keyText(key));
      return true;
    }
    const { readNode, readClaims, cachedClaims } = this.#sources;
    const claims = cachedClaims(key);
    let record = this.#remembered(cached);
    if (record === undefined) {
      if (promotablePods(cached.spec) <= 1 && [cached, ...claims].every((one) => textOf(one) === undefined))
        return true;
      if (textOf(await readNode(key, signal)) !== textOf(cached)) return false;
      const copies = (await readClaims(key, signal)).map(recordOf);
      record = copies.filter((copy) => mayOverrule(copy, cached)).reduce(later, recordOf(cached));
    }
    const own = isLater(record, recordOf(cached)) ? record : recordOf(cached);
    // The claims of an archive that was created again may appear in the cache later.
    const ofLaterTerms = claims.map(recordOf).filter(({ term }) => term > own.term);
    this.#newest.set(keyText(key), { uid: cached.metadata.uid, record: ofLaterTerms.reduce(later, own) });
    return true;
  }

  /** @returns the newest record if the annotation is behind it, and so has to be written again */
  lostBy(node: ArchiveNode): PrimaryRecord | undefined {
    const record = this.#remembered(node);
    return record !== undefined && isLater(record, recordOf(node)) ? record : undefined;
  }

  /** The ArchiveNode with the newest record in its annotation. */
  mended<T extends ArchiveNode>(node: T): T {
    const record = this.lostBy(node);
    if (record === undefined) return node;
    const annotations = { ...node.metadata.annotations, ...recordAnnotations(record) };
    return { ...node, metadata: { ...node.metadata, annotations } };
  }

  #remembered({ metadata }: ArchiveNode): PrimaryRecord | undefined {
    const newest = this.#newest.get(keyText(metadata));
    return newest?.uid === metadata.uid ? newest?.record : undefined;
  }
}

/**
 * A released operator writes records without a revision, and does not copy them within a term. Such a record may be newer than
 * the copy, so it yields only to a later term or a revocation.
 */
function mayOverrule(copy: PrimaryRecord, node: Annotated): boolean {
  const own = recordOf(node);
  return textOf(node) === undefined || own.revision !== undefined || isLater({ ...copy, revision: 0 }, own);
}
