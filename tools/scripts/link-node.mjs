/** Runs after a plain `npm install`. Node 20, no dependencies. */
import { linkNode } from "./dependencies.mjs";

linkNode();
