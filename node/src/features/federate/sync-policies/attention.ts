/** What the sources of copies ask of an administrator, how they limit a collection, and which holders overrule this archive. */
import { restricts } from "../../../archive/copies/copy-sources.ts";
import { admitsAnyone } from "../../../federation/sync/sources/source-terms.ts";
import { html } from "../../../web/ui/html.ts";
import { collectionPath } from "../../../web/ui/paths.ts";
import type { Decision, DecisionSource } from "../../operate/decisions/decision.ts";
import { DECISIONS_PATH } from "../../operate/decisions/pages.ts";
import { type StateItem, stepAt } from "../../operate/status/archive-state.ts";
import type { ProblemSource } from "../../operate/status/problems.ts";
import { changeDecision } from "../mirrors/consent-items.ts";
import { MIRROR_TEXTS } from "../mirrors/forms.ts";
import { POLICY_TEXTS } from "./forms.ts";
import type { FeatureNeeds } from "./needs.ts";

const OPERATIONS = { accept: "copy-source-consent", decline: "copy-source-decline" };

function sourcesOf({ policyProgress, collectionList, federation }: FeatureNeeds) {
  const entries = new Map(collectionList.allAsWritten().map((one) => [one.name, one]));
  return policyProgress.sources.consents.list().map((one) => {
    const [declared, source] = [entries.get(one.collection), federation.settings.currentId(one.source)];
    const limits = one.isShown && restricts(one) && declared?.access !== "Private";
    const isNarrowed = one.isShown && restricts(one) && declared !== undefined && admitsAnyone(declared);
    return { ...one, source, name: federation.names.of(source), limits, isNarrowed };
  });
}

export const sourceDecisions: DecisionSource<FeatureNeeds> = (needs, { nameOf, language }) => {
  const t = POLICY_TEXTS[language].sources;
  return sourcesOf(needs).flatMap(({ collection, source, name, pending, isNarrowed }): readonly Decision[] => {
    const [subject, path, input] = [nameOf(collection), collectionPath(collection), { collection, source }];
    const title = MIRROR_TEXTS[language].quoted(html`<bdi>${subject}</bdi>`);
    const asked = {
      subject,
      path,
      input,
      operations: OPERATIONS,
      parties: [html`<b><bdi>${name}</bdi></b>`, title] as const,
    };
    const consents = pending.map((change) => ({
      ...changeDecision(asked, change, needs.federation.names.of, language),
      ...(change.kind === "deletions" && { happened: t.withholds(name, subject), follows: t.withholdsFollows }),
    }));
    if (!isNarrowed) return consents;
    const narrowed: Decision = {
      ...{ kind: "restricted-copies", subject, path },
      happened: t.narrowed(subject, name),
      follows: t.narrowedFollows,
      choices: [{ name: "overrule", label: t.overrule, operation: "copy-source-overrule", input, isDestructive: true }],
      replaces: (problem) => problem.code === "copies-limit-access" && problem.path === path,
    };
    return [...consents, narrowed];
  });
};

export const sourceProblems: ProblemSource<FeatureNeeds> = (needs, { language }) => {
  const [t, mirrors] = [POLICY_TEXTS[language].sources, MIRROR_TEXTS[language]];
  // The copies of a private collection are hidden all the same.
  const widening = needs.policyProgress.sources.holders
    .widening()
    .filter((one) =>
      needs.collectionList.own().some(({ name, access }) => name === one.collection && access === "Federation"),
    );
  const ofHolders = widening.map(({ collection, nodeId }): StateItem => {
    const holder = needs.federation.names.of(nodeId);
    return {
      ...{ collection, name: t.copiesAt(collection, holder), path: collectionPath(collection) },
      ...{ state: t.overruled, level: "copies-widened", reason: t.widened(holder), nextStep: t.widenedStep },
    };
  });
  const ofSources = sourcesOf(needs).flatMap((one): readonly StateItem[] => {
    const { collection, source, name, pending } = one;
    const named = { collection, name: t.copiesOf(name, collection), path: collectionPath(collection) };
    const items = pending.map(
      ({ kind, summary }): StateItem => ({
        ...{ ...named, state: mirrors.needsConsent, level: "consent-needed", reason: mirrors.status.pending[kind] },
        nextStep: stepAt(DECISIONS_PATH, mirrors.status.review),
        notice: {
          event: "consent-needed",
          key: `consent ${collection} ${source} ${kind}`,
          text: `${name}, a source of the copies in ${collection}, asks for your consent to ${summary}`,
        },
      }),
    );
    if (one.isNarrowed) {
      const [reason, nextStep] = [t.narrowed(collection, name), t.narrowedFollows];
      items.push({ ...named, state: t.restricted, level: "copies-limit-access", reason, nextStep });
    }
    const left = one.limits ? needs.policyProgress.sources.unnamedBy(one) : [];
    if (left.length > 0) {
      const reason = t.unnamed(left.length, left.slice(0, 5).map(needs.federation.names.of).join(", "));
      items.push({ ...named, state: t.restricted, level: "copies-limit-peers", reason, nextStep: t.unnamedStep });
    }
    return items;
  });
  return [...ofSources, ...ofHolders];
};
