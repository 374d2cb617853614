/** Adds the targets of links that have changed to a comparison, after their unchanged text. Pure. */
import { diffArrays } from "diff";
import type { ComparedBlock, PageLink, TextPart } from "../../archive/services/capture-text-service.ts";
import { lengthInFlow } from "../../model/search/text-words.ts";

/** The time of Myers' algorithm grows with the square of this. Beyond it, links are compared only by their places. */
const MAX_CHANGED = 1_500;
const MAX_TARGET_CHARS = 2_000;

/** The links of one text, and how far that text has been read. */
interface Side {
  readonly byPlace: ReadonlyMap<number, readonly PageLink[]>;
  /** The places of the links that the other text lacks. */
  readonly changed: ReadonlySet<number>;
  at: number;
}

export function withChangedLinks(
  blocks: readonly ComparedBlock[],
  before: readonly PageLink[],
  after: readonly PageLink[],
): readonly ComparedBlock[] {
  // A link that keeps its target and its order is no change, wherever its text ends now.
  const runs = diffArrays([...before], [...after], {
    comparator: (a, b) => a.key === b.key,
    maxEditLength: MAX_CHANGED,
  });
  const sideOf = (links: readonly PageLink[], change: "added" | "removed"): Side => ({
    byPlace: Map.groupBy(links, ({ at }) => at),
    changed: new Set((runs?.flatMap((run) => (run[change] ? run.value : [])) ?? links).map(({ at }) => at)),
    at: 0,
  });
  const [old, now] = [sideOf(before, "removed"), sideOf(after, "added")];
  if (old.changed.size + now.changed.size === 0) return blocks;
  // Links without a text, such as icons, may precede all text.
  const first = changedTargets(old, now);
  const marked = blocks.map((block): ComparedBlock => {
    const parts = block.parts.flatMap((part) => withTargets(part, old, now));
    return parts.length === block.parts.length ? block : { kind: block.kind, change: "edited", parts };
  });
  return first.length === 0 ? marked : [{ kind: "paragraph", change: "edited", parts: first }, ...marked];
}

function withTargets(part: TextPart, old: Side, now: Side): readonly TextPart[] {
  const { change, text } = part;
  if (change !== "same") {
    (change === "added" ? now : old).at += lengthInFlow(text);
    return [part];
  }
  const parts: TextPart[] = [];
  let [from, to] = [0, 0];
  for (const character of text) {
    const length = lengthInFlow(character);
    to += character.length;
    old.at += length;
    now.at += length;
    const targets = length === 0 ? [] : changedTargets(old, now);
    if (targets.length === 0) continue;
    parts.push({ change, text: text.slice(from, to) }, ...targets);
    from = to;
  }
  return from < text.length ? [...parts, { change, text: text.slice(from) }] : parts;
}

function changedTargets(old: Side, now: Side): readonly TextPart[] {
  if (!old.changed.has(old.at) && !now.changed.has(now.at)) return [];
  const only = (own: Side, other: Side, change: TextPart["change"]): readonly TextPart[] => {
    const keys = new Set(other.byPlace.get(other.at)?.map(({ key }) => key));
    return (own.byPlace.get(own.at) ?? [])
      .filter(({ key }) => !keys.has(key))
      .map(({ target }) => (target.length > MAX_TARGET_CHARS ? `${target.slice(0, MAX_TARGET_CHARS)}…` : target))
      .map((link) => ({ change, text: ` <${link}>`, link }));
  };
  return [...only(old, now, "removed"), ...only(now, old, "added")];
}
