/** Declares every kind of journal edit. An edit of another kind cannot be written. */
import { membersOf } from "../../contract/settings/accept-entries.ts";
import { defineState, type EditState } from "../../platform/state/define-state.ts";
import {
  bothLineages,
  closedInvitation,
  firstMoveWins,
  firstWins,
  latestLoss,
  latestPresenceWins,
  latestRecipients,
  latestWins,
  longestWins,
  partsStay,
  permanenceWins,
  presenceWins,
  removalWins,
  signedHandoverWins,
  signedOverIn,
  silenceWins,
  stricterCollection,
  stricterCrawl,
  stricterGroup,
  stricterMember,
  stricterMirror,
  stricterMirrorState,
  stricterParticipation,
  stricterPeer,
  stricterPeerObject,
  stricterRelay,
  stricterSource,
  stricterWithdrawal,
  suspensionWins,
} from "./merges.ts";

const always = (): boolean => true;

export const EDIT_STATES: readonly EditState[] = [
  // Collections and their content.
  defineState({
    kind: "collection",
    merge: stricterCollection,
    liveRestore: "content",
    contents: "collections of users, with their rules",
  }),
  defineState({
    kind: "collection-earlier-rules",
    merge: latestPresenceWins,
    liveRestore: "restrictions",
    contents: "the last restrictions of each collection, for a later one with its name",
  }),
  defineState({
    kind: "collection-pin",
    merge: latestPresenceWins,
    liveRestore: "restrictions",
    waitsForBackup: true,
    contents: "the collections of sources and crawls that name none",
  }),
  defineState({
    kind: "collection-description",
    merge: silenceWins,
    liveRestore: "content",
    contents: "titles and descriptions",
  }),
  defineState({
    kind: "collection-public-name",
    merge: removalWins,
    liveRestore: "settings",
    contents: "present and former public names of collections",
  }),
  defineState({
    kind: "collection-image",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "images of collections and of the archive",
  }),
  defineState({
    kind: "collection-image-chunk",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "the bytes of these images",
  }),
  defineState({
    kind: "withdrawn-page",
    merge: stricterWithdrawal,
    liveRestore: "content",
    mustContinue: always,
    contents: "withdrawn pages",
  }),
  defineState({
    kind: "withdrawal-reason",
    merge: latestPresenceWins,
    liveRestore: "content",
    contents: "who has withdrawn a file, and why",
  }),
  defineState({
    kind: "longer-version",
    merge: latestWins,
    liveRestore: "content",
    contents: "which files begin with others, so that a withdrawal covers both",
  }),
  // The backup of another archive must not make this one erase its own files.
  defineState({
    kind: "page-erasure",
    merge: latestPresenceWins,
    liveRestore: "restrictions",
    fromOtherHistory: (other, own) => {
      if (membersOf(other)["isEnded"] === true) return other;
      if (own && membersOf(own)["isEnded"] !== true) return own;
      return other && { ...membersOf(other), skipsHolders: false, needsConfirmation: true };
    },
    contents: "[erasures of pages](erasure.md)",
  }),
  defineState({
    kind: "rewritten-file",
    merge: latestPresenceWins,
    liveRestore: "content",
    fromOtherHistory: (other, own) =>
      own && (membersOf(own)["isUndone"] !== true || membersOf(other)["isUndone"] === true)
        ? own
        : other && { ...membersOf(other), isReported: true },
    contents: "the copies that these erasures have made of files",
  }),
  defineState({
    kind: "erased-record-ids",
    merge: latestPresenceWins,
    liveRestore: "content",
    contents: "the ids of erased records, which records in other files may name",
  }),
  // A restore into a running archive adds files anew, and another archive's observations are not this one's.
  defineState({
    kind: "compared-file",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "how files differ from their copies without erased pages, and since when their records are here",
  }),
  defineState({
    kind: "trash-review",
    merge: presenceWins,
    liveRestore: "content",
    contents: "files in the trash that no user has put there",
  }),
  defineState({
    kind: "trash-clock",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "when the trash was last checked, by which a wrong clock is noticed",
  }),
  defineState({
    kind: "copy-notice",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "unsent notifications of copies that a holder has removed",
  }),
  defineState({
    kind: "file-incident",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "damage and repairs of files",
  }),
  defineState({ kind: "tags", merge: latestWins, liveRestore: "content", contents: "tags" }),
  defineState({ kind: "capture-review", merge: latestWins, liveRestore: "content", contents: "reviews of captures" }),
  defineState({ kind: "site", merge: latestWins, liveRestore: "settings", contents: "notes on sites" }),
  defineState({
    kind: "site-care",
    merge: latestWins,
    liveRestore: "settings",
    contents: "private notes on sites, and how they are crawled",
  }),
  defineState({
    kind: "site-history",
    merge: latestWins,
    liveRestore: "settings",
    contents: "the last runs of each site, and what curators have accepted",
  }),
  defineState({
    kind: "appearance",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "the appearance of the archive",
  }),
  defineState({ kind: "translation", merge: latestWins, liveRestore: "skipped", contents: "added languages" }),

  // Users.
  defineState({
    kind: "token",
    merge: removalWins,
    liveRestore: "restrictions",
    contents: "personal tokens, as hashes",
  }),
  defineState({ kind: "login-role", merge: removalWins, liveRestore: "restrictions", contents: "roles of groups" }),
  defineState({
    kind: "ended-login",
    merge: { ...presenceWins, isDated: true },
    liveRestore: "restrictions",
    contents: "logins that were ended early",
  }),
  defineState({
    kind: "allowance",
    merge: removalWins,
    liveRestore: "restrictions",
    contents: "what entries of users may use; has no effect in the journal",
  }),
  defineState({ kind: "change", merge: latestWins, liveRestore: "skipped", contents: "the audit log" }),
  defineState({
    kind: "notification",
    merge: latestRecipients,
    liveRestore: "settings",
    waitsForBackup: true,
    contents: "notification channels",
  }),
  defineState({ kind: "watch", merge: removalWins, liveRestore: "settings", contents: "watches" }),
  defineState({
    kind: "upgrade-time",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "when the [upgrade to written forms](indexed-text.md#the-upgrade-to-written-forms) began",
  }),
  defineState({
    kind: "secrets-version",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "tells read replicas that the secrets have changed",
  }),

  // Collecting.
  // A restored source would fill its collection even if that is less restricted than in the backup.
  defineState({ kind: "source", merge: latestWins, liveRestore: "skipped", contents: "sources" }),
  defineState({
    kind: "crawl-definition",
    merge: stricterCrawl,
    liveRestore: "restrictions",
    contents: "the settings of crawls",
  }),
  defineState({ kind: "crawl", merge: latestWins, liveRestore: "skipped", contents: "the state of each crawl" }),
  defineState({ kind: "crawl-run", merge: latestWins, liveRestore: "skipped", contents: "earlier runs of crawls" }),
  // The withdrawals of its files tell another history that it was discarded.
  defineState({
    kind: "trial",
    merge: latestWins,
    liveRestore: "content",
    contents: "trials of sites and crawls, and the decisions about them",
  }),
  defineState({
    kind: "participation",
    merge: stricterParticipation,
    liveRestore: "restrictions",
    contents: "participations in campaigns",
  }),
  defineState({ kind: "group", merge: stricterGroup, liveRestore: "restrictions", contents: "groups of archives" }),
  defineState({
    kind: "group-member",
    merge: stricterMember,
    liveRestore: "restrictions",
    mustContinue: (value) => membersOf(value)["approved"] === false || membersOf(value)["confirmedIn"] !== undefined,
    contents: "approvals of their members, and confirmed removals",
  }),
  defineState({ kind: "group-list", merge: partsStay, liveRestore: "skipped", contents: "lists of groups" }),
  defineState({ kind: "campaign", merge: latestWins, liveRestore: "skipped", contents: "definitions of campaigns" }),
  defineState({
    kind: "campaign-part",
    merge: partsStay,
    liveRestore: "skipped",
    contents: "their seeds and approvals",
  }),
  defineState({
    kind: "campaign-report",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "reports of participants",
  }),

  // Peers.
  defineState({
    kind: "peer",
    merge: stricterPeer,
    liveRestore: "settings",
    mustContinue: (value) => membersOf(value)["blocked"] === true,
    contents: "peers",
  }),
  defineState({
    kind: "peer-block",
    merge: presenceWins,
    liveRestore: "restrictions",
    mustContinue: always,
    contents: "blocks of peers",
  }),
  defineState({ kind: "peer-name", merge: latestWins, liveRestore: "settings", contents: "local names of peers" }),
  defineState({
    kind: "rebuild-peer",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "peers that are trusted only for an unfinished rebuild",
  }),
  defineState({
    kind: "invitation",
    merge: closedInvitation,
    liveRestore: "restrictions",
    contents: "issued invitations",
  }),
  defineState({
    kind: "peer-object",
    merge: stricterPeerObject,
    liveRestore: "settings",
    mustContinue: (value) => membersOf(value)["isBlocked"] === true,
    // Deleting a namespace deletes its peers, too. The pod stops before that is recorded.
    removalDelayMs: 60_000,
    contents: "copies of the invited, approved and blocked FederationPeers",
  }),
  defineState({
    kind: "invited-peer",
    merge: removalWins,
    liveRestore: "settings",
    contents: "which peers came by invitation",
  }),
  defineState({
    kind: "other-archive",
    merge: suspensionWins,
    liveRestore: "settings",
    contents: "archives that run other software",
  }),
  defineState({
    kind: "relay",
    merge: stricterRelay,
    liveRestore: "restrictions",
    contents: "whether the archive relays",
  }),
  defineState({
    kind: "withdrawal-request",
    merge: latestWins,
    liveRestore: "settings",
    contents: "withdrawal requests of peers",
  }),
  defineState({
    kind: "sent-withdrawal-request",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "withdrawal requests to peers",
  }),
  defineState({
    kind: "identity-revocation",
    merge: presenceWins,
    liveRestore: "restrictions",
    contents: "identities that their owners revoked",
  }),
  defineState({
    kind: "identity-move",
    merge: firstMoveWins,
    liveRestore: "restrictions",
    contents: "retired keys of peers, and their successors",
  }),
  defineState({
    kind: "recovery-key",
    merge: firstWins,
    liveRestore: "restrictions",
    contents: "the recovery keys that peers have announced",
  }),

  // Copies and mirrors.
  defineState({
    kind: "promise",
    merge: longestWins,
    liveRestore: "restrictions",
    waitsForBackup: true,
    contents: "signed promises to keep files",
  }),
  defineState({ kind: "policy", merge: suspensionWins, liveRestore: "restrictions", contents: "policies" }),
  defineState({
    kind: "copy-source",
    merge: stricterSource,
    liveRestore: "content",
    contents: "the archives whose files policies have copied, and whom these allow to have them",
  }),
  defineState({
    kind: "own-copy",
    merge: latestWins,
    liveRestore: "content",
    contents: "copies that this archive has also collected itself",
  }),
  defineState({
    kind: "withheld-copy",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "what their sources withhold of copies, and what waits for consent",
  }),
  defineState({
    kind: "policy-holder",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "the peers whose policies have copied files, and their last reports",
  }),
  defineState({
    kind: "freed-copy",
    merge: permanenceWins,
    liveRestore: "restrictions",
    contents: "which withdrawals only freed a copy",
  }),
  defineState({ kind: "mirror", merge: stricterMirror, liveRestore: "restrictions", contents: "mirrors" }),
  defineState({
    kind: "mirror-state",
    merge: stricterMirrorState,
    liveRestore: "restrictions",
    progress: ["version", "liveVersion", "feedHead", "fileSum", "isReplacing"],
    contents: "the rules in force for each mirror",
  }),
  defineState({
    kind: "group-copy",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "the collections that it keeps for the members of its groups",
  }),
  defineState({
    kind: "mirror-rules-chunk",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "long rules of mirrors",
  }),
  defineState({
    kind: "mirror-reopening",
    merge: removalWins,
    liveRestore: "restrictions",
    waitsForBackup: true,
    contents: "pages and files of mirrors that wait for consent",
  }),
  defineState({
    kind: "mirror-guarded-file",
    merge: presenceWins,
    liveRestore: "restrictions",
    waitsForBackup: true,
    contents: "files of mirrors that another collection restricts",
  }),
  defineState({
    kind: "mirror-returned-file",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "files that the owner of a mirror has brought back",
  }),
  defineState({
    kind: "deleted-mirror",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "read for a mirror without `mirror-last-rules`; never written",
  }),
  defineState({
    kind: "mirror-last-rules",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "the last rules of deleted mirrors, for other collections with their files",
  }),
  defineState({
    kind: "collection-record",
    merge: partsStay,
    liveRestore: "skipped",
    contents:
      "signed records of collections. As an exception, every restore takes [the latest one of each mirror](backups.md#mirrors)",
  }),
  defineState({
    kind: "collection-record-part",
    merge: partsStay,
    liveRestore: "skipped",
    contents: "their blocks and images",
  }),
  defineState({
    kind: "collection-record-version",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "the versions that this archive has signed",
  }),
  defineState({
    kind: "collection-lineage",
    merge: bothLineages,
    liveRestore: "skipped",
    waitsForBackup: true,
    contents: "the changes of restrictions that each of its collections knows",
  }),
  defineState({
    kind: "collection-enforcers",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "the holders that these records admit under restrictions",
  }),
  defineState({
    kind: "collection-handover",
    merge: signedHandoverWins,
    liveRestore: "restrictions",
    mustContinue: (value) => signedOverIn(value) > 0,
    contents: "the collections that it hands to other members of groups, or takes over from them",
  }),
  defineState({
    kind: "collection-placement",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "the members of groups that keep this archive's collections",
  }),
  defineState({
    kind: "collection-lost-record",
    merge: latestLoss,
    liveRestore: "restrictions",
    contents: "collections that are closed because a later record is lost",
  }),
  defineState({
    kind: "collection-rollback",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "collections that are closed after a restore or failover, until their holders respond",
  }),
  defineState({
    kind: "collection-failover",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "the holders that have not responded since a failover",
  }),
  defineState({
    kind: "foreign-journal",
    merge: longestWins,
    liveRestore: "settings",
    waitsForBackup: true,
    contents: "when the archive took over the journal of another. No earlier date is [attested](attestations.md#dates)",
  }),
  defineState({
    kind: "journal-origin",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "the file and the term of the primary's journal, by which a copy is recognised",
  }),
  defineState({
    kind: "holder-confirmation",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "the rules that each holder has confirmed",
  }),
  defineState({
    kind: "collection-restore",
    merge: latestWins,
    liveRestore: "skipped",
    contents: "the progress of a rebuild from mirrors",
  }),
];

const BY_KIND: ReadonlyMap<string, EditState> = new Map(EDIT_STATES.map((state) => [state.kind, state]));

/** @returns `undefined` for a kind that only a newer release knows */
export function editStateOf(kind: string): EditState | undefined {
  return BY_KIND.get(kind);
}

export function kindsWhere(matches: (state: EditState) => boolean): ReadonlySet<string> {
  return new Set(EDIT_STATES.filter(matches).map(({ kind }) => kind));
}
