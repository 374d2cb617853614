/**
 * Keeps an operator pod that has just become the leader from acting on an outdated primary record: the annotation of an
 * ArchiveNode that says which pod is the primary. The pod's cache may lack the last changes of the previous leader. It could
 * then let a primary keep writing that is being replaced, or tell the pods to return to an earlier primary.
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
   * Whether the cached ArchiveNode has the same annotation about its primary as the API server. After one match, the server
   * is not asked again for that archive, because from then on only this process changes the annotation. It is never asked for
   * an archive with one pod and no such annotation.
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
