/** `archive-node collection`: creates collections, sets who may keep them, and restores them from their mirrors. */

import { setTimeout as delay } from "node:timers/promises";
import type { CollectionCosts } from "../../contract/collections/collection-costs.ts";
import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import { parseHash } from "../../contract/input/hash-input.ts";
import { parseQuota, sizeText } from "../../contract/input/size-input.ts";
import type { Call } from "../../features/operations.ts";
import { pageNameWarning } from "../../model/collections/page-names.ts";
import type { Recoverable, RestoreStatus } from "../../model/collections/restore-status.ts";
import { COPY_FIELDS, type CustodyFields } from "../../model/input/custody-fields.ts";
import { OperationError } from "../../operations/errors.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { archiveCommand, changing, showing, unlessRoleTooLow } from "../archive-command.ts";
import { warn } from "../command-io.ts";
import type { Commands } from "../declaration.ts";
import { accessLevelOf, given, givenFields } from "../option-values.ts";
import { type Columns, columnsOf, tableOf } from "../table.ts";
import { shortageColumn } from "./copy-tables.ts";
import { bytesOf, memberOf } from "./group.ts";
import { nodeIdsOf, peerNames, peerOperand } from "./peer-operands.ts";
import { warnOfLostSites, warnOfTakedowns } from "./preview-warnings.ts";

const RESTORE_COLUMNS: Columns<RestoreStatus> = {
  ...columnsOf("collection", "state"),
  FILES: ({ files, totalFiles }) => `${files}/${totalFiles}`,
  HOLDERS: ({ holders }) =>
    holders.map(({ name, nodeId, isTrusted }) => (isTrusted ? name : `${nodeId} (not trusted)`)).join(", ") || "-",
  PROBLEM: ({ problem = "" }) => problem,
};

const POLL_MS = 500;

const STORAGE = {
  "--quota SIZE": "Its files may take this much, such as `500Gi`. Default: `none`.",
  "--full-text BOOLEAN": "`off`: the text of its pages is not indexed or searched. Default: `on`.",
} as const;

