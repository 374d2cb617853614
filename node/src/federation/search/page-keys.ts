/** Which hits of several archives are one page: those with the same key and spelling (`search/index/spellings.ts`). Pure. */
import { keyOf, type Leaf, type LeafHit } from "./leaf-response.ts";

export function pageKeyOf({ urlkey, spelling }: Pick<LeafHit, "urlkey" | "spelling">): string {
  return spelling === undefined ? urlkey : `${urlkey}\n${spelling}`;
}

export const urlkeyIn = (pageKey: string): string => pageKey.replace(/\n\d+$/, "");

/**
 * Gives all copies of a payload one spelling. An archive names none if it has only that URL, met it first, or is an earlier
 * version. A spelling is only a claim, so those of trusted archives count first.
 */
export function withAgreedSpellings(leaves: readonly Leaf[], untrusted: ReadonlySet<string>): readonly Leaf[] {
  if (!leaves.some(({ hits }) => hits.some(({ spelling }) => spelling !== undefined))) return leaves;
  const sorted = leaves.toSorted((a, b) => (a.nodeId < b.nodeId ? -1 : 1));
  const hitsOf = (isTrusted: boolean) =>
    sorted.filter(({ nodeId }) => untrusted.has(nodeId) !== isTrusted).flatMap(({ hits }) => hits);
  const trusted = hitsOf(true);
  const trustedKeys = new Set(trusted.map(({ urlkey }) => urlkey));
  const agreed = new Map<string, number>();
  for (const hit of [...trusted, ...hitsOf(false).filter(({ urlkey }) => !trustedKeys.has(urlkey))]) {
    if (hit.spelling !== undefined && !agreed.has(keyOf(hit))) agreed.set(keyOf(hit), hit.spelling);
  }
  return leaves.map((leaf) => ({
    ...leaf,
    hits: leaf.hits.map((hit) => ({ ...hit, spelling: agreed.get(keyOf(hit)) })),
  }));
}
