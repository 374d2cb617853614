/** Invitations as pages, commands, peers and the operator use them. */
import type { ArchiveServices } from "../../archive/archive.ts";
import type { AuditLogService } from "../../archive/edits/audit-log.ts";
import { federationUrl, isLoopbackUrl, NO_ADDRESS } from "../../contract/identity/federation-url.ts";
import {
  formatInvitation,
  INVITATION_LIMITS,
  type Invitation,
  type InvitationOffer,
  type Inviter,
  type TitledOffer,
} from "../../contract/identity/invitation.ts";
import { cleanTitle } from "../../contract/identity/peer-name.ts";
import type { AdminPeers } from "../../contract/reports/federation-reports.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { Scheduler } from "../../platform/scheduling/scheduler.ts";
import type { InvitationStatus } from "../../protocol/invitation-messages.ts";
import type { Peering } from "../create-peering.ts";
import { titleOf } from "../names/collection-names.ts";
import type { FederationSettings } from "../settings/federation-settings.ts";
import { InvitationError } from "./errors.ts";
import { InvitationFiles } from "./invitation-files.ts";
import { InvitationResponder } from "./invitation-responder.ts";
import { deleteTakenOver, entryFor, type InvitedEntriesParts, invitedPeers } from "./invited-entries.ts";
import { type InvitationFields, type InvitationRow, IssuedInvitations, localName } from "./issued-invitations.ts";
import { offerableCollections } from "./offered-collections.ts";
import { presentInvitation } from "./present-invitation.ts";

export interface InvitationsParts {
  readonly services: Pick<
    ArchiveServices,
    "settings" | "peerMarks" | "invitationStore" | "collectionList" | "mirrorStates"
  >;
  readonly settings: FederationSettings;
  readonly peers: Peering;
  readonly nodeId: () => string;
  readonly changes: Pick<AuditLogService, "record">;
  readonly logger: Logger;
}

export interface NewInvitation extends InvitationRow {
  /** Contains the secret, and cannot be shown again. */
  readonly text: string;
  readonly addresses: readonly string[];
}

export interface AcceptedInvitation {
  readonly node_id: string;
  readonly name: string;
  /** False if both archives trust each other, but the first connection is still pending. */
  readonly connected: boolean;
}

const CONNECT_MS = 5_000;
const RETRY_MS = 5_000;
const REFUSALS = {
  used: "USED",
  expired: "EXPIRED",
  revoked: "REVOKED",
  cancelled: "CANCELLED",
  unknown: "UNKNOWN",
  removed: "REMOVED",
  refused: "REFUSED",
} as const satisfies Record<Exclude<InvitationStatus, "accepted">, InvitationError["code"]>;

export class Invitations implements Component {
  readonly name = "invitations";
  readonly issued: IssuedInvitations;
  readonly responder: InvitationResponder;
  readonly #parts: InvitationsParts;
  readonly #entries: InvitedEntriesParts;
  readonly #files: InvitationFiles;
  readonly #tasks: readonly Scheduler[];

  constructor(parts: InvitationsParts) {
    const { services, settings, peers, changes, logger } = parts;
    const nowMs = () => Date.now();
    this.#parts = parts;
    this.#entries = { services, settings, trust: peers.trust };
    this.issued = new IssuedInvitations({ services, changes, nameOf: peers.names.of, nowMs });
    const { handshakes, table } = peers;
    this.responder = new InvitationResponder({ ...this.#entries, handshakes, table, issued: this.issued });
    this.#files = new InvitationFiles({
      peers: () => settings.current().federation?.peers ?? [],
      accept: async (invitation, { nodeID, endpoints }, signal) => {
        const inviter = { ...invitation, node_id: peers.successions.current(nodeID) };
        const addresses = endpoints.length > 0 ? endpoints : addressesOf(invitation);
        const { status, trusted } = await presentInvitation(peers.linkParts, inviter, addresses, signal);
        if (!trusted) throw new InvitationError(status === "accepted" ? "REFUSED" : REFUSALS[status], {});
        await this.#connect(inviter.node_id, signal);
      },
      logger,
      nowMs,
    });
    const onError = (error: unknown) => {
      logger.warn({ err: error }, "could not process invitations; retrying");
      return RETRY_MS;
    };
    const handOver = () => deleteTakenOver(this.#entries).then(() => undefined);
    this.#tasks = [(signal: AbortSignal) => this.#files.run(signal), handOver].map(
      (run) => new Scheduler({ schedule: {}, run, onError }),
    );
  }