export const COMMANDS: Commands = {
  "collection list": archiveCommand({
    description:
      "Lists collections with their access level, custodians and numbers of copies. Only administrators see the last two. Needs a running node.",
    run: async (_input, { call, show, say, json }) => {
      const entries = await call("collection-list", {}).catch(unlessRoleTooLow);
      if (entries === undefined) {
        const readable = await call("collection-list-readable", {});
        return show(readable, tableOf(readable, { COLLECTION: "name", ACCESS: "access" }));
      }
      if (json) return show(entries.map(({ value, owner }) => ({ ...value, managedBy: owner })));
      const nameOf = await peerNames(call);
      const listed = (ids: readonly string[]) => ids.map(nameOf).join(", ") || "none";
      const rows = entries.map(({ value, owner }) => ({ ...value, ...value.mirror, managedBy: owner }));
      const table = tableOf(rows, {
        COLLECTION: "name",
        ACCESS: "access",
        "MANAGED BY": "managedBy",
        "MIN/TARGET/MAX": ({ copies }) => COPY_FIELDS.map((field) => copies?.[field] ?? "-").join("/"),
        CUSTODIANS: ({ custodians = [] }) => listed(custodians),
        HOLDERS: ({ holders }) => (holders === undefined ? "all" : listed(holders)),
        "FULL TEXT": ({ fullText }) => (fullText === false ? "off" : "on"),
        ...(rows.some(({ quota }) => quota !== undefined) && {
          QUOTA: ({ quota }) => (quota === undefined ? "-" : sizeText(quota)),
        }),
        ...(rows.some(({ publicName }) => publicName !== undefined) && {
          "PUBLIC NAME": ({ publicName = "-" }) => publicName,
        }),
        ...(rows.some(({ group }) => group !== undefined) && { GROUP: ({ group = "-" }) => group }),
      });
      return say(table);
    },
  }),
  "collection files": archiveCommand({
    description: "Lists the files of a collection with their hashes, newest first. Needs a running node.",
    operands: ["NAME"],
    run: async ({ name: collection }, { call, show }) => {
      let page = await call("file-list", { collection });
      const files = [...page.files];
      while (page.next !== undefined) {
        page = await call("file-list", { collection, after: page.next });
        files.push(...page.files);
      }
      const table = tableOf(files, {
        HASH: "hash",
        BYTES: "size",
        ...columnsOf("captures", "state"),
        RECEIVED: "receivedAt",
        NAME: "filename",
        ...(files.some((file) => file.package !== undefined) && columnsOf("package")),
      });
      return show(files, table);
    },
  }),
  "collection omissions": archiveCommand({
    description: "Lists the captures whose text is not or not fully searchable, and why. Needs a running node.",
    operands: ["NAME"],
    run: async ({ name: collection }, { call, show }) => {
      let page = await call("omission-list", { collection });
      const captures = [...page.captures];
      while (page.next !== undefined) {
        page = await call("omission-list", { collection, after: page.next });
        captures.push(...page.captures);
      }
      return show(captures, tableOf(captures, { CAPTURED: "timestamp", URL: "url", REASON: "reason" }));
    },
  }),
  "collection hollow-revisits": archiveCommand({
    description: "Lists the revisits whose original is missing or hidden. Needs a running node.",
    operands: ["NAME"],
    run: async ({ name: collection }, { call, show }) => {
      let page = await call("hollow-revisit-list", { collection });
      const captures = [...page.captures];
      while (page.next !== undefined) {
        page = await call("hollow-revisit-list", { collection, after: page.next });
        captures.push(...page.captures);
      }
      return show(
        captures,
        tableOf(captures, {
          CAPTURED: "timestamp",
          URL: "url",
          LATEST: ({ isLatest }) => (isLatest ? "yes" : "no"),
          FILE: "file",
        }),
      );
    },
  }),
  "collection add": archiveCommand({
    description: "Creates a collection. Needs a running node.",
    operands: ["NAME"],
    options: {
      "--access LEVEL": "Who may read it: `Public`, `Federation` or `Private`. Default: `Public`.",
      ...STORAGE,
    },
    run: async ({ name, access: typed = "Public", fullText, quota }, { call, say }) => {
      const access = accessLevelOf(typed);
      const { existed } = await call("collection-add", { name, access, ...indexingIn(fullText), ...quotaIn(quota) });
      return say(`collection ${name} ${existed ? "exists already" : "created"} (${access})`, pageNameWarning(name));
    },
  }),
  "collection remove": archiveCommand({
    hasPreview: true,
    removesCopies: true,
    description:
      "Moves a collection into the trash, from which it can be restored for 30 days. Its name cannot be used again. Needs a running node.",
    operands: ["NAME"],
    options: {
      "--trash": "Move it into the trash, which is the default.",
      "--erase": "Erase it at once, with its files, tags and description, also from the trash.",
    },
    run: ({ name, trash, erase }, io) => {
      const remove = changing(
        "collection-remove",
        () => `collection ${name} ${erase ? "deleted" : "moved to the trash"}`,
      );
      // An archive of 0.2 would erase it without `trash`.
      return remove({ name, trash: trash || !erase, ...(erase && { erase }) }, io);
    },
  }),
  "collection set": archiveCommand({
    hasPreview: true,
    description:
      "Sets who may read and mirror a collection, how many copies it should have, and whether its text is searched. Options that are not given stay, and an empty value restores the default, except for `--access`. Needs a running node.",
    operands: ["NAME"],
    options: {
      "--access LEVEL": "Who may read it: `Public`, `Federation` or `Private`.",
      "--public-name NAME": "Another name for readers. Links with its own name, or a former public one, keep working.",
      "--group GROUP":
        "The group whose members keep copies of it; only approved members if it is restricted. The number of copies, including this archive's, is the target, else the minimum, else 3, but never more than the maximum.",
      "--custodian PEER...":
        "A trusted peer that may copy every file, even of a restricted collection. Its administrators can read the files. Replaces the list.",
      "--holder PEER...":
        "Outside campaigns, only these peers and the custodians may mirror it; `none`: only custodians. Default: all that may download its files.",
      "--min-copies N": "Fewer verified copies of a file are reported as too few.",
      "--target-copies N": "Desired number of copies, including that of this archive.",
      "--max-copies N": "Mirrors that divide the files delete surplus copies.",
      "--featured BOOLEAN": "`on`: the home page shows it first, and larger. Default: `off`.",
      ...STORAGE,
    },
    run: async (
      { name, custodian, holder, fullText, quota, featured, publicName, access: typedAccess, ...others },
      { call, say },
    ) => {
      const access = typedAccess === undefined ? undefined : accessLevelOf(typedAccess);
      const idsOf = (typed: readonly string[]) =>
        nodeIdsOf(
          call,
          typed.filter((peer) => peer !== "" && peer !== "none"),
        );
      const isForAll = holder.every((peer) => peer === "" || peer === "all");
      const fields: CustodyFields = {
        ...givenFields(others),
        ...(custodian.length > 0 && { custodians: await idsOf(custodian) }),
        ...(holder.length > 0 && { holders: isForAll ? "all" : await idsOf(holder) }),
      };
      await call("collection-set", {
        name,
        fields,
        ...given({ access, publicName }),
        ...indexingIn(fullText),
        ...quotaIn(quota),
        ...(featured !== undefined && { featured: featured === "true" }),
      });
      if ((fields.custodians ?? []).length > 0) {
        warn(`The administrators of its custodians can read every file of ${name}, even hidden ones.`);
      }
      return say(`collection ${name} changed`, publicName && pageNameWarning(publicName));
    },
  }),
  "collection release-name": archiveCommand({
    hasPreview: true,
    description: "Frees a former public name of a collection. Links with it stop working. Needs a running node.",
    operands: ["NAME"],
    run: changing("collection-release-name", ({ name }) => `no collection has the public name ${name}`),
  }),
  "collection holders": archiveCommand({
    description:
      "Lists which rules each holder has confirmed, and the files that only custodians can copy. Needs a running node.",
    operands: ["NAME"],
    run: async ({ name }, { call, show, say, json }) => {
      const report = await call("collection-holders", { name });
      if (json) return show(report);
      await say(
        report.holders.length === 0
          ? "no holder is known"
          : tableOf(report.holders, {
              HOLDER: "name",
              ROLE: "role",
              RULES: "state",
              "CONFIRMED VERSION": ({ confirmedVersion }) =>
                confirmedVersion ? new Date(confirmedVersion).toISOString() : "-",
              "CONSENT PENDING": ({ pending }) => pending.join(", ") || "-",
              DECLINED: ({ declined }) => declined.join(", ") || "-",
              ...shortageColumn(report.holders),
            }),
      );
      const { files, isCut, examples } = report.needCustodian;
      if (files === 0 && !isCut) return EXIT_CODES.ok;
      await say(`\nfiles that only custodians can copy: ${isCut ? "at least " : ""}${files}`);
      await say(tableOf(examples, { HASH: ({ hash }) => hash, FILE: ({ filename = "-" }) => filename }));
      const roles = new Set(report.holders.map(({ role }) => role));
      if (roles.has("custodian") && !roles.has("holder")) return say("every holder that copies files is a custodian");
      return say(`to name custodians, run archive-node collection set ${name} --custodian PEER`);
    },
  }),
  "collection admit": archiveCommand({
    description:
      "Lets a trusted peer mirror a restricted collection, without the files that have hidden captures. It gets no files of a private collection. The peer learns the excluded addresses. Needs a running node.",
    operands: ["NAME", "PEER"],
    run: async ({ name, peer }, { call, say }) => {
      await call("collection-admit", { name, peer: (await peerOperand(call, peer)).nodeId });
      return say(`${peer} may mirror ${name}, and learns its excluded and withdrawn addresses`);
    },
  }),
  "collection copy": archiveCommand({
    isLocalOnly: true,
    description:
      "Copies the files of a collection that stay in place at its sources into the archive's own storage, in the background. They are served meanwhile. `source show` has the progress. Needs a running node. For a source in the configuration file or an ArchiveNode, set `copy` there instead.",
    operands: ["NAME"],
    options: { "--stop": "Leave the remaining files, and new ones, in place. Copies that exist are kept." },
    run: async ({ name, stop }, { call, say }) => {
      const sources = (await call("collection-copy", { name, copy: !stop })).join(", ");
      if (stop) return say(`the remaining files of ${name} stay in place at ${sources}`);
      return say(
        `copying the files of ${name} from ${sources}; keep them until archive-node source show NAME --wait has succeeded`,
      );
    },
  }),
  "collection inherited": archiveCommand({
    description:
      "Shows the rules in force, if a collection keeps restrictions of a backup or of an earlier collection.",
    operands: ["NAME"],
    run: showing("collection-inherited", ({ rules }) =>
      rules ? JSON.stringify(rules, undefined, 2) : "no inherited restrictions",
    ),
  }),
  "collection lift": archiveCommand({
    hasPreview: true,
    description: "Lifts the inherited restrictions of a collection, so that its own settings apply. Withdrawals stay.",
    operands: ["NAME"],
    run: showing("collection-lift", ({ lifted }) =>
      lifted === undefined ? "no inherited restrictions" : `lifted: ${lifted}`,
    ),
  }),
  "collection restore": archiveCommand({
    description:
      "Rebuilds this archive's collections from their mirrors, and rejoins its groups. `URL` is the address of one holder, which the rebuild trusts. In a group, you may still have to approve that holder afterwards. Import the identity key first. Needs a running node.",
    operands: ["URL"],
    options: {
      "--node-id ID": "The node id that the mirror must have.",
      "--space SIZE":
        "The space that this archive offers to other members again, divided among its groups. Default: none.",
      "--approve ID...":
        "The node id of a member to approve, besides those that the collections' records show as approved.",
    },
    run: async ({ url, nodeId: typed, space, approve }, { call, show }) => {
      const nodeId = typed === undefined ? undefined : parseHash(typed);
      if (typed !== undefined && nodeId === undefined) {
        throw badUsage("--node-id: expected 64 characters of 0-9 and a-f");
      }
      const choices = given({
        space: space === undefined ? undefined : bytesOf(space),
        approve: approve && [...approve],
      });
      const names = await call("collection-restore", { address: url, ...(nodeId && { nodeId }), ...choices });
      const groups = await rejoinedGroups(call);
      const rows = await call("collection-restores", {});
      const running = `${tableOf(rows, RESTORE_COLUMNS)}to follow the files, run archive-node collection restores`;
      warn("Withdrawn files stay withdrawn. To get one back, see archive-node collection recoverable.");
      warn(
        "A holder that is unreachable may know later takedowns, which apply only when it returns. Check that archive-node collection holders NAME lists all as confirmed.",
      );
      await show(
        { found: names, restores: rows, groups },
        `found ${names.join(", ") || "no collections"}\n${groups.map((name) => `member of the group ${name}\n`).join("")}${rows.length > 0 ? running : ""}`,
      );
      return names.length + groups.length === 0 || rows.some(({ problem }) => problem !== undefined)
        ? EXIT_CODES.damaged
        : EXIT_CODES.ok;
    },
  }),
  "collection recoverable": archiveCommand({
    description:
      "Lists the deleted collections and withdrawn files that the trash, backups or mirrors may still keep, up to 100 files per collection. Needs a running node.",
    run: showing("collection-recoverable", recoverableText),
  }),
  "collection recover": archiveCommand({
    hasPreview: true,
    description:
      "Gets a deleted collection back from the trash, backups or mirrors, with its last rules, and waits for its files. It comes back private if later restrictions may be lost. What was withdrawn before stays withdrawn. Needs a running node.",
    operands: ["NAME"],
    options: { "--file HASH...": "Get these withdrawn files of an existing collection back instead." },
    run: async ({ name, file }, { call, show }) => {
      const files = file.map((typed) => parseHash(typed) ?? "");
      if (files.includes("")) throw badUsage("--file: expected 64 characters of 0-9 and a-f");
      if (files.length > 0) await warnOfTakedowns(call, name, files);
      const recovered = await call("collection-recover", { name, ...(files.length > 0 && { files }) });
      const { withdrawnFiles, missingFiles, isInDoubt, backupProblem } = recovered;
      if (backupProblem) warn(`The backups could not be searched: ${backupProblem}`);
      if (missingFiles) warn(`Files that do not come back, because no backup or holder has them: ${missingFiles}.`);
      if (isInDoubt)
        warn(`${name} is private, because later restrictions may be lost. Check its rules before you open it.`);
      await untilRecovered(call, name);
      const rest = withdrawnFiles === 0 ? "" : `; files that stay withdrawn: ${withdrawnFiles}`;
      const back = files.length > 0 ? `the files are back in ${name}` : `collection ${name} is back`;
      return show({ collection: name, ...recovered }, `${back}${rest}`);
    },
  }),
  "collection hand-over": archiveCommand({
    hasPreview: true,
    description:
      "Offers a collection to an approved member of its group. Once that member has accepted it and has all files, it is the owner, and the collection is a read-only mirror here.",
    operands: ["NAME"],
    options: { "--to MEMBER": { required: "The new owner: its name or node id." } },
    run: async ({ name: collection, to }, { call, say }) => {
      const name = await groupOf(call, collection);
      const offer = { name, collection, member: await memberOf(call, name, to) };
      await warnOfLostSites(call, "group-hand-over", offer);
      await call("group-hand-over", offer);
      return say(`${collection} is offered to ${to}; for the progress, see archive-node group show ${name}`);
    },
  }),
  "collection cancel-handover": archiveCommand({
    description: "Cancels the offer of a collection, unless it is already signed over.",
    operands: ["NAME"],
    run: async ({ name: collection }, { call, say }) => {
      await call("group-cancel-handover", { name: await groupOf(call, collection), collection });
      return say(`${collection} is not offered to anyone`);
    },
  }),
  "collection restores": archiveCommand({
    description: "Lists the collections whose recovery, or restore from mirrors, has not finished.",
    run: showing("collection-restores", (rows) =>
      rows.length === 0 ? "no restore is running" : tableOf(rows, RESTORE_COLUMNS),
    ),
  }),
  "collection reopen": archiveCommand({
    hasPreview: true,
    description:
      "Applies the present settings of a collection that is closed because its latest rules may be lost. Check the settings first.",
    operands: ["NAME"],
    run: async ({ name }, io) => {
      const exitCode = await changing("collection-reopen", () => `the settings of ${name} apply again`)({ name }, io);
      await warnOfUnknownRules(io.call, name);
      return exitCode;
    },
  }),
  "collection end-restore": archiveCommand({
    hasPreview: true,
    description: "Stops waiting for the files and holders of a collection that have not come back.",
    operands: ["NAME"],
    run: changing("collection-end-restore", ({ name }) => `the restore of ${name} is ended`),
  }),
};

