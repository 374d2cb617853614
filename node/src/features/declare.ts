/** Declares the operations that need a running node. They are given all of its services. */
import { operationsWith } from "../operations/operation.ts";
import type { FeatureOptions } from "./options.ts";

export const operation = operationsWith<FeatureOptions>();
