/** The bytes of each collection, and the share of its quota that they use, for pollers. */
import { untilAborted } from "../../platform/lifecycle/unless-aborted.ts";
import type { CatalogTotals } from "../catalog/calls.ts";
import type { Room } from "../ingest/room.ts";
import type { SettingsView } from "../settings/settings.ts";

export interface CollectionSize {
  readonly name: string;
  readonly isPublic: boolean;
  readonly bytes: number;
  /** 1 at the quota. Absent without one, and if a group sets it, because that follows the size. */
  readonly quotaUsed: number | undefined;
}

interface SizeParts {
  readonly settings: Pick<SettingsView, "get" | "list">;
  readonly room: Pick<Room, "quotaOf" | "quotaLeft">;
  readonly totals: () => Promise<readonly CatalogTotals[]>;
  /** Resolves when a file is next added or removed. */
  readonly nextChange: () => Promise<void>;
  readonly isOpen: () => boolean;
}

const WAIT_MS = 2_000;

/**
 * It reads nothing while nothing changes, so that the threads of the catalog can end.
 *
 * @returns a function that never rejects. Its list is empty while the sizes are not known.
 */
export function polledSizes({ settings, room, totals, nextChange, isOpen }: SizeParts) {
  let counted: { readonly of: readonly unknown[]; readonly bytes: Promise<Map<string, Counted>> } | undefined;
  const count = async () => {
    const sizes = new Map((await totals()).map(({ collection, bytes }) => [collection, bytes]));
    const found = new Map<string, Counted>();
    for (const { name } of settings.list("collections")) {
      const quota = settings.get("mirrors", name)?.value.placed === undefined ? room.quotaOf(name) : undefined;
      const hasQuota = quota !== undefined && Number.isFinite(quota);
      const quotaUsed = hasQuota ? shareOf(quota - (await room.quotaLeft(name)), quota) : undefined;
      found.set(name, { bytes: sizes.get(name) ?? 0, quotaUsed });
    }
    return found;
  };
  return async (): Promise<readonly CollectionSize[]> => {
    if (!isOpen()) return [];
    const of = [nextChange(), settings.list("collections"), settings.list("mirrors")];
    if (counted === undefined || counted.of.some((one, index) => one !== of[index])) counted = { of, bytes: count() };
    const found = await untilAborted(counted.bytes, AbortSignal.timeout(WAIT_MS)).catch(() => {
      counted = undefined;
    });
    // The access is read last, because a collection may have been restricted meanwhile.
    return settings.list("collections").flatMap(({ name, access }) => {
      const size = found?.get(name);
      return size === undefined ? [] : { name, isPublic: access === "Public", ...size };
    });
  };
}

type Counted = Pick<CollectionSize, "bytes" | "quotaUsed">;

const shareOf = (bytes: number, quota: number): number => (quota === 0 ? 1 : bytes / quota);
