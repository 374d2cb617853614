/** The wording that the text and the picture share. Pure. */
import { type FederationMap, isBroken, type MapArchive, type MapCollection, type MapRoute } from "./federation-map.ts";

/** Routes with the same reason, from each of some archives to each of some others. */
export interface Break extends Pick<MapRoute, "state"> {
  readonly title: string;
  /** The message of the first route. */
  readonly message: string;
}

export const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? "" : "s"}`;

export function countsOf(routes: readonly MapRoute[]): string {
  const byState = Object.groupBy(routes, ({ state }) => state);
  const states = ["Connected", "Cut", "Unknown", "Suspended"] as const;
  const counts = states.flatMap((state) => (byState[state] ? `${byState[state].length} ${state.toLowerCase()}` : []));
  return counts.join(", ") || "none";
}

export function summaryOf({ contexts, archives, routes }: FederationMap): string {
  const inside = archives.filter(({ state }) => state !== "Outside").length;
  const unknown = contexts.filter((one) => one.unknown !== undefined).length;
  return [
    `${counted(inside, "archive")} in ${counted(contexts.length - unknown, "context")}`,
    ...(unknown > 0 ? [`${counted(unknown, "context")} unknown`] : []),
    ...(archives.length > inside ? [`${archives.length - inside} outside`] : []),
    `routes: ${countsOf(routes)}`,
  ].join("; ");
}

export function stateText({ state, reason, peers }: MapArchive): string {
  const reach = peers?.total ? `, reaches ${peers.reached} of ${counted(peers.total, "peer")}` : "";
  return `${state}${reason === undefined ? "" : ` (${reason})`}${reach}`;
}

export function safetyText({ safety, fewestCopies }: MapCollection): string {
  return fewestCopies === undefined ? safety : `${safety}, ${fewestCopies} verified`;
}

export class Phrases {
  readonly #map: FederationMap;
  readonly #labels: ReadonlyMap<string, string>;
  readonly #maxNames: number;

  /** @param maxNames - further items of a list are only counted */
  constructor(map: FederationMap, maxNames: number) {
    this.#map = map;
    this.#labels = new Map(map.archives.map(({ id, label }) => [id, label]));
    this.#maxNames = maxNames;
  }

  label(id: string | undefined, absent = "peers without a FederationPeer"): string {
    return this.#labels.get(id ?? "") ?? absent;
  }

  list(items: readonly string[]): string {
    const more = items.length - this.#maxNames;
    return items.slice(0, this.#maxNames).join(", ") + (more > 0 ? ` and ${more} more` : "");
  }

  collection({ name, owner }: MapCollection): string {
    return `${name} of ${this.label(owner, "an unnamed owner")}`;
  }

  copies({ copies }: MapCollection): string {
    return this.list(copies.map(({ at, by, state }) => `${this.label(at)} (${by}, ${state})`)) || "no copy on this map";
  }

  /** Cuts come first. A cut between two clusters is one entry for each direction. */
  breaks(): readonly Break[] {
    const grouped = <T>(items: readonly T[], keyOf: (item: T) => unknown) =>
      [...Map.groupBy(items, (item) => JSON.stringify(keyOf(item))).values()] as [T, ...T[]][];
    const byTarget = grouped(this.#map.routes.filter(isBroken), ({ state, reason, to }) => [state, reason, to]);
    const blocks = grouped(byTarget, (same) => [same[0].state, same[0].reason, same.map(({ from }) => from)]);
    const breaks = blocks.map((block): Break => {
      const { state, reason, message = "" } = block[0][0];
      const from = this.list(block[0].map((route) => this.label(route.from)));
      const to = this.list(block.map(([route]) => this.label(route.to)));
      const count = block.length * block[0].length;
      const title = `${state} (${reason}): from ${from} to ${to}`;
      return { state, title, message: count > 1 ? `first of ${count} routes: ${message}` : message };
    });
    return breaks.toSorted((a, b) => a.state.localeCompare(b.state));
  }
}
