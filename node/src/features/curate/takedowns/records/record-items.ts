/** Turns the record of a takedown into headings and sentences, for its web page and for the command line. Pure. */
import { writtenDate } from "../../../../contract/input/date-input.ts";
import type { TakedownItem, TakedownRecord } from "../../../../model/takedowns/takedown-record.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { ERASURE_TEXTS } from "../erasures/obstacle-items.ts";
import {
  factsOf,
  holderText,
  isLifted,
  RECORD_TEXTS,
  type RecordSection,
  rewrittenFiles,
  summarySection,
  waitsSection,
} from "./summary-items.ts";

/** Formats a time in the same way in every language, because the record may be handed to others. */
export const exactTime = (time: string): string => `${new Date(time).toISOString().slice(0, 19).replace("T", " ")} UTC`;

export function recordSections(record: TakedownRecord, language: Language): readonly RecordSection[] {
  const t = RECORD_TEXTS[language];
  const { items, holders, backups, remains } = record;
  const files = rewrittenFiles(items).flatMap(({ filename, hash, copy, takenDownAt }) => [
    [takenDownAt ? t.labels.erasedFile : t.labels.waitingFile, filename ? `${filename} (${hash})` : hash],
    [t.labels.copy, copy],
  ]);
  return [
    summarySection(record, language),
    waitsSection(record, language),
    ...items.map((item) => itemSection(item, language)),
    {
      heading: t.holders.heading,
      facts: holders.map((one) => [`${one.name} (${one.collection})`, holderText(one, items, language)] as const),
      notes: [holders.length === 0 ? t.holders.none : isLifted(items) ? t.holders.liftedHint : t.holders.hint],
    },
    {
      heading: t.backups.heading,
      facts: [],
      notes: [t.backups[backups.state], ...backups.names.map((name) => t.backups.named(name))],
    },
    {
      heading: t.remains.heading,
      facts: [],
      notes: remains.map((code) => (code in t.remains ? t.remains[code] : code)),
    },
    ...(files.length === 0 ? [] : [{ heading: t.files, facts: factsOf(files), notes: [] }]),
  ];
}

/**
 * The name of the person who withdrew the item, or a placeholder. The archive stores the author together with the time and the
 * reason. So if only the author is missing, the person gave no name ("unnamed"); otherwise the name is "unknown".
 */
const authorOf = ({ author, at, reason }: TakedownItem, language: Language): string =>
  author ?? RECORD_TEXTS[language][at && reason ? "unnamed" : "unknown"];

function itemSection(item: TakedownItem, language: Language): RecordSection {
  const { labels, ...t } = RECORD_TEXTS[language];
  const { from, to, first, erasure } = item;
  const isFile = item.id.length === 64;
  const facts = [
    [labels.collection, item.collection],
    ["SHA-256", isFile ? item.id : undefined],
    [labels.period, (from ?? to) && [from, to].map((date) => (date ? writtenDate(date) : "…")).join(" – ")],
    [labels.state, t.states[item.state]],
    [labels.at, item.at ? exactTime(item.at) : t.unknown],
    [labels.author, authorOf(item, language)],
    [labels.reason, item.reason ?? t.unknown],
    [labels.first, first && [exactTime(first.at), first.author, first.reason].filter(Boolean).join(" · ")],
    erasure?.completedAt
      ? [labels.completed, exactTime(erasure.completedAt)]
      : [labels.erasure, erasure && ERASURE_TEXTS[language].states[erasure.state]],
    [labels.stillIn, item.stillIn.join(", ")],
  ];
  return {
    heading: item.subject,
    facts: factsOf(facts),
    notes: isFile ? [t.otherFiles] : [],
  };
}

export function recordText(record: TakedownRecord): string {
  const sections = recordSections(record, "en").map(({ heading, facts, notes }) =>
    // Line breaks within a line become spaces. Peers choose their own names and those of their files, and could otherwise use a
    // name with a line break to add false lines to the record.
    [heading, ...facts.map((fact) => fact.join(": ")), ...notes]
      .map((line) => line.replaceAll(/\s/g, " "))
      .join("\n  "),
  );
  return [RECORD_TEXTS.en.checked(exactTime(record.checkedAt)), ...sections].join("\n\n");
}
