import { eld } from "eld/small";
import { expect, test } from "vitest";
import { likelyLanguage } from "./language-scores.ts";

/** The first article of the Universal Declaration of Human Rights. */
const TEXTS = [
  "All human beings are born free and equal in dignity and rights. They are endowed with reason and conscience.",
  "Alle Menschen sind frei und gleich an Würde und Rechten geboren. Sie sind mit Vernunft und Gewissen begabt.",
  "Tous les êtres humains naissent libres et égaux en dignité et en droits. Ils sont doués de raison et d’honneur.",
  "Todos los seres humanos nacen libres e iguales en dignidad y derechos, dotados como están de razón y conciencia.",
  "Все люди рождаются свободными и равными в своем достоинстве и правах. Они наделены разумом и совестью.",
  "Όλοι οι άνθρωποι γεννιούνται ελεύθεροι και ίσοι στην αξιοπρέπεια και τα δικαιώματα.",
  "يولد جميع الناس أحراراً متساوين في الكرامة والحقوق. وقد وهبوا عقلاً وضميراً",
  "すべての人間は、生まれながらにして自由であり、かつ、尊厳と権利とについて平等である。",
  "มนุษย์ทั้งหลายเกิดมามีอิสระและเสมอภาคกันในเกียรติศักดิ์และสิทธิ",
  "Tüm insanlar özgür, onur ve haklar bakımından eşit doğarlar. 😀 Don't 'quote' 1234 <b>",
];

/** All texts, their prefixes, two languages in one text, and texts that are longer than the sample. */
const samples = TEXTS.flatMap((text, at) => [
  text,
  ...[1, 3, 8, 20, 45].map((length) => text.slice(0, length)),
  text.slice(0, 60) + (TEXTS[at + 1] ?? "").slice(0, 60),
  `${text} `.repeat(6),
]);

test("detects the same languages as eld, with the same confidence", () => {
  const known = [...samples, "", " ", "1234 !?"].map((text) => {
    const found = eld.detect(text);
    return found.language === "" ? undefined : { code: found.language, isReliable: found.isReliable() };
  });
  expect(known.filter((found) => found?.isReliable).length).toBeGreaterThan(30);
  expect([...samples, "", " ", "1234 !?"].map(likelyLanguage)).toEqual(known);
});
