/** `archive-node policy`: what this node copies from which peer. */
import { setTimeout as delay } from "node:timers/promises";
import { EXIT_CODES } from "../contract/exit-codes.ts";
import type { PolicySetting } from "../contract/settings/policies.ts";
import { type PolicyFields, policyFieldsOf, withPolicyFields } from "../contract/settings/policy-fields.ts";
import { badUsage } from "../platform/config/errors.ts";
import type { PolicyRow } from "../start/control/reports.ts";
import { type CommandIo, print } from "./command-io.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { optionOf } from "./declarations/declaration.ts";
import { givenFields } from "./peer.ts";
import { peerIdsOf } from "./peer-operands.ts";
import { PolicyWatch } from "./policy-watch.ts";
import { tableOf } from "./table.ts";

const WATCH_MS = 1_000;
const DEFAULT_COLUMNS = 80;

const COLUMNS: Readonly<Record<string, (row: PolicyRow) => string>> = {
  POLICY: (row) => row.name,
  PEER: (row) => row.peer,
  COLLECTION: (row) => row.collection,
  WANTED: (row) => String(row.wanted ?? "-"),
  HELD: (row) => String(row.held ?? "-"),
  MISSING: (row) => missingOf(row),
  // Last, because scripts read the other columns by position.
  "PEER NAME": (row) => row.peer_name ?? "-",
};

export async function policyAdd({ data, name, ...options }: Input<"policy add">): Promise<number> {
  const dataDir = dataFolderOf(data);
  await commandOn(dataDir, "policy-create", policyOf(name, await fieldsOf(dataDir, options)));
  process.stdout.write(`policy ${name} added\n`);
  return EXIT_CODES.ok;
}

export async function policySet({ data, name, ...options }: Input<"policy set">): Promise<number> {
  const dataDir = dataFolderOf(data);
  const fields = await fieldsOf(dataDir, options);
  // A mistyped value is a usage error, which the node cannot report.
  policyOf(name, fields);
  await commandOn(dataDir, "policy-set", { name, fields });
  process.stdout.write(`policy ${name} changed\n`);
  return EXIT_CODES.ok;
}

export async function policyShow({ data, name, json }: Input<"policy show">): Promise<number> {
  const { policy, owner } = await commandOn(dataFolderOf(data), "policy-show", { name });
  const options = Object.entries(policyFieldsOf(policy)).flatMap(([field, text = ""]) =>
    text.split("\n").map((value) => `${optionOf(field)} ${value}\n`),
  );
  process.stdout.write(json ? `${JSON.stringify({ policy, owner })}\n` : `owner: ${owner}\n${options.join("")}`);
  return EXIT_CODES.ok;
}

export async function policyList({ data, json, watch }: Input<"policy list">, io: CommandIo): Promise<number> {
  const dataDir = dataFolderOf(data);
  if (watch) return watchPolicies(dataDir, io);
  const rows = await commandOn(dataDir, "policy-list", {});
  await print(io.stdout, json ? `${JSON.stringify(rows)}\n` : tableOf(rows, COLUMNS));
  return EXIT_CODES.ok;
}

/** The given options, with node ids in place of the names of peers. */
async function fieldsOf(dataDir: string, options: Parameters<typeof givenFields>[0]): Promise<Record<string, string>> {
  const fields = givenFields(options);
  const peer = fields["peer"];
  return peer === undefined ? fields : { ...fields, peer: await peerIdsOf(dataDir, peer) };
}

/** Redraws in place until Ctrl-C. */
async function watchPolicies(dataDir: string, { stdout, signal }: CommandIo): Promise<number> {
  if (stdout.isTTY !== true) throw badUsage("--watch needs a terminal: use --json in scripts");
  const watch = new PolicyWatch();
  for (let drawn = 0; !signal.aborted; ) {
    const lines = watch.lines(await commandOn(dataDir, "policy-list", {}), performance.now());
    // Lines are truncated to the terminal width, because a wrapped line would take two rows when the cursor moves back.
    const shown = lines.map((line) => `${line.slice(0, (process.stdout.columns || DEFAULT_COLUMNS) - 1)}\n`);
    await print(stdout, `${drawn === 0 ? "" : `\u001b[${drawn}F\u001b[J`}${shown.join("")}`);
    drawn = shown.length;
    await delay(WATCH_MS, undefined, { signal }).catch(() => undefined);
  }
  return EXIT_CODES.ok;
}

export async function policyRemove({ data, name }: Input<"policy remove">): Promise<number> {
  await commandOn(dataFolderOf(data), "policy-remove", { name });
  process.stdout.write(`policy ${name} removed\n`);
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
