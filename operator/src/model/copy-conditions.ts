/**
 * The conditions about copies and consent that ArchiveNodes and SyncPolicies share. Messages have no numbers of files,
 * so they stay the same while files arrive. Pure.
 */
import type { Condition } from "@archivestream/crds";
import type { CopyState, CopySummary, MirrorReport } from "@archivestream/node/contract";
import type { Verdict } from "./kstatus.ts";

/** A report, with the name of the ArchiveNode that made it. */
export type At<T> = T & { readonly node: string };

const NAMED = 3;
/** Most severe first. */
const SEVERITY = ["Unattainable", "TooFew", "Unknown", "Copying", "Unverified", "Enough"] as const;

/** Earlier releases report only the count. */
const reasonOf = ({ state, safety }: CopySummary): CopyState | "Copying" =>
  safety?.state === "copying" && state !== "Enough" ? "Copying" : state;

function shortageText({ collection, minCopies, safety }: CopySummary): string {
  if (safety?.state === "damaged") return `files of ${collection} have no intact copy`;
  // Quoted, because peers choose their names.
  const actor = safety?.actor ? `: ${JSON.stringify(safety.actor.name.slice(0, 100))}` : "";
  const cause = safety ? ` (${safety.cause ?? safety.state}${actor})` : "";
  return `files of ${collection} have fewer than ${minCopies} verified copies${cause}`;
}

/** @returns undefined if none of the collections has a number of copies */
export function copiesVerdict(summaries: readonly At<CopySummary>[]): Verdict<"CopiesSufficient"> | undefined {
  const type = "CopiesSufficient";
  const wanting = summaries.filter(({ minCopies, safety }) => minCopies !== undefined && safety?.cause !== "deleted");
  const state = SEVERITY.find((one) => wanting.some((summary) => reasonOf(summary) === one));
  const worst = wanting.filter((one) => reasonOf(one) === state);
  const [first] = worst;
  if (first === undefined) return undefined;
  const see = `see kubectl archive copies ${first.node} ${first.collection}`;
  const names = listed(worst.map(({ collection }) => collection));
  if (state === "Unattainable") {
    const facts = worst.map((one) => `${one.collection} needs ${one.minCopies} copies, but ${holdersText(one)}`);
    const message = `${listed(facts)}; add holders or lower minCopies, and ${see}`;
    return { type, status: "False", reason: state, message };
  }
  if (state === "TooFew") {
    const facts = worst.map(shortageText);
    return { type, status: "False", reason: state, message: `${listed(facts)}; ${see}` };
  }
  if (state === "Copying")
    return { type, status: "Unknown", reason: state, message: `copies of ${names} are being made` };
  if (state === "Unknown")
    return { type, status: "Unknown", reason: "Pending", message: `the copies of ${names} are being counted` };
  if (state === "Unverified") {
    const message = `${names} has enough copies only with those of earlier releases, which report no verification; ${see}`;
    return { type, status: "Unknown", reason: state, message };
  }
  return { type, status: "True", reason: "Enough", message: `every file of ${names} has enough verified copies` };
}

function holdersText({ holders = 0 }: CopySummary): string {
  return holders === 1 ? "only one archive holds it" : `only ${holders} archives hold it`;
}

/** @returns undefined if nothing awaits consent */
export function consentVerdict(mirrors: readonly At<MirrorReport>[]): Verdict<"ConsentPending"> | undefined {
  const changes = mirrors.flatMap(({ node, name, pending }) =>
    pending.map(({ id, summary, mayBeLost }) =>
      mayBeLost
        ? `the owner of ${name} lacks restrictions that stay in force here; it takes them back once it can reach this archive`
        : `the owner of ${name} wants to ${summary}; to accept: kubectl archive mirror ${node} consent ${name} ${id}`,
    ),
  );
  if (changes.length === 0) return undefined;
  return { type: "ConsentPending", status: "True", reason: "OwnerChanged", message: listed(changes, "; ") };
}

/** For the time until pods have reported, as after a restart of the operator. */
export function keptIfStored<T extends string>(types: readonly T[], stored: readonly Condition[] = []) {
  return types.filter((type) => stored.some((one) => one.type === type)).map((type) => ({ type, keep: awaited(type) }));
}

export function awaited<T extends string>(type: T): Verdict<T> {
  return { type, status: "Unknown", reason: "Pending", message: "waiting for the primary to report" };
}

/** The first few, without repetitions. */
export function listed(items: readonly string[], separator = ", "): string {
  const unique = [...new Set(items)];
  const more = unique.length > NAMED ? `${separator}and ${unique.length - NAMED} more` : "";
  return `${unique.slice(0, NAMED).join(separator)}${more}`;
}
