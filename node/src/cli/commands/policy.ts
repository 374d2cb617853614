/** `archive-node policy`: what this node copies from which peer. */

import { setTimeout as delay } from "node:timers/promises";
import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import type { PolicySetting } from "../../contract/settings/policies.ts";
import type { Call, OperationResult } from "../../features/operations.ts";
import { type PolicyFields, policyFieldsOf, withPolicyFields } from "../../model/input/policy-fields.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { archiveCommand, changing, listing } from "../archive-command.ts";
import type { CommandIo } from "../command-io.ts";
import { type Commands, optionOf } from "../declaration.ts";
import { givenFields } from "../option-values.ts";
import { printable } from "../printable.ts";
import { type Columns, columnsOf } from "../table.ts";
import { peerIdsOf, peerOperand } from "./peer-operands.ts";
import { type PolicyRow, PolicyWatch } from "./policy-watch.ts";

const WATCH_MS = 1_000;
const DEFAULT_COLUMNS = 80;

const COLUMNS: Columns<PolicyRow> = {
  POLICY: "name",
  ...columnsOf("peer", "collection", "wanted", "held"),
  MISSING: (row) => missingOf(row),
  // Last, because scripts read the other columns by position.
  "PEER NAME": "peer_name",
};

const SOURCE_COLUMNS: Columns<OperationResult<"copy-source-list">[number]> = {
  ...columnsOf("collection", "source", "access"),
  PARTNERS: ({ access, partners, overruled }) =>
    overruled ? "overruled" : access === "Public" ? "-" : String(partners.length),
  PENDING: ({ pending }) => pending.map(({ kind }) => kind).join() || "-",
  NAME: "name",
};

const POLICY_OPTIONS = {
  "--peer PEER|all...":
    "Name or node id of a peer to copy from. Default: `all`, which skips peers without the role `store`.",
  "--collection NAME...": "Collection to copy. Default: every collection that both archives have.",
  "--exclude NAME...": "Collection that is never copied.",
  "--include-copies BOOLEAN":
    "`true`: also copy the peers' public copies of other archives' files, except those of a blocked archive. Default: `false`, which copies only what the peers collected themselves.",
  "--direction WORD":
    "`Pull` fetches missing files, `Announce` notifies the peers of new ones, `Both` does both. Default: `Pull`.",
  "--interval TIME": "Time between two runs, such as `30s`, `5m` or `1h`. Default: `5m`.",
  "--schedule CRON": "When runs start, such as `30 2 * * *`. Replaces the interval.",
  "--time-zone NAME": "For the schedule and the windows, such as `Europe/Berlin`. Default: `UTC`.",
  "--jitter TIME":
    "Maximum random delay of each run. Default: a tenth of the interval, at most `5m`; none for a schedule.",
  "--window TIMES...":
    "When transfers may begin: `22:00-06:00`, or with days and a bandwidth: `Mon-Fri 22:00-06:00 10Mi`.",
  "--min-copies N":
    "With fewer reachable copies, new ones are made immediately. Default: `2`, or the target or maximum if lower.",
  "--target-copies N":
    "Desired number of copies. If none of the three numbers is set, this archive copies every file. Otherwise the default is `3`, kept between the other two.",
  "--max-copies N": "Surplus copies that policies made are deleted. Default: `5`, or the target if higher.",
  "--bandwidth SIZE": "Bytes per second, such as `10Mi`.",
  "--daily-quota SIZE": "Bytes per UTC day.",
  "--concurrency N": "Concurrent transfers. Default: `6`.",
  "--max-item-size SIZE": "Larger files are skipped.",
  "--verification WORD": "`Digest` checks the file's hash; `Full` also refuses damaged records. Default: `Digest`.",
  "--conflict WORD":
    "Which of two different files keeps a name: `KeepBoth`, `KeepLocal` or `KeepRemote`. Default: `KeepBoth`.",
  "--backoff-min TIME": "First delay after a failure.",
  "--backoff-max TIME": "Longest delay after failures.",
  "--deadline TIME": "A run that takes longer is stopped; the next one resumes it.",
  "--priority N":
    "If several policies cover a collection of a peer, a SyncPolicy wins, then the highest priority, then the oldest policy. Default: `0`.",
  "--mode WORD": "`DryRun` only counts what would be copied. Default: `Enforce`.",
  "--suspend BOOLEAN": "A suspended policy starts no runs, and stops its transfers.",
} as const;

