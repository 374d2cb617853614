/** `archive-node mirror`: the collections of peers that this archive keeps. */

import { shortId } from "../../contract/identity/peer-name.ts";
import type { MirrorStatus } from "../../contract/reports/mirror-status.ts";
import type { MirrorSetting } from "../../contract/settings/mirrors.ts";
import type { OperationResult } from "../../features/operations.ts";
import { filesText } from "../../model/files/files-text.ts";
import { type MirrorFields, mirrorFieldsOf, withMirrorFields } from "../../model/input/mirror-fields.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { archiveCommand, changing } from "../archive-command.ts";
import { warn } from "../command-io.ts";
import { type Commands, optionOf } from "../declaration.ts";
import { givenFields } from "../option-values.ts";
import { printable } from "../printable.ts";
import { columnsOf, tableOf } from "../table.ts";
import { peerNames, peerOperand } from "./peer-operands.ts";

const DARK_NOTE = "This is a dark copy: it has content that readers here do not see.\n";

const SETTINGS = {
  "--site HOST...":
    "Copy only files with captures of this site or its subdomains, and the originals of their revisits.",
  "--from DATE": "Copy only files with captures from this year, month or day on, and the originals of their revisits.",
  "--to DATE": "Copy only files with captures up to this year, month or day, and the originals of their revisits.",
  "--access LEVEL": "A stricter access level than the owner's: `Federation` or `Private`.",
  "--embargo TIME": "A longer embargo than the owner's, such as `30d`.",
  "--exclude URL...": "Hide this URL, prefix or host here, in addition to the owner's exclusions.",
  "--rule RULE...": "A visibility rule that applies in addition to the owner's.",
  "--consent KIND...": "Accept these changes in advance: `deletions`, `fewerCopies`, `opening`, `custodians`.",
  "--full-text BOOLEAN":
    "`off`: do not index its text here. Searches ask the owner or other holders. Not for divided or index-only mirrors.",
  "--quota SIZE": "Stop copying at this size, such as `500Gi`.",
  "--bandwidth SIZE": "Bytes per second, such as `10Mi`.",
} as const;

function erasedLines(replacement: {
  readonly addresses: readonly string[];
  readonly hasMoreAddresses: boolean;
}): readonly string[] {
  const { addresses, hasMoreAddresses } = replacement;
  return [...addresses, ...(hasMoreAddresses ? ["further addresses"] : [])].map((address) => `  - erases ${address}`);
}

