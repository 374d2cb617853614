import type { EffectNote, PartnerEffect } from "../../contract/effects.ts";
import { FORMATS } from "../../web/ui/formats.ts";

const { count, size } = FORMATS.en;
const atLeast = (isCut: boolean) => (isCut ? "at least " : "");

function keptUntil(day: string): string {
  if (day === "indefinitely") return "until you delete those backups, because not all of them expire";
  return day === "" ? "until the backups expire" : `until about ${day}, if backups run as scheduled`;
}

const notes: Readonly<Record<EffectNote["code"], (subject: string, filename?: string) => string>> = {
  "withdrawn-from": (name) => `It is withdrawn from the collection ${name}.`,
  "still-in": (name) => `The collection ${name} still has it, until you withdraw it there too.`,
  "other-file": (file, name) =>
    `The file ${name ? `“${name}” at ` : ""}${file} still shows some of the same captures, until you withdraw it or those pages too.`,
  "other-files-cut": () =>
    "Not all files were compared. Others may show the same captures, unless you withdraw those pages.",
  "comment-shortened": (end) =>
    `The peer gets a warning about other files, so the end of your comment does not fit: “${end}”.`,
  "partly-hidden": (all) => `Together with the captures that are already hidden, it covers ${all}.`,
  "future-captures": () => "Matching captures that arrive later are hidden too.",
  quotations: () => "Pages that quote the content stay readable, such as lists and results of the site's own search.",
  "files-restricted": () =>
    "The stored files keep hidden captures. Only logged-in users can download these files, and only custodians can copy them.",
  "other-copies": () => "Mirrors at archives that you do not trust may close. Copies outside of mirrors stay.",
  "kept-in-trash": () =>
    "It can be restored from the trash for 30 days, and is erased only then. The trash is no takedown: after a restore, mirrors show it again without asking their holders. Backups keep the files until the backups expire.",
  "erased-from-trash": () => "This erases what is in the trash for it.",
  "bytes-erased": (until) =>
    `The files are erased, unless another collection has them or they stay in place at a source. Backups keep them ${keptUntil(until)}.`,
  "bytes-remain": (source) =>
    `Its bytes remain at the source ${source}, where the archive never deletes anything. It will not be indexed again. If it must be erased, delete it there.`,
  "fewer-readers": (name) => `Some who can read ${name} now lose access to all its captures.`,
  "collection-deleted": (name) =>
    `The description and the image of ${name} are deleted. Links to it stop working, and no collection can have its name again.`,
  "tags-deleted": (tagged) => `Pages and files that lose their tags: ${tagged}.`,
  "intake-stops": () => "Crawls, sources and policies that fill it stop and report an error.",
  "copies-kept": () => "What was copied or captured so far stays in this archive.",
  "copy-stays": (name) =>
    `The files of ${name} are not deleted, because this archive cannot verify enough other copies, or has not consented to a change by the owner.`,
  "mirror-kept": () => "The files stay, read-only. The owner's new restrictions still apply to them.",
  "holders-released": (count) =>
    `Members of the group that will no longer be asked to keep a copy: ${count}. They get no new files, and may delete theirs.`,
  "fewer-copies": () => "Copies beyond the new numbers may be deleted here.",
  "needs-promises": () =>
    "It is deleted only if enough trusted peers prove that they have it and promise to keep it. They were not asked yet.",
  "in-place-unserved": () => "They stay at the source, and are served again when you add it again.",
  "peer-refused": (name) => `${name} can no longer connect. Its sessions and transfers end.`,
  "block-lifted": (name) => `The block of ${name} is lifted.`,
  "entry-removed": (name) => `This removes ${name}. No capture is hidden.`,
  "approval-withdrawn": (name) =>
    `${name} can then search and copy only public collections. Restricted files that it already has stay there.`,
  "member-removed": (name) =>
    `${name} gets no new copies, and needs a new invitation to return. Each other member confirms the removal for itself.`,
  "removal-confirmed": (name) => `${name} loses its access as a member. The copies that it keeps are made elsewhere.`,
  "removal-agreed": (name) => `${name} loses its access here as soon as the coordinator has removed it.`,
  "mirrors-close": (title) =>
    `${title ? `“${title}”` : "A restricted collection"} closes to readers at each archive that removes its owner, unless the two are partners in another way. The files stay.`,
  "adoption-possible": () =>
    "To keep them open, a holder adopts the collections on the group's page. That is also possible after the removal.",
  adopted: (title) =>
    `This archive becomes the owner of “${title}”. Its rules and takedowns stay, and your staff can read all of it.`,
  "holders-confirm": () => "Each other holder confirms the adoption once, and keeps its files and links.",
  "group-left": (name) =>
    `This archive leaves ${name} once the copies that it keeps are verified elsewhere. It needs a new invitation to return.`,
  "group-abandoned": (name) =>
    `This archive stops taking part in ${name} at once. It does not wait for its copies to be replaced, and its own collections are no longer repaired.`,
  "taken-from-group": (name) => `The holders of ${name} are told that their copies are no longer needed.`,
  "becomes-mirror": (name) =>
    `${name} stays here as a read-only mirror. It takes no more files, and your staff see only what the public sees.`,
  "handed-over": (name) => `${name} gets a new owner, who then decides on its rules and copies.`,
  "settings-apply": (name) =>
    `The present settings of ${name} apply again, and its mirrors get them with its withdrawn pages. They can show more than the lost ones.`,
  "restore-ended": (name) => `The missing files of ${name} are no longer copied back.`,
  "withdrawn-at-mirrors": (count) =>
    `Files that are withdrawn at the mirrors too: ${count}. Their copies there may be the last ones.`,
};

