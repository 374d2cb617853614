/** The operations that erase a page from the stored files, show the progress of that work, and stop it waiting for holders. */

import Type from "typebox";
import { hasRole } from "../../../../archive/caller.ts";
import type { ErasureName } from "../../../../archive/erasure/erasure-store.ts";
import { ErasureError } from "../../../../archive/erasure/errors.ts";
import { withdrawalId } from "../../../../archive/withdrawals/withdrawn-pages.ts";
import { type AddressInTime, addressProblem, hasInvalidDate } from "../../../../model/takedowns/address-in-time.ts";
import { type ErasureStatus, ErasureStatusSchema } from "../../../../model/takedowns/page-erasure.ts";
import { TAKEDOWN_FIELDS } from "../../../../model/takedowns/page-withdrawal.ts";
import { OperationError } from "../../../../operations/errors.ts";
import { adminOf, type Call, operationsWith } from "../../../../operations/operation.ts";
import { CollectionName } from "../../../../web/responses/schemas.ts";
import type { FeatureNeeds } from "../needs.ts";
import { checkPageStored, WITHDRAWN_PAGE_OPERATIONS } from "../pages/operations.ts";
import { checkStored, requestSender, withReach } from "../reach.ts";
import { pageErasureEffects } from "./effects.ts";
import { sameContentNotes, stillStoredIn } from "./remaining-copies.ts";

const operation = operationsWith<FeatureNeeds>();

const PATH = "/api/v1/collections/:collection/erasures";
const withdrawPage = WITHDRAWN_PAGE_OPERATIONS["withdraw-page"];
const { address, from, to, reason, askPeers } = withdrawPage.input.properties;
const Named = Type.Object({
  collection: CollectionName,
  id: Type.String({ pattern: "^[0-9a-f]{16}$", description: "`id` of the erasure" }),
});

