/**
 * Asks the staff what to do about a damaged journal. The first offer is a repair from replicas and backups. If none of them
 * has an intact copy, the damaged lines are shown, so that a person can review them and accept the damage.
 */

import { catalog } from "../../../web/ui/catalog.ts";
import { urlText } from "../../../web/ui/elements.ts";
import { html } from "../../../web/ui/html.ts";
import type { Decision, DecisionSource } from "../decisions/decision.ts";
import type { FeatureNeeds } from "./needs.ts";

const TEXTS = catalog("journal");

export const journalDecisions: DecisionSource<FeatureNeeds> = ({ journalFixity }, { language }) => {
  const { last, repairFailures } = journalFixity;
  if (last?.damage === undefined) return [];
  const { id, lines, lineCount, differences, differenceCount, hasCatalog } = last.damage;
  const t = TEXTS[language];
  const repair: Decision = {
    kind: "journal-damaged",
    subject: t.title,
    path: "/state",
    happened: lineCount > 0 ? t.changed(lineCount) : t.differs(differenceCount),
    follows: t.repairFollows,
    choices: [{ name: "repair", label: t.repair, operation: "journal-repair", input: { requireIntact: true } }],
    isAboutDamage: true,
    replaces: ({ code }) => code === "journal-damaged" || code === "backup-failed",
  };
  if (repairFailures === undefined) return [repair];
  const labelled = (label: string, text: string) => html`${label}: ${urlText(text)}`;
  return [
    {
      ...repair,
      follows: `${t.reviewFollows} ${hasCatalog ? t.withCatalog : t.withoutCatalog}`,
      details: [
        ...repairFailures.map((failure) => labelled(t.unreadCopy, failure)),
        ...lines.map(({ text }) => labelled(t.damagedLine, text)),
        ...differences.flatMap((one) => [
          ...(one.journal === "" ? [] : [labelled(t.inJournal, one.journal)]),
          labelled(t.inCatalog, one.catalog),
        ]),
      ],
      choices: [
        ...repair.choices,
        { name: "accept", label: t.accept, operation: "journal-accept", input: { id }, isDestructive: true },
      ],
    },
  ];
};
