/** The operations on the campaigns that this archive owns. */

import { randomBytes } from "node:crypto";
import type { AuditLogService } from "../../../archive/edits/audit-log.ts";
import type { Entry, Settings } from "../../../archive/settings/settings.ts";
import { noCollection } from "../../../contract/message-phrases.ts";
import { invitedBy } from "../../../contract/settings/campaign.ts";
import type { CrawlConfig } from "../../../contract/settings/crawls.ts";
import { newEntry } from "../../../model/crawls/campaign-requests.ts";
import type { CampaignOptions, Campaigns } from "./campaign-service.ts";
import type { CampaignPeers } from "./definitions/campaign-peers.ts";
import type { Publisher } from "./definitions/publisher.ts";
import { CampaignError, invalid } from "./errors.ts";
import { changeText, revisionOf, withInvited, withOptions } from "./owner-changes.ts";

interface OwnerParts {
  readonly settings: Settings;
  readonly publisher: Publisher;
  readonly peers: CampaignPeers;
  readonly changes: Pick<AuditLogService, "record">;
}

const MAX_CAMPAIGNS = 256;
const COMMANDS: readonly string[] = ["pause", "resume", "stop", "repeat", "retry", "continue"];

const changesEntry = (action: string, { suspend }: CrawlConfig): boolean =>
  !COMMANDS.includes(action) || (action === "resume" && suspend === true);

const refused = (reason: string) => new CampaignError("CAMPAIGN_REFUSED", { reason });

/** @throws {CampaignError} `CAMPAIGN_REFUSED` */
export function requireUserEntry({ key, owner }: Entry<unknown>): void {
  const place = owner === "operator" ? "its Kubernetes resource" : "the configuration file";
  if (owner !== "user") throw refused(`the campaign "${key}" is set in ${place}: change it there`);
}

export function ownerOperations(
  parts: OwnerParts,
): Pick<Campaigns, "create" | "change" | "addSeeds" | "removeSeeds" | "checkDeletion"> {
  const { settings, publisher, peers, changes } = parts;
  const owned = (name: string): Entry<CrawlConfig> => {
    const entry = settings.get("crawls", name);
    if (entry?.value.campaign !== undefined) return entry;
    if (settings.get("participations", name) === undefined) throw new CampaignError("CAMPAIGN_UNKNOWN", { name });
    throw refused(`only the archive that owns "${name}" can change it`);
  };
  const changeSeeds =
    (action: "add" | "remove"): Campaigns["addSeeds"] =>
    async (name, seeds, author) => {
      const { collection } = owned(name).value;
      const change = await publisher.revise(name, author, (_entry, stored) => {
        requireUserEntry(owned(name));
        // It would replace the seeds that the participants have.
        if (stored === undefined) throw refused(`the seeds of "${name}" have not been restored yet`);
        return { seeds: { action, lists: [seeds] } };
      });
      const subject = `${name}: ${action} ${change.added + change.removed} seeds`;
      await changes.record(author, { action: "change-campaign", collection, subject });
      return change;
    };
  return {
    create: (request, author) => create(parts, request, author),
    addSeeds: changeSeeds("add"),
    removeSeeds: changeSeeds("remove"),
    checkDeletion: (name) => {
      requireUserEntry(owned(name));
      return invitedBy(owned(name).value.campaign, peers);
    },
    change: async (name, change, author) => {
      const { collection } = owned(name).value;
      if (change.action === "edit") checkGroup(parts, change.options);
      let isStored = true;
      await publisher.revise(name, author, (_entry, stored) => {
        const entry = owned(name);
        if (changesEntry(change.action, entry.value)) requireUserEntry(entry);
        isStored = stored !== undefined && stored.definition.deleted !== true;
        if (!isStored && change.action !== "delete") throw refused(`the seeds of "${name}" have not been read yet`);
        return revisionOf(change, { crawl: entry.value, sites: stored?.sites ?? new Set(), peers, nowMs: Date.now() });
      });
      if (!isStored) await settings.remove("crawls", name, author);
      if (change.action === "delete")
        await changes.record(author, { action: "delete-campaign", collection, subject: name });
      else {
        const subject = `${name}: ${changeText(change, peers)}`;
        await changes.record(author, { action: "change-campaign", collection, subject });
      }
    },
  };
}

function checkGroup({ settings }: OwnerParts, { group }: CampaignOptions): void {
  if (group !== undefined && settings.get("groups", group) === undefined)
    throw invalid(`this archive is in no group "${group}"`);
}

async function create(
  parts: OwnerParts,
  ...[request, author]: Parameters<Campaigns["create"]>
): ReturnType<Campaigns["create"]> {
  const { settings, publisher, peers, changes } = parts;
  const writable = settings.list("collections").flatMap(({ name, mirror }) => (mirror === undefined ? name : []));
  const { name = `campaign-${randomBytes(4).toString("hex")}`, collection = writable[0] ?? "", invite = [] } = request;
  if (!writable.includes(collection))
    throw invalid(`this archive has ${noCollection(collection)}, or it is a read-only mirror`);
  if (settings.list("crawls").filter(({ campaign }) => campaign !== undefined).length >= MAX_CAMPAIGNS)
    throw invalid(`the archive has ${MAX_CAMPAIGNS} campaigns: delete one`);
  checkGroup(parts, request);
  const crawl = withInvited(withOptions(newEntry(name, collection), request, Date.now()), invite, peers);
  const change = await publisher.revise(name, author, (entry) => {
    if ((entry ?? settings.get("participations", name)) !== undefined)
      throw new CampaignError("CAMPAIGN_EXISTS", { name });
    return { crawl, seeds: { action: "replace", lists: [request.seeds] } };
  });
  await changes.record(author, { action: "create-campaign", collection, subject: `${name}: ${change.added} seeds` });
  return { ...change, name };
}
