/** Decides whether the entry of a mirror may use its name, and finds free names. Pure. */
import { isMirror, type MirrorState } from "../../../archive/collections/mirror-states.ts";
import { isUnreadable } from "../../../archive/lifecycle/stored-mirror.ts";
import { newNameProblem } from "../../../contract/collections/collection-settings.ts";
import { otherArchiveIn } from "../../../contract/collections/replay-path.ts";
import type { PresentId } from "../../../contract/identity/present-id.ts";
import { NAME } from "../../../contract/settings/fields.ts";
import type { MirrorSetting } from "../../../contract/settings/mirrors.ts";
import { MirrorError } from "./errors.ts";

export interface Surroundings {
  readonly states: ReadonlyMap<string, MirrorState>;
  /** All entries, in their order. */
  readonly entries: () => readonly MirrorSetting[];
  /** Follows changes of identity. */
  readonly presentId: PresentId;
  /** Whether a collection that is not a mirror has the name, or files are stored under it. */
  readonly isLocal: boolean;
  readonly isReserved: boolean;
}

/** `bound`: the state of this name belongs to the entry. `take-over`: it will, once a record has arrived. */
export type Binding = "bound" | "free" | "take-over" | MirrorError;

export function bindingOf(setting: MirrorSetting, surroundings: Surroundings): Binding {
  const { states, presentId, isLocal, isReserved } = surroundings;
  const { name, takeOver = false } = setting;
  const state = states.get(name);
  if (isReserved) return new MirrorError("MIRROR_NAME_RESERVED", { name });
  if (state?.transition?.type === "adopted") return new MirrorError("MIRROR_ADOPTED", { name });
  if (state !== undefined && follows(setting, state, presentId)) return "bound";
  const twin = twinOf(setting, surroundings);
  if (twin !== undefined) return new MirrorError("ALREADY_MIRRORED", { name: twin });
  const mayTakeOver = takeOver && state?.isIndexOnly !== true && !isUnreadable(state);
  if (state?.rules !== undefined) return mayTakeOver ? "take-over" : new MirrorError("MIRROR_EXISTS", { name });
  if (!isLocal) return "free";
  return takeOver ? "take-over" : new MirrorError("MIRROR_NAME_TAKEN", { name });
}

export function follows(
  { peer, collection }: Readonly<Record<"peer" | "collection", string>>,
  state: Readonly<Record<"owner" | "collection", string>>,
  presentId: Surroundings["presentId"],
): boolean {
  return state.collection === collection && presentId(state.owner) === presentId(peer);
}

/** A second mirror of a collection would accept as its first record what the holder has not consented to. */
function twinOf(setting: MirrorSetting, { states, entries, presentId }: Surroundings): string | undefined {
  const stored = [...states].find(([, state]) => isMirror(state) && follows(setting, state, presentId));
  const first = entries().find(({ peer: owner, collection }) => follows(setting, { owner, collection }, presentId));
  return stored?.[0] ?? (first?.name === setting.name ? undefined : first?.name);
}

/** `wanted`, or else that with a number. A name that a peer has chosen must not hide a path of this archive. */
export function freeName(wanted: string, isTaken: (name: string) => boolean): string {
  // No number makes such a name free.
  const stem = otherArchiveIn(wanted) === undefined ? wanted : wanted.replace(/-+/, "-");
  for (let count = 1; ; count += 1) {
    const suffix = count === 1 ? "" : `-${count}`;
    const name = stem.slice(0, NAME.maxLength - suffix.length).replace(/[-_]+$/, "") + suffix;
    if (!isTaken(name) && newNameProblem(name) !== "name-reserved") return name;
  }
}

/** For a derived entry: the restrictions that the holder has added still apply. */
export function keptRules(state: MirrorState | undefined): Pick<MirrorSetting, "rules"> {
  if (state?.localRules === undefined) return {};
  const { networks: _networks, ...rules } = state.localRules;
  return { rules };
}
