/**
 * Replaces the invalid entries of a spec by their last valid values. That is done in the spec itself, so that volumes,
 * credentials and the NetworkPolicy follow the entries that apply. Pure.
 */
import {
  acceptEntries,
  archiveNodeField,
  type CollectionConfig,
  entryProblem,
  patternsProblem,
  type SettingKind,
  type SettingsDocument,
} from "@archivestream/node/contract";
import type { DocumentProblem } from "../../../documents/issued-documents.ts";
import type { EffectiveNode } from "../effective.ts";
import { crawlOf } from "./crawls.ts";
import { defaultCollection } from "./default-collections.ts";
import { appearanceOf, notificationsOf } from "./entries.ts";
import { sourceOf } from "./sources.ts";

type Spec = EffectiveNode["spec"];
type AcceptedSpec = Pick<Spec, "crawl" | "ingest" | "notifications">;
type Problem = Omit<DocumentProblem, "document">;

/** What the next call needs besides the collections. */
export function acceptedSpecOf({ crawl, ingest, notifications }: Spec): AcceptedSpec {
  return { ...(crawl && { crawl }), ...(ingest && { ingest }), ...(notifications && { notifications }) };
}

/** @param previous - the last document of this archive */
export function withValidEntries(node: EffectiveNode, previous?: SettingsDocument): EffectiveNode {
  const { crawl = [], ingest = [], notifications, login, ...others } = node.spec;
  const before = (previous?.acceptedSpec ?? {}) as AcceptedSpec;
  const invalid: DocumentProblem[] = [];
  const isValid = (kind: SettingKind, index: number, found: Problem | undefined): boolean => {
    if (found) invalid.push({ document: "config", path: `/${kind}/${index}${found.path}`, problem: found.problem });
    return found === undefined;
  };

  const lastValid = (previous?.entries.collections ?? []) as CollectionConfig[];
  const collections = acceptEntries("collections", node.collections, new Map(lastValid.map((one) => [one.name, one])));
  for (const found of collections.problems) isValid("collections", found.index, found);
  const crawls = crawl.flatMap((one, index) => {
    const entry = crawlOf(one, defaultCollection(node, "crawls", one.name));
    const found = withoutCollection(entry) ?? entryProblem("crawls", entry) ?? patternsProblem(one.exclude ?? []);
    return isValid("crawls", index, found) ? one : (before.crawl?.find(({ name }) => name === one.name) ?? []);
  });
  const sources = ingest.flatMap((one, index) => {
    const entry = sourceOf(one, defaultCollection(node, "sources", one.name));
    const found = entry && (withoutCollection(entry) ?? entryProblem("sources", entry));
    return isValid("sources", index, found) ? one : (before.ingest?.find(({ name }) => name === one.name) ?? []);
  });
  const destination = notificationsOf(node.spec);
  const ofDestination = destination && entryProblem("notifications", { name: "default", ...destination });
  const notified = isValid("notifications", 0, ofDestination) ? notifications : before.notifications;
  const roles = (login?.roles ?? []).filter((rule, index) => isValid("roles", index, entryProblem("roles", rule)));
  const watches = validWatches(node.spec, previous, (index, found) => isValid("watches", index, found));
  const appearance = validAppearance(node.spec, previous);
  invalid.push(...appearance.problems);

  if (invalid.length === 0) return node;
  const spec = {
    ...others,
    crawl: crawls,
    ingest: sources,
    ...(notified && { notifications: notified }),
    ...(login && { login: { ...login, roles } }),
    ...watches,
    ...(node.spec.appearance && { appearance: appearance.fields }),
  };
  return { ...node, spec, collections: [...collections.values.values()], invalidEntries: invalid };
}

function withoutCollection({ collection }: { readonly collection: string }): Problem | undefined {
  return collection === "" ? { path: "/collection", problem: "it is required without spec.collections" } : undefined;
}

function validWatches(
  { watches }: Spec,
  previous: SettingsDocument | undefined,
  isValid: (index: number, found: Problem | undefined) => boolean,
): Pick<Spec, "watches"> {
  if (watches === undefined) return {};
  const before = (previous?.entries.watches ?? []) as typeof watches;
  const lastValid = (name: string) => before.find((one) => one.name === name) ?? [];
  return {
    watches: watches.flatMap((one, index) =>
      isValid(index, entryProblem("watches", one)) ? one : lastValid(one.name),
    ),
  };
}

function validAppearance({ appearance }: Spec, previous: SettingsDocument | undefined) {
  const before = acceptEntries("appearance", previous?.entries.appearance ?? []).values;
  const { values, problems } = acceptEntries("appearance", appearanceOf(appearance), before);
  const fields = [...values.values()].flatMap((entry) => Object.entries(entry));
  return {
    fields: Object.fromEntries(fields.map(([field, value]) => [archiveNodeField(field), value])),
    problems: problems.map(
      ({ key, problem }): DocumentProblem => ({
        document: "config",
        path: `/appearance/${archiveNodeField(key)}`,
        problem,
      }),
    ),
  };
}
