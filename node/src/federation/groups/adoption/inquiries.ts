/** Both sides of the inquiry by which a removed owner, which gets no statuses, learns who has adopted its collections. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { PresentId } from "../../../contract/identity/present-id.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { ReconcileQueue, type Requeue } from "../../../platform/scheduling/reconcile-queue.ts";
import { AdoptionInquiry, INQUIRY_BYTES, type SignedInquiry } from "../../../protocol/adoption-inquiry.ts";
import { type AdoptedQuery, GROUP_EXCHANGE } from "../../../protocol/group-messages.ts";
import { pathOf } from "../../documents/document-calls.ts";
import type { NodeIdentity } from "../../identity/node-identity.ts";
import type { PeerLinks } from "../../peers/peer-links.ts";
import type { HeldGroup } from "../interfaces.ts";
import type { HeldGroups } from "../membership/held-groups.ts";

interface InquiryParts {
  readonly services: Pick<ArchiveServices, "collectionList">;
  readonly memberships: Pick<HeldGroups, "all" | "get" | "onChange" | "report">;
  readonly identity: Pick<NodeIdentity, "keys">;
  readonly links: Pick<PeerLinks, "withoutSession">;
  readonly nameOf: (nodeId: string) => string;
  readonly isBlocked: (nodeId: string) => boolean;
  readonly presentId: PresentId;
  readonly logger: Pick<Logger, "warn">;
}

/** Collections can be adopted after the removal. */
const REPEAT_MS = 300_000;
const PAUSE_MS = 1_000;
const MOST_NAMES = 10;

export class Inquiries implements Component {
  readonly name = "inquiries about adoptions";
  readonly #parts: InquiryParts;
  readonly #queue = new ReconcileQueue({
    keys: () => this.#removedFrom(),
    reconcile: (group, signal) => this.#reconcile(group, signal),
    onError: (err, group) => this.#parts.logger.warn({ err, group }, "could not ask about adoptions; retrying"),
  });

  constructor(parts: InquiryParts) {
    this.#parts = parts;
  }

  async start(): Promise<void> {
    let before = this.#removedFrom();
    this.#parts.memberships.onChange(() => {
      const now = this.#removedFrom();
      for (const group of [...before, ...now])
        if (before.includes(group) !== now.includes(group)) this.#queue.add(group, PAUSE_MS);
      before = now;
    });
    this.#queue.start();
  }

  async stop(): Promise<void> {
    await this.#queue.stop();
  }

  respond({ id, inquiry }: AdoptedQuery): SignedInquiry | undefined {
    const { memberships, services, presentId, isBlocked } = this.#parts;
    const group = memberships.all().find((one) => one.id === id);
    if (group === undefined) return undefined;
    return this.#begin(id).respond(parsed(inquiry), (asking) =>
      (isBlocked(asking) ? [] : this.#ownIn(group))
        .flatMap((name) => services.collectionList.handovers.of(name).adoptions ?? [])
        .flatMap(({ owner, collection }) => (presentId(owner) === asking ? collection : [])),
    );
  }

  async #reconcile(name: string, signal: AbortSignal): Promise<Requeue> {
    const { memberships, links, nameOf } = this.#parts;
    const group = memberships.get(name);
    if (group?.state !== "Removed" || group.id === undefined) {
      memberships.report(name, "adoption", undefined);
      return undefined;
    }
    const [id, own] = [group.id, this.#ownIn(group)];
    const asked = own.length === 0 ? [] : group.members.filter(({ isApproved, isBlocked }) => isApproved && !isBlocked);
    const claims = asked.map(async ({ nodeId }) => {
      const inquiry = this.#begin(id);
      const path = pathOf(GROUP_EXCHANGE.adoptedPath, { id, inquiry: JSON.stringify(inquiry.ask(nodeId)) });
      const adopted = inquiry.read(
        await links.withoutSession(nodeId, path, { maxBytes: INQUIRY_BYTES, signal }),
        nodeId,
        own,
      );
      const more = adopted.length > MOST_NAMES ? ` and ${adopted.length - MOST_NAMES} more` : "";
      return adopted.length === 0
        ? []
        : `${nameOf(nodeId)} has adopted ${adopted.slice(0, MOST_NAMES).join(", ")}${more}`;
    });
    const message = (await Promise.all(claims)).flat().join("; ");
    memberships.report(name, "adoption", message === "" ? undefined : { message });
    return REPEAT_MS;
  }

  #removedFrom(): readonly string[] {
    return this.#parts.memberships.all().flatMap(({ setting, state }) => (state === "Removed" ? setting.name : []));
  }

  #ownIn({ setting }: HeldGroup): readonly string[] {
    return this.#parts.services.collectionList.own().flatMap(({ name, group }) => (group === setting.name ? name : []));
  }

  #begin(id: string): AdoptionInquiry {
    const { delegation, serviceKey } = this.#parts.identity.keys();
    return new AdoptionInquiry({ id, delegation, serviceKey, nowMs: Date.now() });
  }
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
