import { expect, test } from "vitest";
import { pasteProblems, pasteProblemsOfPage } from "./pasted-commands.mjs";

test.each([
  ["npm test   # the project's checks", "comment"],
  ["# Search.\ncurl URL", "comment"],
  ["cat <<EOF\nit's\nEOF\nls # files", "comment"],
  ["curl https://example.org/search?q=fern", "matches no file"],
  ["curl https://example.org/*", "matches no file"],
  ["helm install --set names[0]=a", "matches no file"],
  ['echo "$(kubectl get pods -o jsonpath={.items[*]})"', "matches no file"],
  ["echo =a", "path of a program"],
  ["$KUBECTL get pods", "split"],
  ["for name in $NAMES; do :; done", "split"],
  ["path=/srv", "reserves"],
  ['echo "ferns!here"', "earlier command"],
  ['docker push "$IMAGE:latest"', "modifier"],
  ["sed -i s/a/b/ file", "suffix"],
  ["head -n -1 file", "GNU"],
  ["sha256sum file", "shasum"],
  ["openssl genpkey -algorithm ed25519", "Ed25519"],
])("finds the mistake in %j", (commands, problem) => {
  expect(pasteProblems(commands)).toMatchObject([{ problem: expect.stringContaining(problem) as string }]);
});

test.each([
  "archive-node crawl --step 'click #over-18' https://example.org/#top",
  `echo "$(grep -v '# west' ids)" "a?b" 'a!b' \\# $? $!`,
  "kubectl apply -f - <<'EOF'\nnames: [a] # why?\nEOF",
  'until [ "$A" = 3 ]; do archive-node upload *.warc.gz; done',
  'docker push "$name:$TAG"',
])("accepts %j", (commands) => {
  expect(pasteProblems(commands)).toEqual([]);
});

test("names the line of the page, and reads only shell blocks", () => {
  const page = "# Title\n```yaml\na: b # c\n```\n  ```sh\n  ls\n  ls # files\n  ```\n";
  expect(pasteProblemsOfPage(page, "a.md")).toEqual([expect.stringMatching(/^a\.md:7: /)]);
});
