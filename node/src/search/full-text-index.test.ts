/** @module-tag system */
import { fullTextDatesCompliance } from "../../../test/compliance/full-text-dates.ts";
import { fullTextIndexCompliance } from "../../../test/compliance/full-text-index.ts";
import { fullTextOperatorsCompliance } from "../../../test/compliance/full-text-operators.ts";
import { temporaryFullTextArchive } from "../../../test/testkit/search/full-text-archive.ts";

fullTextIndexCompliance("embedded index", (rules) => temporaryFullTextArchive({ ...rules }));
fullTextOperatorsCompliance("embedded index", (rules) => temporaryFullTextArchive({ ...rules }));
fullTextDatesCompliance("embedded index", temporaryFullTextArchive);
