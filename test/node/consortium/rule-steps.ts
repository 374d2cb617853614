/** Seeded steps that restrict and reopen a collection of the first archive while its holders come and go, and how they are run. */
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import type { Member } from "./member.ts";
import { insertedAtRandom, OWNER } from "./mirror-steps.ts";
import { RULED_PAGES, type RuleModel, type Rules } from "./rule-model.ts";
import type { Step } from "./steps.ts";

/** Its name at every archive. It is created in the browser, so a rollback loses its rules. */
export const RULED = "ruled";
const SITE = "ruled.example.com";
const CUSTODIAN = 1;
/** Withdrawals are not reverted, so they are limited to the first pages. */
export const WITHDRAWABLE = 3;

export type RuleStep =
  | { readonly kind: "ruled-create" }
  | ({ readonly kind: "ruled-set" } & Rules)
  | { readonly kind: "ruled-withdraw"; readonly page: number }
  | { readonly kind: "ruled-remove-mirror" | "ruled-add-mirror"; readonly at: number };

export const isRuleStep = (step: { readonly kind: string }): step is RuleStep => step.kind.startsWith("ruled-");
const urlOf = (page: number): string => `https://${SITE}/${page}`;

/** Each round restricts, reverts that, removes a mirror and blocks a holder. The next round takes both holders back. Pure. */
export function withRuleSteps<S>(
  rounds: readonly (readonly S[])[],
  random: () => number,
  archives: number,
): readonly (readonly (S | Step | RuleStep)[])[] {
  const below = (count: number): number => Math.floor(random() * count);
  const [first = [], ...later] = rounds;
  const anyRules = (): RuleStep => ({
    kind: "ruled-set",
    access: random() < 0.2 ? "Private" : "Public",
    excluded: [below(RULED_PAGES.length)],
  });
  let returning: readonly (Step | RuleStep)[] = [];
  const mix = (round: readonly S[]) => {
    const [removed, blocked] = [1 + below(archives - 1), 1 + below(archives - 1)];
    const ofHolders: readonly (Step | RuleStep)[] = [
      ...returning,
      { kind: "ruled-remove-mirror", at: removed },
      { kind: "block", at: OWNER, peer: blocked },
    ];
    returning = [
      { kind: "approve", at: OWNER, peer: blocked },
      { kind: "ruled-add-mirror", at: removed },
    ];
    const ofRules: readonly RuleStep[] = [
      anyRules(),
      { kind: "ruled-withdraw", page: below(WITHDRAWABLE) },
      anyRules(),
    ];
    return insertedAtRandom(insertedAtRandom(round, ofHolders, random), ofRules, random);
  };
  return [[{ kind: "ruled-create" }, ...first], ...later.map(mix)];
}

export async function runRuleStep(step: RuleStep, members: readonly Member[], model: RuleModel): Promise<void> {
  const owner = members[OWNER] as Member;
  if (step.kind === "ruled-create") return create(owner, members);
  if (step.kind === "ruled-set") {
    await saveRules(owner, step);
    return model.set(step);
  }
  if (step.kind === "ruled-withdraw") {
    const withdrawal = JSON.stringify({ address: urlOf(step.page), reason: "asked for" });
    await post(owner, "withdrawn-pages", withdrawal, "application/json");
    return model.withdraw(step.page);
  }
  const holder = members[step.at] as Member;
  await holder.start();
  // Adding is refused across a block.
  if (step.kind === "ruled-add-mirror") return addMirror(holder, owner).catch(() => undefined);
  await sendNodeCommand(holder.dataDir, "mirror-remove", { name: RULED, files: "keep" });
}

/** The pages that the public finds in the list of captures, or can open. */
export async function ruledPagesAt(member: Member): Promise<readonly number[]> {
  const list = await member.call("public", `/${RULED}/cdx?url=${SITE}&matchType=host`);
  const isShown = async (page: number): Promise<boolean> =>
    String(list.body).includes(urlOf(page)) ||
    (await member.call("public", `/${RULED}/2030id_/${urlOf(page)}`)).status === 200;
  const shown = await Promise.all(RULED_PAGES.map(isShown));
  return RULED_PAGES.filter((page) => shown[page]);
}

async function create(owner: Member, members: readonly Member[]): Promise<void> {
  await saveRules(owner, { access: "Public", excluded: [] });
  const custodians = [members[CUSTODIAN]?.nodeId ?? ""];
  await sendNodeCommand(owner.dataDir, "collection-set", { name: RULED, fields: { custodians } });
  for (const page of RULED_PAGES) {
    const record = warcRecord({ uri: urlOf(page), block: httpResponse({ body: `<html><p>ruled ${page}</p></html>` }) });
    await post(owner, "warcs", gzipEach([record]), "application/warc");
  }
  const holders = members.filter((member) => member !== owner);
  for (const holder of holders) await addMirror(holder, owner);
  for (const holder of holders) {
    const isComplete = async () => (await ruledPagesAt(holder)).length === RULED_PAGES.length;
    await waitUntil("the mirror to have all pages", isComplete, { deadlineMs: 120_000, everyMs: 500 });
  }
}

async function addMirror({ dataDir }: Member, owner: Member): Promise<void> {
  await sendNodeCommand(dataDir, "mirror-add", { name: RULED, peer: owner.nodeId, collection: RULED });
}

async function saveRules(owner: Member, { access, excluded }: Rules): Promise<void> {
  const fields = { name: RULED, access, exclude: excluded.map(urlOf).join("\n"), do: "save" };
  const status = await (await owner.person()).send("/collection", "/collection", fields);
  if (status !== 303) throw new Error(`the settings form returned ${status}`);
}

async function post(owner: Member, path: string, body: string | Uint8Array, type: string): Promise<void> {
  const request = { method: "POST", body, headers: { "content-type": type } };
  const reply = await owner.call("staff", `/api/v1/collections/${RULED}/${path}`, request);
  if (reply.status !== 200 && reply.status !== 201)
    throw new Error(`POST ${path} returned ${reply.status}: ${String(reply.body)}`);
}
