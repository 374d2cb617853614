/** Who is to crawl a site. Every member computes the same from the definition and the reports. Pure. */
import type { BlockReason } from "../../../../model/crawls/campaign-view.ts";
import { type Claim, type Member, takesWork } from "../progress/facts.ts";

export interface SiteNeeds {
  readonly site: string;
  /** The version of the definition that its crawler must have approved. */
  readonly approval: number;
  readonly browser: boolean;
  /** The member that a person chose. */
  readonly assignee: string | undefined;
  /** The member that has its queue from earlier in the run. */
  readonly previous: string | undefined;
}

export interface Assignment {
  readonly crawler: string;
  /** The members that may take it when they have nothing else. Sites with the same ones share the array. */
  readonly able: readonly string[];
}

interface Taker extends Pick<Member, "nodeId" | "capacity" | "browser" | "approved"> {
  readonly key: number;
}

interface Group {
  readonly takers: readonly Taker[];
  readonly assignments: readonly Assignment[];
}

/** @returns the assignment for these members, as a function of the site */
export function assignmentAmong(members: readonly Member[]): (needs: SiteNeeds) => Assignment | BlockReason {
  const takers = members
    .filter(takesWork)
    .map((member) => ({ ...member, key: hashOf(member.nodeId) }))
    .sort((one, other) => other.approved - one.approved || (one.nodeId < other.nodeId ? -1 : 1));
  const alone = new Map(takers.map(({ nodeId }) => [nodeId, { crawler: nodeId, able: [nodeId] }]));
  /** By the number of takers that have approved a site. */
  const groups = Array.from({ length: takers.length + 1 }, (_, count) => ({
    any: groupOf(takers.slice(0, count)),
    withBrowser: groupOf(takers.slice(0, count).filter(({ browser }) => browser)),
  }));
  return ({ site, approval, browser, assignee, previous }) => {
    const approving = takers.findLastIndex(({ approved }) => approved >= approval) + 1;
    const group = groups[approving]?.[browser ? "withBrowser" : "any"] ?? groupOf([]);
    const preferred = assignee ?? previous;
    const pinned = group.takers.some(({ nodeId }) => nodeId === preferred) ? alone.get(preferred ?? "") : undefined;
    if (assignee !== undefined) return pinned ?? "assignee";
    return pinned ?? group.assignments[highestOf(group.takers, site)] ?? reasonOf(takers.length, approving);
  };
}

function reasonOf(takers: number, approving: number): BlockReason {
  if (takers === 0) return "participants";
  return approving === 0 ? "approval" : "browser";
}

function groupOf(takers: readonly Taker[]): Group {
  const able = takers.map(({ nodeId }) => nodeId);
  return { takers, assignments: able.map((crawler) => ({ crawler, able })) };
}

/** Weighted rendezvous hashing. SHA-256, as for files, would take seconds for a long list and many members. */
function highestOf(takers: readonly Taker[], site: string): number {
  const siteKey = hashOf(site);
  let [best, highest] = [-1, 0];
  for (const [at, { key, capacity }] of takers.entries()) {
    const score = -capacity / Math.log((mixed(siteKey ^ key) + 0.5) / 2 ** 32);
    if (score > highest) [best, highest] = [at, score];
  }
  return best;
}

/** FNV-1a with 32 bits. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash;
}

/** The finaliser of MurmurHash3. */
function mixed(value: number): number {
  const first = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return (second ^ (second >>> 16)) >>> 0;
}

/**
 * The earliest claim of a site stands. One that is older than another by a whole lease was taken over while its member
 * was silent, and does not count.
 */
export function standingClaim(claims: readonly Claim[], leaseMs: number): Claim | undefined {
  const latestMs = Math.max(...claims.map(({ atMs }) => atMs));
  return claims
    .filter(({ atMs }) => latestMs - atMs < leaseMs)
    .sort((one, other) => one.atMs - other.atMs || (one.crawler < other.crawler ? -1 : 1))[0];
}
