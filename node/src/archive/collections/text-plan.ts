/**
 * Decides which collections are left out of the full-text index: those whose settings switch it off, trials, and mirrors that
 * nobody can search here. Their files stay in the indexer's list of waiting files, so they are indexed automatically once the reason
 * ends.
 */

import type { CollectionConfig } from "../../contract/settings/collections.ts";
import type { Settings } from "../settings/settings.ts";
import type { TrialList } from "../trials/trial-list.ts";
import type { CollectionList } from "./collection-list.ts";
import { isClosedBriefly, type MirrorStates } from "./mirror-states.ts";

export type NoTextReason = "switched-off" | "unsearchable";

/**
 * Says why a collection is left out of the full-text index, or returns `undefined` if it is indexed. A mirror that is not
 * public has no readers (see `mayRead`), so it is left out. A public mirror is indexed even if this archive's web pages hide
 * it, because peers still search it. Pure.
 *
 * @param isBrief - the mirror is normally public, and is closed only until an automatic step ends, such as applying many
 *   withdrawals. It is then indexed as if it were open.
 */
export function whyNoText({ fullText, mirror, access }: CollectionConfig, isBrief: boolean): NoTextReason | undefined {
  if (fullText === false) return "switched-off";
  return mirror === undefined || access === "Public" || isBrief ? undefined : "unsearchable";
}

interface TextPlanParts {
  readonly settings: Pick<Settings, "get" | "onChange">;
  readonly collectionList: Pick<CollectionList, "all" | "trashed" | "withTrashed">;
  readonly mirrorStates: Pick<MirrorStates, "all" | "onChange">;
  readonly trialList: Pick<TrialList, "all" | "onChange">;
}

interface Plan {
  /**
   * The lists of collections and mirror states from which the other fields were computed. When one of these lists is replaced
   * by a new object, the fields are computed again.
   */
  readonly inputs: readonly unknown[];
  readonly reasons: ReadonlyMap<string, NoTextReason>;
  readonly names: readonly string[];
  readonly indexedMirrors: readonly string[];
}

export class TextPlan {
  readonly #parts: () => TextPlanParts;
  #known: Plan | undefined;

  /** @param parts - a function that is called later, because the full-text index needs this object before the settings exist */
  constructor(parts: () => TextPlanParts) {
    this.#parts = parts;
  }

  /** Why the collection is left out of the full-text index, or `undefined` if it is indexed. */
  reasonOf(collection: string): NoTextReason | undefined {
    return this.#current().reasons.get(collection);
  }

  list(): readonly string[] {
    return this.#current().names;
  }

  /** The names of the mirrors that are in the full-text index. Returns the same array until a collection changes. */
  indexedMirrors(): readonly string[] {
    return this.#current().indexedMirrors;
  }

  /**
   * Calls the listener when the set of collections without a full-text index has changed. Other changes of collections are not
   * reported, because each call may start the indexer's thread.
   *
   * @returns a function that removes the listener
   */
  onChange(call: () => void): () => void {
    const { settings, mirrorStates, trialList } = this.#parts();
    let before = this.list().join();
    const compare = (): void => {
      const now = this.list().join();
      if (now === before) return;
      before = now;
      call();
    };
    const ends = [
      settings.onChange("collections", compare),
      mirrorStates.onChange(compare),
      trialList.onChange(compare),
    ];
    return () => {
      for (const end of ends) end();
    };
  }

  #current(): Plan {
    const { settings, collectionList, mirrorStates, trialList } = this.#parts();
    const inputs = [collectionList.all(), collectionList.trashed(), mirrorStates.all, trialList.all()];
    if (this.#known?.inputs.every((one, at) => one === inputs[at])) return this.#known;
    const reasons = new Map<string, NoTextReason>();
    const indexedMirrors: string[] = [];
    for (const collection of collectionList.withTrashed()) {
      const { name } = collection;
      const isBrief = isClosedBriefly(mirrorStates.all.get(name), settings.get("mirrors", name)?.value);
      const reason = whyNoText(collection, isBrief);
      if (reason !== undefined) reasons.set(name, reason);
      else if (collection.mirror !== undefined) indexedMirrors.push(name);
    }
    for (const { id } of trialList.all()) reasons.set(id, "unsearchable");
    this.#known = { inputs, reasons, names: [...reasons.keys()], indexedMirrors };
    return this.#known;
  }
}
