/** The sentences about a group's collections that its page, its problems and its commands have in common. Pure. */

import type { GroupView, WhatIf } from "../../../contract/reports/group-view.ts";
import { needsHelp, safetyIn, worstFirst } from "../../../model/collections/read-safety.ts";
import { takesCopies } from "../../../model/peers/group-figures.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { joined } from "../../../web/ui/elements.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { SAFETY_LEVELS, safetyAdvice } from "../copies/safety-items.ts";

const TEXTS = catalog("groups");
const SHOWN = { causes: 3, names: 10 };

/** A collection that this archive is adopting leaves the list, and is placed again only when that is complete. */
export function tallyOf({ collections, lostMembers = [] }: GroupView) {
  const adopting = lostMembers.flatMap((lost) => lost.collections).filter(({ state }) => state === "adopting");
  const others = collections.filter(({ local }) => !adopting.some((one) => one.local === local));
  return { others, adopting: adopting.length, total: others.length + adopting.length };
}

/** Presents the worst state. @returns `undefined` if every collection has the copies that its owner wants */
export function riskOf(group: GroupView, language: Language) {
  const { others, adopting, total } = tallyOf(group);
  const t = TEXTS[language].findings;
  const troubled = others.filter(needsHelp);
  const open = others.filter((one) => ["copying", "unknown"].includes(safetyIn(one).state));
  const concerned = worstFirst(troubled.length > 0 || group.isUnconfirmed ? troubled : open);
  const [worst] = concerned;
  if (worst === undefined) {
    const text = t.atRisk(adopting, total);
    return adopting === 0 ? undefined : { concerned, level: SAFETY_LEVELS.unknown, text, causes: [] };
  }
  const causes = new Set(concerned.flatMap((one) => safetyAdvice(safetyIn(one), language) ?? []));
  return {
    concerned,
    level: SAFETY_LEVELS[safetyIn(worst).state],
    text: troubled.length > 0 ? t.needHelp(concerned.length, total) : t.atRisk(concerned.length + adopting, total),
    causes: [...causes].slice(0, SHOWN.causes),
  };
}

/** Asks for space only if more of it would help. */
export function lackOf({ space, collections, members }: GroupView, language: Language): string | undefined {
  if (space.missing === 0) return undefined;
  const t = TEXTS[language].findings;
  const able = members.filter(takesCopies).length;
  const wouldHelp = collections.some(({ missingBytes, copies }) => missingBytes > 0 && copies <= able);
  return wouldHelp ? t.missing(space.missing) : t.tooFewMembers;
}

/** Says which collections an answer covers, and what would become of those outside the group. */
export function scopeOf({ outside }: WhatIf, language: Language): Html {
  const { whatIf: t, tasks } = TEXTS[language];
  if (outside === undefined) return html`${t.onlyGroup}`;
  const sentences = (["lost", "unknown", "backup", "copied"] as const).flatMap((outcome) => {
    const names = outside.flatMap((one) => (one.outcome === outcome ? one.collection : []));
    const more = names.length > SHOWN.names ? ` ${tasks.more(names.length - SHOWN.names)}` : "";
    return names.length === 0
      ? []
      : html`${t.outside[outcome]}: ${joined(names.slice(0, SHOWN.names).map(shownName), ", ")}${more}.`;
  });
  return joined(sentences.length === 0 ? [t.allOwn] : sentences, " ");
}
