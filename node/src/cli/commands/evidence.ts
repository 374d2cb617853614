/** `archive-node evidence`: shows who vouches for a capture, and checks downloaded evidence. */
import { access } from "node:fs/promises";
import { messageOf } from "../../contract/coded-error.ts";
import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import { isSha256Hex } from "../../contract/cryptography/sha256-hex.ts";
import type { CaptureFacts, HolderFacts } from "../../features/read/attestations/schemas.ts";
import { wholeSeconds } from "../../model/whole-seconds.ts";
import { badUsage } from "../../platform/config/errors.ts";
import type { CheckedEvidence } from "../../protocol/evidence.ts";
import { archiveCommand } from "../archive-command.ts";
import { type Commands, command, JSON_OUTPUT } from "../declaration.ts";
import { given } from "../option-values.ts";
import { printable } from "../printable.ts";

export const COMMANDS: Commands = {
  "evidence show": archiveCommand({
    description: "Shows what the file, this archive and the holders say about a capture. Needs a running node.",
    operands: ["URL"],
    options: {
      "--collection NAME": "The collection of the page. Default: any.",
      "--time TIME": "The capture nearest to this time, such as `2014-05-31`. Default: the newest.",
    },
    run: async ({ url, collection, time }, { call, show }) => {
      const facts = await call("evidence-show", { url, ...given({ collection, time }) });
      return show(facts, textOf(factLines(facts)));
    },
  }),
  "evidence check": command({
    description: "Checks downloaded evidence, as a ZIP file or an unpacked folder, without a node or a network.",
    operands: ["FILE"],
    options: { "--node-id ID...": "An archive that must have attested the capture.", ...JSON_OUTPUT },
    isInterruptible: true,
    run: async ({ file, nodeId }, { show, signal }) => {
      const nodeIds = nodeId.map((id) => id.trim().toLowerCase());
      const malformed = nodeIds.find((id) => !isSha256Hex(id));
      if (malformed !== undefined) throw badUsage(`--node-id needs all 64 hexadecimal digits, not "${malformed}"`);
      await access(file).catch((error: unknown) => {
        throw badUsage(`cannot read ${file}: ${messageOf(error)}`);
      });
      const checked = await check(file, nodeIds, signal);
      const isValid = !("refused" in checked);
      const note = "Anyone can create an identity: get the holders' node ids from them, and pass each with --node-id.";
      const text = textOf(checkLines(checked, nodeIds));
      await show({ valid: isValid, ...checked }, text, isValid && nodeIds.length === 0 && note);
      return isValid ? EXIT_CODES.ok : EXIT_CODES.damaged;
    },
  }),
};

const textOf = (lines: readonly string[]): string => lines.map((line) => `${printable(line)}\n`).join("");

async function check(file: string, nodeIds: readonly string[], signal: AbortSignal): Promise<CheckedEvidence> {
  const [{ readEvidence }, { checkEvidence }] = await Promise.all([
    import("../read-evidence.ts"),
    import("../../protocol/evidence.ts"),
  ]);
  try {
    return checkEvidence(await readEvidence(file, signal), nodeIds);
  } catch (error) {
    signal.throwIfAborted();
    return { refused: `it cannot be read as evidence: ${messageOf(error)}` };
  }
}

function checkLines(checked: CheckedEvidence, nodeIds: readonly string[]): readonly string[] {
  if ("refused" in checked) return [`not valid: ${checked.refused}`];
  const [issued] = checked.attestations;
  const signer = (nodeId: string) => (nodeIds.includes(nodeId) ? nodeId : `${nodeId} (not one of your node ids)`);
  return [
    "valid signatures",
    `url: ${issued.url}`,
    `claimed time: ${issued.timestamp} UTC`,
    `status: ${issued.status}`,
    ...(issued.content_type === "" ? [] : [`type: ${issued.content_type}`]),
    ...(issued.content_encoding === "" ? [] : [`encoding: ${issued.content_encoding}`]),
    ...(issued.location === "" ? [] : [`redirect target: ${issued.location}`]),
    `sha256: ${issued.sha256}`,
    ...checked.attestations.map(
      (one) => `held since ${wholeSeconds(new Date(one.held_since))} by ${signer(one.node_id)}`,
    ),
    `summary by ${signer(issued.node_id)}`,
  ];
}

const ARRIVALS: Readonly<Record<CaptureFacts["arrival"], string>> = {
  crawl: "crawled by this archive",
  upload: "uploaded",
  source: "imported from a source",
  peer: "copied from a partner",
  "other-archive": "copied from another web archive",
  restore: "restored from another archive's backup",
  unknown: "not recorded",
};

const STATES: Readonly<Record<HolderFacts["state"], string>> = {
  same: "holds the same content",
  different: "does not attest this content",
  missing: "has no copy",
  unreadable: "could not check its copy",
  unable: "cannot attest until it is upgraded",
  silent: "sent no valid response in time",
};

function holderLine({ name = "another archive", state, since, otherSince, hasVariant }: HolderFacts): string {
  const notes = [
    since ? `${STATES[state]} since ${since}` : STATES[state],
    ...(otherSince ? [`WARNING: has held other content since ${otherSince}`] : []),
    ...(hasVariant ? ["also holds other content for this second"] : []),
  ];
  return `${name}: ${notes.join("; ")}`;
}

function factLines({
  status,
  location,
  url,
  timestamp,
  software,
  sha256,
  arrival,
  from,
  since,
  holders,
  gap,
}: CaptureFacts): readonly string[] {
  return [
    `url: ${url}`,
    `claimed time: ${timestamp} UTC`,
    `status: ${status}${location === "" ? "" : `, redirect target: ${location}`}`,
    `claimed software: ${software ?? "none"}`,
    `sha256: ${sha256}`,
    `origin: ${ARRIVALS[arrival]}${from ? ` (${from})` : ""}`,
    `held here since: ${since}`,
    ...(holders.length === 0 ? ["no holder can be asked"] : holders.map(holderLine)),
    ...(gap ? [`WARNING: ${Math.abs(gap.days)} days lie between the claimed time and ${gap.until}`] : []),
  ];
}
