/**
 * Repeats a handover that a restore or a failover has undone. Otherwise the former owner would show the collection under
 * its old rules, whatever the new owner has restricted since.
 */
import type { ArchiveServices } from "../../../archive/archive.ts";
import { placementEdit } from "../../../archive/collections/collection-overrides.ts";
import type { MirrorState } from "../../../archive/collections/mirror-states.ts";
import type { AuditLogService } from "../../../archive/edits/audit-log.ts";
import { handoverEdit, withoutOffer } from "../../../archive/lifecycle/stored-handovers.ts";
import { CLOSED_RULES, rulesOf } from "../../../contract/collections/collection-rules.ts";
import { literalId } from "../../../contract/identity/present-id.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { isValidHandover, type SignedHandover } from "../../../protocol/collection-handover.ts";
import { formerOwnEdit } from "../follow/placed-mirrors.ts";
import { isKnownVersion, versionEdit } from "../owner/known-versions.ts";

interface LostHandoversParts {
  readonly services: Pick<ArchiveServices, "edits" | "settings" | "collectionList" | "mirrorStates">;
  /** This node's id, then its former ones. */
  readonly ownIds: () => readonly string[];
  readonly nameOf: (nodeId: string) => string;
  readonly changes: Pick<AuditLogService, "record">;
  readonly logger: Pick<Logger, "warn">;
}

/** Starts after the journal is complete, and before the listeners. */
export class LostHandovers implements Component {
  readonly name = "lost handovers";
  readonly #parts: LostHandoversParts;
  readonly #lock = new Semaphore();
  #isStopped = false;

  constructor(parts: LostHandoversParts) {
    this.#parts = parts;
  }

  async start(): Promise<void> {
    const { services, logger } = this.#parts;
    const changed = () =>
      void this.#repeatStored().catch((err: unknown) => logger.warn({ err }, "cannot repeat a handover"));
    services.collectionList.handovers.onChange(changed);
    services.settings.onChange("collections", changed);
    await this.#repeatStored();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    (await this.#lock.acquire()).release();
  }

  /** Makes the collection a mirror, which is closed until a record of its new owner is applied. @throws {StorageError} */
  async repeat(
    signed: SignedHandover,
    since = signed.handover.version,
    review?: Pick<MirrorState, "needsReview">,
  ): Promise<void> {
    const { services, changes, nameOf } = this.#parts;
    const { settings, collectionList, mirrorStates } = services;
    const { collection: name, version, to } = signed.handover;
    const { owner, collection } = to;
    using _permit = await this.#lock.acquire();
    if (this.#isStopped || !(await this.#isLost(signed))) return;
    const entry = settings.get("collections", name)?.value;
    const rules = entry && rulesOf({ ...collectionList.asWritten(entry), networks: [] });
    const origin = withoutOffer(collectionList.handovers.of(name));
    await mirrorStates.save(
      name,
      {
        owner: literalId(owner),
        collection,
        ...(rules && { rules }),
        version: 0,
        ...review,
        transition: { type: "taking-over", rules: CLOSED_RULES },
      },
      handoverEdit(name, { offer: { to: owner, since, signed }, ...origin }),
      versionEdit(name, version),
      placementEdit(name, undefined),
      ...(entry?.group === undefined ? [] : [formerOwnEdit(name, { owner, collection }, entry.group)]),
    );
    await collectionList.overrides.marks.settle(name, version);
    const subject = `${name}: a mirror again, because it was signed over to ${nameOf(owner)} (${owner})`;
    await changes.record("", { action: "hand-over-collection", collection: name, subject });
  }

  /** For a handover that a peer has shown who may not bring about a mirror. @throws {StorageError} */
  async close(signed: SignedHandover): Promise<void> {
    const { collection, version } = signed.handover;
    if (await this.#isLost(signed))
      await this.#parts.services.collectionList.overrides.marks.awaitRecord(collection, version);
  }

  /** A known one is followed by an adoption, a handover back, or another collection of that name. */
  async #isLost(signed: SignedHandover): Promise<boolean> {
    const { services, ownIds } = this.#parts;
    const { owner, collection, version, to } = signed.handover;
    if (!ownIds().includes(owner) || (await isKnownVersion(services.edits, collection, version))) return false;
    const isMirror = services.settings.get("collections", collection)?.value.mirror !== undefined;
    if (isMirror || services.collectionList.isTrashedOrErased(collection)) return false;
    return !ownIds().includes(to.owner) && isValidHandover(signed, Date.now());
  }

  /** A restore adds those of later backups to the journal. */
  async #repeatStored(): Promise<void> {
    const { collectionList } = this.#parts.services;
    for (const name of collectionList.handovers.names()) {
      const { signed, since } = collectionList.handovers.of(name).offer ?? {};
      if (signed !== undefined && collectionList.own().some((one) => one.name === name))
        await this.repeat(signed, since);
    }
  }
}
