/** The holders that have stopped copying a collection of this archive because they lack room, are too old, or are no custodians. */

import { copiesPath } from "../../../web/ui/paths.ts";
import { naming } from "../../../web/ui/slots.ts";
import { collectionSettingsPath } from "../../curate/collection-settings/pages.ts";
import type { StateItem } from "../../operate/status/archive-state.ts";
import type { ProblemSource } from "../../operate/status/problems.ts";
import { COPY_TEXTS } from "../copies/map-items.ts";
import { countUncopied, type UncopiedNeeds } from "./uncopied-files.ts";

export const holderProblems: ProblemSource<UncopiedNeeds> = async (needs, { language, signal }) => {
  const { collectionHolders, collectionList } = needs;
  const { title, holders: t } = COPY_TEXTS[language];
  const own = collectionList.all().filter(({ mirror }) => mirror === undefined);
  const uncopied = new Map<string, number>();
  for (const entry of own) uncopied.set(entry.name, await countUncopied(needs, entry, signal));
  return own.flatMap(({ name: collection }) => {
    const item = {
      collection,
      name: title(collection),
      label: naming(title, collection),
      path: copiesPath(collection),
    };
    const full = collectionHolders.full(collection).flatMap(({ name, shortage }): StateItem[] => {
      if (shortage === undefined) return [];
      return [
        {
          ...item,
          level: "holder-full",
          state: t.stopped(name),
          reason: t.shortages[shortage],
          nextStep: t.askForRoom,
        },
      ];
    });
    const plain = collectionHolders.plain(collection).map(
      ({ name }): StateItem => ({
        ...item,
        level: "holder-too-old",
        state: t.closed(name),
        reason: t.tooOld,
        nextStep: t.askForUpgrade,
      }),
    );
    const files = uncopied.get(collection) ?? 0;
    const custody: StateItem = {
      ...item,
      level: "custodian-needed",
      path: `${collectionSettingsPath(collection)}#custody`,
      state: t.uncopied(files),
      reason: t.onlyCustodians,
      nextStep: t.nameCustodian,
    };
    return [...full, ...plain, ...(files > 0 ? [custody] : [])];
  });
};
