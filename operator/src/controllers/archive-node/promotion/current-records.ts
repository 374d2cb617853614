/**
 * Keeps a new leader from acting on an outdated record of the primary. Its cache may lack the last steps of its
 * predecessor, so it would confirm a revoked primary, or send the pods an earlier assignment in a newer document.
 */
import { ANNOTATIONS, type ArchiveNode } from "@archivestream/crds";
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { replicasOf } from "../effective.ts";

type Read = (key: ObjectKey, signal: AbortSignal) => Promise<Annotated | undefined>;
type Annotated = { readonly metadata: Pick<ArchiveNode["metadata"], "annotations"> };

const recordOf = (node: Annotated | undefined) => node?.metadata.annotations?.[ANNOTATIONS.primary];

export class CurrentRecords {
  readonly #read: Read;
  readonly #checked = new Set<string>();

  /** @param read - reads an ArchiveNode from the API server */
  constructor(read: Read) {
    this.#read = read;
  }

  /**
   * Whether the cached record of the primary is current. The API server is asked once for each archive with replicas,
   * because from then on only this process changes the record.
   */
  async isCurrent(key: ObjectKey, cached: ArchiveNode | undefined, signal: AbortSignal): Promise<boolean> {
    if (cached === undefined) this.#checked.delete(keyText(key));
    if (cached === undefined || this.#checked.has(keyText(key))) return true;
    if (recordOf(cached) === undefined && replicasOf(cached.spec) <= 1) return true;
    if (recordOf(await this.#read(key, signal)) !== recordOf(cached)) return false;
    this.#checked.add(keyText(key));
    return true;
  }
}
