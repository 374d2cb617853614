export const COVERAGE_OPERATIONS = {};
