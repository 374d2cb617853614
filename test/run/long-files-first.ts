/**
 * The order of test files. Without durations from an earlier run, Vitest starts the largest files first, and a short file with long
 * tests would keep one worker busy while the others have nothing left.
 */
import { BaseSequencer, type TestSpecification } from "vitest/node";

/** Short files among those that `npm test` and `npm run test:full` list as the slowest. */
const LONG =
  /\/(?:consortium|opensearch|fuzz|openapi-requests|reader-size|reader-damage|swarm|copies|readers|kills|learnt-addresses|packages|rollback|unsimulated|eight-archives)(?:\.sim)?\.test\.ts$/;

export class LongFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const byProject = Map.groupBy(await super.sort(files), ({ project }) => project.name);
    const rank = ({ moduleId }: TestSpecification): number => (LONG.test(moduleId) ? 0 : 1);
    return [...byProject.values()].flatMap((ofProject) => ofProject.toSorted((a, b) => rank(a) - rank(b)));
  }
}
