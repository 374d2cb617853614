/** Status of a Crawl: where it runs, and the figures of its current or last run. */
import { CRAWL_CONDITIONS, type CrawlConditionType } from "../conditions/crawl.ts";
import {
  byteCount,
  conditions,
  count,
  generation,
  nodeID,
  objectName,
  observedGeneration,
  sequence,
  time,
} from "../schema/formats.ts";
import { atomicList, enumOf, object, string } from "../schema/structure.ts";

const CONDITION_TYPES = Object.keys(CRAWL_CONDITIONS) as CrawlConditionType[];

const participant = object(
  { description: "One archive." },
  {
    required: {
      kind: enumOf({ description: "Kind of its object." }, ["ArchiveNode", "FederationPeer"]),
      name: objectName({ description: "Name of its object." }),
      state: enumOf(
        {
          description: "`Invited`: it has not joined yet. `Away`: it has left, or is silent. `Unable`: see `message`.",
        },
        ["Invited", "Active", "Away", "Unable"],
      ),
    },
    optional: {
      nodeID: nodeID({ description: "Its node id." }),
      message: string({ description: "Why it cannot take part." }, { maxLength: 1024 }),
      sites: count({ description: "Sites that it has finished in this run." }),
    },
  },
);

const refusedSite = object(
  { description: "One site." },
  {
    required: {
      site: string({ description: "The site, as `spec.assign` needs it." }, { maxLength: 300 }),
      by: string({ description: "The participant that it refused." }, { maxLength: 253 }),
    },
  },
);

export const CrawlStatusSchema = object(
  { description: "What the operator observed. While a crawl runs, its figures are written every ten seconds at most." },
  {
    optional: {
      observedGeneration: observedGeneration(),
      phase: enumOf({ description: "Summary of the conditions. `Scheduled`: it waits for its next run." }, [
        "Pending",
        "Running",
        "Scheduled",
        "Suspended",
        "Complete",
        "Failed",
      ]),
      owner: object(
        {
          description:
            "The ArchiveNode that runs the crawl, or owns the campaign. That of a campaign never changes. With `spec.join`, the one whose figures are shown.",
        },
        {
          required: {
            name: objectName({ description: "Name of the ArchiveNode." }),
            nodeID: nodeID({ description: "Its node id." }),
          },
          optional: { uid: string({ description: "Its UID." }, { maxLength: 64 }) },
        },
      ),
      applied: object(
        { description: "What the owner has applied. Complete and Failed hold only for that." },
        {
          required: {
            generation: generation({ description: "Generation of the Crawl." }),
            version: string({ description: "Digest of the settings and seed lists." }, { maxLength: 71 }),
          },
          optional: { definition: sequence({ description: "Version of the campaign's signed definition." }) },
        },
      ),
      campaign: string(
        { description: "Name of the campaign, by which invited archives accept it. Absent for other crawls." },
        { maxLength: 63 },
      ),
      nameInArchive: string(
        { description: "Name of the crawl on the archive's pages and in its API." },
        { maxLength: 63 },
      ),
      pages: byteCount({ description: "Pages fetched, by all participants." }),
      bytes: byteCount({ description: "Bytes received." }),
      failures: byteCount({ description: "URLs that could not be fetched." }),
      startTime: time({ description: "When the run started." }),
      completionTime: time({ description: "When the run ended." }),
      nextRun: time({ description: "When the schedule starts the next run." }),
      sites: object(
        { description: "The sites of a campaign." },
        {
          required: {
            total: count({ description: "All sites." }),
            done: count({ description: "Sites whose files the owner or a second participant has." }),
            refused: count({ description: "Sites that were unreachable or forbidden for their crawler." }),
            summary: string({ description: "Such as `120/200`." }, { maxLength: 32 }),
          },
        },
      ),
      refusedSites: atomicList({ description: "The first 20 refused sites." }, refusedSite, { maxItems: 20 }),
      participants: atomicList({ description: "The archives of a campaign." }, participant, { maxItems: 128 }),
      conditions: conditions(CONDITION_TYPES),
    },
  },
);