export const en = {
  heading: "What this does",
  captures: (captures: number, isCut: boolean) =>
    `This hides ${atLeast(isCut)}${count(captures, "capture", "captures")}.`,
  on: (day: string) => `Captured on ${day}. First URLs:`,
  between: (first: string, last: string) => `Captured between ${first} and ${last}. First URLs:`,
  revisits: (revisits: number, isCut: boolean) =>
    `Revisits that lose their content, because it is stored only in these captures: ${atLeast(isCut)}${FORMATS.en.number(revisits)}.`,
  revisitsUnknown: "Not all revisits were checked. Some may lose their content.",
  files: (files: number, bytes: number) =>
    `${count(files, "file", "files")} (${size(bytes)}) will no longer be served.`,
  notes,
  atPartners: "Expected at partners",
  partners: {
    hides: "hides it too",
    erases: "hides it, and erases it once its administrators consent, which some do in advance",
    closes: "closes its mirror, and keeps the files",
    "stops-following": "gets no more changes, and still shows its copy",
    "keeps-copy": "keeps its copy",
    asked: "is asked to withdraw it, and decides for itself",
    "not-followed": "this archive no longer copies from it",
    "loses-copy": "can no longer get these files from this archive",
    "stops-crawling": "stops crawling for it, and keeps its files",
    reassigns: "gives the unfinished sites to the other participants",
    unknown: "unknown",
  } satisfies Record<PartnerEffect["effect"], string>,
  canUndo: "This can be undone.",
  needsConsent: "This can be undone here. Mirrors show it again only if their administrators consent.",
  unlessErased: "If you erase it at once instead, that cannot be undone without a backup or a mirror.",
  cannotUndo: "This cannot be undone.",
  onlyFromPartners: "This cannot be undone here. Until they erase their copies, mirrors can give it back.",
  onlyFromBackups:
    "This can be undone only from a backup that has the files, and only for this archive’s own collections.",
  onlyFromCopies:
    "This can be undone only from a backup that has the files, or from mirrors until they erase their copies.",
  nothing: "This takes nothing away.",
  confirm: "Confirm",
  cancel: "Cancel",
  questions: {
    adopt: (name: string) => `Adopt the collections of ${name}?`,
    yield: () => "Accept the adoption of your collections?",
    block: (name: string) => `Block ${name}?`,
    change: (name: string) => `Change ${name}?`,
    endRestore: (name: string) => `End the restore of ${name}?`,
    handOver: (name: string) => `Hand ${name} over?`,
    leave: (name: string) => `Leave ${name}?`,
    unapprove: (name: string) => `Withdraw the approval of ${name}?`,
    remove: (name: string) => `Remove ${name}?`,
    reopen: (name: string) => `Reopen ${name}?`,
    restrict: (name: string) => `Restrict ${name}?`,
    withdraw: (name: string) => `Withdraw ${name}?`,
  },
};