export const ERASURE_OPERATIONS = {
  "erase-page": operation({
    summary: "Erase a page from the stored files",
    description:
      "Withdraws the page at once. In the background, each file with its captures is replaced by a copy without " +
      "them. That also applies to files that arrive later, until the withdrawal is lifted.",
    input: Type.Object({
      collection: CollectionName,
      ...{ address, from, to, reason, askPeers },
      tellReaders: Type.Optional(
        Type.Boolean({
          description: "Whether readers see that the page was withdrawn. Default: as in its withdrawal, or else true",
        }),
      ),
      ...TAKEDOWN_FIELDS,
      loseRevisits: Type.Optional(
        Type.Boolean({ description: "Confirms that other captures which refer to the page lose their content" }),
      ),
      skipHolders: Type.Optional(Type.Boolean({ description: "Do not wait until the holders have the copies" })),
    }),
    output: ErasureStatusSchema,
    ...adminOf("collection"),
    allowsUnknown: "stored",
    // The time limit is long, because the operation first searches all files that the takedown index does not cover yet.
    timeoutMs: 5 * 60_000,
    run: async (needs, { loseRevisits, skipHolders: skipsHolders = false, ...input }, call) => {
      const { collection } = input;
      const page = checkedPage(needs, input);
      const variants = (await needs.withdrawnPages.variantsOf(collection, page, call.signal)).map((address) => ({
        ...page,
        address,
      }));
      for (const one of [page, ...variants]) {
        const { revisits = 0, areRevisitsCut: isCut = false } = await pageErasureEffects(
          needs,
          collection,
          one,
          call.signal,
        );
        if ((revisits > 0 || isCut) && loseRevisits !== true)
          throw new ErasureError("REVISITS_LOST", { revisits, isCut });
      }
      const earlier = needs.withdrawnPages
        .of(collection)
        .find((one) => one.address === page.address && one.from === page.from && one.to === page.to);
      const { tellReaders = earlier?.tellReaders ?? true } = input;
      const { id } = await withdrawPage.run(needs, { ...input, tellReaders }, call);
      const request = { ...page, collection, id, reason: input.reason, author: call.author, skipsHolders };
      for (const one of variants) await needs.erasures.request({ ...request, ...one, id: withdrawalId(one) });
      return shownTo(call, await needs.erasures.request(request));
    },
    preview: async (needs, input, call) => {
      const { collection } = input;
      const page = checkedPage(needs, input);
      await checkPageStored(needs, collection, page, call.signal);
      if (input.askPeers === true) requestSender(needs, call);
      const { notes = [], ...effects } = await pageErasureEffects(needs, collection, page, call.signal);
      const stillIn = await stillStoredIn(needs, collection, page, call);
      // A takedown can have thousands of parts, each of which would find all the others again.
      const copies = input.partOf === undefined ? await sameContentNotes(needs, [{ ...page, collection }], call) : [];
      const all = [...copies, ...notes, { code: "quotations" }, { code: "other-copies" }] as const;
      return withReach(needs, { ...effects, notes: [...all] }, { askPeers: input.askPeers, stillIn });
    },
    audit: (input) => ({
      action: "erase-page",
      collection: input.collection,
      subject: `${input.address}: ${input.reason}`,
    }),
    http: { route: `POST ${PATH}`, status: 202 },
  }),
  "erasure-list": operation.readOnly({
    summary: "The erasures of pages from a collection, newest first",
    input: Type.Object({ collection: CollectionName }),
    output: Type.Array(ErasureStatusSchema),
    ...adminOf("collection"),
    allowsUnknown: "stored",
    run: async (needs, { collection }, call) => {
      const erasures = needs.erasures.list(collection);
      await checkStored(needs, collection, async () => erasures.length > 0);
      return erasures.map((one) => shownTo(call, one));
    },
    http: { route: `GET ${PATH}`, list: { name: "erasures", keyOf: ({ id }) => id } },
  }),
  "erasure-show": operation.readOnly({
    summary: "The state of an erasure",
    input: Named,
    output: ErasureStatusSchema,
    ...adminOf("collection"),
    allowsUnknown: "stored",
    run: async (needs, name, call) => shownTo(call, needs.erasures.status(await checkedName(needs, name))),
    http: `GET ${PATH}/:id`,
  }),
  "erasure-skip-holders": operation({
    summary: "Let an erasure go on before the holders have the copies",
    description: "It still waits for read replicas and the backup.",
    input: Named,
    output: ErasureStatusSchema,
    ...adminOf("collection"),
    allowsUnknown: "stored",
    run: async (needs, name, call) => shownTo(call, await needs.erasures.skipHolders(await checkedName(needs, name))),
    audit: ({ collection }, erasure) => ({
      action: "erase-page",
      collection,
      subject: `${erasure.address}: without waiting for holders`,
    }),
    http: `POST ${PATH}/:id/skip-holders`,
  }),
};

async function checkedName(needs: FeatureNeeds, name: ErasureName): Promise<ErasureName> {
  await checkStored(needs, name.collection, async () => needs.erasureStore.get(name) !== undefined);
  return name;
}

/**
 * Returns the address and period of the page to erase, after checking them and that this archive owns the collection. Refuses
 * an impossible or ambiguous date. A withdrawal can simply hide every period that such a date might mean, but an erasure
 * destroys captures, and must not guess.
 */
function checkedPage({ collectionList }: FeatureNeeds, input: AddressInTime & { readonly collection: string }) {
  collectionList.checkOwn(input.collection);
  const page = { address: input.address, ...(input.from && { from: input.from }), ...(input.to && { to: input.to }) };
  const problem = hasInvalidDate(page)
    ? "a date is impossible or ambiguous; write it like 20140531"
    : addressProblem(page);
  if (problem !== undefined) throw new OperationError("BAD_ADDRESS", { problem });
  return page;
}

/**
 * An erasure can be incomplete because of a file in another collection. If the caller is no administrator of that collection,
 * this keeps only the kind of the obstacle, and removes the name of the collection and the file's name and hash.
 */
function shownTo({ caller }: Call, status: ErasureStatus): ErasureStatus {
  const obstacles = status.obstacles.map((one) =>
    hasRole(caller, "administrator", one.collection ?? status.collection) ? one : { kind: one.kind },
  );
  return { ...status, obstacles };
}
