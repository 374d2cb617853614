/**
 * Keeps the last status of each member, and counts for how long it has been away. Both are in a cache file: without it, a
 * grace period starts again.
 */
import { isDeepStrictEqual } from "node:util";
import Type, { type Static } from "typebox";
import type { PresentId } from "../../../contract/identity/present-id.ts";
import { readIfExists, writeDurably } from "../../../platform/files/durable-file.ts";
import { lazyValidator } from "../../../platform/lazy-validator.ts";
import { background, type Timer } from "../../../platform/scheduling/background.ts";
import { type MemberStatus, MemberStatusSchema } from "../../../protocol/group-status.ts";
import type { HeldGroup, MemberStatuses, Presence } from "../interfaces.ts";

const SavedSchema = Type.Object({
  /** The id of the group. */
  group: Type.String(),
  member: Type.String(),
  status: Type.Optional(MemberStatusSchema),
  away: Type.Optional(Type.Object({ sinceMs: Type.Number(), countedMs: Type.Number() })),
});
const isSaved = lazyValidator(Type.Array(SavedSchema));

interface Heard extends Static<typeof SavedSchema> {
  /** Of the last request since the start. `silent`: it responded, but not with a status. */
  outcome?: "status" | "silent" | "unreachable";
  presence?: Presence;
}

interface HeardParts {
  readonly file: string;
  readonly presentId: PresentId;
  readonly failed: (error: unknown) => void;
}

const UNKNOWN: Presence = { health: "unknown" };
const SAVE_MS = { change: 60_000, countedTime: 3_600_000 } as const;

export class HeardStatuses implements MemberStatuses {
  readonly #parts: HeardParts;
  /** By the id of the group, and the member. */
  #heard = new Map<string, Heard>();
  #groups: ReadonlyMap<string, HeldGroup> = new Map();
  readonly #listeners = new Set<() => void>();
  /** The members whose time away is being counted, and since when. */
  #counting: { readonly members: readonly Heard[]; readonly sinceMs: number } = { members: [], sinceMs: 0 };
  #nextCount: Timer | undefined;
  #nextSave: (Timer & { readonly dueMs: number }) | undefined;
  #saving: Promise<void> = Promise.resolve();

  constructor(parts: HeardParts) {
    this.#parts = parts;
  }

  readonly of = (group: string, member: string): MemberStatus | undefined => this.#get(group, member)?.status;

  readonly presenceOf = (group: string, member: string): Presence => this.#get(group, member)?.presence ?? UNKNOWN;

