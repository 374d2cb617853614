/** The current names of this archive and its peers, for pages, reports, messages and logs. */
import { cleanName, shortId } from "../../contract/identity/peer-name.ts";
import { type Documents, namedIds } from "../gossip/members.ts";
import type { PeerTable } from "../peers/peer-table.ts";
import type { Successions } from "../peers/successions.ts";
import type { FederationSettings } from "../settings/federation-settings.ts";
import { displayName, type NameFacts, namesInUse, skeletonOf } from "./display-name.ts";

export interface PeerNamesParts {
  readonly settings: Pick<
    FederationSettings,
    "current" | "peers" | "nameOf" | "ownName" | "publicName" | "namesVersion"
  >;
  readonly table: Pick<PeerTable, "get" | "version">;
  readonly successions: Pick<Successions, "current" | "writtenAs">;
  readonly nodeId: () => string;
  /** Applies until administrators choose a name. */
  readonly defaultName: string | undefined;
}

/** What is derived from the configured peers. */
interface Index {
  readonly version: string;
  readonly documents: Documents;
  readonly written: ReadonlySet<string>;
  /** The first address of each peer whose entry trusts it. A block does not change its name. */
  readonly trusted: ReadonlyMap<string, string | undefined>;
  /** Node ids by the skeletons of their names. */
  readonly users: Map<string, Set<string>>;
}

const NODE_IDS = /\b[\da-f]{64}\b/g;

export class PeerNames {
  readonly #parts: PeerNamesParts;
  #index: Index | undefined;

  constructor(parts: PeerNamesParts) {
    this.#parts = parts;
  }

  /** Changes whenever a name may have changed, except by a change of the documents. */
  get version(): string {
    const { table, settings } = this.#parts;
    return `${table.version} ${settings.namesVersion} ${settings.publicName ?? ""}`;
  }

  /** The name that this archive announces, if it has one. */
  readonly announced = (): string | undefined => {
    const { settings, defaultName } = this.#parts;
    return cleanName(settings.ownName.value) ?? cleanName(settings.publicName) ?? defaultName;
  };

  /** The name by which this archive is shown. */
  readonly own = (): string => this.announced() ?? shortId(this.#parts.nodeId());

  /** The name of any node, for administrators. */
  readonly of = (nodeId: string): string => this.#nameOf(nodeId, false);

  /** The same without internal addresses. */
  readonly forReaders = (nodeId: string): string => this.#nameOf(nodeId, true);

  /** `undefined` for an id that is not of a known peer, such as the hash of a file. */
  readonly ofKnown = (id: string): string | undefined => {
    const { table, settings } = this.#parts;
    const isKnown = table.get(id) !== undefined || settings.nameOf(id) !== undefined || this.#current.written.has(id);
    return isKnown ? this.of(id) : undefined;
  };

  /** Puts the name before each node id of a known peer. */
  readonly inText = (text: string): string =>
    text.replace(NODE_IDS, (id) => {
      const name = this.ofKnown(id);
      return name === undefined || name.endsWith("…") ? id : `“${name}” ${id}`;
    });

  #nameOf(nodeId: string, isForReaders: boolean): string {
    if (nodeId === this.#parts.nodeId()) return this.own();
    const index = this.#current;
    const facts = this.#factsOf(nodeId, index);
    const isTaken = (skeleton: string) => {
      const users = index.users.get(skeleton);
      return users !== undefined && users.size > Number(users.has(facts.nodeId));
    };
    return displayName(facts, { isTaken, isForReaders });
  }

  /** A peer keeps its name when it moves to a new identity. */
  #factsOf(anyId: string, { trusted }: Index): NameFacts {
    const { settings, table, successions } = this.#parts;
    const nodeId = successions.current(anyId);
    const writtenId = successions.writtenAs(nodeId, (id) => trusted.has(id));
    const isNamed = (id: string) => settings.nameOf(id) !== undefined;
    const known = table.get(nodeId);
    return {
      nodeId,
      // The entry of a member of a group has its present id.
      local: settings.nameOf(writtenId) ?? settings.nameOf(successions.writtenAs(nodeId, isNamed)),
      announced: known?.signed?.record.name,
      endpoint: trusted.get(writtenId) ?? known?.lastWorked ?? known?.signed?.record.endpoint,
      isTrusted: trusted.has(writtenId),
    };
  }

  get #current(): Index {
    const { settings, nodeId } = this.#parts;
    const { version } = this;
    const documents = settings.current();
    if (this.#index?.version === version && this.#index.documents === documents) return this.#index;
    const entries = settings.peers.filter(({ value }) => value.trust?.length !== 0);
    const trusted = new Map(entries.map(({ key, value }) => [key, value.endpoints?.[0]]));
    const index: Index = { version, documents, written: namedIds(documents), trusted, users: new Map() };
    const use = (name: string, id: string) => {
      const skeleton = skeletonOf(name);
      index.users.set(skeleton, (index.users.get(skeleton) ?? new Set<string>()).add(id));
    };
    use(this.own(), nodeId());
    for (const id of index.written) {
      const facts = this.#factsOf(id, index);
      for (const name of namesInUse(facts)) use(name, facts.nodeId);
    }
    this.#index = index;
    return index;
  }
}
