/** Runs after a plain `npm install`. No dependencies. */
import { linkNode } from "./dependencies.mjs";

linkNode();
