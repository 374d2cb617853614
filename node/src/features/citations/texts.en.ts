import { type Html, html } from "../../web/ui/html.ts";

export const en = {
  citeTitle: "Cite this capture",
  citedTitle: "Cited capture",
  requested: "Requested capture",
  verified: "Verified: this copy was read just now, and its content matches the digest in the citation.",
  address: "Address",
  captured: "Captured",
  digest: "Digest",
  size: "Size",
  truncated: (size: string) => `${size}, captured only in part`,
  status: "HTTP status",
  collection: "Collection",
  owner: "Collection owner",
  heldBy: "Held by",
  here: "This archive",
  open: "Open the capture",
  openOther: "Open this other capture",
  notShown:
    "It cannot be displayed here, because another capture of this address takes precedence. Open the citation at the archive that holds this copy.",
  passedOver: "It cannot be displayed, because another capture of this address from the same second takes precedence.",
  restricted: "This capture is not public. The link works only for readers who have access to it.",
  maybeRestricted: "You are logged in. The archive that holds this capture may not show it to the public.",
  link: "Permanent link",
  linkHint: (form: string) =>
    html`The link contains the address, the time and the digest of the content. Any archive of the federation that has a copy can <a href="${form}">open and verify it</a>, even if this archive no longer exists. The digest does not cover images and other embedded files.`,
  download: (format: string) => `Download ${format}`,
  problems: {
    absent: {
      title: "The cited capture was not found",
      text: "No capture of this address and time is available to you here or at the partner archives that answered.",
    },
    different: {
      title: "The content differs from the citation",
      text: "There is a capture of this address and time, but its content does not match the digest. It is not the cited capture.",
    },
    unreadable: {
      title: "The capture could not be checked",
      text: "A copy could not be read completely: it is damaged, out of reach, or larger than 1 GiB. Try again later.",
    },
    unconfirmed: {
      title: "The citation is not confirmed",
      text: "Only a group member that this archive has not approved has a copy. Its content matches the digest, but the address and time are only that member's claim.",
    },
    redirect: {
      title: "A redirect cannot be cited",
      text: "This capture only leads to another address. Open it, and cite the page that it leads to.",
    },
    notCitable: {
      title: "This capture cannot be cited",
      text: "No capture of this address and time is available to you in this archive or at a trusted partner. Cite a page from any other archive at that archive.",
    },
  },
  instead: "Found instead",
  others: {
    otherContent: "Same time, different content",
    sameContent: "Same content, captured at a different time",
    otherTimeAndContent: "Different time, different content",
    otherTime: "Different time",
    unconfirmed: "Same content, at a member that is not approved",
    redirect: "A redirect",
  },
  unasked: (peers: number) => `Not asked, because there are too many: ${peers}.`,
  searched: (peers: number) => `Partner archives that answered: ${peers}.`,
  elsewhere: "If the capture is restricted, log in. You can also paste the link at another archive of the federation.",
  allCaptures: "All captures of this address",
  pasteTitle: "Open a citation",
  pasteText:
    "Paste a citation link from any archive of the federation. This archive looks for a copy in its collections and at its partners, and verifies the content.",
  pasteLabel: "Link, or the whole reference",
  pasteButton: "Find and verify",
  pasteHint:
    "The archive in the link does not have to exist any more. To cite a page, open it and choose “Cite” in its toolbar.",
  invalid:
    "This is not a complete citation link. It must contain “/_cite?”, an address, a time, and a digest of 64 characters.",
  medium: "Archived web page",
  monthAndDay: (month: string, day: number) => `${month} ${day}`,
  quoted: (title: string) => {
    const inner = title.replaceAll("“", "‘").replaceAll("”", "’").replaceAll('"', "'");
    return html`“<bdi>${inner}</bdi>${/[.?!]$/.test(title) ? "" : "."}”`;
  },
  dayAndYear: (day: string, year: string) => `${day}, ${year}`,
  and: ", and ",
  declared: (authors: Html | undefined, date: string | undefined) =>
    html`The page declares ${authors && html`${authors} as its author`}${authors && date && " and "}${date && `${date} as its date`}. The archive has not checked this.`,
  archivedAt: (date: string, clock: string) => `Archived ${date}, ${clock} UTC, at`,
  note: (url: string, time: string, digest: string) => `Capture of ${url} from ${time}, ${digest}`,
};
