import { type Html, html } from "../../web/ui/html.ts";

export const en = {
  card: { title: "Recover content", text: "Get deleted collections and files back, or rebuild a lost archive." },
  introduction: html`Restores this archive's collections with their rules, descriptions, tags and withdrawals, copies the files back, and rejoins its groups. Mirrors recognise the archive by its <a href="/identity">identity key</a>, which only a new, empty archive can import.`,
  nodeId: (id: Html) => html`Node ID of this archive: ${id}`,
  address: "Address of a partner",
  addressHint:
    "For example https://archive.example.org:8443. Name an archive that you trust, and that keeps your copies or is in your group.",
  mirrorId: "Its node ID (optional)",
  mirrorIdHint: "Nothing is restored if another archive responds at the address.",
  key: "Identity key of the lost archive",
  keyHint:
    "The file that you exported. Leave it out if the node ID above is already that of the lost archive. The lost archive must no longer run.",
  passphrase: "Passphrase of the key",
  space: "Space for your group",
  spaceHint:
    "If the archive was in a group: for example 500 GB. Without it, this archive keeps no copies for others. Several groups share it equally.",
  badSpace: "Enter the space with a unit, such as 500 GB.",
  groups: {
    heading: "Groups",
    member: (group: Html) => html`This archive is a member of ${group}.`,
    coordinator: (group: Html) => html`This archive is the coordinator of ${group}.`,
    space: (size: string) => `It offers ${size} to the other members.`,
    noSpace: "It keeps no copies for others until you offer space on the group's page.",
    missing: (group: string) =>
      `This archive is not in the group ${group}, so new files may not be copied. Try another partner below. If the archive was removed, ask the coordinator for an invitation.`,
    question: (group: string) => `Which other members of ${group} do you approve?`,
    hint: "The restored collections do not show whether you had approved them. Approved members may keep your restricted collections.",
    approve: "Approve the selected members",
  },
  submit: "Restore collections",
  refused: (reason: Html) => html`The restore has not succeeded: ${reason}`,
  done: "The collections are restored, and no file is missing.",
  states: {
    Reading: "reading its settings",
    Blocked: "blocked",
    Copying: "copying files",
    Restored: "files restored",
  },
  files: (here: string, all: string) => `${here} of ${all} files are back.`,
  holders: "Holders",
  untrusted: (id: Html) => html`${id} is not trusted here. Add it as a peer.`,
  end: "Stop waiting for missing files and holders",
  closed: (path: string) =>
    html`The collection is private only for now. Reopening applies <a href="${path}">its settings</a>, which can make it public and admit holders that you had removed. First repeat the restrictions and withdrawals that they lack.`,
  closedBecause: (title: string) =>
    `This archive has closed “${title}”, because it may have lost some of its restrictions.`,
  reopen: "Reopen with the present settings",
  refresh: "Refresh",
  another: "Restore from another mirror",
  rebuild: "Rebuild a lost archive",
  deleted: {
    heading: "Deleted by mistake?",
    introduction:
      "The trash keeps what you delete for 30 days, backups until they expire, and holders until they agree to erase it. Recover only what may be shown again.",
    collection: (name: string) => `Deleted collection ${name}`,
    files: (name: string) => `Withdrawn files of ${name}`,
    holder: (name: string, files: number) => `${name} (files: ${files})`,
    holders: (names: string) => `Holders that respond: ${names}.`,
    keptIn: { trash: "In the trash", backups: "In the backups" },
    backupProblem: (reason: Html) => html`The backups could not be searched: ${reason}`,
    missing: (files: number) => `Files that do not come back, because no backup or holder has them: ${files}.`,
    inDoubt: "The collection is private, because later restrictions may be lost. Check its rules before you open it.",
    leftOut: (names: string) => `The last restore left out what was deleted or withdrawn after its backup: ${names}.`,
    noHolder: "No holder responds at the moment.",
    hint: "It comes back with its last rules. Files and pages that were withdrawn before stay withdrawn. Unless it comes from the trash, each mirror opens again only when its holder agrees.",
    recover: "Recover collection",
    unknownDate: "Date unknown",
    recoverFile: "Recover",
    columns: ["File and day of withdrawal", "Action"],
  },
};
