/** Texts for scripts that run in archived pages, in all languages of the archive. Pure. */
import { hash } from "node:crypto";
import type { ReplayTexts } from "../../archive/services/page-service.ts";
import type { Appearance } from "./appearance.ts";
import { catalog } from "./catalog.ts";
import { type Catalog, tagOf } from "./language.ts";

export function byTag<T>({ languages }: Appearance, values: Catalog<T>): Readonly<Record<string, T>> {
  return Object.fromEntries(languages.map((language) => [tagOf(language), values[language]]));
}

const known = new WeakMap<Appearance, ReplayTexts>();

export function replayTexts(appearance: Appearance): ReplayTexts {
  let texts = known.get(appearance);
  if (texts === undefined) {
    const all = byTag(appearance, catalog("toolbar"));
    texts = { byTag: all, digest: hash("sha256", JSON.stringify(all), "base64") };
    known.set(appearance, texts);
  }
  return texts;
}
