/** The operations on the holders of this archive's collections. */

import Type from "typebox";
import { NodeIdSchema } from "../../../contract/documents/documents.ts";
import { ADMISSION_PROBLEMS, CollectionHoldersSchema } from "../../../model/collections/collection-holders.ts";
import { OperationError } from "../../../operations/errors.ts";
import { adminOf, operationsWith } from "../../../operations/operation.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import type { FeatureNeeds } from "./needs.ts";

const operation = operationsWith<FeatureNeeds>();

const PATH = "/api/v1/collections/:name/holders";
/** A report can read the index rows of thousands of files. */
const REPORT_MS = 120_000;

export const HOLDER_OPERATIONS = {
  "collection-holders": operation.readOnly({
    summary: "Which rules each holder has confirmed, and the files that only custodians can copy",
    input: Type.Object({ name: CollectionName }),
    output: CollectionHoldersSchema,
    ...adminOf("name"),
    timeoutMs: REPORT_MS,
    run: ({ access, collectionHolders }, { name }, { caller, signal }) =>
      collectionHolders.report(access.manageable(caller, name), signal),
    http: `GET ${PATH}`,
  }),
  "collection-admit": operation({
    summary: "Let a trusted peer mirror a restricted collection, without the files that have hidden captures",
    input: Type.Object({ name: CollectionName, peer: NodeIdSchema }),
    output: CollectionHoldersSchema,
    ...adminOf("name"),
    timeoutMs: REPORT_MS,
    run: async ({ access, collectionHolders }, { name, peer }, { caller, author, signal }) => {
      const collection = access.manageable(caller, name);
      const problem = await collectionHolders.admit(collection, peer, author);
      if (problem !== undefined)
        throw new OperationError("HOLDER_NOT_ADMITTED", { problem, message: ADMISSION_PROBLEMS[problem] });
      return collectionHolders.report(collection, signal);
    },
    audit: "by-service",
    http: { route: `PUT ${PATH}/:nodeId`, params: { nodeId: "peer" } },
  }),
};
