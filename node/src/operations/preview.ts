/** Derives the preview of an operation: an operation with the same role and input, which changes nothing. */

import type { TObject } from "typebox";
import { PREVIEW_SUFFIX } from "../contract/operation-calls.ts";
import type { Accepted } from "../contract/schemas/schema-fields.ts";
import { type Effects, EffectsSchema, NO_EFFECTS } from "../model/collections/effects.ts";
import { OperationError } from "./errors.ts";
import { removedCopiesOf } from "./invoke.ts";
import type { AnyOperation, Operation, Previewed } from "./operation.ts";

export function previewOf<Needs, Input extends TObject, Result, PreviewNeeds>(
  operation: Operation<Needs, Input, Result, PreviewNeeds>,
): Operation<Needs & PreviewNeeds, Input, Accepted<Effects>> {
  // Opening a stopped archive can write to it, and does not tell what its partners have reported.
  const { preview, removes: _removes, http: _http, whenStopped: _whenStopped, ...checks } = operation;
  return {
    ...checks,
    output: EffectsSchema,
    audit: "read-only",
    run: async (needs, input, call) => {
      if (preview === undefined) throw new OperationError("NO_PREVIEW", {});
      const effects = await preview(needs, input, call);
      const removedCopies = await removedCopiesOf(operation, needs as object, input as never, call);
      return { ...NO_EFFECTS, ...effects, ...(removedCopies && { removedCopies }) };
    },
  };
}

/** @param name - of an operation, or of its preview */
export function operationIn<Needs>(
  operations: Readonly<Record<string, AnyOperation<Needs>>>,
  name: string,
): AnyOperation<Needs> | undefined {
  const key = name.endsWith(PREVIEW_SUFFIX) ? name.slice(0, -PREVIEW_SUFFIX.length) : name;
  const operation = Object.hasOwn(operations, key) ? operations[key] : undefined;
  return operation === undefined || key === name ? operation : previewOf(operation);
}

/** The preview of a removal that concerns neither captures nor partners. @param canUndo - nothing is lost if it is entered again */
export function entryRemoved(subject: string, canUndo = false): Previewed {
  return { notes: [{ code: "entry-removed", subject }], canUndo };
}
