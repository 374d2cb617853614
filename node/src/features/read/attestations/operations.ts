/** The operation that tells what is known about a capture. It finds only captures that its caller may read. */

import Type from "typebox";
import { ALL_ARCHIVES } from "../../../contract/collections/replay-path.ts";
import { OperationError } from "../../../operations/errors.ts";
import { operationsWith } from "../../../operations/operation.ts";
import { ATTEST } from "../../../protocol/attestation.ts";
import { periodIn } from "../../../web/requests/typed-date.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { REQUEST_MS } from "./limits.ts";
import type { FeatureNeeds } from "./needs.ts";
import { CaptureFactsSchema } from "./schemas.ts";

const operation = operationsWith<FeatureNeeds>();

const NEWEST = "99991231235959";

export const ATTESTATION_OPERATIONS = {
  "evidence-show": operation.readOnly({
    summary: "What the file, this archive and the collection's holders say about a capture",
    input: Type.Object({
      url: Type.String({ minLength: 1, maxLength: ATTEST.textChars, description: "URL of the page" }),
      collection: Type.Optional(Type.String({ maxLength: 1_024, description: "Absent: all that the caller may read" })),
      time: Type.Optional(Type.String({ maxLength: 1_024, description: "The nearest capture is meant. Absent: now" })),
    }),
    output: CaptureFactsSchema,
    role: "reader",
    in: "any-collection",
    run: async ({ attestations, readerFor }, { url, collection = ALL_ARCHIVES, time }, { caller, signal }) => {
      const view = readerFor(caller).view(collection);
      const nearest = await view.bestLocal(url, periodIn("time", time)?.from ?? NEWEST, signal);
      const inquiry = nearest && { url: nearest.url, timestamp: nearest.timestamp, caller, view, waitMs: REQUEST_MS };
      const found = inquiry && (await attestations.inquire(inquiry, signal));
      if (found?.kind === "known") return found.facts;
      const { unreadable } = catalog("about").en.problems;
      const message = found?.kind === "unreadable" ? unreadable : "this archive shows no copy of its own of that URL";
      throw new OperationError("REFUSED", { message });
    },
  }),
};