/** Reopening applies the settings, which may themselves hide everything. */
async function warnOfUnknownRules(call: Call, name: string): Promise<void> {
  const listed = await call("decision-list", {}).catch(() => undefined);
  const open = listed?.decisions.find(({ kind, path }) => kind === "unknown-rules" && path.endsWith(`?name=${name}`));
  if (open !== undefined) warn(`${open.happened} ${open.follows}`);
}

function recoverableText(found: readonly Recoverable[]): string {
  const rows = found.flatMap(({ collection, isDeleted, holders, files, keptIn }) => {
    const names = holders.map(({ name }) => name).join(", ") || "none responds";
    const deleted = isDeleted ? [{ hash: "the whole collection", filename: "-", withdrawnAt: "-", keptIn }] : files;
    return deleted.map((one) => ({ withdrawnAt: "unknown", reason: "-", ...one, collection, names }));
  });
  const problem = found[0]?.backupProblem && `the backups could not be searched: ${found[0].backupProblem}`;
  if (rows.length === 0)
    return problem ?? "nothing was deleted that a mirror may keep, or that the trash or a backup has";
  const table = tableOf(rows, {
    COLLECTION: "collection",
    DELETED: "hash",
    FILE: "filename",
    WITHDRAWN: "withdrawnAt",
    HOLDERS: "names",
    "KEPT IN": ({ keptIn }) => keptIn ?? "-",
    REASON: "reason",
  });
  return `${table}${problem ?? ""}`;
}

