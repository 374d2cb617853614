/** Snowball stemmers by ISO 639-1 language. A language without one keeps its words whole. */
import { createRequire } from "node:module";

const require = createRequire(import.meta.url);

export type Stemmer = (word: string) => string;

export const STEMMERS: ReadonlyMap<string, Stemmer> = new Map([
  ["ar", onDemand(() => require("@orama/stemmers/arabic"))],
  ["da", onDemand(() => require("@orama/stemmers/danish"))],
  ["de", onDemand(() => require("@orama/stemmers/german"))],
  ["el", onDemand(() => require("@orama/stemmers/greek"))],
  ["en", onDemand(() => require("@orama/stemmers/english"))],
  ["es", onDemand(() => require("@orama/stemmers/spanish"))],
  ["fi", onDemand(() => require("@orama/stemmers/finnish"))],
  ["fr", onDemand(() => require("@orama/stemmers/french"))],
  ["hu", onDemand(() => require("@orama/stemmers/hungarian"))],
  ["it", onDemand(() => require("@orama/stemmers/italian"))],
  ["nl", onDemand(() => require("@orama/stemmers/dutch"))],
  ["no", onDemand(() => require("@orama/stemmers/norwegian"))],
  ["pt", onDemand(() => require("@orama/stemmers/portuguese"))],
  ["ro", onDemand(() => require("@orama/stemmers/romanian"))],
  ["ru", onDemand(() => require("@orama/stemmers/russian"))],
  ["sv", onDemand(() => require("@orama/stemmers/swedish"))],
  ["tr", onDemand(() => require("@orama/stemmers/turkish"))],
]);

function onDemand(load: () => unknown): Stemmer {
  let stemmer: Stemmer | undefined;
  return (word) => {
    stemmer ??= (load() as { readonly stemmer: Stemmer }).stemmer;
    return stemmer(word);
  };
}
