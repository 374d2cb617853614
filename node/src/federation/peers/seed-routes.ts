/** A person configured a seed's address, so it bypasses the address filter for the node that proved its key there. */
import type { Route } from "./routes.ts";

export class SeedRoutes {
  readonly #seeds: () => readonly string[];
  readonly #currentId: (nodeId: string) => string;
  /** By address. */
  readonly #proven = new Map<string, { readonly nodeId: string; readonly route: Route }>();

  constructor(seeds: () => readonly string[], currentId: (nodeId: string) => string) {
    this.#seeds = seeds;
    this.#currentId = currentId;
  }

  /** @returns whether the route is that of a seed */
  proven(nodeId: string, route: Route): boolean {
    const seeds = this.#seeds();
    this.#proven.set(route.endpoint, { nodeId, route });
    for (const address of this.#proven.keys()) if (!seeds.includes(address)) this.#proven.delete(address);
    return this.#proven.has(route.endpoint);
  }

  to(nodeId: string): readonly Route[] {
    return this.#seeds().flatMap((address) => {
      const found = this.#proven.get(address);
      return found !== undefined && this.#currentId(found.nodeId) === nodeId ? found.route : [];
    });
  }
}
