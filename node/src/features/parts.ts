/** Gathers the named parts of all features, such as their sources of problems, in the order in which users see them. */
import type { AnyFeature } from "./feature.ts";
import { FEATURES } from "./features.ts";

/** A part that is not named here comes last, so a new one needs no entry. */
const ORDER = {
  /** The urgent ones first. */
  decisions: `
    journal warnings withdrawal-requests groups mirrors campaigns restores unknown-rules collections erasures sites
    trash unknown-files peers`,
  problems: `
    volume bucket peers mirrors policies copies holders files backups certificates identity tokens crawls revisits
    settings translations erasures trash withdrawals other-archives groups campaigns archive-copies watches`,
  /** This and the next are the order of the paths in the OpenAPI document. */
  operations: `
    appearance translation archive-copy audit-log backup campaign check citation attestation collection copy
    coverage session crawl decision export file hollow-revisit omission group holder identity invitation journal
    login-role mirror notification other-archive peer policy relay replica restore search site-care site-report
    site-table site site-record source status tag token erasure trash unknown-file user-setting watch
    withdrawal-request withdrawn-page takedown-record`,
  apis: `
    upload damaged-file warc withdrawal-preview page-withdrawal partial-upload copy-report url-list site-report
    site-export site-list search cdx compare wasapi campaign coverage check missing-resources archive-copy export
    capture memento flash-player wayback-available`,
};

type Kind = keyof typeof ORDER;

interface Part<K extends Kind> {
  readonly name: string;
  readonly part: NonNullable<AnyFeature[K]>[string];
  readonly feature: AnyFeature;
}

export function partsOf<K extends Kind>(kind: K): readonly Part<K>[] {
  const order = ORDER[kind].trim().split(/\s+/);
  const placeOf = ({ name }: Part<K>): number => (order.includes(name) ? order.indexOf(name) : order.length);
  const parts = (FEATURES as readonly AnyFeature[]).flatMap((feature) =>
    Object.entries(feature[kind] ?? {}).map(([name, part]) => ({ name, part, feature }) as Part<K>),
  );
  return parts.toSorted((a, b) => placeOf(a) - placeOf(b));
}
