/** The fields of the collection settings form, and which of them a user has changed. Pure. */

import { type CollectionCosts, costsOf } from "../../../contract/collections/collection-costs.ts";
import type { CollectionRules } from "../../../contract/collections/collection-rules.ts";
import type { CollectionDescription } from "../../../contract/collections/collection-settings.ts";
import { parseQuota, sizeText, spelledSize } from "../../../contract/input/size-input.ts";
import { DAY_SECONDS } from "../../../contract/time-units.ts";

type Name =
  | ("title" | "text" | "language" | "contact" | "licence" | "silent" | "featured")
  | ("access" | "embargo" | "exclude" | "networks" | "rules" | "fullText" | "quota");
type Fields = { readonly [N in Name]?: string | number | undefined };

/** A size, or nothing. The browser checks it before the form is sent. */
export const QUOTA_PATTERN = " *([0-9]{1,15}([.][0-9]{1,9})? ?([kKmMgGtTpP][iI]?)?[bB]? *)?";

export interface CollectionSettings {
  readonly description: CollectionDescription;
  readonly rules: CollectionRules & CollectionCosts;
}

export function fieldsOf({ description, rules }: CollectionSettings): Readonly<Record<Name, string>> {
  const { title, text, language, contact, licence = "", isSilent } = description;
  return {
    title,
    text,
    language,
    contact,
    licence,
    silent: isSilent === true ? "on" : "",
    featured: description.isFeatured === true ? "on" : "",
    access: rules.access,
    fullText: rules.fullText === false ? "off" : "on",
    quota: rules.quota === undefined ? "" : spelledSize(sizeText(rules.quota)),
    embargo: String(Math.ceil(rules.embargoSeconds / DAY_SECONDS)),
    exclude: rules.exclude.join("\n"),
    networks: (rules.networks ?? []).join("\n"),
    rules: (rules.visibilityRules ?? []).join("\n"),
  };
}

/**
 * Applies the fields that differ from the current settings, so that a value which the form shows rounded stays exact.
 *
 * @param sent - an absent field is not part of the form
 */
export function withChanges(current: CollectionSettings, sent: Fields): CollectionSettings {
  const shown = fieldsOf(current);
  const changed = (name: Name): string | undefined =>
    sent[name] === undefined || textOf(sent[name]) === textOf(shown[name]) ? undefined : textOf(sent[name]);
  const list = (name: Name, separator: RegExp) =>
    changed(name)
      ?.split(separator)
      .flatMap((item) => item.trim() || []);
  const { description, rules } = current;
  const [silent, embargo] = [changed("silent"), changed("embargo")];
  const licence = changed("licence") ?? description.licence ?? "";
  return {
    description: {
      title: changed("title") ?? description.title,
      text: changed("text") ?? description.text,
      language: changed("language") ?? description.language,
      contact: changed("contact") ?? description.contact,
      ...(licence !== "" && { licence }),
      ...featuredOf(changed("featured"), description),
      isSilent: silent === undefined ? description.isSilent === true : silent !== "",
    },
    rules: {
      access: (["Public", "Federation", "Private"] as const).find((one) => one === changed("access")) ?? rules.access,
      embargoSeconds: embargo === undefined ? rules.embargoSeconds : Number(embargo) * DAY_SECONDS,
      exclude: list("exclude", /\n/) ?? rules.exclude,
      visibilityRules: list("rules", /\n/) ?? rules.visibilityRules ?? [],
      networks: list("networks", /[\s,;]+/) ?? rules.networks ?? [],
      fullText: isOn(changed("fullText"), rules.fullText),
      ...quotaOf(changed("quota"), rules),
    },
  };
}

function featuredOf(typed: string | undefined, current: CollectionDescription): { readonly isFeatured?: true } {
  return (typed === undefined ? current.isFeatured === true : typed !== "") ? { isFeatured: true } : {};
}

function quotaOf(typed: string | undefined, current: CollectionCosts): CollectionCosts {
  return costsOf({ quota: typed === undefined ? current.quota : parseQuota(typed) });
}

function isOn(typed: string | undefined, current = true): boolean {
  return typed === undefined ? current : typed !== "off";
}

/** Browsers send line breaks as CR LF. */
function textOf(value: string | number = ""): string {
  return String(value).replaceAll("\r\n", "\n").trim();
}
