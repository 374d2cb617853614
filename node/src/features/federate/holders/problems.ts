/** The holders that have stopped copying a collection of this archive because they lack room, or are too old. */
import { copiesPath } from "../../../web/ui/paths.ts";
import { naming } from "../../../web/ui/slots.ts";
import type { StateItem } from "../../operate/status/archive-state.ts";
import type { ProblemSource } from "../../operate/status/problems.ts";
import type { Services } from "../../services.ts";
import { COPY_TEXTS } from "../copies/map-items.ts";

type Needs = Pick<Services, "collectionHolders" | "collectionList">;

export const holderProblems: ProblemSource<Needs> = ({ collectionHolders, collectionList }, { language }) => {
  const { title, holders: t } = COPY_TEXTS[language];
  const own = collectionList.all().filter(({ mirror }) => mirror === undefined);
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
    return [...full, ...plain];
  });
};
