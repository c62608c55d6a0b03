// What the lab bounds. docs/reference/input/limits.md lists the same numbers.

export const MiB = 2 ** 20;

export const limits = {
  scenarioBytes: 4 * MiB,
  bodyBytes: 10 * MiB, // a scenario as a JSON string, with its escapes
  connections: 128,
  jobs: 8,
  jobMinutes: 30,
  memoryBytes: 4096 * MiB, // This limit applies to each process.
  temporaryFileBytes: 4096 * MiB,
  answerBytes: 128 * MiB,
  messageBytes: 64 * 1024,
  cacheBytes: 64 * MiB,
};
