/** The waiting sites of a run by their assignment, from which a member chooses those that it claims. */

import type { PresentNodeId } from "../../../../contract/identity/present-id.ts";
import type { SiteIndex } from "../definitions/site-index.ts";
import type { Member } from "../progress/facts.ts";
import type { Assignment } from "./assignment.ts";

export interface Choice {
  readonly self: PresentNodeId;
  readonly count: number;
  readonly members: readonly Member[];
  /** Sites that are not chosen. */
  readonly except: Pick<ReadonlySet<string>, "has">;
  /** 0 to 1. */
  readonly random: () => number;
}

export class SiteQueues {
  readonly #sites: SiteIndex;
  /** The numbers of the sites. */
  readonly #queues = new Map<Assignment, number[]>();
  /** The position of each site in its queue. */
  readonly #positions: Uint32Array;

  constructor(sites: SiteIndex) {
    this.#sites = sites;
    this.#positions = new Uint32Array(sites.size);
  }

  clear(): void {
    this.#queues.clear();
  }

  add(site: number, assignment: Assignment): void {
    const queue = this.#queues.get(assignment) ?? [];
    if (queue.length === 0) this.#queues.set(assignment, queue);
    this.#positions[site] = queue.push(site) - 1;
  }

  remove(site: number, assignment: Assignment): void {
    const queue = this.#queues.get(assignment) ?? [];
    const position = this.#positions[site] ?? 0;
    const last = queue.pop();
    if (last === undefined || last === site) return;
    queue[position] = last;
    this.#positions[last] = position;
  }

  /**
   * Its own sites come first, beginning with those that the fewest others can take. Then it takes those for which their
   * members have no free capacity. The order within a queue is random, so that two members seldom choose the same site.
   */
  choose({ self, count, members, except, random }: Choice): readonly string[] {
    const queues = [...this.#queues];
    const own = queues.filter(([{ crawler }]) => crawler === self).sort(([a], [b]) => a.able.length - b.able.length);
    const others = queues
      .filter(([{ crawler, able }]) => crawler !== self && able.includes(self))
      .sort(([, a], [, b]) => b.length - a.length);
    const spare = new Map(
      members.map(({ nodeId, capacity, claims }) => [nodeId, Math.min(0, claims.length - capacity)]),
    );
    spare.set(self, 0);
    for (const [{ crawler }, { length }] of queues) spare.set(crawler, (spare.get(crawler) ?? 0) + length);
    const chosen: string[] = [];
    for (const [{ crawler }, queue] of [...own, ...others]) {
      const left = spare.get(crawler) ?? 0;
      const some = this.#sample(queue, Math.min(count - chosen.length, left), except, random);
      spare.set(crawler, left - some.length);
      chosen.push(...some);
    }
    return chosen;
  }

  #sample(queue: readonly number[], count: number, except: Choice["except"], random: () => number): string[] {
    const first = Math.floor(random() * queue.length);
    const some: string[] = [];
    for (let step = 0; step < queue.length && some.length < count; step += 1) {
      const site = this.#sites.nameAt(queue[(first + step) % queue.length] ?? 0);
      if (!except.has(site)) some.push(site);
    }
    return some;
  }
}
