import { VERIFICATION_VALID_DAYS } from "../../contract/copy-map.ts";
import { FORMATS } from "../../web/ui/formats.ts";
import { type Html, html } from "../../web/ui/html.ts";

const { count, number } = FORMATS.en;
const files = (n: number) => count(n, "file", "files");
const copies = (n: number) => count(n, "verified copy", "verified copies");
const collections = (n: number) => count(n, "collection", "collections");
const have = (n: number) => (n === 1 ? "has" : "have");

export const en = {
  card: { title: "Copy map", text: "How many verified copies exist, and where" },
  title: (collection: string) => `Copies of ${collection}`,
  allCollections: "Copies of all collections",
  mirrorAt: (owner: string) => `Mirror of a collection of ${owner}`,
  mirrorOf: (collection: string, owner: string) => `Mirror of ${collection} at ${owner}`,
  reportAsHtml: "Signed report (HTML)",
  reportAsCsv: "Signed list of all files (CSV)",
  files,
  safety: {
    states: {
      damaged: "Damaged",
      orphaned: "Owner lost",
      "at-risk": "At risk",
      unknown: "Not known yet",
      copying: "Copying",
      "single-copy": "Single copy",
      safe: "Safe",
      deleted: "Deleted by its owner",
    },
    advice: {
      damaged: () =>
        "No holder can repair the damage. The owner can recover the files from a backup, upload them again, or withdraw them.",
      orphaned: (owner: string) => `${owner} is lost. Rebuild it with its key, or adopt its collections.`,
      "adoption-pending": (owner: string) =>
        `The collections of ${owner} are being adopted. The staff of each holder must confirm that once, under “To decide”.`,
      copying: () => "Copies are being made and verified.",
      "single-copy": () => "Some files are kept by one archive only, and are not known to be in a current backup.",
      "takedown-unconfirmed": (holder: string) =>
        `${holder} has not confirmed a takedown or new rules for over an hour, and may still show the content. Ask its staff, or remove it if it is gone for good.`,
      unreachable: (archive: string) =>
        `${archive} cannot be reached. Check the connection under Partners, or ask its staff.`,
      "holder-lost": (holder: string) =>
        `${holder} is lost, and no member can replace it. The coordinator can add one, or the owner can lower the number of copies.`,
      "audits-failed": (holder: string) => `${holder} fails audits. Ask its staff to check their storage.`,
      "no-approval": (member: string) => `A copy waits until ${member} approves another member.`,
      "no-space": (holder: string) =>
        holder === ""
          ? "No member has room for a further copy. Any of them can offer more space."
          : `${holder} has no room. Ask it for more space, or find another holder.`,
      "too-few-holders": () =>
        "Too few archives can keep a copy. The owner can find another holder, or lower the number of copies.",
      "no-verified-copy": () => "Some files have no verified copy at any partner. The owner's copy map lists them.",
      stalled: () =>
        "Copying has stalled, or a large file is slow to arrive. The copy map shows which holder lacks files: ask its staff. Files with hidden pages are copied only by custodians.",
      deleted: () => "No copies are expected any more.",
      backup: () => "The last backup has all its files.",
    },
  },
  findings: {
    damaged: (n: number) => `${files(n)} ${have(n)} no intact copy.`,
    belowTarget: (fewest: number, target: number) =>
      `Some files have ${fewest} of the ${target} copies that are wanted.`,
    byOwner: "The owner reports enough verified copies. This archive cannot check all of them.",
    unconfirmed: "The copies cannot be confirmed, because this archive lacks files or the identity key of its backups.",
    unknown: "The copies have not been counted yet.",
    empty: "This collection has no files.",
    enough: (fewest: number) => `Every file has at least ${copies(fewest)}.`,
    tooFew: (atRisk: number, all: number, min: number) =>
      `${number(atRisk)} of ${files(all)} ${have(atRisk)} ${min === 1 ? "no verified copy" : `fewer than ${copies(min)}`}.`,
    unattainable: (min: number, holders: number) =>
      `${number(min)} copies are wanted, but only ${count(holders, "archive keeps", "archives keep")} this collection.`,
    unverified: (min: number) =>
      `Some files reach ${count(min, "copy", "copies")} only with copies that are not verified.`,
  },
  advice: {
    NoMinimum: (settings: string) =>
      html`Set a minimum number of copies in the <a href="${settings}">settings</a> to be warned when there are too few.`,
    Unverified: "Holders that run an older release do not report verifications. Ask them to upgrade.",
    lowered: (mirror: string) =>
      `The owner has lowered the number of copies, but the earlier number applies here until you consent. Do that on the mirror's page, or see archive-node mirror show ${mirror}`,
    ofMirror: "The owner sets the number of copies. Its own map may show holders that this archive does not know.",
  },
  status: { heading: "Verified copies", empty: "No collection of this archive has been counted yet." },
  figures: {
    files: "Files",
    fewest: "Fewest copies",
    wanted: (min: number | undefined, target: number | undefined) =>
      min === undefined
        ? "no minimum set"
        : `minimum ${min}${target === undefined || target === min ? "" : `, target ${target}`}`,
    atRisk: "Files at risk",
    holders: "Holders",
    includingThis: "including this archive",
  },
  chart: {
    heading: "Files by number of copies",
    columns: ["Verified", "Files", "Size"],
    copies: (n: number) => (n === 0 ? "No copy" : count(n, "copy", "copies")),
    tooFew: "too few",
    onlyClaimed: (n: number) => `${files(n)} would have enough copies if those that holders only claim were verified.`,
  },
  indexes: {
    heading: "Indexes",
    columns: ["Archive", "Claims to have indexed"],
    hint: "These archives keep only addresses and texts, and answer searches. They do not count as copies.",
    complete: "Complete",
    incomplete: "Incomplete",
    missing: (n: number) => `${number(n)} missing`,
  },
  holders: {
    heading: "Holders",
    stopped: (holder: string) => `${holder} has stopped copying`,
    shortages: { "collection-quota": "Its mirror has reached its quota.", "disk-reserve": "Its volume is full." },
    askForRoom: "Ask it for more space, or find another holder.",
    columns: ["Archive", "Claims to hold", "Verified by itself", "Confirmed by our audits"],
    hint: `A copy counts if its holder is trusted, responds, and has checked the bytes against their hash within ${VERIFICATION_VALID_DAYS} days. In an audit, this archive asks a holder for proof of a randomly chosen file.`,
    self: "this archive",
    owner: "owner",
    states: {
      current: "Counted",
      reading: "Being counted",
      unverified: "Older release",
      unproven: "Fails audits",
      unreachable: "Unreachable",
      refused: "No longer listed",
      unadmitted: "Not admitted",
      untrusted: "Not trusted",
    },
    none: "None",
    damaged: (n: number) => `${number(n)} missing or damaged`,
    failedAudits: (n: number) => `${number(n)} failed`,
    lastContact: (date: Html) => html`last contact ${date}`,
    last: (time: Html) => html`last ${time}`,
    allSince: (date: Html) => html`all since ${date}`,
  },
  verify: {
    button: "Verify now",
    heading: "Verification",
    columns: ["Archive", "Checked", "State"],
    states: { waiting: "Waiting to start", running: "Running", done: "Finished", failed: "Failed" },
    stale: "Unknown: no response",
    progress: (checked: number, all: number) => `${number(checked)} of ${files(all)}`,
    found: (n: number) => `found ${number(n)} missing or damaged`,
    skipped: (n: number) =>
      `${count(n, "holder", "holders")} did not accept the request: unreachable, not trusted, or an older release.`,
  },
  transfers: {
    heading: "Running transfers",
    policy: (name: string) => `Policy ${name}`,
    mirror: (name: string) => `Mirror ${name}`,
  },
  atRisk: {
    heading: "Files at risk",
    columns: ["File", "Size", "Copies", "Verified at"],
    absent: "This archive lacks the file",
    fetch: "Fetch the file",
    fetchHint: "Its captures become part of the collection, as with an upload.",
    reason: "Reason for withdrawing it",
    withdraw: "Withdraw the file",
    withdrawHint: "The file leaves the collection and this map. Mirrors hide their copies, and may delete them.",
    nobody: "No holder",
    claimedBy: (names: Html) => html`not counted: ${names}`,
    damagedAt: (names: Html) => html`missing or damaged: ${names}`,
    paging: "Pages of the files at risk",
    first: "First page",
    next: "More files",
  },
  overview: {
    heading: "Collections by holder",
    hint: "The share of each collection's files of which an archive has a verified copy.",
    columns: ["Collection", "Copies"],
    self: "This archive",
    mirror: "Mirror",
    tooFew: (n: number, all: number) => `${number(n)} of ${collections(all)} ${n === 1 ? "needs" : "need"} attention.`,
    enough: (n: number, all: number) =>
      n === 0
        ? "No collection is known to be safe."
        : `${number(n)} of ${collections(all)} ${n === 1 ? "is" : "are"} safe.`,
    undecided: (n: number) =>
      `${collections(n)} ${have(n)} a single copy, or copies that are not made or verified yet.`,
    fewest: (n: number, min: number | undefined) => `fewest ${number(n)}${min === undefined ? "" : `, minimum ${min}`}`,
    atRisk: (n: number) => `${files(n)} at risk`,
    paging: "Pages of the collections",
    previous: "Previous",
    next: "Next",
  },
  report: {
    title: (collection: string) => `Report on the copies of ${collection}`,
    date: "Date",
    archive: "Issued by",
    nodeId: "Node ID",
    origin: "Origin",
    software: "Software",
    moreFiles: "More files are at risk. The CSV report lists all of them.",
    incidents: {
      heading: "Damage and repairs",
      columns: ["File", "Event", "Date"],
      events: { missing: "Found missing", damaged: "Found damaged", repaired: "Repaired" },
      others: (count: string) => `Further files: ${count}`,
      none: "The issuing archive has recorded no damage to its own copy.",
      more: "The CSV report also lists the earlier events.",
    },
    methodHeading: "Method",
    method: [
      "Each file is identified by the SHA-256 hash of its bytes. A holder checks this hash when it receives the file, periodically afterwards, and on request.",
      `A copy counts as verified if its holder is trusted by the issuing archive, responds to it, and reports such a check within the last ${VERIFICATION_VALID_DAYS} days. Each archive counts once, whatever replicas and backups it has.`,
      "Holders are identified by their keys, and report over authenticated, encrypted connections.",
      "In an audit, the issuing archive asks a holder for a digest of a randomly chosen part of a file, and compares it with its own. A copy that failed its last audit does not count.",
    ],
    limitsHeading: "Limits",
    limits: [
      "Verifications are statements of the holders. Audits confirm only samples, and only of files that the issuing archive has itself.",
      "Holders report dates for the whole collection: the date given for a file is the earliest at which it can have been verified last.",
      "Damage and repairs are those that the issuing archive has recorded for its own copy, without read replicas.",
      "Nothing here proves that holders use independent storage, sites or staff.",
      "Holders that the issuing archive does not know are not included. Files that change while the report is written may be shown in either state.",
      "The report covers the integrity of the stored bytes, not whether captures are complete or can be replayed.",
      "Dates come from the clocks of the archives. The signature proves the issuer and that the report is unchanged; it is not a trusted timestamp, and does not show whether the key was revoked.",
    ],
    signatureHeading: "Signature",
    signature:
      "The last line of this file signs everything before it with the key of the issuing archive. Get the archive's node ID from a source that you trust, and check the unchanged file with this command, which needs no network:",
  },
};
