/**
 * Facts that no object of the cluster holds, kept in memory by kind and object.
 *
 * Only one controller writes the status of a kind. Other controllers, and the pollers publish facts here, which
 * triggers the affected controllers. A fact that has not been published yet changes nothing in a status.
 */

import { type ObjectKey, parseKey } from "@archivestream/kube-runtime/client/objects.ts";
import { Topic } from "@archivestream/kube-runtime/runtime/topic.ts";
import type { AdminStatus } from "@archivestream/node/contract";
import type { CollectionDelivery, SharedMachine } from "./collection-delivery.ts";
import type { CrawlRefusal } from "./crawl-placement.ts";
import type { FederationReports } from "./federation-facts.ts";

export type IdentityFact =
  | {
      readonly state: "present";
      readonly nodeID: string;
      /** The ids from which signed moves lead to this one, the oldest first. */
      readonly formerIDs?: readonly string[];
      readonly certificate: CertificateFact;
      /** Why the identity key is not the one that `spec.identity.rotation` asks for. */
      readonly rotationRefused?: string;
      /** Its Secret says that the key has been saved outside the cluster. */
      readonly isExported?: true;
    }
  /** The Secret that the user references does not exist yet, or holds no key; it is being watched. */
  | { readonly state: "awaited"; readonly reason: "SecretNotFound" | "SecretInvalid"; readonly message: string }
  /** Keys could not be created or renewed, which needs manual intervention. Earlier facts still hold. */
  | { readonly state: "blocked"; readonly reason: "Forbidden" | "SecretInvalid"; readonly message: string }
  /** The identity Secret is gone or holds another key; this needs manual intervention. */
  | { readonly state: "lost"; readonly message: string };

export interface CertificateFact {
  /** RFC 3339, whole seconds, UTC. */
  readonly notAfter: string;
  readonly renewAfter: string;
  readonly serial: string;
  /** Secret that `spec.tls` names; absent when the operator generates the certificate. */
  readonly source?: string;
  /** Why that Secret cannot be used; until it can, the pods serve what they had. */
  readonly problem?: CertificateProblem;
}

export interface CertificateProblem {
  readonly reason: "SecretNotFound" | "SecretInvalid";
  readonly message: string;
}

/** A pod's last report on its admin port. */
export type PodReport =
  | {
      readonly state: "answered";
      readonly podUid: string;
      readonly status: AdminStatus;
      /** The pod was already being deleted when it was asked. */
      readonly isTerminating?: true;
      /** Documents that it lacks and refuses; absent: none. */
      readonly refused?: readonly ("trust" | "federation" | "settings")[];
    }
  | {
      readonly state: "unreachable";
      readonly podUid: string;
      /** It goes after "the admin port of pod x" and says what to do. */
      readonly message: string;
      /** The pod has responded, but with a contract that is too low. */
      readonly isTooOld?: true;
    };

/** What this leader has learnt by confirming the primary of one term. */
export interface PrimaryContact {
  readonly term: number;
  /** The last call got an answer. A refused connection and a pod that starts count as answers. */
  readonly hasAnswered: boolean;
  /** RFC 3339: the start of the first of the calls that got none. */
  readonly silentSince?: string | undefined;
  /** RFC 3339: the start of the first of the calls at which the primary did not serve, that is, respond from a ready pod. */
  readonly downSince?: string | undefined;
  /** It served at one of this leader's calls. */
  readonly hasServed?: boolean | undefined;
  /** The term is revoked, its last possible confirmation has expired, and the successor still responds. */
  readonly hasExpired: boolean;
}

/** What became of one generation of a Crawl at an ArchiveNode. With neither member, it waits for its campaign's owner. */
export interface CrawlDelivery {
  readonly generation: number;
  /** Of its entry in the settings document. */
  readonly version?: string;
  readonly refusal?: CrawlRefusal;
}

/** By name of the collection. */
export type SharedMachines = Readonly<Record<string, SharedMachine>>;

/** Facts about an ArchiveNode, by kind. */
export interface FactsByKind {
  readonly identity: IdentityFact;
  /** Published by controllers that are throttling an object because it keeps triggering them. */
  readonly heldBack: true;
  /** Each pod's report about itself. */
  readonly pod: PodReport;
  readonly contact: PrimaryContact;
  /** Each pod's report on peers, policies and discoveries. */
  readonly federation: FederationReports;
  readonly sharedMachines: SharedMachines;
  /** By UID of the Crawl. */
  readonly crawls: Readonly<Record<string, CrawlDelivery>>;
  /** By UID of the ArchiveCollection. */
  readonly collections: Readonly<Record<string, CollectionDelivery>>;
}