export const COMMANDS: Commands = {
  "policy add": archiveCommand({
    description: "Periodically copies the files that peers offer and this archive lacks.",
    operands: ["NAME"],
    options: POLICY_OPTIONS,
    run: async ({ name, ...options }, { call, say }) => {
      await call("policy-create", policyOf(name, await fieldsOf(call, options)));
      return say(`policy ${name} added`);
    },
  }),
  "policy set": archiveCommand({
    description: "Changes the given options of a policy. An empty value restores the default.",
    operands: ["NAME"],
    options: POLICY_OPTIONS,
    run: async ({ name, ...options }, { call, say }) => {
      const fields = await fieldsOf(call, options);
      // A mistyped value is a usage error, which the node cannot report.
      policyOf(name, fields);
      await call("policy-set", { name, fields });
      return say(`policy ${name} changed`);
    },
  }),
  "policy show": archiveCommand({
    description: "Prints the options of a policy, and who manages it.",
    operands: ["NAME"],
    run: async ({ name }, { call, show }) => {
      const { policy, owner } = await call("policy-show", { name });
      const options = Object.entries(policyFieldsOf(policy)).flatMap(([field, text = ""]) =>
        text.split("\n").map((value) => `${optionOf(field)} ${value}\n`),
      );
      return show({ policy, owner }, `owner: ${owner}\n${options.join("")}`);
    },
  }),
  "policy list": archiveCommand({
    description: "Lists policies, how many of their files are stored, and why others are missing.",
    options: { "--watch": "Show the progress with rate and remaining time, until Ctrl-C." },
    isInterruptible: true,
    run: ({ watch }, io) => (watch ? watchPolicies(io.call, io) : listing("policy-list", COLUMNS)({}, io)),
  }),
  "policy sources": archiveCommand({
    description: "Lists the archives whose files policies have copied, and what they allow for the copies.",
    run: listing("copy-source-list", SOURCE_COLUMNS),
  }),
  "policy overrule": archiveCommand({
    hasPreview: true,
    description:
      "Shows and offers a source's copies as widely as their collection allows. The source is told, and its takedowns still apply.",
    operands: ["COLLECTION", "SOURCE"],
    options: { "--undo": "Apply the source's level and partners again." },
    run: async ({ collection, source, undo }, { call, say }) => {
      const { nodeId, suffix } = await peerOperand(call, source);
      await call("copy-source-overrule", { collection, source: nodeId, undo });
      return say(`${collection} ${undo ? "follows" : "overrules"} the source ${nodeId}${suffix}`);
    },
  }),
  "policy remove": archiveCommand({
    hasPreview: true,
    description: "Removes a policy. Copied files are kept.",
    operands: ["NAME"],
    run: changing("policy-remove", ({ name }) => `policy ${name} removed`),
  }),
};

/** The given options, with node ids in place of the names of peers. */
async function fieldsOf(call: Call, options: Parameters<typeof givenFields>[0]): Promise<Record<string, string>> {
  const fields = givenFields(options);
  const peer = fields["peer"];
  return peer === undefined ? fields : { ...fields, peer: await peerIdsOf(call, peer) };
}

/** Redraws in place until Ctrl-C. */
async function watchPolicies(call: Call, { stdout, signal }: CommandIo): Promise<number> {
  if (stdout.isTTY !== true) throw badUsage("--watch needs a terminal: use --json in scripts");
  const watch = new PolicyWatch();
  for (let drawn = 0; !signal.aborted;) {
    const lines = watch.lines(await call("policy-list", {}), performance.now());
    // Lines are truncated to the terminal width, because a wrapped line would take two rows when the cursor moves back.
    const shown = lines.map((line) => `${printable(line).slice(0, (process.stdout.columns || DEFAULT_COLUMNS) - 1)}\n`);
    stdout.write(`${drawn === 0 ? "" : `\u001b[${drawn}F\u001b[J`}${shown.join("")}`, () => undefined);
    drawn = shown.length;
    await delay(WATCH_MS, undefined, { signal }).catch(() => undefined);
  }
  return EXIT_CODES.ok;
}

/** `3 (2 queued, 1 too-large)`. */
function missingOf({ wanted, held, missing, problem }: PolicyRow): string {
  if (missing.length === 0) return problem ?? (wanted === null ? "not compared yet: see `peer list`" : "0");
  const counts = new Map<string, number>();
  for (const { reason } of missing) counts.set(reason, (counts.get(reason) ?? 0) + 1);
  // The row lists only the first files.
  const total = Math.max(missing.length, (wanted ?? 0) - (held ?? 0));
  const reasons = [...counts].map(([reason, count]) => `${count} ${reason}`);
  const text = `${total} (${[...reasons, ...(total > missing.length ? ["..."] : [])].join(", ")})`;
  return problem === undefined ? text : `${text}; ${problem}`;
}

function policyOf(name: string, fields: PolicyFields): PolicySetting {
  if (name === "" || name.length > 253) throw badUsage("NAME: expected 1 to 253 characters");
  const result = withPolicyFields({ name }, fields);
  if ("name" in result) return result;
  throw badUsage(`${optionOf(result.field)}: expected ${result.expected}`);
}
