/** Runs before each test file. These hooks are registered first, so they run after the file has stopped its nodes. */
import { afterAll, afterEach } from "vitest";
import { checkNoMalformedRequests } from "../nodes/malformed-requests.ts";

afterEach(checkNoMalformedRequests);
afterAll(checkNoMalformedRequests);