  /** Start it after the listeners, because its handshakes advertise their addresses. */
  async start(): Promise<void> {
    const runAll = () => {
      for (const task of this.#tasks) task.runNow();
    };
    this.#parts.settings.onChange(runAll);
    for (const task of this.#tasks) task.start();
    runAll();
  }

  async stop(): Promise<void> {
    await Promise.all(this.#tasks.map((task) => task.stop()));
  }

  /** Whether users may issue and accept invitations. */
  get isAllowed(): boolean {
    return this.#parts.settings.allowsUserEntries;
  }

  /** Whether the operator may soon have a peer to take over. */
  get isWaiting(): boolean {
    return this.issued.hasOpen || invitedPeers(this.#entries).length > 0;
  }

  /** The peers whose `invitationFile` is not accepted, with the reason in English. */
  unacceptedFiles(): { readonly name: string; readonly reason: string }[] {
    return [...this.#files.outcomes()].flatMap(([nodeId, { invitationMessage: reason }]) =>
      reason === undefined ? [] : { name: this.nameOf(nodeId), reason },
    );
  }

  nameOf(nodeId: string): string {
    return this.#parts.peers.names.of(nodeId);
  }

  isConnected(nodeId: string): boolean {
    return this.#parts.peers.links.isConnected(nodeId);
  }

  /** The collections that an invitation can offer for mirroring. */
  offerableCollections(): readonly InvitationOffer[] {
    return offerableCollections(this.#parts.services.collectionList);
  }

  /** The collections that trusted peers can read. */
  sharedCollections(): string[] {
    const all = this.#parts.services.collectionList.all();
    return all.filter(({ access }) => access === "Public" || access === "Federation").map(({ name }) => name);
  }

  /**
   * @throws {InvitationError}
   * @throws {StorageError}
   */
  async invite(fields: InvitationFields, author: string): Promise<NewInvitation> {
    if (!this.isAllowed) throw new InvitationError("FORBIDDEN", {});
    const inviter = this.inviter();
    const { row, secret, expiresMs } = await this.issued.issue(fields, author);
    const offers = row.offers?.map((offer) => this.#withTitle(offer));
    return {
      ...row,
      text: formatInvitation({ ...inviter, ...(offers && { offers }), secret, expires_at: expiresMs }),
      addresses: inviter.addresses,
    };
  }

  /**
   * Checks what can be known without contacting the inviter.
   *
   * @throws {InvitationError}
   */
  check(invitation: Invitation): void {
    this.#entryOfInviter(invitation);
  }

  /**
   * Makes both archives trust each other. It can be repeated.
   *
   * @param typedName - the local name for the inviter
   * @throws {InvitationError}
   * @throws {StorageError}
   */
  async accept(invitation: Invitation, typedName: string | undefined, author: string, signal: AbortSignal) {
    const { services, peers, changes } = this.#parts;
    const { node_id: nodeId } = invitation;
    const name = localName(typedName);
    this.check(invitation);
    await this.present(invitation, signal);
    // Decided again, because the inviter may have been blocked meanwhile.
    const peer = this.#entryOfInviter(invitation);
    if (peer !== undefined) await services.invitationStore.write({ peer }, author);
    if (name !== "") await services.peerMarks.setName(nodeId, name, author);
    await changes.record(author, { action: "accept-invitation", subject: peers.names.inText(nodeId) });
    const connected = await this.#connect(nodeId, signal);
    return { node_id: nodeId, name: peers.names.of(nodeId), connected } satisfies AcceptedInvitation;
  }

  /** @throws {InvitationError} unless the inviter accepts it */
  async present(invitation: Invitation, signal: AbortSignal, options?: { readonly inspect: boolean }) {
    const { linkParts } = this.#parts.peers;
    const response = await presentInvitation(linkParts, invitation, addressesOf(invitation), signal, options).catch(
      (error: unknown) => {
        const isExpired = error instanceof InvitationError && Date.now() >= invitation.expires_at;
        throw isExpired ? new InvitationError("EXPIRED", {}, { cause: error }) : error;
      },
    );
    if (response.status !== "accepted") throw new InvitationError(REFUSALS[response.status], {});
    return response;
  }

  /** Adds invitations to the report of peers. Without any, it returns the same object, whose ETag is cached. */
  addTo(report: AdminPeers): AdminPeers {
    const invited = invitedPeers(this.#entries);
    const outcomes = this.#files.outcomes();
    if (invited.length + outcomes.size === 0) return report;
    return { ...report, peers: report.peers.map((peer) => ({ ...peer, ...outcomes.get(peer.nodeID) })), invited };
  }

  #entryOfInviter(invitation: Invitation) {
    const { node_id: nodeId } = invitation;
    if (nodeId === this.#parts.nodeId()) throw new InvitationError("OWN", {});
    const decision = entryFor(this.#entries, nodeId, addressesOf(invitation));
    if ("refusal" in decision) throw new InvitationError(decision.refusal, { nodeId });
    return decision.entry;
  }

  async #connect(nodeId: string, signal: AbortSignal): Promise<boolean> {
    const { links } = this.#parts.peers;
    links.resetBackoff(nodeId);
    await links.connect(nodeId, anySignal([signal, AbortSignal.timeout(CONNECT_MS)])).catch(() => undefined);
    return links.isConnected(nodeId);
  }

  /** Anyone who sees the text of an invitation can decode it, so it has no titles of restricted offers. */
  #withTitle(offer: InvitationOffer): TitledOffer {
    const title = this.#titleOf(offer.name);
    return offer.dark || title === offer.name ? offer : { ...offer, title };
  }

  #titleOf(name: string): string {
    const { services } = this.#parts;
    const title = cleanTitle(titleOf(services, services.settings.get("collections", name)?.value ?? { name })) ?? name;
    const { titleChars } = INVITATION_LIMITS;
    return title.length > titleChars ? `${title.slice(0, titleChars - 1).replace(/\p{Cs}/u, "")}…` : title;
  }

  /** What this archive says about itself. */
  inviter(): Inviter {
    const { peers, nodeId } = this.#parts;
    const own = [peers.address(), peers.tunnelAddress() ?? NO_ADDRESS].filter((address) => address !== NO_ADDRESS);
    const remote = own.filter((address) => !isLoopbackUrl(address));
    const shared = this.sharedCollections();
    const more = shared.length - INVITATION_LIMITS.collections;
    return {
      node_id: nodeId(),
      name: peers.names.announced() ?? "",
      addresses: [...new Set(remote.length > 0 ? remote : own)],
      collections: shared.slice(0, INVITATION_LIMITS.collections).map((name) => this.#titleOf(name)),
      ...(more > 0 ? { more_collections: more } : {}),
    };
  }
}

export function addressesOf({ addresses }: { readonly addresses: readonly string[] }): readonly string[] {
  return addresses.flatMap((address) => federationUrl(address) ?? []).filter((address) => address !== NO_ADDRESS);
}
