/** Gathers what this archive knows by itself about the safety of its collections and mirrors. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import { hasPartedOwner } from "../../../archive/lifecycle/stored-mirror.ts";
import type { AdminStatus } from "../../../contract/admin/admin-api.ts";
import type { PresentId } from "../../../contract/identity/present-id.ts";
import type { Actor } from "../../../contract/reports/collection-safety.ts";
import type { CopySummary } from "../../../contract/reports/copy-map.ts";
import type { CopyMapService } from "../../../federation/copy-map/copy-map-service.ts";
import { isDeletedByOwner } from "../../../federation/mirrors/follow/mirror-condition.ts";
import type { Holders } from "../../../federation/mirrors/owner/holders.ts";
import type { CollectionRecords } from "../../../federation/mirrors/records/interfaces.ts";
import { lacksCopies } from "../../../model/collections/read-safety.ts";
import { LastArrivals, usableBackupMs } from "./backup-coverage.ts";
import type { Obstacle, SafetyFacts } from "./safety.ts";
import { sharedReading } from "./shared-reading.ts";
import { StallClock } from "./stall-clock.ts";

export interface LocalFacts extends SafetyFacts {
  readonly summary: CopySummary;
  /** It is a mirror whose owner is a partner and responds. */
  readonly followsOwner?: boolean;
}

interface LocalFactsParts {
  readonly copyMap: Pick<CopyMapService, "summaries" | "subscribe" | "keepersOf">;
  readonly holders: Pick<Holders, "full" | "behind">;
  readonly services: Pick<ArchiveServices, "blobs" | "mirrorStates" | "settings">;
  readonly config: { readonly backup?: { readonly includeInPlace?: boolean | undefined } | undefined };
  readonly records: Pick<CollectionRecords, "get">;
  readonly buckets: { readonly isUnconfirmed: () => boolean; readonly status: () => Pick<AdminStatus, "backup"> };
  readonly presentId: PresentId;
  readonly nameOf: (nodeId: string) => string;
}

export class LocalFactsReader {
  readonly #parts: LocalFactsParts;
  readonly #clock = new StallClock();
  readonly #arrivals: LastArrivals;

  constructor(parts: LocalFactsParts) {
    this.#parts = parts;
    this.#arrivals = new LastArrivals(parts.services.blobs);
    // The time must run while nobody looks.
    parts.copyMap.subscribe((summaries) => {
      for (const summary of summaries) {
        this.#stalledMs(summary);
        void this.load(summary);
      }
      const names = new Set(summaries.map(({ collection }) => collection));
      this.#clock.keepOnly(names);
      this.#arrivals.keepOnly(names);
    });
  }

  /** By the name of the collection. */
  readonly all = sharedReading(
    (): ReadonlyMap<string, LocalFacts> =>
      new Map(this.#parts.copyMap.summaries().map((summary) => [summary.collection, this.of(summary)])),
  );

  /** Reads what `of` needs from the catalog. Until then, no backup counts. It never rejects. */
  async load(summary: CopySummary): Promise<void> {
    if (this.#parts.config.backup !== undefined) await this.#arrivals.load(summary);
  }

  of(summary: CopySummary): LocalFacts {
    const { collection, isMirror, filesDamaged = 0 } = summary;
    const { isUnconfirmed, backupMs, leftOut } = this.#ofArchive();
    return {
      summary,
      isUnconfirmed,
      hasCurrentBackup: backupMs !== undefined && !leftOut.has(collection) && this.#arrivals.msOf(summary) < backupMs,
      copies: copiesIn(summary),
      isDamaged: filesDamaged > 0,
      obstacle: lacksCopies(summary) ? this.#obstacleOf(summary) : undefined,
      stalledMs: this.#stalledMs(summary),
      ...(isMirror ? this.#ofMirror(summary) : { takedown: this.#takedownOf(collection) }),
    };
  }

  readonly #ofArchive = sharedReading(() => {
    const { buckets, services, config } = this.#parts;
    const { backup } = buckets.status();
    const sources = config.backup?.includeInPlace && !backup?.leftAtSources ? [] : services.settings.list("sources");
    const leftOut = new Set(sources.flatMap(({ collection, inPlace }) => (inPlace ? collection : [])));
    return { isUnconfirmed: buckets.isUnconfirmed(), backupMs: usableBackupMs(backup, Date.now()), leftOut };
  });

  #stalledMs(summary: CopySummary): number {
    const { collection, files, filesAtRisk = 0, holders } = summary;
    // A holder that comes and goes changes the count, which is no progress.
    if (files === undefined || (lacksCopies(summary) && awaitedHolder(summary) !== undefined)) return 0;
    const shortage = lacksCopies(summary) ? { holders: String(holders), progress: files - filesAtRisk } : undefined;
    return this.#clock.observe(collection, shortage, performance.now());
  }

  #obstacleOf(summary: CopySummary): Obstacle | undefined {
    const { collection, isMirror, minCopies = 1, holders = 0, absentHolders = [] } = summary;
    if (summary.state === "Unattainable") return { cause: "too-few-holders" };
    const spare = holders - absentHolders.length - minCopies;
    const absent = awaitedHolder(summary);
    if (absent !== undefined)
      return {
        cause: absent.state === "unproven" ? "audits-failed" : "unreachable",
        actor: this.#actor(absent.nodeId),
      };
    if (summary.filesUnavailable !== undefined) return { cause: "no-verified-copy" };
    const full = isMirror ? [] : this.#parts.holders.full(collection);
    return full[0] && full.length > spare ? { cause: "no-space", actor: this.#actor(full[0].nodeId) } : undefined;
  }

  #ofMirror({ collection, absentHolders = [] }: CopySummary): Pick<LocalFacts, "isDeleted" | "followsOwner"> {
    const { services, records, presentId } = this.#parts;
    const mirror = services.mirrorStates.all.get(collection);
    if (mirror === undefined) return {};
    const stored = records.get({ owner: mirror.owner, collection: mirror.collection });
    return {
      isDeleted: isDeletedByOwner(stored),
      followsOwner: !hasPartedOwner(mirror) && absentHolders.every(({ nodeId }) => nodeId !== presentId(mirror.owner)),
    };
  }

  /** An archive that has deleted its mirror, or is no longer a partner, will never confirm anything. */
  #takedownOf(collection: string): SafetyFacts["takedown"] {
    const { holders, copyMap } = this.#parts;
    const first = holders.behind(collection).find(({ nodeId }) => copyMap.keepersOf(collection).includes(nodeId));
    return first && { holder: this.#actor(first.nodeId), unconfirmedMs: Date.now() - first.sinceMs };
  }

  #actor(nodeId: string): Actor {
    return { nodeId, name: this.#parts.nameOf(nodeId) };
  }
}

/** An absent holder without which some file cannot get its copies. */
function awaitedHolder({ minCopies = 1, holders = 0, fewestCopies, absentHolders = [] }: CopySummary) {
  return holders - absentHolders.length < minCopies || fewestCopies === 0 ? absentHolders[0] : undefined;
}

function copiesIn(summary: CopySummary): SafetyFacts["copies"] {
  const { files, holders = 0, fewestCopies = holders } = summary;
  if (lacksCopies(summary)) return "too-few";
  if (files === undefined) return "unknown";
  return fewestCopies > 1 ? "enough" : "single";
}