  readonly onChange = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  };

  async load(): Promise<void> {
    try {
      const saved: unknown = JSON.parse((await readIfExists(this.#parts.file)) ?? "[]");
      if (isSaved(saved)) this.#heard = new Map(saved.map((one) => [keyOf(one.group, one.member), one]));
    } catch (error) {
      this.#parts.failed(error);
    }
  }

  async stop(): Promise<void> {
    for (const heard of this.#heard.values()) delete heard.outcome;
    this.#count();
    if (this.#nextSave !== undefined) this.#save();
    await this.#saving;
  }

  /** Forgets the members that are gone. A member that has changed its key keeps what is known of it. */
  setGroups(groups: readonly HeldGroup[]): void {
    const known = new Map([...this.#heard.values()].map((one) => [this.#presentKey(one), one]));
    this.#groups = new Map(groups.map((group) => [group.setting.name, group]));
    const next = new Map<string, Heard>();
    for (const { id: group, state, members } of groups) {
      if (group === undefined) continue;
      for (const { nodeId: member, isBlocked } of members) {
        const heard = Object.assign(known.get(keyOf(group, member)) ?? { group }, { member }) as Heard;
        // They are not asked.
        if (isBlocked || state === "Removed" || state === "Left") delete heard.outcome;
        next.set(keyOf(group, member), heard);
      }
    }
    if ([...known.keys()].some((key) => !next.has(key))) this.#saveIn(SAVE_MS.change);
    this.#heard = next;
    if (this.#count()) this.#notify();
  }

  /** @param group - its id @param result - of a request for the status */
  note(group: string, member: string, result: MemberStatus | "silent" | "unreachable"): void {
    const heard = this.#heard.get(keyOf(group, member));
    if (heard === undefined) return;
    const hasStatus = typeof result !== "string";
    const isNew = hasStatus && !isDeepStrictEqual(heard.status, result);
    if (isNew || hasStatus === (heard.away !== undefined)) this.#saveIn(SAVE_MS.change);
    if (isNew) heard.status = result;
    if (hasStatus) delete heard.away;
    else heard.away ??= { sinceMs: Date.now(), countedMs: 0 };
    heard.outcome = hasStatus ? "status" : result;
    if (this.#count() || isNew) this.#notify();
  }

  /** Adds the time since the last call, and plans the next one. @returns whether a presence has changed */
  #count(): boolean {
    const nowMs = performance.now();
    for (const { away } of this.#counting.members) if (away) away.countedMs += nowMs - this.#counting.sinceMs;
    if (this.#counting.members.length > 0) this.#saveIn(SAVE_MS.countedTime);
    // If nobody responds, it is probably this archive that is cut off. With one other member, nothing can tell.
    const isOnline = [...this.#heard.values()].some(({ outcome }) => outcome === "status" || outcome === "silent");
    const all = [...this.#groups.values()].flatMap(({ setting, members, graceSeconds }) =>
      members.flatMap(({ nodeId, isRemoved }) => {
        const heard = this.#get(setting.name, nodeId);
        const leftMs = graceSeconds * 1_000 - (heard?.away?.countedMs ?? 0);
        // A removal can cut a member off, and must move no copies until it is confirmed.
        const isAsked = heard?.outcome !== undefined && !isRemoved;
        const counts = heard?.away !== undefined && isAsked && (isOnline || members.length === 1);
        return heard ? { heard, leftMs, counts, presence: presenceOf(heard, leftMs) } : [];
      }),
    );
    const changed = all.filter(({ heard, presence }) => presence.health !== (heard.presence ?? UNKNOWN).health);
    for (const { heard, presence } of changed) heard.presence = presence;
    const counted = all.filter(({ counts }) => counts);
    const nextMs = Math.min(SAVE_MS.countedTime, ...counted.flatMap(({ leftMs }) => (leftMs > 0 ? leftMs : [])));
    this.#counting = { members: counted.map(({ heard }) => heard), sinceMs: nowMs };
    this.#nextCount?.cancel();
    const countAgain = () => (this.#count() ? this.#notify() : undefined);
    if (counted.length > 0) this.#nextCount = background.after(Math.ceil(nextMs), countAgain, { ref: false });
    if (changed.length > 0 && counted.length > 0) this.#saveIn(SAVE_MS.change);
    return changed.length > 0;
  }

  #saveIn(delayMs: number): void {
    const dueMs = performance.now() + delayMs;
    if (this.#nextSave !== undefined && this.#nextSave.dueMs <= dueMs) return;
    this.#nextSave?.cancel();
    this.#nextSave = { ...background.after(delayMs, () => this.#save(), { ref: false }), dueMs };
  }

  #save(): void {
    this.#nextSave?.cancel();
    this.#nextSave = undefined;
    const saved = Array.from(this.#heard.values(), ({ group, member, status, away }) => ({
      group,
      member,
      status,
      away,
    }));
    const { file, failed } = this.#parts;
    this.#saving = writeDurably(file, JSON.stringify(saved)).catch(failed);
  }

  #get(group: string, member: string): Heard | undefined {
    return this.#heard.get(keyOf(this.#groups.get(group)?.id ?? "", member));
  }

  #presentKey({ group, member }: Heard): string {
    return keyOf(group, this.#parts.presentId(member));
  }

  #notify(): void {
    for (const listener of this.#listeners) listener();
  }
}

const keyOf = (group: string, member: string): string => `${group} ${member}`;

/** @param leftMs - of the grace period */
function presenceOf({ away, outcome }: Heard, leftMs: number): Presence {
  if (away !== undefined) return { health: leftMs > 0 ? "away" : "lost", sinceMs: away.sinceMs };
  return outcome === "status" ? { health: "connected" } : UNKNOWN;
}
