/**
 * Removes the entries of users that objects in Kubernetes have replaced, as after an export. Otherwise a role or a peer
 * would apply again when its object is deleted. Collections, crawls and invited peers have their own hand-overs.
 */

import type { ArchiveServices } from "../../archive/archive.ts";
import type { NewEdit } from "../../archive/edits/edits.ts";
import { editOf } from "../../archive/settings/user-entries.ts";
import { membersOf } from "../../contract/settings/accept-entries.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { Scheduler } from "../../platform/scheduling/scheduler.ts";

interface ReplacedEntriesParts {
  readonly services: Pick<ArchiveServices, "settings" | "edits" | "invitationStore">;
  /** The node ids of this archive, whose own entry has its name and region. */
  readonly ownIds: () => readonly string[];
  readonly logger: Pick<Logger, "warn">;
}

const KINDS = [
  "roles",
  "peers",
  "policies",
  "mirrors",
  "groups",
  "otherArchives",
  "watches",
  "notifications",
  "relay",
  "sources",
  "siteCare",
] as const;
const RETRY_MS = 30_000;

export function removeReplacedEntries({ services, ownIds, logger }: ReplacedEntriesParts): Component {
  const { settings, edits, invitationStore } = services;
  const scheduler = new Scheduler({
    schedule: {},
    run: async () => {
      const kept = new Set<string>([...ownIds(), ...invitationStore.marks.map(({ nodeId }) => nodeId)]);
      // Only a FederationPeer has `endpoints`. An id in a list of the ArchiveNode replaces nothing, and a block never ends by itself.
      const isKeptPeer = (key: string) =>
        kept.has(key) ||
        settings.get("peers", key)?.value.endpoints === undefined ||
        settings.of("user", "peers")?.get(key)?.blocked === true;
      const removals = KINDS.flatMap((kind) =>
        [...(settings.of("user", kind)?.keys() ?? [])]
          .filter(
            (key) =>
              settings.get(kind, key)?.owner === "operator" &&
              isSame(settings, kind, key) &&
              !(kind === "peers" && isKeptPeer(key)),
          )
          .flatMap((key) => (kind === "siteCare" ? unscheduled(settings, key) : editOf(kind, key, null, "operator"))),
      );
      if (removals.length > 0) await edits.write(...removals);
      return undefined;
    },
    onError: (err) => {
      logger.warn({ err }, "could not remove the entries that objects have replaced; will retry");
      return RETRY_MS;
    },
  });
  return {
    name: "replaced entries",
    start: async () => {
      for (const kind of KINDS) settings.onChange(kind, () => scheduler.runNow());
      scheduler.runNow();
      scheduler.start();
    },
    stop: () => scheduler.stop(new DOMException("the node is stopping", "AbortError")),
  };
}

/** The entry of a site stays, because it has the date on which the site was added. */
function unscheduled(settings: ArchiveServices["settings"], key: string): readonly NewEdit[] {
  const own = settings.of("user", "siteCare")?.get(key);
  if (own?.frequency === undefined) return [];
  const { frequency: _frequency, ...others } = own;
  return [editOf("siteCare", key, others, "operator")];
}

/** A source or a mirror of something else is refused for its name, and replaces nothing. */
function isSame(settings: ArchiveServices["settings"], kind: (typeof KINDS)[number], key: string): boolean {
  if (kind !== "sources" && kind !== "mirrors") return true;
  const [own, declared] = (["user", "operator"] as const).map((owner) => membersOf(settings.of(owner, kind)?.get(key)));
  return ["collection", "peer"].every((field) => own?.[field] === declared?.[field]);
}
