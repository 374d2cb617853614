/** Condition types and reasons of a Crawl. */
import { type ConditionDefinition, READY_PENDING, reconciling } from "./shared.ts";

/** Why a Crawl cannot run at an ArchiveNode. */
const refusals = {
  NoMatchingNode:
    "`spec.nodes` or `spec.nodeSelector` matches no ArchiveNode. Correct it, or create or label the ArchiveNode.",
  NotAllowed:
    "The message names what `spec.allowInCrawls` or `spec.capabilities` of the ArchiveNode lacks. Change the Crawl, or ask the archive's administrator.",
  NotTrusted:
    "The owner and another archive of the campaign do not trust each other, or the owner is not in `spec.group`. The message names the missing FederationPeer or group.",
  InvalidSpec: "The spec passes the schema but is invalid; the message names the field. Change that field.",
  SeedsNotFound: "A ConfigMap of `spec.seedsRefs` does not exist, or lacks the key `seeds`. Create it.",
  NoRoom: "The Crawls of the ArchiveNode are too many or too large together. Delete those that have ended.",
} as const;

const OWNER_GONE =
  "The ArchiveNode in `status.owner` was deleted, or has another identity. The seeds, terms and invitations cannot change. Restore the ArchiveNode with its identity, or delete the Crawl and create it again.";

export const CRAWL_CONDITIONS = {
  Accepted: {
    meaning:
      "The spec is valid, and the ArchiveNode in `status.owner` allows it. While it is False, a Crawl that has started is paused, except with OwnerGone.",
    reasons: {
      Accepted: "Nothing to do.",
      Pending: READY_PENDING,
      ...refusals,
      NotTrusted:
        "`spec.join.peerRef` must name a FederationPeer that is approved, has a node id and applies to the ArchiveNode.",
      OwnerGone: OWNER_GONE,
    },
  },
  Ready: {
    meaning: "The archive has applied this generation, and has what it needs to run it.",
    reasons: {
      Ready: "Nothing to do.",
      Pending: "The archive has not applied this generation yet. If this persists, see its ArchiveNode.",
      NotAccepted: "See the Accepted condition.",
      Waiting: "The message names what the archive waits for, such as a collection or a saved login.",
    },
  },
  ParticipantsReady: {
    meaning:
      "Present for a campaign: all its ArchiveNodes, invited peers and invited members take part. The others divide the work meanwhile. Does not gate Ready.",
    reasons: {
      Ready: "Nothing to do.",
      Pending:
        "The message names the archives that have not joined yet, are away, or cannot crawl. Invited peers have to accept.",
      ...refusals,
    },
  },
  Complete: {
    meaning: "The crawl of this generation has ended, and its files are stored. Never True with a schedule.",
    reasons: {
      Finished: "Nothing to do. `status.failures` counts the URLs that could not be fetched.",
      LimitReached: "The crawl ended at one of `spec.limits`, or `spec.hostLimits` or a full queue left URLs out.",
      SitesRefused: "Some sites refused their crawler. See `status.refusedSites`, and use `spec.assign`.",
      Pending: "The crawl has not started, or its state is not known. See the Ready condition.",
      Running: "Wait.",
      Scheduled: "A Crawl with `spec.schedule` does not end. See `status.nextRun`.",
      Suspended: "`spec.suspend` is true, or a user has paused the crawl in the archive.",
      Failed: "See the Failed condition.",
    },
  },
  Failed: {
    meaning: "Present and True only when the last run has ended without a page, or was stopped.",
    reasons: {
      NothingCaptured: "The message gives the causes. Private addresses need `spec.allowInCrawls.networks`.",
      Stopped: "A user has stopped the crawl in the archive.",
    },
  },
  Reconciling: { meaning: "Present and True only while the Crawl is neither Ready nor Stalled.", reasons: reconciling },
  Stalled: {
    meaning: "Present and True only when the last run has failed, or an unfinished Crawl is not accepted.",
    reasons: { NotAccepted: "See the Accepted condition.", Failed: "See the Failed condition." },
  },
  Suspended: {
    meaning: "Present and True only while `spec.suspend` is true.",
    reasons: { SuspendedByUser: "Nothing is fetched, and no run starts. Set `spec.suspend` to false to continue." },
  },
} as const satisfies Readonly<Record<string, ConditionDefinition>>;

export type CrawlConditionType = keyof typeof CRAWL_CONDITIONS;
export type CrawlReason<T extends CrawlConditionType> = keyof (typeof CRAWL_CONDITIONS)[T]["reasons"];
export type CrawlRefusalReason = keyof typeof refusals;
