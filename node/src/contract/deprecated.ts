/** Names that released versions export, and that programs may still import. */

import { collectionExclusionProblem } from "./collections/exclusions.ts";
import { targetCollectionProblem } from "./config/source-and-crawl-checks.ts";
import { DOMAINS } from "./cryptography/domains.ts";

/** @deprecated Use `DOMAINS.delegation`. */
export const DELEGATION_DOMAIN = DOMAINS.delegation;
/** @deprecated Use `collectionExclusionProblem`. */
export const exclusionTrouble: typeof collectionExclusionProblem = (config) => collectionExclusionProblem(config);
/** @deprecated Use `targetCollectionProblem`. */
export const collectionTrouble: typeof targetCollectionProblem = (config) => targetCollectionProblem(config);
