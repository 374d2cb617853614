/**
 * Applies and deletes children without taking over objects that belong to others.
 *
 * Caches hold only objects with our label, so a foreign object may exist under a child's name. The first apply
 * therefore does not force its fields; on a conflict, the object's owner is checked. An object with our labels and no
 * owner was restored from a backup, and is adopted.
 */
import { FIELD_MANAGERS } from "@archivestream/crds";
import { KubeError } from "@archivestream/kube-runtime/client/api-errors.ts";
import { type Apply, createApply } from "@archivestream/kube-runtime/client/apply.ts";
import { type KubeObject, keyOf, type OwnerReference } from "@archivestream/kube-runtime/client/objects.ts";
import { type Child, isOrphan, isOwnedBy, MERGE_PATCH } from "../../../cluster/ownership.ts";
import { resourceOf } from "../../../cluster/resource-types.ts";
import type { ControllerContext } from "../../../wiring/wiring.ts";
import { ArchiveNodeError } from "../errors.ts";
import { ContestedFields } from "./contested-fields.ts";

type ChildrenContext = Pick<ControllerContext, "client" | "caches" | "clock" | "metrics" | "log">;

export class Children {
  /** Fields that other programs keep reverting. They are left as they are. */
  readonly contests: ContestedFields;
  readonly #context: ChildrenContext;
  readonly #apply: Apply;

  constructor(context: ChildrenContext) {
    const { caches, client, clock, metrics, log } = context;
    this.#context = context;
    this.contests = new ContestedFields({
      clock,
      read: (object, signal) => client.get(resourceOf(object.kind), keyOf(object), signal),
    });
    this.#apply = createApply({
      client,
      clock,
      metrics,
      resourceOf: (object) => resourceOf(object.kind),
      cached: (resource, key) => {
        const cache = caches.of(resource.kind);
        return cache === undefined ? undefined : { object: cache.get(key), metadataOnly: cache.metadataOnly };
      },
      drifted: (object, field) => {
        const { namespace, name } = object.metadata;
        const isLost = this.contests.shouldYield(object, field);
        log[isLost ? "debug" : "info"](
          { kind: object.kind, namespace, name, field },
          "another program changed a managed field",
        );
        return isLost;
      },
    });
  }

  /**
   * Server-side apply under our field manager; makes no request if nothing would change.
   *
   * @throws {ArchiveNodeError} CHILD_NOT_OWNED
   * @throws {FormerChildError} retry when the cluster has deleted it
   */
  async apply(child: Child, signal: AbortSignal): Promise<void> {
    const known = this.#cached(child);
    if (known !== undefined && isOwned(known, child)) return this.#applyOwn(child, signal);
    // The API server would let us apply it, because the fields of a former child are ours too. With a StatefulSet the
    // new archive would get pods on a volume that is being deleted.
    if (known !== undefined && isOfFormerNode(known, child)) throw new FormerChildError(child);
    // It would let us apply that of another ArchiveNode too, such as the Service `town-read` of `town`.
    if (known !== undefined && controllerOf(known) !== undefined) throw notOwnedError(known, child);
    return this.#applyNew(child, signal);
  }

  /** Deletes the child if the cache has it and it is this node's. */
  async remove(child: Child, signal: AbortSignal): Promise<void> {
    const known = this.#cached(child);
    if (known === undefined || known.metadata.deletionTimestamp !== undefined || !isOwned(known, child)) return;
    const { uid, resourceVersion } = known.metadata;
    if (uid !== undefined) await this.#context.client.delete(targetOf(child), { uid, resourceVersion }, signal);
  }

  #cached(child: Child): KubeObject | undefined {
    return this.#context.caches.of(child.kind)?.get(keyOf(child));
  }

  async #applyNew(child: Child, signal: AbortSignal): Promise<void> {
    try {
      await this.#send(child, { force: false }, signal);
    } catch (error) {
      if (!(error instanceof KubeError) || (error.code !== "FIELD_CONFLICT" && error.code !== "INVALID")) throw error;
      const live = await this.#context.client.get(resourceOf(child.kind), keyOf(child), signal);
      if (live === undefined) throw error;
      if (isOfFormerNode(live, child)) throw new FormerChildError(child);
      if (!isOwned(live, child) && !isOrphan(live.metadata, child.metadata.labels)) throw notOwnedError(live, child);
      await this.#applyOwn(child, signal);
    }
  }

  /**
   * Server-side apply never removes what another manager added to a list, and that may conflict with ours (two ports of
   * one name); in that case the whole lists are replaced first.
   */
  async #applyOwn(child: Child, signal: AbortSignal): Promise<void> {
    try {
      await this.#send(child, { force: true }, signal);
    } catch (error) {
      if (!(error instanceof KubeError) || error.code !== "INVALID") throw error;
      await this.#context.client.patch(targetOf(child), repairOf(child), MERGE_PATCH, signal);
      await this.#send(child, { force: true }, signal);
    }
  }

  async #send(child: Child, { force }: { readonly force: boolean }, signal: AbortSignal): Promise<void> {
    const { outcome } = await this.#apply(child, { fieldManager: FIELD_MANAGERS.node, force }, signal);
    if (outcome !== "left") this.contests.settled(child);
  }
}

/** A merge patch that also removes the fields which exclude ours. After a restore, another manager owns them too. */
function repairOf(child: Child): object {
  // Earlier releases set `maxUnavailable`, which excludes `minAvailable`.
  if (child.kind === "PodDisruptionBudget") return { spec: { maxUnavailable: null } };
  if (child.kind !== "StatefulSet") return child;
  const spec = child["spec"] as { readonly updateStrategy: object };
  return { ...child, spec: { ...spec, updateStrategy: { rollingUpdate: null, ...spec.updateStrategy } } };
}

function targetOf(child: Child) {
  return { resource: resourceOf(child.kind), key: keyOf(child) };
}

function isOwned(live: KubeObject, child: Child): boolean {
  return isOwnedBy(live.metadata, child.metadata.ownerReferences?.[0]?.uid);
}

function controllerOf(live: KubeObject): OwnerReference | undefined {
  return live.metadata.ownerReferences?.find((reference) => reference.controller === true);
}

/** Whether the object belongs to a deleted ArchiveNode of the same name. The cluster is about to delete it. */
function isOfFormerNode(live: KubeObject, child: Child): boolean {
  const controller = controllerOf(live);
  const owner = child.metadata.ownerReferences?.[0];
  if (controller === undefined || owner === undefined || controller.uid === owner.uid) return false;
  return controller.kind === owner.kind && controller.name === owner.name;
}

/** An object of a deleted ArchiveNode with the same name is still there. */
class FormerChildError extends Error {
  override readonly name = "FormerChildError";

  constructor({ kind, metadata }: Child) {
    super(`${kind} ${metadata.name} of a deleted ArchiveNode with this name is still being deleted`);
  }
}

function notOwnedError(live: KubeObject, child: Child): Error {
  const controller = controllerOf(live);
  return new ArchiveNodeError("CHILD_NOT_OWNED", {
    kind: child.kind,
    name: child.metadata.name,
    owner: controller === undefined ? "an unknown owner" : `${controller.kind} ${controller.name}`,
  });
}
