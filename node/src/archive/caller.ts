/**
 * Who sent a request, and in which role. A request is authenticated once, and all code behind the HTTP routes uses this
 * value.
 */
import type { PresentNodeId } from "../contract/identity/present-id.ts";
export type Caller =
  | ({ readonly kind: "anonymous" } & ClientAddress)
  | TokenCaller
  /** The operator, on the admin port. */
  | { readonly kind: "operator" }
  | PeerCaller;

/** Where a browser is, for reading rooms. */
export interface ClientAddress {
  /** IP address; absent if another website may have caused the request, or an untrusted proxy has forwarded it. */
  readonly address?: string | undefined;
}

/** Holds a token of this archive, or has logged in. A login does not end access in a reading room. */
export interface TokenCaller extends ClientAddress {
  readonly kind: "token";
  /**
   * The name entered at the login, or that of a personal token; absent for a request with only the node's access token.
   */
  readonly name?: string | undefined;
  /**
   * Determines ownership, because several people can have the same name. Absent for the node's access token, which does
   * not identify a person.
   */
  readonly identity?: string | undefined;
  /** Absent for the node's access token, which grants everything. */
  readonly grants?: Grants | undefined;
  /** The personal token that it sent, or with which it logged in. */
  readonly tokenId?: string | undefined;
  /** The groups of the account with which it logged in. */
  readonly groupIds?: readonly string[] | undefined;
}

/** Proved its key in a handshake. */
export interface PeerCaller {
  readonly kind: "peer";
  readonly nodeId: PresentNodeId;
  /** The trust document names it now. */
  readonly isTrusted: boolean;
  /** It is admitted only because it takes part in a campaign with this archive. */
  readonly isGuest?: true;
  /** It is not trusted, but is in a group with this archive. */
  readonly isMember?: true;
  /** Set if it is admitted only as such a member: whether a collection is in a group that both are in. */
  readonly shares?: (collection: string) => boolean;
  /** The request is for a policy, which applies no rules of this archive: who can read the copy. */
  readonly policyCopy?: "public" | "restricted";
  /** It downloads files that it may pass on without their sources, as a mirror does. */
  readonly forgetsSource?: true;
  /** Whether it is a plain peer (`protocol/peer-floor.ts`); absent while its features are not known. */
  readonly isPlain?: boolean;
}

/** Whether the caller is an archive that may show the attached records of a hidden page. It gets no file with these. */
export const missesAttachments = (caller: Caller): boolean => caller.kind === "peer" && caller.isPlain !== false;

/** The caller of a request for whole files. Only a policy stores the source of a file, or else the peer is a plain one. */
export function asDownloader(caller: Caller): Caller {
  const isPolicy = caller.kind !== "peer" || caller.policyCopy !== undefined || caller.isPlain === true;
  return isPolicy ? caller : { ...caller, forgetsSource: true };
}

export const ANONYMOUS: Caller = { kind: "anonymous" };

/**
 * Each role includes those before it: a reader reads collections that are not public, a contributor uploads, archives and describes, an
 * administrator withdraws, and decides about access and peers.
 */
export const ROLES = ["reader", "contributor", "administrator"] as const;
export type Role = (typeof ROLES)[number];

export interface Grants {
  /** Role in all collections, and for operations on the whole archive. */
  readonly archive?: Role | undefined;
  /** Roles in individual collections. */
  readonly collections?: Readonly<Record<string, Role>> | undefined;
}

/** One role. @param collection - absent: in the whole archive */
export function grantsOf(role: Role, collection: string | undefined): Grants {
  return collection === undefined ? { archive: role } : { collections: { [collection]: role } };
}

/** @param collection - absent: for operations on the whole archive */
export function hasRole(caller: Caller, role: Role, collection?: string): boolean {
  if (caller.kind !== "token") return false;
  const { grants } = caller;
  if (grants === undefined) return true;
  const inCollection = collection === undefined ? undefined : Object.entries(grants.collections ?? {});
  const given = inCollection?.find(([name]) => name === collection)?.[1];
  return includes(grants.archive, role) || includes(given, role);
}

/**
 * Whether the caller has the role in the whole archive or in any collection. Decides whether to offer a page for it.
 */
export function hasRoleInAnyCollection(caller: Caller, role: Role): boolean {
  if (hasRole(caller, role)) return true;
  const collections = caller.kind === "token" ? (caller.grants?.collections ?? {}) : {};
  return Object.values(collections).some((given) => includes(given, role));
}

/** Whether `given` allows everything that `wanted` does. */
export function includesGrants(given: Grants, wanted: Grants): boolean {
  const holder = { kind: "token", grants: given } as const;
  if (wanted.archive !== undefined && !hasRole(holder, wanted.archive)) return false;
  return Object.entries(wanted.collections ?? {}).every(([collection, role]) => hasRole(holder, role, collection));
}

function includes(given: Role | undefined, wanted: Role): boolean {
  return given !== undefined && ROLES.indexOf(given) >= ROLES.indexOf(wanted);
}

/** The name for the log of changes, as entered at the login; empty for a request with only the access token. */
export function authorOf(caller: Caller): string {
  return caller.kind === "token" ? (caller.name ?? "") : caller.kind;
}

/** `undefined` for callers that cannot own anything. */
export function identityOf(caller: Caller): string | undefined {
  return caller.kind === "token" ? caller.identity : undefined;
}

/**
 * Whether the caller holds a token or is a trusted peer. Limits per address apply only to other callers, because many
 * trusted peers may share one address.
 */
export function isKnown(caller: Caller): boolean {
  return caller.kind === "token" || (caller.kind === "peer" && caller.isTrusted);
}

/** Whether the caller is known, or a member of one of the archive's groups. Nobody can create such identities at will. */
export function isKnownOrMember(caller: Caller): boolean {
  return isKnown(caller) || (caller.kind === "peer" && caller.isMember === true);
}