export type FactKind = keyof FactsByKind;

/** `now` is absent when the fact was retracted. */
export type FactChange = {
  readonly [K in FactKind]: {
    readonly kind: K;
    readonly node: ObjectKey;
    readonly now: FactsByKind[K] | undefined;
    readonly before: FactsByKind[K] | undefined;
  };
}[FactKind];

const NOTHING_SAID: ReadonlyMap<string, FactsByKind[FactKind]> = new Map();

/** Facts by kind and object, an ArchiveNode named by `namespace/name`. Putting an equal fact again emits no change. */
export class FactBoard {
  readonly #facts = new Map<FactKind, Map<string, ReadonlyMap<string, FactsByKind[FactKind]>>>();
  /** Change events for controllers. */
  readonly changes = new Topic<FactChange>();

  /** Facts about a node, by the name of the controller or pod that published them. */
  of<K extends FactKind>(kind: K, node: string): ReadonlyMap<string, FactsByKind[K]> {
    // Only facts of this kind are put there.
    return (this.#facts.get(kind)?.get(node) ?? NOTHING_SAID) as ReadonlyMap<string, FactsByKind[K]>;
  }

  /** @param fact - undefined retracts the fact of `by` */
  put<K extends FactKind>(kind: K, node: string, by: string, fact: FactsByKind[K] | undefined): void {
    const said = new Map(this.of(kind, node));
    const before = said.get(by);
    if (isSame(before, fact)) return;
    if (fact === undefined) said.delete(by);
    else said.set(by, fact);
    const nodes = this.#facts.get(kind) ?? new Map<string, ReadonlyMap<string, FactsByKind[FactKind]>>();
    this.#facts.set(kind, nodes);
    if (said.size === 0) nodes.delete(node);
    else nodes.set(node, said);
    this.changes.publish({ kind, node: parseKey(node), now: fact, before } as FactChange); // all are of kind K
  }

  /** Drops all facts about a deleted node, without emitting a change. */
  forget(node: string): void {
    for (const nodes of this.#facts.values()) nodes.delete(node);
  }
}

/**
 * Whether two facts are equal. Members that are the same object are not compared, because pages of reports are long.
 */
function isSame(one: unknown, other: unknown): boolean {
  if (one === other) return true;
  if (!isObject(one) || !isObject(other)) return false;
  const names = Object.keys({ ...one, ...other });
  return names.every((name) => one[name] === other[name] || JSON.stringify(one[name]) === JSON.stringify(other[name]));
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}

/**
 * The inputs to an ArchiveNode's status other than cluster objects, as of one moment. Pods are polled while a reconcile
 * waits, and a status made of facts from two moments may never have been true.
 */
export interface NodeFacts {
  readonly identity?: IdentityFact;
  /** Controllers that are throttling the object because it keeps triggering them. */
  readonly heldBack?: readonly string[];
  /** Only for a primary with a successor. */
  readonly contact?: PrimaryContact;
  /** By pod name. */
  readonly pods: ReadonlyMap<string, PodReport>;
  /** As {@link federationReports}; absent: none. */
  readonly reports?: readonly FederationReports[];
  readonly sharedMachines?: SharedMachines;
}

export function nodeFacts(board: FactBoard, node: string): NodeFacts {
  const [identity] = board.of("identity", node).values();
  const [contact] = board.of("contact", node).values();
  const heldBack = [...board.of("heldBack", node).keys()];
  const reports = federationReports(board, node);
  const [sharedMachines] = board.of("sharedMachines", node).values();
  return {
    ...(sharedMachines && { sharedMachines }),
    ...(identity === undefined ? {} : { identity }),
    ...(contact === undefined ? {} : { contact }),
    ...(heldBack.length === 0 ? {} : { heldBack }),
    ...(reports.length === 0 ? {} : { reports }),
    pods: board.of("pod", node),
  };
}

/** Node id of the identity that the Secrets of an ArchiveNode hold. */
export function identityOf(board: FactBoard, node: string): string | undefined {
  const { identity } = nodeFacts(board, node);
  return identity?.state === "present" ? identity.nodeID : undefined;
}

/** The pods' reports on peers, policies and discoveries, ordered by pod name. */
export function federationReports(board: FactBoard, node: string): readonly FederationReports[] {
  return [...board.of("federation", node)].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, reports]) => reports);
}