export const COMMANDS: Commands = {
  "mirror offers": archiveCommand({
    description: "Lists the collections that a peer lets this archive mirror. Needs a running node.",
    operands: ["PEER"],
    run: async ({ peer }, { call, show }) => {
      const { nodeId } = await peerOperand(call, peer);
      const offers = await call("mirror-offers", { peer: nodeId });
      const table = tableOf(offers, {
        COLLECTION: "collection",
        OWNER: (offer) => shortId(offer.owner),
        ...columnsOf("files", "bytes"),
        DARK: (offer) => (offer.dark ? "yes" : "no"),
        "MIRRORED AS": "mirroredAs",
        TITLE: (offer) => printable(offer.title) || "-",
      });
      return show(offers, table);
    },
  }),
  "mirror add": archiveCommand({
    description:
      "Keeps a read-only copy of a peer's collection under the local name `NAME`, with its description and rules. Needs a running node.",
    operands: ["NAME"],
    options: {
      "--peer ID": { required: "The owner: its node id or name." },
      "--collection THEIRS": "The owner's name for the collection. Default: `NAME`.",
      "--divided": "Divide the files among the holders by the owner's numbers of copies, instead of copying all.",
      "--index-only": "Keep only the captures and texts, and replay from the holders. This cannot change later.",
      "--take-over": "Turn the existing collection `NAME` into the mirror, without copying its files again.",
      ...SETTINGS,
    },
    run: async ({ name, peer, collection = name, divided, indexOnly, takeOver, ...options }, { call, say }) => {
      const { nodeId } = await peerOperand(call, peer);
      const fields = {
        ...givenFields(options),
        divided: String(divided),
        indexOnly: String(indexOnly),
        takeOver: String(takeOver),
      };
      const { status } = await call("mirror-add", changed({ name, peer: nodeId, collection }, fields));
      if (status.message !== undefined) warn(printable(status.message));
      return say(`mirror ${name} added; to follow its copies, run archive-node copies ${name}`);
    },
  }),
  "mirror set": archiveCommand({
    hasPreview: true,
    removesCopies: true,
    description: "Changes the given options of a mirror. An empty value restores the default.",
    operands: ["NAME"],
    options: {
      "--divided BOOLEAN": "`true`: divide the files among the holders.",
      "--suspend BOOLEAN": "`true`: copy no files. Rules and withdrawals still apply.",
      ...SETTINGS,
    },
    run: async ({ name, ...options }, { call, say }) => {
      const { entry } = await call("mirror-show", { name });
      if (entry === undefined)
        throw badUsage(`the mirror ${name} was removed; add it again with archive-node mirror add`);
      // The node derives these from its groups and campaigns.
      const { placed: _placed, participation: _participation, ...setting } = entry.value;
      await call("mirror-set", { rules: {}, ...changed(setting, givenFields(options)) });
      return say(`mirror ${name} changed`);
    },
  }),
  "mirror list": archiveCommand({
    description: "Lists mirrors with their state and size.",
    run: async (_input, { call, show, say, json }) => {
      const rows = (await call("mirror-list", {})).map(({ status, copying }) => ({ ...status, copying }));
      if (json) return show(rows);
      const nameOf = await peerNames(call);
      const table = tableOf(rows, {
        MIRROR: "name",
        STATE: stateOf,
        DARK: (row) => (row.dark ? "yes" : "no"),
        ...columnsOf("files", "bytes"),
        MISSING: (row) => row.copying?.missingFiles,
        PENDING: (row) => row.pending.map(({ kind }) => kind).join(",") || "-",
        COLLECTION: "collection",
        OWNER: (row) => nameOf(row.peer),
      });
      return say(table);
    },
  }),
  "mirror show": archiveCommand({
    description: "Prints the state and options of a mirror, and the changes that wait for consent.",
    operands: ["NAME"],
    run: async ({ name }, { call, show, say, json }) => {
      const { status, entry, copying } = await call("mirror-show", { name });
      if (json) return show({ ...status, copying, settings: entry?.value, managedBy: entry?.owner });
      const nameOf = await peerNames(call);
      const options = Object.entries(entry === undefined ? {} : mirrorFieldsOf(entry.value)).flatMap(
        ([field, text = ""]) =>
          field === "quota" && entry?.owner === "group"
            ? `quota:       ${text}, which the group adjusts within the space that you offer`
            : text.split("\n").map((value) => `option:      ${optionOf(field)} ${value}`),
      );
      const lines = [
        `follows:     ${status.collection} of ${nameOf(status.peer)}`,
        `state:       ${stateOf(status)}${status.message === undefined ? "" : `: ${status.message}`}`,
        `stored:      ${filesText(status.files)}, ${status.bytes} bytes`,
        `copying:     ${copying === undefined ? "-" : copyingText(copying)}`,
        `holders:     ${status.holders.map(({ nodeID }) => nameOf(nodeID)).join(", ") || "-"}`,
        `managed by:  ${entry?.owner ?? "-"}`,
        ...(status.ownFilesIn === undefined ? [] : [`own files:   moved to the collection ${status.ownFilesIn}`]),
        ...options,
        ...status.pending.flatMap(({ id, summary, ...change }) => [
          `waits for consent: ${summary}`,
          ...("restrictedFiles" in change ? change.examples.map((example) => `  - ${example}`) : []),
          ...("replacement" in change ? erasedLines(change.replacement) : []),
          `  archive-node mirror consent ${name} ${id}`,
          `  archive-node mirror decline ${name} ${id}`,
        ]),
        ...(status.declined ?? []).map(({ id, summary }) => `declined:    ${summary} (${id})`),
      ];
      return say(`${lines.map(printable).join("\n")}\n${status.dark ? DARK_NOTE : ""}`);
    },
  }),
  "mirror consent": archiveCommand({
    hasPreview: true,
    removesCopies: true,
    description: "Accepts a change that the owner has made. `ID` is from `mirror show`.",
    operands: ["NAME", "ID"],
    run: changing("mirror-consent", ({ name }) => `the change of ${name} is accepted`),
  }),
  "mirror decline": archiveCommand({
    description:
      "Declines a change that the owner has made, such as a deletion, and tells the owner. You can still consent later.",
    operands: ["NAME", "ID"],
    run: changing("mirror-decline", ({ name }) => `the change of ${name} is declined`),
  }),
  "mirror adopt": archiveCommand({
    description:
      "Makes a mirror whose owner is lost a collection of this archive, with its rules and description. Takedowns that only an unreachable holder knows apply only once it is back and is a partner. An index-only mirror cannot be adopted.",
    operands: ["NAME"],
    run: async ({ name }, { call, say }) => {
      await call("mirror-adopt", { name });
      warn(
        `archive-node: warning: your staff can now read all of ${name}, also what its owner restricted, and the owner's withdrawals no longer reach it`,
      );
      return say(`${name} is now a collection of this archive`);
    },
  }),
  "mirror remove": archiveCommand({
    hasPreview: true,
    removesCopies: true,
    description: "Stops copying. The files stay read-only, and the owner's restrictions still apply to them.",
    operands: ["NAME"],
    options: { "--delete-files": "Also delete the files. This cannot be undone." },
    run: async ({ name, deleteFiles }, { call, say }) => {
      await call("mirror-remove", { name, files: deleteFiles ? "delete" : "keep" });
      return say(`mirror ${name} removed; its files are ${deleteFiles ? "deleted" : "kept"}`);
    },
  }),
};

function changed(mirror: MirrorSetting, fields: MirrorFields): MirrorSetting {
  const result = withMirrorFields(mirror, fields);
  if (!("name" in result))
    throw badUsage(`${result.field === "name" ? "NAME" : optionOf(result.field)}: ${result.problem}`);
  return result;
}

type Copying = NonNullable<OperationResult<"mirror-show">["copying"]>;

function copyingText({ state, reason, missingFiles, filesElsewhere }: Copying): string {
  const cause = reason === undefined ? "" : ` (${reason})`;
  return `${state}${cause}; ${filesText(missingFiles)} missing, ${filesElsewhere} kept by other holders`;
}

function stateOf({ state, suspended, indexOnly, fullText }: MirrorStatus): string {
  const marks = [suspended && "Suspended", indexOnly && "IndexOnly", fullText && `FullText${fullText}`];
  return [state, ...marks.filter(Boolean)].join(",");
}
