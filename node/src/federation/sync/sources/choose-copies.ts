/** Decides by their sources which of the files that a peer lists a policy takes. */
import type { CopySources } from "../../../archive/copies/copy-sources.ts";
import type { FederationDocument, PolicyEntry } from "../../../contract/documents/documents.ts";
import type { PresentId } from "../../../contract/identity/present-id.ts";
import type { FileOrigin } from "../../../model/files/file-origin.ts";
import type { SourcesResponse } from "../../../protocol/copy-sources.ts";
import type { CollectionAccess } from "../../../protocol/sync-messages.ts";
import { type PlannedTarget, selectedPeers } from "../policies/plan.ts";
import type { PeerLists } from "../target/peer-lists.ts";
import type { Arrival } from "./source-terms.ts";

export interface CopyChooserParts {
  readonly lists: Pick<PeerLists, "offered" | "sources">;
  readonly sources: Pick<CopySources, "find">;
  readonly federation: () => FederationDocument | undefined;
  readonly accessOf: (collection: string) => CollectionAccess;
  readonly presentId: PresentId;
  /** The present and former node ids of this archive. */
  readonly ownIds: () => readonly string[];
  /** The node ids of the blocked archives. It also has the retired ids of the others. */
  readonly blocked: () => readonly string[];
}

/** The same object for all files of one source. */
export interface Taken {
  readonly origin: FileOrigin;
  /** Absent for files that become this archive's own. */
  readonly arrival?: Arrival;
}

/** `withheld`: the source does not allow it now. */
export type CopyChoice = Taken | "not-selected" | "withheld";

type Named = Omit<SourcesResponse["sources"][number], "access"> & { readonly access?: CollectionAccess | undefined };

export class CopyChooser {
  readonly #parts: CopyChooserParts;

  constructor(parts: CopyChooserParts) {
    this.#parts = parts;
  }

  /** Changes when the policy may take files that it has left out. */
  versionOf(policy: PolicyEntry): string {
    return JSON.stringify([this.#selected(policy), this.#parts.blocked()]);
  }

  /** @returns no entry for a file that the peer does not hold @throws as `PeerLists` */
  async choose(
    planned: PlannedTarget,
    hashes: readonly string[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, CopyChoice>> {
    const { lists } = this.#parts;
    const { peer, collection } = planned;
    const { collections, namesSources } = await lists.offered(peer);
    // The files of a peer that names no sources count as its own.
    const { sources, withheld } = namesSources
      ? await lists.sources(peer, collection, hashes, signal)
      : { sources: [{ access: collections?.get(collection), hashes: [...hashes] }], withheld: [] };
    const choices = new Map<string, CopyChoice>(withheld.map((hash) => [hash, "withheld"]));
    for (const named of sources) {
      const choice = this.#choice(planned, named);
      for (const hash of named.hashes) choices.set(hash, choice);
    }
    return choices;
  }

  #choice(planned: PlannedTarget, named: Named): CopyChoice {
    const { policy, peer, collection } = planned;
    const { presentId, ownIds, blocked, accessOf } = this.#parts;
    const { node_id: stated = peer, access } = named;
    const nodeId = presentId(stated);
    if (blocked().includes(nodeId)) return "not-selected";
    if (policy.restores === true || ownIds().includes(stated))
      return { origin: { kind: "peer", peer, via: "restore" } };
    const isRestricted = (access ?? accessOf(collection)) !== "Public";
    const isOpen = policy.includeCopies === true && !isRestricted;
    if (!isOpen && !this.#isSelected(planned, named)) return "not-selected";
    if (isRestricted && accessOf(collection) === "Public") return "withheld";
    return this.#taken(planned, named, nodeId, isRestricted);
  }

  #taken({ peer, collection }: PlannedTarget, named: Named, nodeId: string, isRestricted: boolean): Taken {
    // All files of a source stay under the id that it had first.
    const source = this.#parts.sources.find(collection, nodeId)?.source ?? nodeId;
    const remote = named.collection === collection ? undefined : named.collection;
    const offeredAs = isRestricted ? "Federation" : "Public";
    return {
      origin: { kind: "peer", peer, via: "policy", offeredAs, ...(source !== peer && { collectedBy: source }) },
      arrival: { collection, source, peer, isRestricted, isAssumed: named.access === undefined, remote },
    };
  }

  #isSelected({ policy, peer }: PlannedTarget, { node_id: stated = peer, mirrored }: Named): boolean {
    return stated === peer || (mirrored !== true && this.#selected(policy).includes(this.#parts.presentId(stated)));
  }

  #selected(policy: PolicyEntry): readonly string[] {
    return selectedPeers(policy, this.#parts.federation()?.peers ?? []);
  }
}
