/** Watches the records of mirrors at their owners and holders. The requests run outside the loop, and each causes a run. */
import { isDeepStrictEqual } from "node:util";
import { isMirror } from "../../../archive/collections/mirror-states.ts";
import type { HolderReport } from "../../../protocol/collection-messages.ts";
import type { CollectionRef } from "../../../protocol/collection-record.ts";
import { DocumentWatch } from "../../documents/document-watch.ts";
import type { PeerWatches } from "../../documents/peer-watches.ts";
import type { PeerDirectory } from "../../peers/peer-calls.ts";
import type { CollectionClient, PullOptions } from "../records/interfaces.ts";
import { refOf } from "./apply-record.ts";
import type { KeeperParts } from "./mirror-keeper.ts";
import { type HolderPlan, WATCH_KINDS, type WatchKind } from "./mirror-plan.ts";

export interface WatchParts extends Pick<KeeperParts, "services" | "records" | "presentId" | "loop"> {
  readonly client: CollectionClient;
  readonly watches: PeerWatches;
  readonly directory: PeerDirectory;
}

interface Holder {
  readonly reportOf: (name: string, hasEntry: boolean) => HolderReport;
  /** Another record may be stored, or other archives respond. */
  readonly changed: (name: string) => void;
  /** A request to the owner has ended, and its result is applied. */
  readonly requested: (name: string) => void;
}

interface Watched {
  readonly ref: CollectionRef;
  readonly watch: DocumentWatch;
  /** By the last request. The watch shows its outcome only after the run that it causes. */
  isConfirmed: boolean;
}

export class RecordWatches {
  readonly #parts: WatchParts;
  readonly #holder: Holder;
  readonly #watched = new Map<`${WatchKind} ${string}`, Watched>();

  constructor(parts: WatchParts, holder: Holder) {
    this.#parts = parts;
    this.#holder = holder;
  }

  ofEntry(name: string): DocumentWatch | undefined {
    return this.#watched.get(`entry ${name}`)?.watch;
  }

  /** The record that is watched for the entry, if a peer has confirmed it. */
  confirmedFor(name: string): CollectionRef | undefined {
    const { ref, watch, isConfirmed } = this.#watched.get(`entry ${name}`) ?? {};
    return isConfirmed || watch?.confirmedMs !== undefined ? ref : undefined;
  }

  /** Sends the owner the holder's report, if that has changed. */
  recheck(name: string): void {
    for (const kind of WATCH_KINDS) this.#watched.get(`${kind} ${name}`)?.watch.recheck();
  }

  set(name: string, wanted: HolderPlan["watches"]): void {
    for (const kind of WATCH_KINDS) {
      const [key, ref] = [`${kind} ${name}` as const, wanted[kind]];
      if (isDeepStrictEqual(ref, this.#watched.get(key)?.ref)) continue;
      const input = ref && this.#create(name, kind, ref);
      if (input === undefined) this.#watched.delete(key);
      else this.#watched.set(key, input);
      this.#parts.loop.queue.setTask(name, kind, input && { input, run: (signal) => this.#run(input, signal) });
    }
  }

  /** Afterwards it removes a record that nothing uses. A request may have stored it after its mirror was deleted. */
  async #run({ ref, watch }: Watched, signal: AbortSignal): Promise<void> {
    const { services, records, loop } = this.#parts;
    await watch.run(signal);
    if (loop.queue.lifetime.aborted || records.get(ref) === undefined) return;
    const states = [...services.mirrorStates.all.values()].filter(isMirror);
    const used = [...states.map(refOf), ...Array.from(this.#watched.values(), (one) => one.ref)];
    if (!used.some((one) => isDeepStrictEqual(one, ref))) await records.remove(ref);
  }

  #create(name: string, kind: WatchKind, ref: CollectionRef): Watched {
    const { client, presentId, watches, loop } = this.#parts;
    const watch = new DocumentWatch({
      watches,
      owner: () => presentId(ref.owner),
      candidates: () => this.#candidates(ref),
      pull: async (from, signal) => {
        if (kind === "newOwner" && from === presentId(ref.owner)) await this.#showDisplaced(name, from, signal);
        return client.pull(from, ref, { ...this.#asHolder(name, kind), signal });
      },
      requested: async (isConfirmed, signal) => {
        watched.isConfirmed = isConfirmed;
        // A newer record stops the copying until it is applied.
        this.#holder.changed(name);
        await loop.queue.run(name, signal).catch(() => undefined);
        if (kind !== "newOwner") this.#holder.requested(name);
      },
      changed: () => this.#holder.changed(name),
    });
    const watched: Watched = { ref, watch, isConfirmed: false };
    return watched;
  }

  /** A former owner merges nothing any more. The new one does if it is asked for the collection under its former name. */
  async #showDisplaced(name: string, newOwner: string, signal: AbortSignal): Promise<void> {
    const { services, records, client } = this.#parts;
    const state = services.mirrorStates.all.get(name);
    if (state !== undefined && (records.get(refOf(state))?.displaced ?? []).length > 0)
      await client.pull(newOwner, refOf(state), { signal });
  }

  /** An owner lists whoever tells a name among its holders. That is wrong before the consent to it, and for an index. */
  #asHolder(local: string, kind: WatchKind): Pick<PullOptions, "local" | "report"> {
    if (kind === "newOwner") return {};
    const report = () => this.#holder.reportOf(local, kind === "entry");
    return this.#parts.services.mirrorStates.all.get(local)?.isIndexOnly === true ? { report } : { local, report };
  }

  /** A holder that has joined since the owner was lost is not in the record, so other trusted peers are asked too. */
  #candidates(ref: CollectionRef): readonly string[] {
    const { records, directory, presentId } = this.#parts;
    if (records.get(ref)?.record.excerpt === true) return [];
    const listed = new Set(records.get(ref)?.record.mirrors.map(({ node_id }) => presentId(node_id)));
    const peers = directory
      .known()
      .filter(({ nodeId, state }) => nodeId !== presentId(ref.owner) && state !== "dead")
      .filter(({ nodeId, isTrusted }) => isTrusted || listed.has(nodeId))
      .map(({ nodeId }) => nodeId);
    return [...peers.filter((id) => listed.has(id)), ...peers.filter((id) => !listed.has(id))];
  }
}