/** @throws {OperationError} if files do not come back. The node then goes on trying */
async function untilRecovered(call: Call, name: string): Promise<void> {
  const failure = (problem: string) =>
    new OperationError("REFUSED", { message: `the recovery is incomplete: ${problem}` });
  for (; ; await delay(POLL_MS)) {
    const status = (await call("collection-restores", {})).find(({ collection }) => collection === name);
    if (status?.problem !== undefined) throw failure(status.problem);
    if (status === undefined || status.state === "Restored") break;
  }
  const left = (await call("collection-recoverable", {})).find(({ collection }) => collection === name);
  const exists = (await call("collection-list", {})).some(({ key }) => key === name);
  if (!exists || left?.isGivenUp) throw failure("it was ended before all files were back");
}

function quotaIn(typed: string | undefined): { readonly quota?: number | "none" } {
  if (typed === undefined) return {};
  const quota = parseQuota(typed);
  if (quota === undefined) throw badUsage("--quota: expected a size such as 500Gi or 2TB, or none");
  return { quota };
}

function indexingIn(typed: string | undefined): CollectionCosts {
  return typed === undefined ? {} : { fullText: typed !== "false" };
}

async function groupOf(call: Call, name: string): Promise<string> {
  const { group } = await call("collection-show", { name });
  if (group) return group;
  throw badUsage(`${name} is not a collection that this archive has put into a group`);
}

/** Warns of what the administrator must still decide. @returns the names of the groups that this archive is in */
async function rejoinedGroups(call: Call): Promise<readonly string[]> {
  const groups = (await call("group-list", {})).filter(({ state }) => state === "Member");
  for (const { name, members } of groups) {
    if (members[0]?.space === 0)
      warn(`To keep copies for others again, run archive-node group set ${name} --space SIZE`);
    for (const member of members.filter(({ awaitsApproval }) => awaitsApproval))
      warn(`To approve ${member.name}, run archive-node group approve ${name} ${member.nodeId}`);
  }
  const names = groups.map(({ name }) => name);
  const named = new Set((await call("collection-list", {})).flatMap(({ value }) => value.group ?? []));
  for (const group of [...named].filter((one) => !names.includes(one)))
    warn(`This archive is not in the group ${group}. Try another holder, or ask the coordinator for an invitation.`);
  return names;
}
