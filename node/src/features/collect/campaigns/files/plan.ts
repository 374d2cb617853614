/** Decides which of the reported files of a campaign this archive fetches, and from whom. Pure. */

import type { PresentNodeId } from "../../../../contract/identity/present-id.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";
import type { CampaignFile } from "../progress/campaign-files.ts";

export interface Division {
  readonly self: PresentNodeId;
  readonly owner: string;
  /** The owner and the invited archives. */
  readonly members: readonly string[];
  readonly live: readonly string[];
  /** The members that may keep second copies for a crawler, the first choice first. */
  readonly keepersFor: (crawler: string) => readonly string[];
}

export interface WantedFile {
  readonly file: CampaignFile;
  /** The most promising first. */
  readonly sources: readonly string[];
  /** Time for the archives that are asked to keep it before this one. */
  readonly waitMs: number;
}

/** Files contain more than the bytes received: requests, headers of records, and the texts of rendered pages. */
const ALLOWANCE = { factor: 2, extraBytes: 64 * 1024 ** 2 };
/** Each file counts as at least this, so that the allowance also limits their number. */
const MIN_FILE_BYTES = 16 * 1024;
const KEEPER_WAIT = { baseMs: 30_000, bytesPerMs: 1_000 };

/**
 * Splits off the files by which a crawler exceeds the campaign's limit in a run.
 *
 * @param files - those of each crawler in the order of its reports
 */
export function withinAllowance(
  files: readonly CampaignFile[],
  limitBytes: number,
): { readonly allowed: readonly CampaignFile[]; readonly excess: readonly CampaignFile[] } {
  const allowance = limitBytes * ALLOWANCE.factor + ALLOWANCE.extraBytes;
  const used = new Map<string, number>();
  const { allowed = [], excess = [] } = Object.groupBy(files, ({ crawler, run, size }) => {
    const key = `${crawler} ${run}`;
    const total = (used.get(key) ?? 0) + Math.max(size, MIN_FILE_BYTES);
    used.set(key, total);
    return total <= allowance ? "allowed" : "excess";
  });
  return { allowed, excess };
}

/** The bytes of other archives' files that this archive fetches of one run. */
export function copyLimitOf(campaign: HeldCampaign): number {
  if (campaign.role === "owner") return Number.POSITIVE_INFINITY;
  // The limit of the campaign may be one that this archive has not approved.
  if (campaign.approved < campaign.definition.terms_since) return 0;
  const { keepAll, limits } = campaign.participation;
  return (keepAll === true ? undefined : limits?.bytes) ?? Number.POSITIVE_INFINITY;
}

/**
 * Those of the wanted files that fit into this archive's own limit in their run.
 *
 * @param copies - the files of other crawlers that it has
 */
export function withinOwnLimit(
  wanted: readonly CampaignFile[],
  copies: readonly CampaignFile[],
  limitBytes: number,
): ReadonlySet<CampaignFile> {
  const used = new Map<number, number>();
  const totalWith = ({ run, size }: CampaignFile) => (used.get(run) ?? 0) + Math.max(size, MIN_FILE_BYTES);
  for (const file of copies) used.set(file.run, totalWith(file));
  const fitting = new Set<CampaignFile>();
  for (const file of wanted) {
    if (totalWith(file) > limitBytes) continue;
    used.set(file.run, totalWith(file));
    fitting.add(file);
  }
  return fitting;
}

/**
 * The owner wants every file. While it is away, another participant wants those that only their crawler has.
 *
 * @param files - those that this archive lacks
 */
export function wantedFiles(files: readonly CampaignFile[], division: Division): readonly WantedFile[] {
  const { self, owner, live, keepersFor } = division;
  if (self === owner) return files.map((file) => ({ file, sources: sourcesOf(file, division), waitMs: 0 }));
  if (live.includes(owner)) return [];
  const alone = files.filter(({ crawler, holders }) => crawler !== owner && holders.every((id) => id === crawler));
  return [...Map.groupBy(alone, ({ crawler }) => crawler)].flatMap(([crawler, own]) => {
    const rank = keepersFor(crawler)
      .filter((id) => id !== crawler && (id === self || live.includes(id)))
      .indexOf(self);
    if (rank < 0) return [];
    return own.map((file) => {
      const waitMs = rank * (KEEPER_WAIT.baseMs + Math.ceil(file.size / KEEPER_WAIT.bytesPerMs));
      return { file, sources: sourcesOf(file, division), waitMs };
    });
  });
}

/** Anyone can claim to hold a file, so the owner and the crawler come first. Those that are away come last. */
export function sourcesOf(
  { crawler, holders }: CampaignFile,
  { self, owner, members, live }: Omit<Division, "keepersFor">,
): readonly string[] {
  const having = new Set([...holders.filter((id) => id === owner), crawler, ...holders]);
  const able = [...having].filter((id) => id !== self && members.includes(id));
  return able.toSorted((one, other) => Number(live.includes(other)) - Number(live.includes(one)));
}
